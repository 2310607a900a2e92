import KubernetesAPI
import KubernetesClient
import SchedulingModel
import Synchronization

/// The objects that the reflectors have seen, by collection, and the changes that have not been imported yet.
///
/// A version that is older than the cached one is ignored, so both a direct read and a delayed watch may write here. A
/// newer version with the same content does not count as a change. Most watch events in a busy cluster bring no change
/// that matters to Berth.
final class ClusterCache: Sendable {
    /// The current state of changed objects, and the last state of removed ones. A removed object's name may already be
    /// in use again.
    struct Changes {
        var objects: [ManifestObject] = []
        var removed: [ManifestObject] = []
        /// The plural names of the collections that could be listed. If one of them is empty, the cluster has no such
        /// objects.
        var listed: Set<String> = []
    }

    private struct Paths {
        /// The collections that must be listed before the first import.
        var first: [ResourcePath]
        var later: [ResourcePath] = []
        /// Remembered, because every import asks and a listed collection stays listed.
        var isSynced = false
    }

    private let paths: Mutex<Paths>
    private let collections = Mutex<[ResourcePath: Collection]>([:])

    init(paths: [ResourcePath]) { self.paths = Mutex(Paths(first: paths)) }

    /// Adds a collection that the cluster did not serve at first.
    func add(_ path: ResourcePath) { self.paths.withLock { $0.later.append(path) } }

    /// Reads a collection at another path from now on, because its API version is no longer served.
    func move(_ old: ResourcePath, to new: ResourcePath) {
        self.paths.withLock { paths in
            paths.first = paths.first.map { $0 == old ? new : $0 }
            paths.later = paths.later.map { $0 == old ? new : $0 }
        }
        self.collections.withLock { collections in
            collections[new] = collections.removeValue(forKey: old)
            collections[new]?.expectNewVersion()
        }
    }

    /// Whether every collection that the first import needs has been listed, or is treated as empty after `giveUp`.
    var isSynced: Bool {
        self.paths.withLock { paths in
            if paths.isSynced { return true }
            let first = paths.first
            paths.isSynced = self.collections.withLock { all in first.allSatisfy { all[$0]?.isListed ?? false } }
            return paths.isSynced
        }
    }

    /// - Returns: Whether anything changed.
    func take(_ change: ReflectorChange, of path: ResourcePath) -> Bool {
        self.collections.withLock { collections in
            switch change {
            case .replaced(let list): collections[path, default: Collection()].replace(by: list)
            case .checked(let list): !collections[path, default: Collection()].check(list).isEmpty
            case .upserted(let object): collections[path, default: Collection()].put(object)
            case .removed(let object): collections[path, default: Collection()].remove(object)
            case .failed, .unreadable: false
            }
        }
    }

    /// Marks the start of a list request that runs while the watch continues. Until `endRelist`, the cache remembers
    /// the objects that the watch removes, so that an older list result cannot add them again.
    func beginRelist(of path: ResourcePath) {
        self.collections.withLock { $0[path, default: Collection()].beginRelist() }
    }

    func endRelist(of path: ResourcePath) {
        self.collections.withLock { $0[path, default: Collection()].endRelist() }
    }

    /// Compares a cached collection with a list taken at the resource version that the watch has reached, and corrects
    /// the differences.
    ///
    /// - Returns: The differences. Empty if the collection was listed again meanwhile and its watch has not caught up
    ///   yet.
    func check(_ list: ResourceList, of path: ResourcePath) -> [ListDifference] {
        self.collections.withLock { $0[path, default: Collection()].check(list) }
    }

    /// - Returns: Whether the collection has never been listed and has failed so often that the cache should no longer
    ///   wait for it.
    func noteFailure(of path: ResourcePath) -> Bool {
        self.collections.withLock { $0[path, default: Collection()].noteFailure() }
    }

    /// Treats a collection that cannot be listed as empty.
    func giveUp(_ path: ResourcePath) {
        self.collections.withLock { $0[path, default: Collection()].giveUp() }
    }

    func object(_ path: ResourcePath, _ key: ManifestObject.Key) -> ManifestObject? {
        self.collections.withLock { $0[path]?.objects[key] }
    }

    func pod(_ key: PodKey) -> ManifestObject? {
        self.object(.pods, ManifestObject.Key(namespace: key.namespace, name: key.name))
    }

    /// In no particular order.
    func objects(_ path: ResourcePath) -> [ManifestObject] {
        self.collections.withLock { $0[path].map { Array($0.objects.values) } ?? [] }
    }

    /// The changes since the last call; everything on the first call. Nil if nothing has changed.
    ///
    /// - Parameter evenIfEmpty: Whether to return a value all the same.
    func takeChanges(evenIfEmpty: Bool = false) -> Changes? {
        let paths = self.paths.withLock { $0.first + $0.later }
        return self.collections.withLock { collections in
            var changes: Changes? = evenIfEmpty ? Changes() : nil
            var listed: [String] = []
            for path in paths {
                guard let index = collections.index(forKey: path) else { continue }
                if collections.values[index].isChanged { collections.values[index].takeChanges(into: &changes) }
                if !collections.values[index].isGivenUp { listed.append(path.plural) }
            }
            changes?.listed = Set(listed)
            return changes
        }
    }

