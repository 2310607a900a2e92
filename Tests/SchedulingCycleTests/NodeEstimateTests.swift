import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

@Suite("Start times count nodes")
struct NodeEstimateTests {
    private static let now: Int64 = 10_000_000

    private static func start(ofGPUs count: Int, beside running: [PodState]) throws -> Int64 {
        var configuration = PlannerConfiguration()
        configuration.queue = .standard
        let snapshot = ClusterSnapshot(
            nodes: (0..<3).map { .gpu("n\($0)", count: 8) },
            pods: running + [.gpu("waiting", count: count, created: Self.now)])
        let plan = try Planner(configuration: configuration).plan(snapshot, atSeconds: Self.now)
        return plan.queue.first.map { ($0.likelySeconds ?? .max) - Self.now } ?? 0
    }

    @Test("a whole node is free only when its oldest pod has ended")
    func wholeNode() throws {
        let running = (0..<3).flatMap {
            [
                PodState.gpu("old\($0)", count: 1, on: "n\($0)", created: Self.now - 259_200),
                .gpu("new\($0)", count: 7, on: "n\($0)", created: Self.now - 60),
            ]
        }
        #expect(try Self.start(ofGPUs: 8, beside: running) > 8 * 3600)
    }

    @Test("a further running pod never brings a start forward", arguments: UInt64(1)...30)
    func monotone(seed: UInt64) throws {
        var generator = SeededGenerator(seed: seed)
        let size = generator.pick([2, 4, 8])
        var (running, free, last) = ([PodState](), [8, 8, 8], Int64(0))
        while case let open = free.indices.filter({ free[$0] > 0 }), !open.isEmpty {
            let node = generator.pick(open)
            let count = generator.int(in: 1...free[node])
            var pod = PodState.gpu(
                "p\(running.count)", count: count, on: "n\(node)", created: Self.now - 1 << generator.int(in: 4...20))
            if generator.once(in: 4) { pod.runTime.estimateSeconds = 1 << generator.int(in: 8...18) }
            free[node] -= count
            running.append(pod)
            let start = try Self.start(ofGPUs: size, beside: running)
            #expect(start >= last)
            last = start
        }
    }
}
