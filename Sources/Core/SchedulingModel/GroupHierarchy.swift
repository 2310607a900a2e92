/// The tree that pod groups form through their parents. A gang is a top-level group with everything below it.
///
/// Invalid declarations are reported elsewhere, and this type tolerates them. A parent that does not exist is ignored.
/// If parents form a cycle, the group whose key sorts last becomes the top-level group.
public struct GroupHierarchy: Sendable {
    public let groups: [PodGroup]
    /// The position in `groups` of each group's parent; -1 for a top-level group.
    public let parentByGroup: [Int]
    /// The positions of each group's children, ascending.
    public let childrenByGroup: [[Int]]
    private let gangBySubgroup: [PodGroupKey: PodGroupKey]

    /// - Complexity: O(groups · depth). Nothing is hashed if no group has a parent.
    public init(_ groups: some Sequence<PodGroup>) {
        let groups = Array(groups)
        let parents = Self.parents(of: groups)
        var children: [[Int]] = Array(repeating: [], count: groups.count)
        var gangs: [PodGroupKey: PodGroupKey] = [:]
        for (group, parent) in parents.enumerated() where parent >= 0 {
            children[parent].append(group)
            var top = parent
            while parents[top] >= 0 { top = parents[top] }
            gangs[groups[group].key] = groups[top].key
        }
        self.groups = groups
        self.parentByGroup = parents
        self.childrenByGroup = children
        self.gangBySubgroup = gangs
    }

    /// The top-level group above this one. A top-level or unknown group is its own gang.
    public func gang(of group: PodGroupKey) -> PodGroupKey { self.gangBySubgroup[group] ?? group }

    /// The top-level group above this pod; nil for a pod without a group.
    public func gang(of pod: PodState) -> PodGroupKey? { pod.group.map(self.gang(of:)) }

    /// The fewest pods with which the group at this position and enough of its subgroups reach their minimums.
    package func podMinimum(of group: Int) -> Int {
        Self.podMinimum(of: group, self.groups, self.childrenByGroup)
    }

    package static func podMinimum(of group: Int, _ groups: [PodGroup], _ childrenByGroup: [[Int]]) -> Int {
        let (declared, children) = (groups[group], childrenByGroup[group])
        guard !children.isEmpty else { return declared.minMember }
        let least = children.map { Self.podMinimum(of: $0, groups, childrenByGroup) }.sorted()
            .prefix(max(0, declared.minMember))
        // A subgroup that does not exist yet needs at least one pod.
        let missing = max(0, declared.minMember - children.count)
        return max(declared.minPods, Int(least.reduce(Int64(missing)) { $0.addingSaturated(Int64($1)) }))
    }

    private static func parents(of groups: [PodGroup]) -> [Int] {
        guard groups.indices.contains(where: { groups[$0].parent != nil }) else {
            return Array(repeating: -1, count: groups.count)
        }
        let positions = Dictionary(groups.indices.map { (groups[$0].key, $0) }) { $1 }
        var parents = groups.map { $0.parent.flatMap { positions[$0] } ?? -1 }
        // Each walk follows the parents upwards from one group. `reachedFrom` holds the start of the first walk that
        // visited each group. A walk that visits a group twice has found a cycle.
        var reachedFrom = Array(repeating: -1, count: groups.count)
        for start in groups.indices {
            var current = start
            while current >= 0, reachedFrom[current] < 0 {
                reachedFrom[current] = start
                current = parents[current]
            }
            guard current >= 0, reachedFrom[current] == start else { continue }
            let cycle = sequence(first: current) { parents[$0] == current ? nil : parents[$0] }
            if let last = cycle.max(by: { groups[$0].key < groups[$1].key }) { parents[last] = -1 }
        }
        return parents
    }
}
