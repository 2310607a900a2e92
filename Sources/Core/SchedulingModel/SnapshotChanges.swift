/// The difference between a snapshot and a newer one.
///
/// Contains each node, pod and group at most once.
public struct SnapshotChanges: Hashable, Sendable {
    /// New and changed nodes.
    public var nodes: [NodeState] = []
    public var removedNodes: [NodeName] = []
    /// New and changed pods.
    public var pods: [PodState] = []
    public var removedPods: [PodKey] = []
    /// All groups. Nil if none was added, removed or changed, or if the differences are listed instead.
    public var groups: [PodGroup]?
    /// The differences between the groups: new and changed ones, and removed ones. Empty unless `groups` is nil.
    package var changedGroups: [PodGroup] = []
    package var removedGroups: [PodGroupKey] = []
    public var topology: Topology?
    /// All budgets if any budget changed; otherwise nil.
    public var budgets: [DisruptionBudget]?

    public init() {}

    public var isEmpty: Bool { self == SnapshotChanges() }

    /// The new and changed groups and the removed ones, also if `groups` lists all.
    package func groupDifferences(from snapshot: ClusterSnapshot) -> (changed: [PodGroup], removed: [PodGroupKey]) {
        guard let groups else { return (self.changedGroups, self.removedGroups) }
        let keys = Set(groups.map(\.key))
        return (
            groups.filter { snapshot.group($0.key) != $0 }, snapshot.groups.map(\.key).filter { !keys.contains($0) }
        )
    }

    /// Adds a group to `changedGroups`, or its key to `removedGroups` if it is nil, unless it is unchanged.
    package mutating func note(_ group: PodGroup?, for key: PodGroupKey, before: PodGroup?) {
        guard group != before else { return }
        if let group { self.changedGroups.append(group) } else { self.removedGroups.append(key) }
    }
}

extension ClusterSnapshot {
    /// The changes that `apply` needs to turn this snapshot into `newer`.
    ///
    /// - Complexity: O(*n* + *p*) comparisons. They are cheap for objects that share their storage.
    public func changes(to newer: ClusterSnapshot) -> SnapshotChanges {
        var changes = SnapshotChanges()
        (changes.nodes, changes.removedNodes) = Self.differences(self.nodes, newer.nodes) { $0.name }
        (changes.pods, changes.removedPods) = Self.differences(self.pods, newer.pods) { $0.key }
        if newer.groups != self.groups { changes.groups = newer.groups }
        if newer.topology != self.topology { changes.topology = newer.topology }
        if newer.budgets != self.budgets { changes.budgets = newer.budgets }
        return changes
    }

    /// Applies the changes, in place if the storage has no other reference.
    ///
    /// - Returns: For each pod its previous position, or -1 for a new pod. Nil if no pod was added or removed.
    /// - Complexity: O(*k* log *n*), *k* changed objects; one pass over all nodes, pods or groups if any of them
    ///   were added or removed.
    @discardableResult
    public mutating func apply(_ changes: SnapshotChanges) -> [Int32]? {
        _ = Self.merge(changes.nodes, removing: changes.removedNodes, into: &self.nodes) { $0.name }
        self.replaceLists(changes)
        guard var slots = self.slots.take() else {
            return Self.merge(changes.pods, removing: changes.removedPods, into: &self.pods) { $0.key }
        }
        Self.apply(changes.pods, removing: changes.removedPods, to: &self.pods, &slots.byPod) { $0.key }
        self.slots = slots
        return nil
    }

    /// - Precondition: No node has this name.
    /// - Returns: The node's index.
    package mutating func insert(_ node: NodeState) -> Int {
        let index = Self.position(in: self.nodes.count) { self.nodes[$0].name < node.name } ?? self.nodes.count
        self.nodes.insert(node, at: index)
        return index
    }

    package mutating func removeNode(at index: Int) { self.nodes.remove(at: index) }

    private mutating func replaceLists(_ changes: SnapshotChanges) {
        let (changed, removed) = changes.groupDifferences(from: self)
        if var slots = self.slots.take() {
            Self.apply(changed, removing: removed, to: &self.groups, &slots.byGroup) { $0.key }
            self.slots = slots
        } else {
            _ = Self.merge(changed, removing: removed, into: &self.groups) { $0.key }
        }
        if let topology = changes.topology { self.topology = topology }
        if let budgets = changes.budgets {
            // Usually only one budget's count has changed.
            let keepsOrder = budgets.elementsEqual(self.budgets) { $0 == $1 || $0.key == $1.key }
            self.budgets = keepsOrder ? budgets : Self.sorted(budgets)
        }
    }

