public import SchedulingModel

/// The snapshot's `GroupHierarchy` together with the pods of each group.
///
/// Groups have their positions in the snapshot. Pods whose group is not in the snapshot count as single pods.
public struct GroupTree: Sendable {
    public private(set) var groups: [PodGroup] = []
    /// In key order.
    public private(set) var childrenByGroup: [[Int]] = []
    public private(set) var parentByGroup: [Int] = []
    /// Pods of each leaf in ring order: rank, then key.
    public private(set) var membersByGroup: [[Int]] = []
    /// The top-level group of each pod, or -1 for single pods.
    public private(set) var topGroupByPod: [Int] = []
    /// The leaf group of each pod, or -1 for single pods.
    public private(set) var leafByPod: [Int] = []
    private var exclusive: Set<Int> = []
    private var podMinimumCount = 0
    /// Groups that name a parent and have none, and pods that name a group and have none.
    private var orphans: Set<Int> = []
    private var strayPods: Set<Int> = []

    init(_ snapshot: ClusterSnapshot) {
        self.link(Array(snapshot.groups.indices), in: snapshot)
        self.join(Array(snapshot.pods.indices), in: snapshot)
    }

    /// Whether any group with subgroups has its own minimum for the total number of pods.
    public var hasPodMinimums: Bool { self.podMinimumCount > 0 }

    var hasExclusiveGroups: Bool { !self.exclusive.isEmpty }

    /// The groups that need exclusive domains, in key order.
    var exclusiveGroups: [Int] { self.inKeyOrder(self.exclusive) }

    private func inKeyOrder(_ groups: some Sequence<Int>) -> [Int] {
        groups.sorted { [all = self.groups] in all[$0].key < all[$1].key }
    }

    package func top(of group: Int) -> Int {
        var top = group
        while top >= 0, self.parentByGroup[top] >= 0 { top = self.parentByGroup[top] }
        return top
    }

    // MARK: Updates

    /// What `detach` has taken out of the tree because groups change. These pods keep their positions.
    struct Detached {
        fileprivate var groups: Set<PodGroupKey> = []
        fileprivate var pods: [Int] = []
    }

    /// Takes out these pods, and the gangs that the changes affect. Call it before the snapshot changes, and `attach`
    /// afterwards.
    ///
    /// - Complexity: O(members of these gangs and of the pods' groups).
    mutating func detach(_ pods: [Int], before changes: SnapshotChanges, in snapshot: ClusterSnapshot) -> Detached {
        self.leave(pods)
        let (changed, removed) = changes.groupDifferences(from: snapshot)
        guard !changed.isEmpty || !removed.isEmpty else { return Detached() }
        var named = removed.compactMap(snapshot.groupIndex)
        named += snapshot.displacedGroups(
            adding: changed.map(\.key).filter { snapshot.groupIndex(of: $0) == nil }, removing: named)
        named += (changed.map(\.key) + changed.compactMap(\.parent)).compactMap(snapshot.groupIndex) + self.orphans
        var detached = Detached(groups: Set(changed.map(\.key)), pods: Array(self.strayPods))
        (self.orphans, self.strayPods) = ([], [])
        for group in Set(named.map(self.top)).flatMap(self.subtree) {
            detached.groups.insert(self.groups[group].key)
            detached.pods += exchange(&self.membersByGroup[group], with: [])
            self.exclusive.remove(group)
            if self.groups[group].minPods > 0 { self.podMinimumCount -= 1 }
        }
        // The snapshot would otherwise have to copy its groups.
        self.groups = []
        return detached
    }

    /// Puts back what was detached, and adds these pods.
    mutating func attach(_ detached: Detached, _ pods: [Int], in snapshot: ClusterSnapshot) {
        self.link(detached.groups.compactMap(snapshot.groupIndex), in: snapshot)
        self.join(detached.pods + pods, in: snapshot)
    }

