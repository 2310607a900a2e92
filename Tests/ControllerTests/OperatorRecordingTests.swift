import ClusterImport
import ControlLoop
import KubernetesAPI
import SchedulingModel
import Testing

@testable import Controller

@Suite("Recordings of real operators")
struct OperatorRecordingTests {
    @Test(
        "a job that restarts gets its nodes back, and newer work waits",
        arguments: [
            ("crash-job", 112, 4), ("spare-job", 117, 4), ("crash-jobset", 115, 4), ("crash-lws", 120, 4),
            ("contest-lws", 160, 2),
        ])
    func restarts(name: String, second: Int, podCount: Int) throws {
        var world = try OperatorRecording(name, at: Int64(second))
        world.play(until: Int64(second) + 40)
        #expect(world.placed.map(\.namespace) == Array(repeating: name, count: podCount))
    }

    @Test(
        "newer work waits however long the owner takes",
        arguments: [
            ("slow-jobset", 870, 1190), ("slow-lws", 905, 1200), ("again-ignore", 358, 970),
        ])
    func slowOwners(name: String, first: Int, last: Int) throws {
        var world = try OperatorRecording(name, at: Int64(first))
        world.play(until: Int64(last))
        #expect(
            world.placed.allSatisfy { $0.namespace == name }
                && world.loop.podUIDs.keys.contains { $0.namespace != name })
    }

    @Test("a group keeps its nodes if its new leader comes before its old worker goes")
    func overlap() throws {
        var world = try OperatorRecording("contest-lws-overlap", at: 770, nominates: true)
        world.play(until: 830)
        #expect(Set(world.nominated.map(\.name)) == ["job-1", "job-1-1"])
    }

    @Test("a replica that saw the crash before it led gives the gang its nodes")
    func withoutLeader() throws {
        var world = try OperatorRecording("leaderless-job", at: 60, leads: false)
        world.play(until: 108)
        world.events = [.leadershipGained]
        world.settle()
        world.pass(untilMillis: 120_000)
        #expect(world.placed.map(\.namespace) == Array(repeating: "leaderless-job", count: 4))
    }

    @Test("a failure that the Job's status does not show has used the last retry")
    func lateStatus() throws {
        #expect(try OperatorRecording("race-tasks", at: 160).costs.map(\.cause.hasNoSuccessor) == [false, false])
        #expect(try OperatorRecording("race-tasks", at: 175).costs.map(\.cause) == [.noRetries])
    }

    @Test(
        "of two jobs with several Jobs, one starts whole",
        arguments: [("pair-slices", 145, 170, 4), ("pair-deepspeed", 150, 162, 4)])
    func pairs(name: String, first: Int, last: Int, podCount: Int) throws {
        var world = try OperatorRecording(name, at: Int64(first))
        world.play(until: Int64(last))
        #expect(world.placed.map(\.namespace) == Array(repeating: name, count: podCount))
    }

    @Test(
        "all ranks get the notice, and go together if their restarts would fail the job",
        arguments: [
            ("spot-trainjob", 75, 4), ("spot-pytorch-limit", 76, 4), ("spot-pytorch-exitcode", 72, 4),
            ("spot-deepspeed", 290, 1), ("spot-both", 280, 4), ("spot-failfast", 316, 4),
        ])
    func interruptions(name: String, second: Int, evictedCount: Int) throws {
        var world = try OperatorRecording(name, at: Int64(second))
        world.play(until: Int64(second) + 10)
        world.pass(untilMillis: world.nowMillis + 15_000)
        #expect(world.notified.count == 4 && world.evicted.count == evictedCount)
    }

    @Test(
        "a job avoids spot once one lost node would fail it",
        arguments: [
            ("spot-trainjob", 75, false), ("spot-trainjob", 120, true), ("spot-pytorch-limit", 76, false),
            ("spot-pytorch-limit", 115, true), ("spot-pytorch-exitcode", 72, true), ("spot-ray", 80, false),
        ])
    func lastTry(name: String, second: Int, ends: Bool) throws {
        #expect(try OperatorRecording(name, at: Int64(second)).costs.map(\.endsWithNode) == [ends, ends, ends, ends])
    }

    @Test(
        "a take-back evicts all Jobs, and spares a job whose launcher has no gate",
        arguments: [("slices", 4), ("deepspeed", 4), ("mpi", 0)])
    func takeBacks(kind: String, evictedCount: Int) throws {
        var world = try OperatorRecording("takeback-\(kind)", at: 200, guarantee: 32)
        world.pass(untilMillis: 600_000)
        #expect(world.evicted.count == evictedCount)
    }

    @Test(
        "a JobSet is not moved for a smaller gang, and a Ray cluster loses one worker",
        arguments: [("move-slices", 130, 0), ("shrink-ray", 150, 1)])
    func parts(name: String, second: Int, evictedCount: Int) throws {
        var world = try OperatorRecording(name, at: Int64(second))
        world.play(until: 155)
        world.pass(untilMillis: 300_000)
        #expect(world.evicted.count == evictedCount)
    }

    @Test("a launcher waits while its workers do")
    func launcher() throws {
        var queued = try OperatorRecording("queue-mpi", at: 110, gatesLauncher: true)
        queued.play(until: 500)
        #expect(queued.placed.isEmpty)
        var stopped = try OperatorRecording("takeback-mpi", at: 462, gatesLauncher: true)
        stopped.pass(untilMillis: 470_000)
        #expect(stopped.evicted.map(\.name) == ["job-launcher-s5l7q"])
    }

    @Test(
        "a Job that completes soon after a notice gets one warning", arguments: [Int64(900), 5000],
        ["1970-01-01T00:16:00Z", "unknown"])
    func earlyCompletion(second: Int64, notice: String) {
        let objects = ManifestReader.read(
            """
            {apiVersion: batch/v1, kind: Job, metadata: {name: j, namespace: ml, uid: j}, status: {conditions: [{type: Complete, status: "True"}]},
              spec: {template: {spec: {containers: [{name: c}]}}}}
            ---
            {apiVersion: v1, kind: Pod, spec: {containers: [{name: c}]}, status: {phase: Succeeded},
              metadata: {name: p, namespace: ml, uid: p, annotations: {berth.dev/checkpoint-by: "\(notice)"},
              ownerReferences: [{apiVersion: batch/v1, kind: Job, name: j, uid: j, controller: true}]}}
            """, file: "test"
        ).objects
        let importer = IncrementalImporter()
        _ = importer.take(objects)
        var completions = EarlyCompletions()
        let pod = PodTarget(key: PodKey(namespace: "ml", name: "p"), uid: "p", version: 0)
        completions.noteOpenNotices(to: [pod], atSeconds: 840) { _ in true }
        let events = [true, false].flatMap { wasRunning in
            completions.take(importer.ownerChanges(objects, removed: []), atSeconds: second) { _ in wasRunning }
        }
        #expect(events.map { "\($0.kind) \($0.reason)" } == (second == 900 ? ["Job MayBeUnfinished"] : []))
    }
}