    /// Replaces objects at known positions. Nothing is added or removed. An object whose position is nil is skipped.
    ///
    /// - Precondition: Each object has the same name or key as the one at its position.
    public mutating func replace(_ changes: SnapshotChanges, nodesAt nodes: [Int?], podsAt pods: [Int?]) {
        for (node, position) in zip(changes.nodes, nodes) {
            guard let position else { continue }
            precondition(self.nodes[position].name == node.name, "\(node.name) replaces \(self.nodes[position].name)")
            self.nodes[position] = node
        }
        for (pod, position) in zip(changes.pods, pods) {
            guard let position else { continue }
            precondition(self.pods[position].key == pod.key, "\(pod.key) replaces \(self.pods[position].key)")
            self.pods[position] = pod
        }
        self.replaceLists(changes)
    }

    /// Compares two lists sorted by key. Returns the objects that are new or changed in `new`, and the keys that occur
    /// only in `old`.
    private static func differences<Object: Equatable, Key: Comparable>(
        _ old: [Object], _ new: [Object], key: (Object) -> Key
    ) -> (changed: [Object], removed: [Key]) {
        guard old != new else { return ([], []) }
        var changed: [Object] = []
        var removed: [Key] = []
        var position = 0
        for object in new {
            if position < old.count, old[position] == object {
                position += 1
                continue
            }
            while position < old.count, key(old[position]) < key(object) {
                removed.append(key(old[position]))
                position += 1
            }
            if position == old.count || old[position] != object { changed.append(object) }
            if position < old.count, key(old[position]) == key(object) { position += 1 }
        }
        return (changed, removed + old[position...].map(key))
    }

    /// Merges the changes into `objects`, which stays sorted by key. Takes one pass over all objects if any are added
    /// or removed; otherwise replaces the changed objects in place.
    private static func merge<Object, Key: Comparable>(
        _ newer: [Object], removing removed: [Key], into objects: inout [Object], key: (Object) -> Key
    ) -> [Int32]? {
        var edits: [Edit<Object>] = []
        edits.reserveCapacity(newer.count + removed.count)
        for object in newer {
            let wanted = key(object)
            let position = Self.position(in: objects.count) { key(objects[$0]) < wanted } ?? objects.count
            let isNew = position == objects.count || key(objects[position]) != wanted
            edits.append(Edit(position: position, isNew: isNew, object: object))
        }
        for wanted in removed {
            let position = Self.position(in: objects.count) { key(objects[$0]) < wanted }
            guard let position, key(objects[position]) == wanted else { continue }
            edits.append(Edit(position: position, isNew: false, object: nil))
        }
        guard edits.contains(where: { $0.isNew || $0.object == nil }) else {
            for edit in edits { if let object = edit.object { objects[edit.position] = object } }
            return nil
        }
        edits.sort { left, right in
            if left.position != right.position { return left.position < right.position }
            guard left.isNew, right.isNew, let one = left.object, let other = right.object else { return left.isNew }
            return key(one) < key(other)
        }
        return Self.splice(edits, into: &objects)
    }

    /// Replaces or removes the object at a position, or inserts a new one before it.
    private struct Edit<Object> {
        let position: Int
        let isNew: Bool
        /// Nil to remove the object.
        let object: Object?
    }

    /// Up to this many edits are made in place. Each moves the later objects in memory, which is much faster than
    /// copying them to a new array one by one.
    private static let editsInPlace = 16

    private static func splice<Object>(_ edits: [Edit<Object>], into objects: inout [Object]) -> [Int32] {
        let isInPlace = edits.count <= Self.editsInPlace
        var result: [Object] = []
        var moves: [Int32] = []
        if !isInPlace { result.reserveCapacity(objects.count + edits.count) }
        moves.reserveCapacity(objects.count + edits.count)
        var next = 0
        func keep(upTo end: Int) {
            if !isInPlace { result += objects[next..<end] }
            moves += Int32(next)..<Int32(end)
            next = end
        }
        for edit in edits {
            keep(upTo: edit.position)
            if let object = edit.object {
                if !isInPlace { result.append(object) }
                moves.append(edit.isNew ? -1 : Int32(edit.position))
            }
            if !edit.isNew { next += 1 }
        }
        keep(upTo: objects.count)
        guard isInPlace else {
            objects = result
            return moves
        }
        for edit in edits.reversed() {
            let replaced = edit.position..<edit.position + (edit.isNew ? 0 : 1)
            objects.replaceSubrange(replaced, with: edit.object.map { [$0] } ?? [])
        }
        return moves
    }
}
