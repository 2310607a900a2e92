import SchedulingModel
import Testing
import TraceReplay

@Suite("The model of kube-scheduler")
struct KubeSchedulerReplayTests {
    private static func replay(
        _ jobs: [(submit: Int64, duration: Int64, gpus: Int)], nodes: Int, seed: UInt64 = 1
    ) -> KubeSchedulerReplay {
        let jobs = jobs.map { Job(name: "j", submitSeconds: $0.submit, durationSeconds: $0.duration, gpus: $0.gpus) }
        return KubeSchedulerReplay(jobs, on: JobCluster(nodeCount: nodes), seed: seed)
    }

    @Test("small jobs spread over the nodes, and pass a job that needs a whole one")
    func spreading() {
        let replay = Self.replay([(0, 100, 1), (1, 100, 1), (2, 10, 8), (3, 200, 1)], nodes: 2)
        #expect([0, 1, 3].allSatisfy { replay.outcomes[$0].waitSeconds == 0 })
        #expect(replay.outcomes[2].waitSeconds >= 98 && GangFigures(replay.outcomes).startedInPartCount == 0)
    }

    @Test("a gang's first member holds a node that a later job could use, and its GPUs count as idle")
    func partialStart() {
        let replay = Self.replay([(0, 3600, 8), (0, 60, 16), (1, 60, 1)], nodes: 2)
        #expect(replay.outcomes.map(\.waitSeconds) == [0, 3600, 3659] && replay.deadlockCount == 0)
        #expect(GangFigures(replay.outcomes).startedInPartCount == 1)
        #expect(ClusterUse(replay.outcomes, gpuCount: 16).idleGPUHoursWhileJobsWait == 8)
    }

    @Test("gangs that are submitted together deadlock, and the youngest is submitted again")
    func deadlock() {
        let replay = Self.replay([(0, 100, 16), (0, 100, 16)], nodes: 2)
        #expect(replay.deadlockCount == 1 && replay.outcomes.map(\.waitSeconds) == [0, 100])
    }

    @Test("every job runs once, and no node is overcommitted", arguments: 1...30 as ClosedRange<UInt64>)
    func randomLists(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        let jobs = (0..<40).map {
            (Int64($0 / 8 * 50), Int64(random.int(in: 0...90)), random.pick([1, 4, 16, 24, 32]))
        }
        let outcomes = Self.replay(jobs, nodes: 4, seed: seed).outcomes
        #expect(outcomes.allSatisfy { $0.runs.count == 1 && $0.waitSeconds >= 0 && $0.lostSeconds == 0 })
        for start in outcomes.flatMap(\.runs).map(\.startSeconds) {
            var used = [0, 0, 0, 0]
            for outcome in outcomes {
                for run in outcome.runs where (run.startSeconds..<run.endSeconds).contains(start) {
                    for node in run.nodes { used[node] += min(8, outcome.job.gpus) }
                }
            }
            #expect(used.allSatisfy { $0 <= 8 })
        }
    }
}
