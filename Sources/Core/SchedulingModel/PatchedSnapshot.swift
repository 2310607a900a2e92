/// A snapshot with its latest changes of nodes, pods and groups beside it.
///
/// Inserting a pod in a sorted snapshot moves all later ones, and first copies them if another thread reads the snapshot.
/// So changes are collected, and merged only when their number is a fixed share of the pods.
package struct PatchedSnapshot: Sendable {
    /// The snapshot without the collected changes.
    package private(set) var base: ClusterSnapshot
    /// Nil stands for a removed object.
    private var nodes: [NodeName: NodeState?] = [:]
    package private(set) var pods: [PodKey: PodState?] = [:]
    private var groups: [PodGroupKey: PodGroup?] = [:]

    package init(_ snapshot: ClusterSnapshot) { self.base = snapshot }

    package var topology: Topology { self.base.topology }
    package var budgets: [DisruptionBudget] { self.base.budgets }

    package func node(_ name: NodeName) -> NodeState? {
        self.nodes[name] ?? self.base.nodeIndex(of: name).map { self.base.nodes[$0] }
    }

    package func pod(_ key: PodKey) -> PodState? {
        self.pods[key] ?? self.base.podIndex(of: key).map { self.base.pods[$0] }
    }

    package func group(_ key: PodGroupKey) -> PodGroup? { self.groups[key] ?? self.base.group(key) }

    /// The snapshot with all changes.
    ///
    /// - Complexity: A pass over all pods, if any has changed.
    package var whole: ClusterSnapshot {
        var copy = self
        copy.merge()
        return copy.base
    }

    /// Adds or replaces a node, or removes it if it is nil. Unlike `apply`, this leaves `base` as it is.
    package mutating func set(_ node: NodeState?, for name: NodeName) { self.nodes[name] = .some(node) }

    /// The same for a pod.
    package mutating func set(_ pod: PodState?, for key: PodKey) { self.pods[key] = .some(pod) }

    /// Like `ClusterSnapshot.changes(to:)`.
    ///
    /// - Precondition: Neither has collected changes of groups.
    /// - Complexity: O(*k* log *n*) for *k* collected changes, if the two are copies with the same `base`.
    package func changes(to newer: PatchedSnapshot) -> SnapshotChanges {
        precondition(self.groups.isEmpty && newer.groups.isEmpty, "changes of groups are not merged yet")
        var changes: SnapshotChanges = self.base.changes(to: newer.base)
        Self.correct(
            &changes.nodes, &changes.removedNodes, for: Set(self.nodes.keys).union(newer.nodes.keys), from: self.node,
            to: newer.node
        ) { $0.name }
        Self.correct(
            &changes.pods, &changes.removedPods, for: Set(self.pods.keys).union(newer.pods.keys), from: self.pod,
            to: newer.pod
        ) { $0.key }
        return changes
    }

    /// Replaces the differences of two bases by the real ones, for the objects with collected changes.
    private static func correct<Object: Equatable, Key: Hashable & Comparable>(
        _ changed: inout [Object], _ removed: inout [Key], for keys: Set<Key>, from old: (Key) -> Object?,
        to new: (Key) -> Object?, key: (Object) -> Key
    ) {
        changed.removeAll { keys.contains(key($0)) }
        removed.removeAll(where: keys.contains)
        for different in keys.filter({ old($0) != new($0) }).sorted() {
            if let object = new(different) { changed.append(object) } else { removed.append(different) }
        }
    }

    /// - Precondition: The changes list the differences of the groups, not all groups.
    /// - Complexity: Amortized O(*k* log *n*) for *k* changed objects.
    package mutating func apply(_ changes: SnapshotChanges) {
        precondition(changes.groups == nil, "the changes list all groups")
        var rest = SnapshotChanges()
        (rest.topology, rest.budgets) = (changes.topology, changes.budgets)
        self.base.apply(rest)
        for node in changes.nodes { self.nodes[node.name] = node }
        for name in changes.removedNodes { self.nodes[name] = .some(nil) }
        for pod in changes.pods { self.pods[pod.key] = pod }
        for key in changes.removedPods { self.pods[key] = .some(nil) }
        for group in changes.changedGroups { self.groups[group.key] = group }
        for key in changes.removedGroups { self.groups[key] = .some(nil) }
        if self.nodes.count + self.pods.count + self.groups.count > 4 + self.base.pods.count / 64 { self.merge() }
    }

    private mutating func merge() {
        var changes = SnapshotChanges()
        for (name, node) in exchange(&self.nodes, with: [:]) {
            if let node { changes.nodes.append(node) } else { changes.removedNodes.append(name) }
        }
        for (key, pod) in exchange(&self.pods, with: [:]) {
            if let pod { changes.pods.append(pod) } else { changes.removedPods.append(key) }
        }
        for (key, group) in exchange(&self.groups, with: [:]) {
            if let group { changes.changedGroups.append(group) } else { changes.removedGroups.append(key) }
        }
        self.base.apply(changes)
    }
}
