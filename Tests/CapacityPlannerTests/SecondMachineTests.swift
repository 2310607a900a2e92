import CapacityPlanner
import SchedulingModel
import TestSupport
import Testing

@Suite("Wishes in purchases and moves")
struct SecondMachineTests {
    private static func lines(
        replicas: Int, _ type: CapacityType, prices: [Int64], maxNodes: Int = 9
    ) throws -> [String] {
        let offerings = prices.enumerated().map { Shop.offering("box", price: $1, gpus: 8, zone: "z\($0)", type) }
        let plan = try Shop.purchases(
            pods: (0..<replicas).map { .replica("r\($0)") }, pools: [Shop.pool(offerings, maxNodes: maxNodes)])
        #expect(plan.unserved.isEmpty)
        return plan.purchases.flatMap { repeatElement($0.offering.zone, count: $0.nodeCount) }.sorted()
    }

    @Test("several replicas get two spot machines, in two zones unless the other is far dearer", arguments: [2, 3, 8])
    func twoMachines(replicas: Int) throws {
        #expect(try Self.lines(replicas: replicas, .spot, prices: [100, 130]) == ["z0", "z1"])
        #expect(try Self.lines(replicas: replicas, .spot, prices: [100, 900]) == ["z0", "z0"])
    }

    @Test("there is no second machine on demand, for one replica, or beyond a limit")
    func oneMachine() throws {
        #expect(try Self.lines(replicas: 3, .onDemand, prices: [100, 100]) == ["z0"])
        #expect(try Self.lines(replicas: 1, .spot, prices: [100, 100]) == ["z0"])
        #expect(try Self.lines(replicas: 3, .spot, prices: [100, 100], maxNodes: 1) == ["z0"])
    }

    @Test("no consolidation gathers a service on one spot node", arguments: [false, true])
    func consolidation(isSpot: Bool) throws {
        var (target, pool) = (NodeState.gpu("b", count: 8), Shop.pool([]))
        (target.isSpot, pool.nodeCount) = (isSpot, 2)
        let scaleDowns = try ConsolidationPlanner().plan(
            ClusterSnapshot(nodes: [.gpu("a", count: 8), target], pods: ["a", "b"].map { .replica($0, on: $0) }),
            owned: [.init(name: NodeName("a"), pool: pool.name, pricePerHourMicroUSD: 100)], pools: [pool],
            limits: .init(), atSeconds: 1)
        #expect(scaleDowns.isEmpty == isSpot)
    }

    @Test(
        "a gang joins a free node of another GPU model only if it would otherwise wait",
        arguments: [("NVIDIA-T4", 9, 1), ("L40S", 9, 2), ("L40S", 1, 1)])
    func oneModel(free: String, maxNodes: Int, bought: Int) throws {
        let zone = ["topology.kubernetes.io/zone": "a"]
        let offering = NodeOffering(
            pool: "gpus", key: OfferingKey(instanceType: "box", zone: "a", capacityType: .onDemand),
            pricePerHourMicroUSD: 100, interruptionsPerHour: 0,
            template: .gpu("template", count: 8, labels: zone, product: "T4"))
        let plan = try Shop.purchases(
            pods: (0..<2).map { .gpu("m\($0)", count: 8, group: "g") },
            groups: [PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: 2)],
            nodes: [.gpu("free", count: 8, labels: zone, product: free)],
            pools: [Shop.pool([offering], maxNodes: maxNodes)])
        #expect(plan.unserved.isEmpty && plan.purchases.map(\.nodeCount) == [bought])
    }
}
