import ControlLoop
import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing
import TraceReplay

@Suite("Replay of jobs", .longCalculation)
struct JobReplayTests {
    private static func job(_ name: String, at submit: Int64, for duration: Int64, gpus: Int) -> Job {
        Job(name: name, user: name, submitSeconds: submit, durationSeconds: duration, gpus: gpus)
    }

    private static func replay(
        _ jobs: [Job], nodes: Int, _ change: (inout JobReplay.Setup) -> Void = { _ in }
    ) throws -> [JobOutcome] {
        var setup = JobReplay.Setup(jobs, on: JobCluster(nodeCount: nodes), configuration: ControlLoopConfiguration())
        setup.configuration.planner.queue = .standard
        change(&setup)
        var replay = JobReplay(setup)
        return try replay.run()
    }

    @Test(
        "a gang waits for one rack until one is free, or until its stated time is over",
        arguments: [(0, 100, 2), (600, 700, 2), (7200, 3600, 1)] as [(Int64, Int64, Int)])
    func topologyWait(seconds: Int64, start: Int64, rackCount: Int) throws {
        let jobs = [
            Self.job("a", at: 0, for: 3600, gpus: 48), Self.job("b", at: 0, for: 3600, gpus: 48),
            Self.job("c", at: 100, for: 3600, gpus: 32),
        ]
        let outcomes = try Self.replay(jobs, nodes: 16) { $0.topologyWait.seconds = seconds }
        #expect(outcomes[2].runs.map(\.startSeconds) == [start])
        let figures = GangFigures(outcomes)
        #expect(figures.shareInFewestRacks == (rackCount == 1 ? 1 : 0.75) && figures.shareInFewestBlocks == 1)
    }

    @Test("a percentage waits for that share of the declared run time", arguments: [(true, 460), (false, 100)])
    func topologyWaitShare(isDeclared: Bool, start: Int64) throws {
        let jobs = [
            Self.job("a", at: 0, for: 3600, gpus: 48), Self.job("b", at: 0, for: 3600, gpus: 48),
            Self.job("c", at: 100, for: 3600, gpus: 32),
        ]
        let outcomes = try Self.replay(jobs, nodes: 16) {
            ($0.topologyWait.percent, $0.declaresRunTimes) = (10, isDeclared)
        }
        #expect(outcomes[2].runs.map(\.startSeconds) == [start])
    }

    @Test("a stream of small jobs leaves whole racks to later gangs")
    func wholeRacks() throws {
        var jobs = [Self.job("first", at: 0, for: 9000, gpus: 16)]
        jobs += (0..<24).map { Self.job("small-\($0)", at: Int64(10 + $0), for: 9000, gpus: 1 << ($0 % 4)) }
        jobs += (0..<4).map { Self.job("gang-\($0)", at: 100, for: 9000, gpus: 64) }
        #expect(GangFigures(try Self.replay(jobs, nodes: 48)).shareInFewestRacks == 1)
    }

    @Test("a fault ends a gang, which waits for the repair and repeats some of its work")
    func fault() throws {
        let outcomes = try Self.replay([Self.job("gang", at: 0, for: 36_000, gpus: 16)], nodes: 2) {
            $0.outages = [NodeOutage(node: 1, seconds: 7200...10_800)]
        }
        #expect(outcomes[0].runs.map(\.startSeconds) == [0, 10_800])
        #expect((outcomes[0].interruptions, outcomes[0].waitSeconds, outcomes[0].lostSeconds) == (1, 3600, 1620))
        // 16 GPUs lose 27 minutes, and the 8 of the other member are idle for an hour.
        #expect(JobFigures(outcomes)?.lostGPUHours == 15.2)
    }

    @Test("a second fault soon after a restart loses only what was done since, and a spare saves the wait")
    func spare() throws {
        let jobs = [Self.job("gang", at: 0, for: 36_000, gpus: 40), Self.job("other", at: 3600, for: 90_000, gpus: 8)]
        let outcomes = try Self.replay(jobs, nodes: 6) {
            $0.outages = [NodeOutage(node: 1, seconds: 7200...7300), NodeOutage(node: 2, seconds: 7260...7260)]
            $0.asksForSpares = true
        }
        #expect((outcomes[0].interruptions, outcomes[0].waitSeconds, outcomes[0].lostSeconds) == (2, 0, 1680))
    }

    @Test("the memory of faults keeps a gang off a node that fails again", arguments: [true, false])
    func memory(remembers: Bool) throws {
        let outcomes = try Self.replay(
            [Self.job("gang", at: 0, for: 1, gpus: 1), Self.job("gang", at: 5000, for: 9000, gpus: 16)], nodes: 3
        ) {
            $0.outages = [NodeOutage(node: 0, seconds: 100...4000), NodeOutage(node: 0, seconds: 8000...8000)]
            $0.configuration.health.remembersFaults = remembers
        }
        #expect(outcomes[1].interruptions == (remembers ? 0 : 1))
    }

