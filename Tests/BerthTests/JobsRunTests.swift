import AuditLog
import CommandIO
import Foundation
import KubernetesAPI
import Testing
import TraceReplay
import TraceRuns

@testable import Inspection

@Suite("berth simulate jobs")
struct JobsRunTests {
    private static func respond(
        _ list: [UInt8], nodes: Int, faults: String? = nil
    ) throws -> (response: CommandResponse, schedule: String?) {
        let path = FileManager.default.temporaryDirectory.appending(path: "jobs-\(UUID())").path
        defer {
            for name in [path, path + ".out", path + ".json"] { try? FileManager.default.removeItem(atPath: name) }
        }
        try Data(list).write(to: URL(filePath: path))
        var run = JobsRun(jobsFile: path, nodeCount: nodes)
        run.scheduleFile = path + ".out"
        try faults?.write(toFile: path + ".json", atomically: false, encoding: .utf8)
        if faults != nil { run.faults = FaultTrials(file: path + ".json", serverCount: nil, seed: 1) }
        return (run.respond(), try? String(contentsOfFile: path + ".out", encoding: .utf8))
    }

    @Test("an owner's name cannot control the terminal or begin a line")
    func oddOwner() throws {
        let list = "user,submit_s,duration_s,gpus\n\"x\u{1B}[31m\ny\",0,10,1\n"
        let text = try Self.respond(Array(list.utf8), nodes: 1).response.standardOutput
        #expect(text.contains(#"  x\u{1B}[31m\ny  "#), "\(text)")
    }

