public import SchedulingModel

/// The snapshot's `GroupHierarchy` together with the pods of each group.
///
/// Groups are numbered in key order. Pods whose group is not in the snapshot count as single pods.
public struct GroupTree: Sendable {
    public let groups: [PodGroup]
    public let childrenByGroup: [[Int]]
    /// Pods of each leaf in ring order: rank, then key.
    public let membersByGroup: [[Int]]
    public let parentByGroup: [Int]
    /// The top-level group of each pod, or -1 for single pods.
    public let topGroupByPod: [Int]
    /// The leaf group of each pod, or -1 for single pods.
    public let leafByPod: [Int]
    /// Whether any group needs exclusive domains.
    let hasExclusiveGroups: Bool
    /// Whether any group with subgroups has its own minimum for the total number of pods.
    public let hasPodMinimums: Bool
    private let hierarchy: GroupHierarchy

    init(_ snapshot: ClusterSnapshot) {
        let numbers = Dictionary(uniqueKeysWithValues: snapshot.groups.enumerated().map { ($1.key, $0) })
        let hierarchy = GroupHierarchy(snapshot.groups)
        let parents = hierarchy.parentByGroup
        let leaves = Self.leaves(snapshot, numbers)
        var members: [[Int]] = Array(repeating: [], count: parents.count)
        for (pod, leaf) in leaves.enumerated() where leaf >= 0 { members[leaf].append(pod) }
        self.hierarchy = hierarchy
        self.groups = snapshot.groups
        self.hasExclusiveGroups = snapshot.groups.contains { $0.exclusiveAxis != nil }
        self.hasPodMinimums = snapshot.groups.contains { $0.minPods > 0 }
        self.parentByGroup = parents
        self.childrenByGroup = hierarchy.childrenByGroup
        self.membersByGroup = members.map { pods in
            pods.sorted { (snapshot.pods[$0].rank ?? .max, $0) < (snapshot.pods[$1].rank ?? .max, $1) }
        }
        self.leafByPod = leaves
        self.topGroupByPod = leaves.map { leaf in
            var top = leaf
            while top >= 0, parents[top] >= 0 { top = parents[top] }
            return top
        }
    }

    private static func leaves(_ snapshot: ClusterSnapshot, _ numbers: [PodGroupKey: Int]) -> [Int] {
        guard !numbers.isEmpty else { return Array(repeating: -1, count: snapshot.pods.count) }
        // Adjacent pods are mostly in the same group.
        var last: (group: PodGroupKey, number: Int)?
        return snapshot.pods.indices.map { pod in
            guard let group = snapshot.pods[pod].group else { return -1 }
            if let last, last.group == group { return last.number }
            let number = numbers[group] ?? -1
            last = (group, number)
            return number
        }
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
