/// The pod groups of a changing cluster, and the gangs that they form.
///
/// It gives the same answers as a `GroupHierarchy` of these groups. A change or a question costs only as much as the
/// gang that it concerns.
package struct GangDirectory: Sendable {
    package private(set) var groups: [PodGroupKey: PodGroup] = [:]
    /// The groups that name each parent, whether or not that parent exists.
    private var childrenByParent: [PodGroupKey: Set<PodGroupKey>] = [:]

    package init(_ groups: [PodGroup] = []) {
        for group in groups { self.replace(group.key, by: group) }
    }

    /// Adds or changes a group, or removes it if `group` is nil.
    ///
    /// - Returns: Whether anything has changed.
    @discardableResult
    package mutating func replace(_ key: PodGroupKey, by group: PodGroup?) -> Bool {
        let old = self.groups[key]
        self.groups[key] = group
        self.childrenByParent.move(key, from: old?.parent, to: group?.parent)
        return old != group
    }

    /// The groups that name this one as their parent, sorted.
    package func children(of parent: PodGroupKey) -> [PodGroupKey] { self.childrenByParent[parent]?.sorted() ?? [] }

    /// The top-level group above this one. A top-level or unknown group is its own gang.
    package func gang(of group: PodGroupKey) -> PodGroupKey {
        // Most trees have one or two levels.
        guard let above = self.groups[group]?.parent else { return group }
        if let index = self.groups.index(forKey: above), self.groups.values[index].parent == nil { return above }
        var (current, path): (PodGroupKey, [PodGroupKey]) = (group, [])
        while let parent = self.groups[current]?.parent, self.groups[parent] != nil {
            path.append(current)
            if let start = path.firstIndex(of: parent) { return path[start...].max() ?? parent }
            current = parent
        }
        return current
    }

    /// The top-level group above this pod; nil for a pod without a group.
    package func gang(of pod: PodState) -> PodGroupKey? { pod.group.map(self.gang(of:)) }

    /// The gang's top-level group and all groups below it, parents before their children. Empty for a key that is no
    /// top-level group.
    package func groups(of gang: PodGroupKey) -> [PodGroup] {
        func subtree(_ key: PodGroupKey) -> [PodGroup] {
            self.groups[key].map { [$0] + self.children(of: key).filter { $0 != gang }.flatMap(subtree) } ?? []
        }
        return self.gang(of: gang) == gang ? subtree(gang) : []
    }
}
