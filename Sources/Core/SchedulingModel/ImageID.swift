import Primitives

/// A hash of the name of a container image. A collision only spoils a choice between nodes.
package struct ImageID: Hashable, Sendable {
    private let hash: UInt32

    /// Gives one value for the name in a pod and the name that a container runtime reports.
    package init(_ name: String) {
        var rest = name.utf8[...]
        for prefix in ["docker.io/", "library/"] where rest.starts(with: prefix.utf8) {
            rest = rest.dropFirst(prefix.utf8.count)
        }
        let digest = rest.firstIndex(of: UInt8(ascii: "@")) ?? rest.endIndex
        let lastPart = rest[..<digest].lastIndex(of: UInt8(ascii: "/")) ?? rest.startIndex
        let tag = rest[lastPart..<digest].firstIndex(of: UInt8(ascii: ":")) ?? digest
        let version = digest < rest.endIndex ? rest[digest...] : rest[tag...]
        self.hash = UInt32(
            truncatingIfNeeded: FNV1a.hash([rest[..<tag], version.isEmpty ? ":latest".utf8[...] : version].joined()))
    }
}

/// An image on a node.
package struct PulledImage: Hashable, Sendable {
    package let id: ImageID
    /// How long another node is assumed to take for it.
    package let pullSeconds: Int64
    /// What a node downloads and unpacks in a second.
    private static let pulledBytes: Int64 = 100_000_000

    package init(_ name: String, bytes: Int64) {
        (self.id, self.pullSeconds) = (ImageID(name), bytes / Self.pulledBytes)
    }
}

extension PodState {
    /// The image of the container that uses devices. Nil for a pod without devices, or with a node.
    package var image: ImageID? {
        get { self.storage.fields.image }
        set { self.ownStorage().fields.image = newValue }
    }
}

extension NodeState {
    /// The images that the node has pulled, as far as a pull takes long.
    package var largeImages: [PulledImage] {
        get { self.storage.fields.largeImages }
        set { self.ownStorage().fields.largeImages = newValue }
    }
}
