public import SchedulingModel

/// A random cluster with at most five nodes and seven pods, created from a seed.
///
/// Numbers are small, so that capacity is often scarce: a node holds a few pods, a device two or three clients. Bound
/// pods are added without a check whether they fit, because real clusters are overcommitted too.
public struct SmallWorld: Sendable {
    /// The pending pods of the cluster.
    public enum Demand: Sendable, CaseIterable {
        /// One pod without a group.
        case singlePod
        /// One gang and nothing else.
        case gang
        /// Pods and up to two gangs.
        case mixed
    }

    public let seed: UInt64
    public let demand: Demand
    public let nodes: [NodeState]
    public let pods: [PodState]
    public let groups: [PodGroup]

    public static let topology = Topology(levels: [
        TopologyLevel(name: "block", labelKey: "block"), TopologyLevel(name: "rack", labelKey: "rack"),
    ])

    public init(seed: UInt64, demand: Demand) {
        var maker = SmallWorldMaker(seed: seed, isRoomy: demand == .gang)
        maker.makeNodes()
        maker.makeBoundPods()
        switch demand {
        case .singlePod: maker.makeSinglePods(count: 1)
        case .gang: maker.makeGang(named: "g", memberLimit: 5)
        case .mixed: maker.makeMixedDemand()
        }
        self.seed = seed
        self.demand = demand
        self.nodes = maker.nodes
        self.pods = maker.pods
        self.groups = Self.withPodMinimums(maker.groups, pods: maker.pods, seed: seed)
    }

    /// Gives some gangs with subgroups a random `minPods`, which may exceed the sum of the subgroups' minimums.
    private static func withPodMinimums(_ groups: [PodGroup], pods: [PodState], seed: UInt64) -> [PodGroup] {
        var generator = SeededGenerator(seed: seed &+ 0x9e37)
        return groups.map { group in
            var group = group
            let children = Set(groups.filter { $0.parent == group.key }.map(\.key))
            let count = pods.count { $0.group.map(children.contains) ?? false }
            if count > 0, generator.once(in: 3) { group.minPods = generator.int(in: 1...count) }
            return group
        }
    }

    public var snapshot: ClusterSnapshot {
        ClusterSnapshot(nodes: self.nodes, pods: self.pods, groups: self.groups, topology: Self.topology)
    }

    /// The same cluster with its objects in a different order.
    public func shuffledSnapshot() -> ClusterSnapshot {
        var generator = SeededGenerator(seed: ~self.seed)
        return ClusterSnapshot(
            nodes: generator.shuffled(self.nodes), pods: generator.shuffled(self.pods),
            groups: generator.shuffled(self.groups), topology: Self.topology)
    }
}