    @Test("a list in UTF-16 gives the waits, a warning for what is left out, and a schedule without formulas")
    func report() throws {
        let list = "job,user,submit_s,duration_s,gpus\n=A1,ann,0,3600,8\n\"b,2\",bo,1800,1800,1\nc,bo,0,5,64\n"
        let (response, schedule) = try Self.respond([0xFF, 0xFE] + list.utf8.flatMap { [$0, 0] }, nodes: 1)
        #expect(
            response.standardOutput.replacing(/Estimated starts \(1\): .*\n/, with: "") == """
                2 jobs on 1 × 8 GPUs: mean wait 0.25 h, longest wait 0.50 h, mean slowdown 1.50.
                GPUs in use until the last submission: 100.00 %.

                Beside kube-scheduler's default
                                                    BERTH  KUBE-SCHEDULER
                  mean wait, h                       0.25            0.25
                  P95 wait, h                        0.50            0.50
                  longest wait, h                    0.50            0.50
                  GPU-hours idle while jobs waited      0               0
                  gangs that started in part            0               0
                  racks per gang                        -               -
                  gang time in fewest racks, %          -               -
                  gang time in fewest blocks, %         -               -
                  The model places pods one by one, oldest first, each on the emptiest node, and reserves nothing.

                Waits by size, in hours
                  GPUS  JOBS  MEAN   P95  LONGEST  SLOWDOWN
                  1        1  0.50  0.50     0.50      2.00
                  2-8      1  0.00  0.00     0.00      1.00

                Waits by owner, in hours
                  OWNER  JOBS  MEAN   P95  LONGEST  SLOWDOWN
                  bo        1  0.50  0.50     0.50      2.00
                  ann       1  0.00  0.00     0.00      1.00

                """)
        #expect(response.standardError == "warning: jobs that are larger than the cluster are left out: 1\n")
        #expect(schedule == "job,start,nodes\n'=A1,0,0\n\"b,2\",3600,0\n")
    }

    @Test("under faults the report has the losses by size, and says what was assumed")
    func faults() throws {
        let list = Array("submit_s,duration_s,gpus\n0,69120,8\n".utf8)
        let faults = """
            [{"node_id": "a", "event_time": 0.5, "event_type": "fault_start"},
             {"node_id": "a", "event_time": 2, "event_type": "fault_end"}]
            """
        let text = try Self.respond(list, nodes: 1, faults: faults).response.standardOutput
        #expect(text.hasPrefix("Without memory: 0 interruptions of gangs above 32 GPUs"))
        #expect(text.split(separator: "\n").contains { $0.split(separator: " ").starts(with: ["2-8", "2", "1", "4"]) })
        #expect(text.contains("submitted 2 times in 2 days"))
        let bad = try Self.respond(list, nodes: 1, faults: #"[{"node_id": "a", "event_time": -1}]"#).response
        #expect(bad.status == .badInput && bad.standardError.contains("[0].event_time -1"))
    }

    @Test("Philly's log is read, with a warning for each kind of job that is left out")
    func philly() throws {
        let attempt = #"{"start_time": "2017-10-07 01:00:00", "end_time": END, "detail": [{"gpus": ["gpu0", "gpu1"]}]}"#
        let attempts = [#""2017-10-07 02:00:00""#, "null"].map { attempt.replacing("END", with: $0) } + [""]
        let jobs = attempts.enumerated().map {
            #"{"jobid": "a\#($0)", "user": "ann", "submitted_time": "2017-10-07 00:59:00", "attempts": [\#($1)]}"#
        }
        let (response, schedule) = try Self.respond(Array("[\(jobs.joined(separator: ",\n"))]".utf8), nodes: 1)
        #expect(schedule == "job,start,nodes\na0,0,0\n" && response.standardOutput.contains("  2-8      1"))
        #expect(
            response.standardError
                == "warning: jobs that never started are left out: 1\nwarning: jobs without an end are left out: 1\n")
    }

    @Test("a misspelled optional column gets a warning, and other unknown columns get none")
    func misspelledColumns() throws {
        let list = "job,submit_s,duration_s,gpus,Segments,restartible,restarts,checkpoint_evry\na,0,60,1,0,1,0,0\n"
        #expect(
            Set(try Self.respond(Array(list.utf8), nodes: 1).0.standardError.lowercased().split(separator: "\n")) == [
                "warning: the column segments is ignored; did you mean segment?",
                "warning: the column restartible is ignored; did you mean restartable?",
                "warning: the column checkpoint_evry is ignored; did you mean checkpoint_every?",
            ])
    }

    @Test("an export without GPUs says what was left out")
    func noGPUs() throws {
        let list = "JobID|Submit|Elapsed|AllocTRES\n1|2026-03-01T08:00:00|00:01:00|cpu=4\n"
        #expect(try Self.respond(Array(list.utf8), nodes: 1).response.standardError.contains("jobs without GPUs: 1"))
    }

    @Test("the same jobs are replayed under kube-scheduler, which spreads small jobs and starts a gang in part")
    func baseline() throws {
        let list = "submit_s,duration_s,gpus\n0,7200,1\n1,7199,1\n3600,3600,16\n"
        let lines = try Self.respond(Array(list.utf8), nodes: 3).response.standardOutput.split(separator: "\n")
        let rows = lines.map { $0.split(separator: " ").joined(separator: " ") }
        #expect(rows.contains("mean wait, h 0.00 0.33") && rows.contains("gangs that started in part 0 1"))
        #expect(rows.contains("GPU-hours idle while jobs waited 0 22") && rows.contains("racks per gang 1.00 1.00"))
    }

    @Test("a schedule never overwrites the list, however its path is written")
    func overwriting() throws {
        let (folder, name) = (FileManager.default.temporaryDirectory.path, "jobs-\(UUID())")
        defer { try? FileManager.default.removeItem(atPath: "\(folder)/\(name)") }
        let list = "submit_s,duration_s,gpus\n0,1,1\n"
        try list.write(toFile: "\(folder)/\(name)", atomically: false, encoding: .utf8)
        var run = JobsRun(jobsFile: "\(folder)/\(name)", nodeCount: 1)
        run.scheduleFile = "\(folder)/./\(name)"
        #expect(run.respond().status == .badInput)
        #expect(try String(contentsOfFile: "\(folder)/\(name)", encoding: .utf8) == list)
    }

    @Test("a list of which nothing can run is bad input")
    func nothingRuns() throws {
        let (response, schedule) = try Self.respond(Array("submit_s,duration_s,gpus\n0,1,0\n".utf8), nodes: 1)
        #expect(response.status == .badInput && response.standardError.contains("1 to 8 GPUs") && schedule == nil)
    }

    @Test("berth audit writes a log as a list that can be replayed")
    func history() throws {
        func line(_ minute: Int, _ action: String, _ pod: String, _ more: JSONTree) -> JSONTree {
            var line: JSONTree = [
                "time": .string("2026-12-01T08:\(minute):00.000000Z"), "level": "audit", "action": .string(action),
                "namespace": "ml", "pod": .string(pod), "uid": .string(pod), "node": "n1",
            ]
            for member in more.members { line[member.key] = member.value }
            return line
        }
        let member: JSONTree = ["gang": "ml/train", "gpus": 8, "created": "2026-12-01T08:11:00Z"]
        let chain = AuditChain(name: "c1")
        let log = [
            line(10, "pod_present", "notebook", ["gpus": 1, "created": "2026-11-01T00:00:00Z"]),
            line(12, "pod_started", "web", ["gpus": 0]), line(13, "pod_started", "old", [:]),
            line(15, "pod_started", "t0", member), line(15, "pod_started", "t1", member),
            line(20, "pod_ended", "t1", member), line(21, "pod_started", "t2", member),
            line(30, "pod_ended", "t0", member), line(30, "pod_ended", "t2", member),
            line(40, "pod_started", "again", ["gang": "ml/train", "gpus": 4]), line(50, "pod_ended", "again", [:]),
        ].map(chain.sealed)
        let response = AuditRun(output: .jobs).respond(to: log, from: [])
        #expect(
            response.standardOutput == """
                job,team,user,submit_s,duration_s,gpus,status
                ml/notebook,,ml,0,2400,1,running
                ml/train,,ml,60,900,16,
                ml/train,,ml,1800,600,4,

                """)
        #expect(response.standardError.split(separator: "\n").map { $0.suffix(3) } == [": 1", ": 1"])
        #expect(try Self.respond(Array(response.standardOutput.utf8), nodes: 3).response.status == .success)
    }
}
