public import SchedulingModel

/// The snapshot's `GroupHierarchy` together with the pods of each group.
///
/// Groups are numbered in key order. Pods whose group is not in the snapshot count as single pods.
public struct GroupTree: Sendable {
    public var groups: [PodGroup] { self.hierarchy.groups }
    public var childrenByGroup: [[Int]] { self.hierarchy.childrenByGroup }
    public var parentByGroup: [Int] { self.hierarchy.parentByGroup }
    /// Pods of each leaf in ring order: rank, then key.
    public private(set) var membersByGroup: [[Int]] = []
    /// The top-level group of each pod, or -1 for single pods.
    public private(set) var topGroupByPod: [Int] = []
    /// The leaf group of each pod, or -1 for single pods.
    public private(set) var leafByPod: [Int] = []
    /// Whether any group needs exclusive domains.
    private(set) var hasExclusiveGroups = false
    /// Whether any group with subgroups has its own minimum for the total number of pods.
    public private(set) var hasPodMinimums = false
    private var hierarchy = GroupHierarchy([])
    /// Whether a pod may name a group that does not exist.
    private var hasStrayPods = false

    init(_ snapshot: ClusterSnapshot) {
        self.replaceGroups(by: snapshot.groups)
        let numbers = Dictionary(uniqueKeysWithValues: snapshot.groups.indices.map { (snapshot.groups[$0].key, $0) })
        var hasStrayPods = false
        // Adjacent pods are mostly in the same group.
        var last: (group: PodGroupKey, number: Int)?
        self.leafByPod = snapshot.pods.indices.map { pod in
            guard let group = snapshot.pods[pod].group else { return -1 }
            if let last, last.group == group { return last.number }
            let number = numbers[group] ?? -1
            last = (group, number)
            hasStrayPods = hasStrayPods || number < 0
            return number
        }
        self.hasStrayPods = hasStrayPods
        self.membersByGroup = Array(repeating: [], count: snapshot.groups.count)
        for (pod, leaf) in self.leafByPod.enumerated() where leaf >= 0 { self.membersByGroup[leaf].append(pod) }
        for leaf in self.membersByGroup.indices { self.sortMembers(of: leaf, snapshot.pods) }
        self.findTopGroups()
    }

    private mutating func replaceGroups(by groups: [PodGroup]) {
        self.hierarchy = GroupHierarchy(groups)
        self.hasExclusiveGroups = groups.indices.contains { groups[$0].exclusiveAxis != nil }
        self.hasPodMinimums = groups.indices.contains { groups[$0].minPods > 0 }
    }

    private mutating func sortMembers(of leaf: Int, _ pods: [PodState]) {
        self.membersByGroup[leaf].sort { (pods[$0].rank ?? .max, $0) < (pods[$1].rank ?? .max, $1) }
    }

    private mutating func findTopGroups() {
        let parents = self.parentByGroup
        self.topGroupByPod = self.leafByPod.map { Self.top(of: $0, parents) }
    }

    private static func top(of group: Int, _ parents: [Int]) -> Int {
        var top = group
        while top >= 0, parents[top] >= 0 { top = parents[top] }
        return top
    }

    // MARK: Updates

    /// Follows pods that have changed their positions in the snapshot. New pods are in no group until `update`.
    ///
    /// - Parameters:
    ///   - moves: For each pod its previous position, or -1 for a new pod.
    ///   - positions: For each previous position the new one, or -1 for a removed pod.
    mutating func movePods(_ moves: [Int32], to positions: [Int32]) {
        let (leaves, tops) = (self.leafByPod, self.topGroupByPod)
        self.leafByPod = moves.map { $0 < 0 ? -1 : leaves[Int($0)] }
        self.topGroupByPod = moves.map { $0 < 0 ? -1 : tops[Int($0)] }
        for leaf in self.membersByGroup.indices { Self.move(&self.membersByGroup[leaf], to: positions) }
    }

    private static func move(_ members: inout [Int], to positions: [Int32]) {
        for member in members.indices { members[member] = Int(positions[members[member]]) }
        members.removeAll { $0 < 0 }
    }

    /// Follows new and changed pods, and the snapshot's groups if these have changed.
    ///
    /// - Complexity: O(members of these pods' groups). Changed groups also take quick passes over all groups and pods.
    mutating func update(_ pods: [Int], groupsChanged: Bool, in snapshot: ClusterSnapshot) {
        let changed = Set(pods)
        for leaf in Set(pods.map { self.leafByPod[$0] }) where leaf >= 0 {
            self.membersByGroup[leaf].removeAll(where: changed.contains)
        }
        for pod in pods { (self.leafByPod[pod], self.topGroupByPod[pod]) = (-1, -1) }
        guard !groupsChanged || self.renumberGroups(as: snapshot.groups) else {
            self = GroupTree(snapshot)
            return
        }
        var joined: Set<Int> = []
        for pod in pods {
            guard let group = snapshot.pods[pod].group else { continue }
            guard let leaf = snapshot.groupIndex(of: group) else {
                self.hasStrayPods = true
                continue
            }
            (self.leafByPod[pod], self.topGroupByPod[pod]) = (leaf, Self.top(of: leaf, self.parentByGroup))
            self.membersByGroup[leaf].append(pod)
            joined.insert(leaf)
        }
        for leaf in joined { self.sortMembers(of: leaf, snapshot.pods) }
    }

    /// - Returns: False if unchanged pods may join or leave a group, because it was added or removed. Nothing has
    ///   been changed then.
    private mutating func renumberGroups(as groups: [PodGroup]) -> Bool {
        guard !self.hasStrayPods else { return false }
        let old = self.groups
        var numbers = [Int](repeating: -1, count: old.count)
        var members: [[Int]] = Array(repeating: [], count: groups.count)
        var next = 0
        for group in old.indices {
            while next < groups.count, groups[next].key != old[group].key, groups[next].key < old[group].key {
                next += 1
            }
            if next < groups.count, groups[next].key == old[group].key {
                (numbers[group], members[next]) = (next, self.membersByGroup[group])
                next += 1
            } else if !self.membersByGroup[group].isEmpty {
                return false
            }
        }
        self.replaceGroups(by: groups)
        self.membersByGroup = members
        self.leafByPod = self.leafByPod.map { $0 < 0 ? -1 : numbers[$0] }
        self.findTopGroups()
        return true
    }

    // MARK: Questions

    func isEqual(to other: GroupTree) -> Bool {
        self.groups == other.groups && self.membersByGroup == other.membersByGroup && self.leafByPod == other.leafByPod
            && self.topGroupByPod == other.topGroupByPod
    }

    public var topGroups: [Int] { self.groups.indices.filter { self.parentByGroup[$0] < 0 } }

    /// Whether a subgroup of this group has its own minimum number of pods.
    public func hasPodMinimum(below group: Int) -> Bool {
        self.childrenByGroup[group].contains { self.groups[$0].minPods > 0 || self.hasPodMinimum(below: $0) }
    }

    /// All pods of a group and its subgroups, leaf by leaf in key order, each leaf in ring order.
    public func pods(below group: Int) -> [Int] {
        self.membersByGroup[group] + self.childrenByGroup[group].flatMap { self.pods(below: $0) }
    }

    /// The fewest pods with which the group and enough of its subgroups reach their minimums.
    public func podMinimum(of group: Int) -> Int { self.hierarchy.podMinimum(of: group) }

    /// The group and all groups below it, parents before their children.
    package func subtree(of group: Int) -> [Int] {
        [group] + self.childrenByGroup[group].flatMap { self.subtree(of: $0) }
    }
}
