import CapacityPlanner
import SchedulingModel
import TestSupport
import Testing

@Suite("Limits in dollars, and what is paid for already")
struct SpendLimitTests {
    private static let box = Shop.offering("box-8", price: 10, gpus: 8)

    private func pool(_ offerings: [NodeOffering] = [Self.box], limit: Int64?, used: Int64 = 0) -> NodePool {
        var pool = Shop.pool(offerings)
        pool.spendLimits = limit.map { [SpendLimit(.total, maxPerHourMicroUSD: $0)] } ?? []
        if limit != nil { pool.spendLimits[0].usedPerHourMicroUSD = used }
        return pool
    }

    private func gang(_ count: Int, priority: Int32 = 0) -> (pods: [PodState], groups: [PodGroup]) {
        (
            (0..<count).map { .gpu("g\($0)", count: 8, priority: priority, group: "g") },
            [PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: count)]
        )
    }

    @Test("single pods get the nodes that the limit allows, and the others are told why they wait")
    func singles() throws {
        let plan = try Shop.purchases(pods: (0..<5).map { .gpu("p\($0)", count: 8) }, pools: [self.pool(limit: 39)])
        #expect(plan.lines == ["3 x box-8 on-demand in a"])
        #expect(plan.unserved.map(\.reason) == [.spendLimitReached, .spendLimitReached])
    }

    @Test("a gang is bought whole or not at all", arguments: [(39, 0), (40, 4)])
    func whole(limit: Int64, nodes: Int) throws {
        let (pods, groups) = self.gang(4)
        let plan = try Shop.purchases(pods: pods, groups: groups, pools: [self.pool(limit: limit)])
        #expect(plan.purchases.map(\.nodeCount).reduce(0, +) == nodes)
        #expect(
            plan.unserved.map { $0.fullPools.first?.neededPerHourMicroUSD } == Array(repeating: 40, count: 4 - nodes))
    }

    @Test(
        "all pools share the total limit, but not a pool's own", arguments: [(SpendLimit.Scope.total, 2), (.pool, 4)])
    func shared(scope: SpendLimit.Scope, nodes: Int) throws {
        let pools = ["a", "b"].map { name in
            var pool = NodePool(name: name, offerings: [Shop.offering(name, price: 10, gpus: 8, pool: name)])
            pool.spendLimits = [SpendLimit(scope, maxPerHourMicroUSD: 20)]
            return pool
        }
        let plan = try Shop.purchases(pods: (0..<6).map { .gpu("p\($0)", count: 8) }, pools: pools)
        #expect(plan.purchases.map(\.nodeCount).reduce(0, +) == nodes)
    }

    @Test("a single pod of higher priority gets the money before a gang")
    func priority() throws {
        let (pods, groups) = self.gang(2)
        let plan = try Shop.purchases(
            pods: pods + [.gpu("urgent", count: 8, priority: 9)], groups: groups, pools: [self.pool(limit: 20)])
        #expect(plan.purchases.flatMap(\.pods).map(\.name) == ["urgent"])
    }

    @Test(
        "money is kept for a waiting gang of higher priority, unless the gang exceeds the whole limit",
        arguments: [(3, [String]()), (4, ["small"])])
    func kept(size: Int, served: [String]) throws {
        let (pods, groups) = self.gang(size, priority: 9)
        let plan = try Shop.purchases(
            pods: pods + [.gpu("small", count: 8)], groups: groups, pools: [self.pool(limit: 30, used: 10)])
        #expect(plan.purchases.flatMap(\.pods).map(\.name) == served)
    }

    @Test("a reservation is filled first and only up to its size, even with a limit of 0", arguments: [nil, Int64(0)])
    func reservation(limit: Int64?) throws {
        var reserved = Shop.offering("box-8", price: 0, gpus: 8, .reserved)
        reserved.supplyLimit = 2
        let plan = try Shop.purchases(
            pods: (0..<3).map { .gpu("p\($0)", count: 8) }, pools: [self.pool([Self.box, reserved], limit: limit)])
        #expect(plan.lines == ["2 x box-8 reserved in a"] + (limit == nil ? ["1 x box-8 on-demand in a"] : []))
    }

    @Test("nodes with different values of an open label share a reservation")
    func reservationWithOpenLabel() throws {
        var reserved = Shop.offering("box-8", price: 0, gpus: 8, .reserved)
        reserved.supplyLimit = 2
        var pool = self.pool([reserved], limit: nil)
        pool.openLabels = [LabelRequirement(key: "team", .exists)]
        var pods = (0..<4).map { PodState.gpu("p\($0)", count: 8) }
        for index in pods.indices { pods[index].constraints.nodeSelector = ["team": "t\(index % 2)"] }
        #expect(try Shop.purchases(pods: pods, pools: [pool]).purchases.reduce(0) { $0 + $1.nodeCount } == 2)
    }

    @Test(
        "a block is used unless it ends very soon, or before work with a known run time",
        arguments: [
            (7200, nil, "reserved"), (600, nil, "on-demand"), (7200, 3600, "reserved"), (7200, 9000, "on-demand"),
        ] as [(Int64, Int64?, String)])
    func block(left: Int64, runSeconds: Int64?, type: String) throws {
        var block = Shop.offering("box-8", price: 0, gpus: 8, .reserved)
        block.endSeconds = 1000 + left
        var pod = PodState.gpu("p", count: 8)
        pod.runTime.estimateSeconds = runSeconds
        let plan = try Shop.purchases(pods: [pod], pools: [Shop.pool([Self.box, block])], atSeconds: 1000)
        #expect(plan.lines == ["1 x box-8 \(type) in a"])
    }
}