    func count(_ path: ResourcePath) -> Int { self.collections.withLock { $0[path]?.objects.count ?? 0 } }
}

extension ClusterCache {
    private struct Collection {
        private(set) var objects: [ManifestObject.Key: ManifestObject] = [:]
        private(set) var isListed = false
        private(set) var isGivenUp = false
        /// The version of the newest list.
        private var listedVersion = ""
        /// For each changed object, the last state of the object that had its name at the last import; the inner nil
        /// means that there was none. Nil before the first import.
        private var changed: [ManifestObject.Key: ManifestObject?]?

        /// The number of list requests that are in progress while the watch continues.
        private var relistCount = 0
        /// The UIDs of objects that were removed during those list requests. The list results may still contain them.
        private var removedMeanwhile: Set<String> = []

        mutating func beginRelist() { self.relistCount += 1 }

        mutating func endRelist() {
            self.relistCount -= 1
            if self.relistCount == 0 { self.removedMeanwhile = [] }
        }

        /// The number of failed attempts before the first successful list. Reaching the limit takes a few seconds.
        private var failureCount = 0
        private static let failureLimit = 3

        mutating func noteFailure() -> Bool {
            guard !self.isListed else { return false }
            self.failureCount += 1
            return self.failureCount >= Self.failureLimit
        }

        var isChanged: Bool { self.changed.map { !$0.isEmpty } ?? self.isListed }

        mutating func giveUp() {
            self.isListed = true
            self.isGivenUp = true
        }

        /// Clears the cached resource versions. The objects will be listed in another API version, with the same
        /// resource versions but perhaps different fields.
        mutating func expectNewVersion() {
            for key in self.objects.keys { self.objects[key]?.resourceVersion = "" }
        }

        private mutating func set(_ key: ManifestObject.Key, to object: ManifestObject?) {
            let old = self.objects[key]
            self.objects[key] = object
            if self.changed?[key].map({ $0?.uid == old?.uid }) ?? true { self.changed?[key] = .some(old) }
        }

        /// - Returns: Whether the content differs from the known object.
        mutating func put(_ object: ManifestObject) -> Bool {
            let key = object.key
            if let old = self.objects[key], !old.resourceVersion.isEmpty {
                let isNewer = ResourceVersion.isNewer(object.resourceVersion, than: old.resourceVersion)
                if old.saysTheSame(as: object) {
                    if isNewer { self.objects[key]?.resourceVersion = object.resourceVersion }
                    return false
                }
                if !isNewer, old.uid == object.uid { return false }
                if old.uid != object.uid { self.noteRemoved(old) }
            }
            self.set(key, to: object)
            return true
        }

        private mutating func noteRemoved(_ object: ManifestObject) {
            if self.relistCount > 0 { self.removedMeanwhile.insert(object.uid) }
        }

        mutating func remove(_ object: ManifestObject) -> Bool {
            self.noteRemoved(object)
            // Keep a newer object that has the same name but another UID.
            guard self.objects[object.key]?.uid == object.uid else { return false }
            // The version of the deletion tells which versions of a Job have counted its pod.
            if object.revision > self.objects[object.key]?.revision ?? 0 {
                self.objects[object.key]?.resourceVersion = object.resourceVersion
            }
            self.set(object.key, to: nil)
            return true
        }

        mutating func replace(by list: ResourceList) -> Bool {
            var isChanged = !self.isListed || self.isGivenUp
            self.isListed = true
            self.isGivenUp = false
            self.listedVersion = list.resourceVersion
            let listed = Set(list.objects.map(\.key))
            for (key, object) in self.objects
            where !listed.contains(key) && !(self.relistCount > 0 && list.isOlder(than: object.resourceVersion)) {
                self.noteRemoved(object)
                self.set(key, to: nil)
                isChanged = true
            }
            for object in list.objects where !self.removedMeanwhile.contains(object.uid) && self.put(object) {
                isChanged = true
            }
            return isChanged
        }

        mutating func check(_ list: ResourceList) -> [ListDifference] {
            if ResourceVersion.isNewer(self.listedVersion, than: list.resourceVersion) { return [] }
            let differences = list.differences(from: self.objects)
            guard !differences.isEmpty else { return [] }
            let listed = Dictionary(list.objects.map { ($0.key, $0) }) { $1 }
            for difference in differences { self.set(difference.key, to: listed[difference.key]) }
            return differences
        }

        mutating func takeChanges(into changes: inout Changes?) {
            var taken = changes ?? Changes()
            if let changed = self.changed {
                for (key, old) in changed {
                    let object = self.objects[key]
                    if let object { taken.objects.append(object) }
                    if let old, old.uid != object?.uid { taken.removed.append(old) }
                }
            } else {
                // Sorted by memory address, which is mostly the order of arrival. In dictionary order the first import
                // takes 25 % longer.
                taken.objects += self.objects.values.sorted { $0.value.identity < $1.value.identity }
            }
            self.changed = [:]
            changes = taken
        }
    }
}
