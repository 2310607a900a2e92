public import KubernetesAPI

/// One object that differs between a new list and the cached collection.
public struct ListDifference: Sendable, Equatable, CustomStringConvertible {
    public let key: ManifestObject.Key
    /// The cached version. Nil if the object is not cached.
    public let known: String?
    /// The version in the list. Nil if the list does not contain the object.
    public let listed: String?

    public var description: String {
        let name = self.key.namespace.isEmpty ? self.key.name : "\(self.key.namespace)/\(self.key.name)"
        return "\(name): cached version \(self.known ?? "none"), listed version \(self.listed ?? "none")"
    }
}

extension ResourceList {
    /// The differences between this list and the cached objects, sorted by name.
    ///
    /// Cached objects that are newer than the list are ignored, because they came from a more recent response.
    public func differences(from known: [ManifestObject.Key: ManifestObject]) -> [ListDifference] {
        var differences: [ListDifference] = []
        var listed: Set<ManifestObject.Key> = []
        listed.reserveCapacity(self.objects.count)
        for object in self.objects {
            let key = object.key
            listed.insert(key)
            let version = known[key]?.resourceVersion
            guard version != object.resourceVersion, !self.isOlder(than: version) else { continue }
            differences.append(ListDifference(key: key, known: version, listed: object.resourceVersion))
        }
        for (key, object) in known where !listed.contains(key) && !self.isOlder(than: object.resourceVersion) {
            differences.append(ListDifference(key: key, known: object.resourceVersion, listed: nil))
        }
        return differences.sorted { $0.key < $1.key }
    }

    /// Whether this list is older than the given resource version. False if `version` is nil or the list has no
    /// version.
    package func isOlder(than version: String?) -> Bool {
        guard let version, !self.resourceVersion.isEmpty else { return false }
        return ResourceVersion.isNewer(version, than: self.resourceVersion)
    }
}

/// Compares resource versions. Within one collection they are decimal numbers of any length, and the larger one is
/// newer.
public enum ResourceVersion {
    /// An empty version is older than any other. Servers write no leading zeros, so the longer number is larger.
    public static func isNewer(_ version: String, than other: String) -> Bool {
        let (count, otherCount) = (version.utf8.count, other.utf8.count)
        return count == otherCount ? version > other : count > otherCount
    }
}