    @Test("overlapping faults are one outage, and one without an end lasts as long as the trace")
    func outages() {
        let events: [(String, Int64, Bool)] = [
            ("a", 1, false), ("a", 2, true), ("a", 3, true), ("a", 4, false), ("a", 5, false), ("b", 6, true),
            ("a", 9, true), ("a", 9, false),
        ]
        let trace = FaultTrace(events.map { FaultTrace.Event(server: $0, seconds: $1, isStart: $2) })
        let outages = trace.outages(ofNodes: 5, among: 5, seed: 1)
        #expect(Set(outages.map(\.seconds)) == [2...5, 6...9, 9...9] && Set(outages.map(\.node)).count == 2)
    }

    @Test("a job that waits behind declared run times starts within its estimate")
    func estimate() throws {
        let jobs = [Self.job("first", at: 0, for: 7200, gpus: 8), Self.job("second", at: 60, for: 60, gpus: 8)]
        let figures = try #require(EstimateFigures(try Self.replay(jobs, nodes: 1) { $0.declaresRunTimes = true }))
        #expect(figures.jobCount == 1 && figures.shareWithin == 1)
    }

    @Test("a list is repeated no faster than the cluster can run it")
    func rounds() {
        let jobs = [Self.job("a", at: 50, for: 80, gpus: 8)]
        let rounds = RepeatedJobs(jobs, on: JobCluster(nodeCount: 1), lasting: 300)
        #expect(rounds.jobs.map(\.submitSeconds) == [0, 100, 200])
        let serial = RepeatedJobs([Self.job("a", at: 0, for: 80, gpus: 16)], on: JobCluster(nodeCount: 3), lasting: 300)
        #expect(serial.secondsPerRound == 100)
    }

    @Test("a long list loses its smallest jobs, but never a twentieth of its GPU time")
    func thinning() {
        let small = (0..<2000).map { Self.job("small", at: $0, for: 1, gpus: 1) }
        func leftOut(beside seconds: Int64) -> Int {
            let jobs = small + [Self.job("large", at: 2000, for: seconds, gpus: 1)]
            return RepeatedJobs(jobs, on: JobCluster(nodeCount: 1), lasting: 1).leftOutCount
        }
        #expect((leftOut(beside: 40_000), leftOut(beside: 30_000)) == (2000, 0))
    }

    @Test("a gang starts in the second in which its last node becomes free")
    func gang() throws {
        let outcomes = try Self.replay(
            [Self.job("small", at: 0, for: 3600, gpus: 1), Self.job("gang", at: 1800, for: 1800, gpus: 12)], nodes: 2)
        #expect(outcomes.map(\.waitSeconds) == [0, 1800])
        #expect(outcomes[1].runs.map { $0.nodes.sorted() } == [[0, 1]])
        let figures = try #require(JobFigures(outcomes))
        #expect((figures.meanWaitHours, figures.longestWaitHours, figures.meanSlowdown) == (0.25, 0.5, 1.5))
        #expect(JobFigures.bySize(outcomes).map(\.name) == ["1", "9-32"])
        #expect(JobFigures.byOwner(outcomes).map(\.name) == ["gang", "small"])
    }

    @Test("the use of GPUs is counted until the last submission")
    func use() throws {
        let jobs = [
            Self.job("a", at: 0, for: 100, gpus: 6), Self.job("b", at: 50, for: 100, gpus: 4),
            Self.job("c", at: 200, for: 9000, gpus: 1),
        ]
        let use = ClusterUse(try Self.replay(jobs, nodes: 1), gpuCount: 8)
        #expect(use.overall == 0.625 && use.whileJobsWait == 0.75)
    }

    @Test("every job of a random list runs once, for its duration, and no node is overfilled", arguments: 1...3)
    func random(seed: UInt64) throws {
        var generator = SeededGenerator(seed: seed)
        let jobs = (0..<40).map { index in
            Self.job(
                "u\(index % 3)", at: Int64(index * 600), for: Int64(generator.int(in: 0...9000)),
                gpus: generator.pick([1, 1, 2, 4, 8, 16, 32]))
        }
        let outcomes = try Self.replay(jobs, nodes: 4)
        #expect(outcomes.allSatisfy { $0.runs.count == 1 && $0.lostSeconds == 0 && $0.waitSeconds >= 0 })
        for run in outcomes.flatMap(\.runs) {
            let running = outcomes.filter {
                ($0.runs[0].startSeconds..<$0.runs[0].endSeconds).contains(run.startSeconds)
            }
            for node in run.nodes {
                #expect(running.reduce(0) { $0 + ($1.runs[0].nodes.contains(node) ? min(8, $1.job.gpus) : 0) } <= 8)
            }
        }
        #expect(try Self.replay(jobs, nodes: 4) == outcomes)
    }
}
