import CapacityPlanner
import SchedulingModel
import TestSupport
import Testing

@Suite("Purchases and moves follow what pods state")
struct PreferenceTests {
    private static let (zone, host) = ("topology.kubernetes.io/zone", "kubernetes.io/hostname")
    private static let own = LabelSelector([LabelRequirement(key: "app", .isIn(["chat"]))])

    enum Rule: CaseIterable {
        case requiredSpread, preferredSpread, preferredAntiAffinity

        func apply(to pod: PodState, over key: String) -> PodState {
            var pod = pod
            if self == .preferredAntiAffinity {
                pod.constraints.preferredPodAntiAffinity = [
                    Weighted(weight: 1, term: PodAffinityTerm(selector: own, namespaces: ["ml"], topologyKey: key))
                ]
            } else {
                pod.constraints.topologySpread = [
                    TopologySpreadConstraint(
                        maxSkew: 1, topologyKey: key, isRequired: self == .requiredSpread, selector: own)
                ]
            }
            return pod
        }
    }

    /// The machines in each of three zones with these prices.
    private static func bought(
        for pods: [PodState], prices: [Int64] = [100, 150, 200], maxNodes: Int = 99
    ) throws -> [Int] {
        let offerings = prices.enumerated().map { Shop.offering("box", price: $1, gpus: 8, zone: "z\($0)", .spot) }
        let plan = try Shop.purchases(pods: pods, pools: [Shop.pool(offerings, maxNodes: maxNodes)])
        #expect(plan.unserved.isEmpty)
        return offerings.map { offering in plan.purchases.first { $0.offering == offering.key }?.nodeCount ?? 0 }
    }

    @Test("replicas get machines in every zone, from zero nodes", arguments: Rule.allCases, [3, 30])
    func zones(rule: Rule, count: Int) throws {
        let pods = (0..<count).map { rule.apply(to: .replica("r\($0)", gpus: 8), over: Self.zone) }
        #expect(try Self.bought(for: pods) == [count / 3, count / 3, count / 3])
    }

    @Test(
        "a preference for separate hosts buys four machines at most, and yields to a limit",
        arguments: [(3, 99, 3), (16, 99, 4), (3, 2, 2)])
    func hosts(replicas: Int, maxNodes: Int, machines: Int) throws {
        let pods = (0..<replicas).map { Rule.preferredAntiAffinity.apply(to: .replica("r\($0)"), over: Self.host) }
        #expect(try Self.bought(for: pods, maxNodes: maxNodes) == [machines, 0, 0])
    }

    @Test("a preference keeps no other pod pending, and buys nothing at a far higher price")
    func modest() throws {
        let replicas = (0..<3).map { Rule.preferredSpread.apply(to: .replica("r\($0)"), over: Self.zone) }
        #expect(try Self.bought(for: replicas + [.gpu("job", count: 8)], maxNodes: 3) == [2, 0, 0])
        #expect(try Self.bought(for: replicas, prices: [100, 300, 2000]) == [1, 1, 0])
    }

    @Test("a preferred node affinity outweighs the price")
    func affinity() throws {
        var pod = PodState.replica("r")
        pod.constraints.preferredNodeAffinity = [
            Weighted(weight: 1, term: NodeSelectorTerm(labels: [LabelRequirement(key: Self.zone, .isIn(["z2"]))]))
        ]
        #expect(try Self.bought(for: [pod]) == [0, 0, 1])
    }

    @Test("a service uses the markets of about equal price, and jobs use the cheapest")
    func markets() throws {
        #expect(
            try Self.bought(for: (0..<4).map { .replica("r\($0)", gpus: 8) }, prices: [100, 103, 120]) == [2, 2, 0])
        #expect(try Self.bought(for: (0..<4).map { .gpu("j\($0)", count: 8) }, prices: [100, 103, 120]) == [4, 0, 0])
    }

    @Test(
        "consolidation does not join replicas that want to be apart",
        arguments: [nil] + Rule.allCases.map(Optional.some))
    func consolidation(rule: Rule?) throws {
        let pods = ["a", "b"].map { PodState.replica($0, on: $0) }.map { rule?.apply(to: $0, over: Self.host) ?? $0 }
        var pool = Shop.pool([])
        pool.nodeCount = 2
        let scaleDowns = try ConsolidationPlanner().plan(
            ClusterSnapshot(nodes: [.gpu("a", count: 8), .gpu("b", count: 8)], pods: pods),
            owned: [.init(name: NodeName("a"), pool: pool.name, pricePerHourMicroUSD: 100)], pools: [pool],
            limits: .init(), atSeconds: 1)
        #expect(scaleDowns.count == (rule == nil ? 1 : 0))
    }
}
