import SchedulingModel

/// The pods and groups of a cluster, by workload and by node.
struct WorkloadDirectory: Sendable {
    private(set) var gangs = GangDirectory()
    var neighbours = Neighbours()
    private(set) var unbound: [PodKey: PodState] = [:]
    private var unboundByLeaf: [PodGroupKey: Set<PodKey>] = [:]
    private var boundByLeaf: [PodGroupKey: Set<PodKey>] = [:]
    private var boundByNode: [NodeName: Set<PodKey>] = [:]

    // MARK: Changes

    /// Records a change of a pod. `old` is nil for a new pod, `new` for a removed one.
    mutating func replace(_ key: PodKey, _ old: PodState?, by new: PodState?) {
        let (wasBound, isBound) = (old?.node != nil, new?.node != nil)
        self.unbound[key] = isBound ? nil : new
        self.unboundByLeaf.move(key, from: wasBound ? nil : old?.group, to: isBound ? nil : new?.group)
        self.boundByLeaf.move(key, from: wasBound ? old?.group : nil, to: isBound ? new?.group : nil)
        self.boundByNode.move(key, from: old?.node, to: new?.node)
        self.neighbours.replace(key, old, by: new)
    }

    /// Records new, changed and removed groups.
    ///
    /// - Returns: The gangs that these groups belong to, or belonged to.
    mutating func replaceGroups(by changed: [PodGroup], removing removed: [PodGroupKey]) -> Set<PodGroupKey> {
        // Subgroups become gangs of their own when their parent is removed, and stop being so when it is added.
        let affected = (changed.map(\.key) + removed).flatMap { [$0] + self.gangs.children(of: $0) }
        let before = Set(affected.map(self.gangs.gang(of:)))
        for key in removed { self.gangs.replace(key, by: nil) }
        for group in changed { self.gangs.replace(group.key, by: group) }
        return before.union(affected.map(self.gangs.gang(of:)))
    }

    // MARK: Questions

    func workload(of pod: PodState) -> Workload { self.gangs.gang(of: pod).map(Workload.gang) ?? .pod(pod.key) }

    /// All pods without a node, in no particular order.
    var unboundPods: [PodState] { Array(self.unbound.values) }

    var unboundCount: Int { self.unbound.count }

    /// The pod, if it has no node.
    subscript(unbound key: PodKey) -> PodState? { self.unbound[key] }

    /// The workload's pods without a node, in no particular order.
    func unboundPods(of workload: Workload) -> [PodState] {
        switch workload {
        case .pod(let key): self.unbound[key].flatMap { $0.group == nil ? [$0] : nil } ?? []
        case .gang(let gang):
            self.gangs.groups(of: gang).flatMap { self.unboundByLeaf[$0.key] ?? [] }.compactMap { self.unbound[$0] }
        }
    }

    func boundPods(on node: NodeName) -> Set<PodKey> { self.boundByNode[node] ?? [] }

    func members(of leaf: PodGroupKey) -> [PodKey] {
        Array(self.boundByLeaf[leaf] ?? []) + (self.unboundByLeaf[leaf] ?? [])
    }

    func hasBoundMembers(_ leaf: PodGroupKey) -> Bool { self.boundByLeaf[leaf] != nil }
}
