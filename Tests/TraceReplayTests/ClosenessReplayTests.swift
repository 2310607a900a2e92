import ControlLoop
import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing
import TraceReplay

@Suite("Moves and loans in a replay", .longCalculation)
struct ClosenessReplayTests {
    /// - Parameter rows: Submission and duration in hours, nodes, segment, and whether the job is restartable.
    private static func replay(
        _ rows: [[Int]], domains: [Int], moves: QueuePolicy.Moves = .withCheckpoints
    ) throws -> [JobOutcome] {
        let lines = rows.map { "\($0[0] * 3600),\($0[1] * 3600),\($0[2] * 4),\($0[3]),\($0[4])\n" }
        let jobs = try JobList(file: "jobs", text: "submit_s,duration_s,gpus,segment,restartable\n" + lines.joined())
            .jobs
        let table = domains.enumerated().flatMap { domain, count in (0..<count).map { "n\(domain)-\($0),\(domain),4\n" }
        }
        var nodes = try NodeList(file: "nodes", text: "node,domain,gpus\n" + table.joined())
        nodes.areCliques = jobs.contains { $0.segmentSize > 0 }
        var configuration = ControlLoopConfiguration()
        (configuration.planner.queue, configuration.planner.preempts) = (.standard, true)
        configuration.planner.queue.moves = moves
        var setup = JobReplay.Setup(jobs, on: JobCluster(nodes), configuration: configuration)
        setup.spreadSlowdown = 0.1
        var replay = JobReplay(setup)
        return try replay.run()
    }

    /// At hour 5, each of two domains of four has a gang of two. Only the first may be restartable.
    private static func fragmented(restartable: Int, segment: Int) -> [[Int]] {
        [[0, 100, 2, 0, restartable], [1, 2, 2, 0, 0], [2, 100, 2, 0, 0], [5, 10, 4, segment, 0]]
    }

    @Test("a smaller gang moves, and stays close", arguments: [0, 4])
    func makesRoom(segment: Int) throws {
        let outcomes = try Self.replay(Self.fragmented(restartable: 1, segment: segment), domains: [4, 4])
        #expect(outcomes[0].runs.map(\.nodes) == [[0, 1], [6, 7]] && outcomes[0].lostSeconds == 720)
        #expect(outcomes[3].runs.map(\.nodes) == [[0, 1, 2, 3]] && (90..<100).contains(outcomes[3].waitSeconds))
    }

    @Test(
        "otherwise the gang runs spread, and longer",
        arguments: [(0, QueuePolicy.Moves.withCheckpoints), (0, .enabled), (1, .never)])
    func staysSpread(restartable: Int, moves: QueuePolicy.Moves) throws {
        let outcomes = try Self.replay(
            Self.fragmented(restartable: restartable, segment: 0), domains: [4, 4], moves: moves)
        #expect(outcomes.allSatisfy { $0.runs.count == 1 } && (3600...3601).contains(outcomes[3].lostSeconds))
    }

    @Test("room is made for the second of two segments")
    func segments() throws {
        let outcomes = try Self.replay(
            Self.fragmented(restartable: 1, segment: 0).dropLast() + [[5, 10, 8, 4, 0]], domains: [4, 4, 4])
        #expect(
            outcomes[3].runs.map { $0.nodes.sorted() } == [[0, 1, 2, 3, 8, 9, 10, 11]] && outcomes[3].waitSeconds < 100)
    }

    @Test(
        "a job that resumes uses reserved nodes until they are needed",
        arguments: [(1, QueuePolicy.Moves.withCheckpoints, [20, 31]), (0, .withCheckpoints, [31]), (1, .never, [31])])
    func loan(restartable: Int, moves: QueuePolicy.Moves, hours: [Int64]) throws {
        let outcomes = try Self.replay(
            [[0, 30, 1, 0, 0], [1, 1, 2, 0, 0], [20, 50, 1, 0, restartable]], domains: [2], moves: moves)
        #expect(outcomes[2].runs.map { $0.startSeconds / 3600 } == hours)
        #expect(outcomes[1].runs[0].startSeconds < 30 * 3600 + 100)
    }

    @Test(
        "a list of nodes may be saved in other ways",
        arguments: [
            "Node;Domain;GPUs\r\na;x;4\r\nb;y;4,0\r\n",
            "node,domain,gpus\na,x,4\ngpus\tnode\tdomain\n4\ta\tx\n4\tb\ty\n",
        ])
    func variants(text: String) throws { #expect(try NodeList(file: "nodes", text: text).names == ["a", "b"]) }

    @Test(
        "a bad list of nodes is refused with its column",
        arguments: [
            ("b,x,8", "gpus"), ("a,y,4", "domain"), ("b c,x,4", "node"), ("b,<none>,4", "domain"), ("b,x", "2 fields"),
        ])
    func refusals(row: String, column: String) {
        let error = #expect(throws: TraceError.self) {
            try NodeList(file: "nodes", text: "node,domain,gpus\na,x,4\n\(row)\n")
        }
        #expect(error?.description.contains(column) == true)
    }
}
