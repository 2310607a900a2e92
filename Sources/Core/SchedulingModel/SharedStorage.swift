/// The copy-on-write storage of a pod or node. The watch's state, the snapshots and the solver all hold the same pods
/// and nodes, and snapshots are copied for other threads.
///
/// `@unchecked Sendable` is safe because `fields` is written only through `own`, while no other reference exists. For
/// the same reason no two accesses overlap, so the run-time check for that is left out.
@usableFromInline
package final class SharedStorage<Fields: Hashable & Sendable>: Hashable, @unchecked Sendable {
    @usableFromInline @exclusivity(unchecked) package var fields: Fields

    @inlinable
    package init(_ fields: Fields) { self.fields = fields }

    /// The storage, which is first copied if another value shares it.
    @inlinable
    package static func own(_ storage: inout SharedStorage) -> SharedStorage {
        if !isKnownUniquelyReferenced(&storage) { storage = SharedStorage(storage.fields) }
        return storage
    }

    @inlinable
    package static func == (lhs: SharedStorage, rhs: SharedStorage) -> Bool { lhs === rhs || lhs.fields == rhs.fields }

    @inlinable
    package func hash(into hasher: inout Hasher) { hasher.combine(self.fields) }
}
