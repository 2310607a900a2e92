import SchedulingModel

/// A single pod or a gang, by name. Unlike `DemandUnit.Subject` it stays valid from one snapshot to the next.
enum Workload: Hashable, Comparable, Sendable {
    case pod(PodKey)
    /// A top-level group.
    case gang(PodGroupKey)
}

/// The pods without a node and the groups of a cluster, by workload.
struct WorkloadDirectory: Sendable {
    private var unbound: [PodKey: PodState] = [:]
    private var unboundByLeaf: [PodGroupKey: Set<PodKey>] = [:]
    private var boundCountByLeaf: [PodGroupKey: Int] = [:]
    private var hierarchy = GroupHierarchy([])
    private var positionByGroup: [PodGroupKey: Int] = [:]

    func workload(of pod: PodState) -> Workload { self.hierarchy.gang(of: pod).map(Workload.gang) ?? .pod(pod.key) }

    /// All pods without a node, in no particular order.
    var unboundPods: [PodState] { Array(self.unbound.values) }

    /// The pod, if it has no node.
    subscript(unbound key: PodKey) -> PodState? { self.unbound[key] }

    /// Records a change of a pod. `old` is nil for a new pod, `new` for a removed one.
    mutating func replace(_ old: PodState?, by new: PodState?) {
        if let old { self.count(old, isPresent: false) }
        if let new { self.count(new, isPresent: true) }
    }

    private mutating func count(_ pod: PodState, isPresent: Bool) {
        if pod.node == nil { self.unbound[pod.key] = isPresent ? pod : nil }
        guard let leaf = pod.group else { return }
        if pod.node != nil {
            let count = self.boundCountByLeaf[leaf, default: 0] + (isPresent ? 1 : -1)
            self.boundCountByLeaf[leaf] = count > 0 ? count : nil
        } else if isPresent {
            self.unboundByLeaf[leaf, default: []].insert(pod.key)
        } else {
            self.unboundByLeaf[leaf]?.remove(pod.key)
            if self.unboundByLeaf[leaf]?.isEmpty == true { self.unboundByLeaf[leaf] = nil }
        }
    }

    /// Replaces all groups.
    ///
    /// - Returns: The gangs that a new, changed or removed group belongs to, or belonged to.
    mutating func replaceGroups(by groups: [PodGroup]) -> Set<PodGroupKey> {
        let (old, oldPositions) = (self.hierarchy, self.positionByGroup)
        self.hierarchy = GroupHierarchy(groups)
        self.positionByGroup = Dictionary(zip(groups.lazy.map(\.key), groups.indices)) { $1 }
        var changed = groups.filter { group in oldPositions[group.key].map { old.groups[$0] } != group }.map(\.key)
        for position in old.groups.indices where self.positionByGroup[old.groups[position].key] == nil {
            // The subgroups of a removed group become gangs of their own.
            changed += ([position] + old.childrenByGroup[position]).map { old.groups[$0].key }
        }
        // A new group may be the parent of groups that were gangs until now.
        let adopted = changed.compactMap { self.positionByGroup[$0] }.flatMap { self.hierarchy.childrenByGroup[$0] }
        changed += adopted.map { groups[$0].key }
        return Set(changed.flatMap { [old.gang(of: $0), self.hierarchy.gang(of: $0)] })
    }

    /// The gang's top-level group and all groups below it. Empty for a key that is no top-level group.
    func groups(of gang: PodGroupKey) -> [PodGroup] {
        guard let top = self.positionByGroup[gang], self.hierarchy.parentByGroup[top] < 0 else { return [] }
        func subtree(_ group: Int) -> [PodGroup] {
            [self.hierarchy.groups[group]] + self.hierarchy.childrenByGroup[group].flatMap(subtree)
        }
        return subtree(top)
    }

    /// The workload's pods without a node, in no particular order.
    func unboundPods(of workload: Workload) -> [PodState] {
        switch workload {
        case .pod(let key): self.unbound[key].flatMap { $0.group == nil ? [$0] : nil } ?? []
        case .gang(let gang):
            self.groups(of: gang).flatMap { self.unboundByLeaf[$0.key] ?? [] }.compactMap { self.unbound[$0] }
        }
    }

    func hasBoundMembers(_ leaf: PodGroupKey) -> Bool { self.boundCountByLeaf[leaf] != nil }

    /// The gangs that have a bound member.
    var runningGangs: Set<PodGroupKey> { Set(self.boundCountByLeaf.keys.map(self.hierarchy.gang(of:))) }
}
