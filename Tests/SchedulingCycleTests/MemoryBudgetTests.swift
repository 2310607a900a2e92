import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

@Suite("The memory budget of cards that a device plugin picks")
struct MemoryBudgetTests {
    private static let choosers: [DevicePool.Chooser] = [.pluginDistributed, .pluginPacked]

    @Test("no card is over its memory after all pods of one card have ended")
    func holes() throws {
        var cluster = try SlicedCluster(cards: 2, seed: 1)
        for _ in 0..<4 { try cluster.run(6000) }
        for name in cluster.pods(onCard: 1) { try cluster.end(name) }
        let names = [try cluster.run(9000), try cluster.run(9000)]
        #expect(cluster.peakMiB <= SlicedCluster.cardMiB)
        #expect(names.map(cluster.node(of:)) == ["n0", nil])
    }

    @Test("no card is over its memory, however the plugin breaks ties", arguments: 1...8 as ClosedRange<UInt64>)
    func ties(seed: UInt64) throws {
        var cluster = try SlicedCluster(cards: 2, seed: seed)
        for size: Int64 in [9000, 1000, 1000, 9000] { try cluster.run(size) }
        #expect(cluster.peakMiB <= SlicedCluster.cardMiB)
    }

    @Test("a small pod that could start between two large ones is placed as soon as they have started")
    func overtaking() throws {
        var cluster = try SlicedCluster(cards: 2, seed: 1)
        let names = try [9000, 9000, 1000].map { try cluster.create(.slot(memoryMiB: $0)) }
        try cluster.start(names[0])
        #expect(cluster.node(of: names[2]) == nil)
        try cluster.start(names[1])
        #expect(cluster.node(of: names[2]) == "n0")
    }

    @Test(
        "no card is ever over its memory while pods of mixed sizes start in any order and end", .longCalculation,
        arguments: Self.choosers, Sample.first(3, of: 1...200 as ClosedRange<UInt64>))
    func churn(chooser: DevicePool.Chooser, seed: UInt64) throws {
        var cluster = try SlicedCluster(
            nodes: 1 + Int(seed % 2), cards: 2 + Int(seed % 3), chooser: chooser, seed: seed)
        let third = DeviceRequest(resource: .nvidiaGPU, kind: .slot, count: 1, thousandthsPerDevice: 333)
        let requests = [nil, 1000, 1000, 2500, 6000, 9000].map { DeviceRequest.slot(memoryMiB: $0) } + [third]
        for _ in 0..<250 {
            let (waiting, starting) = (cluster.pods.count { $0.node == nil }, cluster.starting)
            let step = cluster.generator.int(in: 0...9)
            if step < 4, !starting.isEmpty {
                try cluster.start(cluster.generator.pick(starting))
            } else if step < 8, waiting < 2 {
                let (first, second) = (cluster.generator.pick(requests), cluster.generator.pick(requests))
                _ = cluster.generator.once(in: 6) ? try cluster.create(first, second) : try cluster.create(first)
            } else if !cluster.pods.isEmpty {
                let names = cluster.pods.map(\.key.name)
                try cluster.end(cluster.generator.pick(names))
            }
        }
        #expect(cluster.peakMiB <= SlicedCluster.cardMiB)
        #expect(cluster.peakMiB > SlicedCluster.cardMiB / 2, "the cards were never busy")
    }

    @Test("pods of equal size fill every card", arguments: [(3000, 12), (5000, 9), (7680, 6), (7681, 3)])
    func equalSizes(memoryMiB: Int64, count: Int) throws {
        var cluster = try SlicedCluster(cards: 3, seed: 1)
        for _ in 0..<13 { try cluster.create(.slot(memoryMiB: memoryMiB)) }
        #expect(cluster.starting.count == count)
    }

    @Test("among the nodes in use, pods of similar size get the same one")
    func similarSizes() throws {
        var cluster = try SlicedCluster(nodes: 2, cards: 2, seed: 1)
        let first = try [7680, 7680, 7680, 7680, 1000].map { try cluster.run($0) }
        for name in first.prefix(2) { try cluster.end(name) }
        let names = try [2000, 7000, 1000, 6000].map { try cluster.run($0) }
        #expect(names.map(cluster.node(of:)) == ["n1", "n0", "n1", "n0"])
    }

    @Test("a preemptor evicts enough pods to fit on whichever card it gets")
    func preemption() throws {
        let node = NodeState.shared("n", cards: 2, slots: 4, memoryMiBPerDevice: SlicedCluster.cardMiB)
        let running = [(9000, 5), (1000, 2), (1000, 1)].enumerated().map { index, pod in
            var pod = PodState.slot(
                "p\(index)", memoryMiB: Int64(pod.0), on: "n", priority: Int32(pod.1), created: Int64(index))
            pod.runTime.startSeconds = 10
            return pod
        }
        var configuration = PlannerConfiguration()
        configuration.preempts = true
        let snapshot = ClusterSnapshot(nodes: [node], pods: running + [.slot("new", memoryMiB: 9000, priority: 3)])
        let plan = try Planner(configuration: configuration).strictPlan(snapshot)
        #expect(plan.assignments.isEmpty)
        #expect(plan.preemptions.flatMap(\.victims).map(\.name).sorted() == ["p1", "p2"])
    }

    @Test("a pod whose containers do not fit together is told that memory is short")
    func containers() throws {
        let node = NodeState.shared("n", cards: 2, slots: 4, memoryMiBPerDevice: SlicedCluster.cardMiB)
        let pod = PodState.pod("p", requests: Array(repeating: .slot(memoryMiB: 9000), count: 3))
        let plan = try Planner().strictPlan(ClusterSnapshot(nodes: [node], pods: [pod]))
        #expect(plan.pending.map(\.reason) == [.insufficientGPUMemory])
    }

    /// docs/reference/shared-gpus.md quotes the printed figures.
    @Test("mixed sizes cost a bounded part of the memory", .longCalculation, .allSeedsOnly, arguments: [2, 4, 8])
    func mixedSizesCost(cards: Int) throws {
        let percents = try [DevicePool.Chooser.planner, .pluginDistributed, .pluginPacked].map {
            try Self.percentInUse(cards: cards, chooser: $0)
        }
        print("32 cards, \(cards) a node: % of memory in use with an agent, distributed, packed: \(percents)")
        #expect(percents[1] * 5 >= percents[0] * 3)
    }

    /// The mean share of the memory that is in use when a pod has to wait. Pods arrive one by one, and random pods end
    /// until the new one fits.
    private static func percentInUse(cards: Int, chooser: DevicePool.Chooser) throws -> Int64 {
        var cluster = try SlicedCluster(nodes: 32 / cards, cards: cards, chooser: chooser, seed: 1)
        var arrivals = SeededGenerator(seed: 2)
        var samples: [Int64] = []
        for _ in 0..<300 {
            let name = try cluster.create(.slot(memoryMiB: arrivals.pick([2000, 3000, 5000, 7000, 12_000])))
            while cluster.node(of: name) == nil {
                samples.append(cluster.usedMiB)
                let running = cluster.pods.filter { $0.node != nil }.map(\.key.name)
                try cluster.end(cluster.generator.pick(running))
            }
            try cluster.start(name)
        }
        return samples.reduce(0, +) * 100 / (Int64(samples.count) * 32 * SlicedCluster.cardMiB)
    }
}