    /// Finds the parents and children of these groups, which must be whole gangs.
    private mutating func link(_ groups: [Int], in snapshot: ClusterSnapshot) {
        self.groups = snapshot.groups
        self.parentByGroup.resize(to: self.groups.count, with: -1)
        self.childrenByGroup.resize(to: self.groups.count, with: [])
        self.membersByGroup.resize(to: self.groups.count, with: [])
        guard !groups.isEmpty else { return }
        let groups = self.inKeyOrder(groups)
        let hierarchy = GroupHierarchy(groups.map { snapshot.groups[$0] })
        for (position, group) in groups.enumerated() {
            let parent = hierarchy.parentByGroup[position]
            self.parentByGroup[group] = parent < 0 ? -1 : groups[parent]
            self.childrenByGroup[group] = hierarchy.childrenByGroup[position].map { groups[$0] }
            if parent < 0, self.groups[group].parent != nil { self.orphans.insert(group) }
            if self.groups[group].exclusiveAxis != nil { self.exclusive.insert(group) }
            if self.groups[group].minPods > 0 { self.podMinimumCount += 1 }
        }
    }

    private mutating func join(_ pods: [Int], in snapshot: ClusterSnapshot) {
        self.leafByPod.resize(to: snapshot.pods.count, with: -1)
        self.topGroupByPod.resize(to: snapshot.pods.count, with: -1)
        var joined: Set<Int> = []
        // Adjacent pods are mostly in the same group.
        var (last, leaf): (PodGroupKey?, Int) = (nil, -1)
        for pod in pods {
            guard let group = snapshot.pods[pod].group else { continue }
            if group != last {
                (last, leaf) = (group, snapshot.groupIndex(of: group) ?? -1)
                joined.insert(leaf)
            }
            (self.leafByPod[pod], self.topGroupByPod[pod]) = (leaf, self.top(of: leaf))
            if leaf < 0 { self.strayPods.insert(pod) } else { self.membersByGroup[leaf].append(pod) }
        }
        for leaf in joined where leaf >= 0 { Self.sortInRing(&self.membersByGroup[leaf], snapshot) }
    }

    /// Most members are in order already, and a sort would copy the snapshot.
    private static func sortInRing(_ members: inout [Int], _ snapshot: ClusterSnapshot) {
        for next in members.indices.dropFirst() where snapshot.precedesInRing(members[next], members[next - 1]) {
            return members.sort(by: snapshot.precedesInRing)
        }
    }

    private mutating func leave(_ pods: [Int]) {
        let leaves = Set(pods.map { self.leafByPod[$0] })
        for pod in pods { (self.leafByPod[pod], self.topGroupByPod[pod]) = (-1, -1) }
        for leaf in leaves where leaf >= 0 { self.membersByGroup[leaf].removeAll { [leafByPod] in leafByPod[$0] < 0 } }
        self.strayPods.subtract(pods)
    }

    // MARK: Questions

    func isEqual(to other: GroupTree) -> Bool {
        self.groups == other.groups && self.membersByGroup == other.membersByGroup && self.leafByPod == other.leafByPod
            && self.topGroupByPod == other.topGroupByPod && self.parentByGroup == other.parentByGroup
            && self.childrenByGroup == other.childrenByGroup && self.exclusive == other.exclusive
            && self.podMinimumCount == other.podMinimumCount
    }

    public var topGroups: [Int] { self.groups.indices.filter { self.parentByGroup[$0] < 0 } }

    /// Whether a subgroup of this group has its own minimum number of pods.
    public func hasPodMinimum(below group: Int) -> Bool {
        self.childrenByGroup[group].contains { self.groups[$0].minPods > 0 || self.hasPodMinimum(below: $0) }
    }

    /// All pods of a group and its subgroups, leaf by leaf in key order, each leaf in ring order.
    public func pods(below group: Int) -> [Int] {
        let children = self.childrenByGroup[group]
        var pods: [Int] = self.membersByGroup[group]
        for child in children { pods += self.pods(below: child) }
        return pods
    }

    /// The fewest pods with which the group and enough of its subgroups reach their minimums.
    public func podMinimum(of group: Int) -> Int {
        GroupHierarchy.podMinimum(of: group, self.groups, self.childrenByGroup)
    }

    /// The group and all groups below it, parents before their children.
    package func subtree(of group: Int) -> [Int] {
        var subtree: [Int] = []
        subtree.reserveCapacity(1 + self.childrenByGroup[group].count)
        subtree.append(group)
        for child in self.childrenByGroup[group] {
            if self.childrenByGroup[child].isEmpty { subtree.append(child) } else { subtree += self.subtree(of: child) }
        }
        return subtree
    }
}
