import SchedulingModel

/// Counts the members of gangs that hold capacity, and finds the gangs below their minimum.
struct GangStatus {
    /// Top-level groups that hold capacity with fewer members than their minimum, sorted.
    let incompleteTopGroups: [PodGroupKey]
    let hierarchy: GroupHierarchy
    /// The number of members of each leaf group that hold capacity.
    private let counts: [PodGroupKey: Int]

    /// - Parameter stands: Whether a member holds capacity, or is about to.
    init(_ groups: [PodGroup], members: [PodState], where stands: (PodState) -> Bool = { _ in true }) {
        var counts: [PodGroupKey: Int] = [:]
        for pod in members.indices {
            guard let group = members[pod].group, stands(members[pod]) else { continue }
            counts[group, default: 0] += 1
        }
        self.counts = counts
        self.hierarchy = GroupHierarchy(groups)
        self.incompleteTopGroups = Self.incompleteTopGroups(in: self.hierarchy, counts)
    }

    /// The status of the gangs after the plan has been carried out.
    ///
    /// - Parameters:
    ///   - refused: Pods whose placement the API server has refused.
    ///   - stuck: Pods that are pinned to nodes on which they do not fit.
    init(
        _ snapshot: ClusterSnapshot, _ plan: Plan, besides refused: some Sequence<PodKey> = [],
        stuck: Set<PodKey> = []
    ) {
        let placed = Set(plan.assignments.map(\.pod)).subtracting(refused)
        self.init(snapshot.groups, members: snapshot.pods) { pod in
            pod.node != nil && !stuck.contains(pod.key) || placed.contains(pod.key)
        }
    }

    /// The top-level groups that would be incomplete with the same members, but with the minimums in `groups`.
    func incompleteTopGroups(of groups: [PodGroup]) -> [PodGroupKey] {
        Self.incompleteTopGroups(in: GroupHierarchy(groups), self.counts)
    }

    private static func incompleteTopGroups(in hierarchy: GroupHierarchy, _ counts: [PodGroupKey: Int]) -> [PodGroupKey]
    {
        let groups = hierarchy.groups
        func podCount(_ group: Int) -> Int {
            hierarchy.childrenByGroup[group].reduce(counts[groups[group].key, default: 0]) { $0 + podCount($1) }
        }
        func isSatisfied(_ group: Int) -> Bool {
            let children = hierarchy.childrenByGroup[group]
            let count = children.isEmpty ? podCount(group) : children.count(where: isSatisfied)
            let minPods = groups[group].minPods
            return count >= groups[group].minMember && (minPods == 0 || podCount(group) >= minPods)
        }
        let holding = Set(counts.keys.map(hierarchy.gang(of:)))
        return groups.indices.filter {
            groups[$0].isMinimumDeclared && holding.contains(groups[$0].key) && !isSatisfied($0)
        }
        .map { groups[$0].key }.sorted()
    }
}
