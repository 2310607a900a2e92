import KubernetesAPI

/// All objects with a common version counter, and a limited history of changes.
///
/// Invariant: for every version *v* from `compactedVersion` on, undoing all history entries newer than *v*, newest
/// first, gives the objects at *v*.
struct ObjectStore: Sendable {
    struct Key: Hashable, Comparable, Sendable {
        let kind: ResourceKind
        let namespace: String
        let name: String

        static func namespace(_ name: String) -> Self { Self(kind: .namespaces, namespace: "", name: name) }

        /// The order of lists: by namespace, then name, byte by byte.
        static func < (lhs: Self, rhs: Self) -> Bool {
            (Array(lhs.namespace.utf8) + [0] + Array(lhs.name.utf8))
                .lexicographicallyPrecedes(Array(rhs.namespace.utf8) + [0] + Array(rhs.name.utf8))
        }
    }

    struct Change: Sendable {
        let version: Int64
        let key: Key
        let old: JSONTree?
        /// Nil if the object was removed.
        let new: JSONTree?
    }

    private(set) var objects: [Key: JSONTree] = [:]
    private var keys: [ResourceKind: Set<Key>] = [:]
    private(set) var history: [Change] = []
    private(set) var version: Int64 = 1
    /// Older versions can no longer be read or watched.
    private(set) var compactedVersion: Int64 = 1
    private let historyLimit: Int

    init(historyLimit: Int) {
        precondition(historyLimit > 0, "historyLimit \(historyLimit) must be positive")
        self.historyLimit = historyLimit
    }

    /// Writes `object` with the next version. Nil removes the object.
    ///
    /// - Returns: The written object.
    @discardableResult
    mutating func write(_ object: JSONTree?, at key: Key) -> JSONTree? {
        self.version += 1
        let old = self.objects[key]
        var written = object
        written?[path: ["metadata", "resourceVersion"]] = .string(String(self.version))
        self.objects[key] = written
        if old == nil { self.keys[key.kind, default: []].insert(key) }
        if written == nil { self.keys[key.kind]?.remove(key) }
        self.history.append(Change(version: self.version, key: key, old: old, new: written))
        if self.history.count > 2 * self.historyLimit { self.dropOldest(self.history.count - self.historyLimit) }
        return written
    }

    /// Deletes the history. Requests for older versions then get a 410 response.
    mutating func compact() {
        self.history.removeAll()
        self.compactedVersion = self.version
    }

    private mutating func dropOldest(_ count: Int) {
        self.compactedVersion = self.history[count - 1].version
        self.history.removeFirst(count)
    }

    /// The changes after `version`, oldest first.
    ///
    /// - Complexity: O(log *h*), *h* entries of history.
    func changes(after version: Int64) -> ArraySlice<Change> {
        var low = 0
        var high = self.history.count
        while low < high {
            let middle = (low + high) / 2
            if self.history[middle].version <= version { low = middle + 1 } else { high = middle }
        }
        return self.history[low...]
    }

    /// The current objects of a kind, in no particular order.
    func objects(of kind: ResourceKind) -> [Key: JSONTree] {
        Dictionary(
            uniqueKeysWithValues: (self.keys[kind] ?? []).compactMap { key in self.objects[key].map { (key, $0) } })
    }

    /// The objects of a kind at `version`, in list order. Nil if that version has expired.
    func objects(
        of kind: ResourceKind, namespace: String?, at version: Int64
    ) -> [(key: Key, object: JSONTree)]? {
        guard version >= self.compactedVersion else { return nil }
        var found = self.objects(of: kind)
        for change in self.changes(after: version).reversed() where change.key.kind == kind {
            found[change.key] = change.old
        }
        return found.filter { namespace == nil || $0.key.namespace == namespace }
            .sorted { $0.key < $1.key }.map { (key: $0.key, object: $0.value) }
    }
}
