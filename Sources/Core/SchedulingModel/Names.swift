/// The name of a Kubernetes node (`metadata.name`, which may differ from its hostname label).
public struct NodeName: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let rawValue: String
    @usableFromInline let storedHash: StoredHash

    public init(_ rawValue: String) {
        self.rawValue = rawValue
        self.storedHash = StoredHash(rawValue)
    }

    public var description: String { self.rawValue }

    @inlinable public static func < (lhs: Self, rhs: Self) -> Bool { lhs.rawValue < rhs.rawValue }

    @inlinable public static func == (lhs: Self, rhs: Self) -> Bool {
        lhs.storedHash.value == rhs.storedHash.value && lhs.rawValue == rhs.rawValue
    }

    @inlinable public func hash(into hasher: inout Hasher) { hasher.combine(self.storedHash.value) }

    @inlinable public func _rawHashValue(seed: Int) -> Int { self.storedHash.mixed(with: seed) }
}

/// The identity of an object among those of its kind: a namespace and a name. Ordered by namespace, then name, both by
/// Unicode scalar.
///
/// The type parameter `Object` only keeps keys of different kinds apart. A key is one reference, because many tables
/// hold it.
public struct NamespacedName<Object>: Hashable, Comparable, Sendable, CustomStringConvertible {
    @usableFromInline let storage: NameStorage

    @inlinable public var namespace: String { self.storage.namespace }
    @inlinable public var name: String { self.storage.name }

    @inlinable public init(namespace: String, name: String) {
        self.storage = NameStorage(namespace: namespace, name: name)
    }

    public var description: String { "\(self.namespace)/\(self.name)" }

    @inlinable public static func < (lhs: Self, rhs: Self) -> Bool {
        lhs.storage !== rhs.storage && lhs.storage.precedes(rhs.storage)
    }

    @inlinable public static func == (lhs: Self, rhs: Self) -> Bool {
        lhs.storage === rhs.storage || lhs.storage.equals(rhs.storage)
    }

    @inlinable public func hash(into hasher: inout Hasher) { hasher.combine(self.storage.storedHash.value) }

    @inlinable public func _rawHashValue(seed: Int) -> Int { self.storage.storedHash.mixed(with: seed) }
}

@usableFromInline
final class NameStorage: Sendable {
    @usableFromInline let namespace: String
    @usableFromInline let name: String
    @usableFromInline let storedHash: StoredHash

    @usableFromInline
    init(namespace: String, name: String) {
        self.namespace = namespace
        self.name = name
        self.storedHash = StoredHash(namespace, name)
    }

    @inlinable
    func equals(_ other: NameStorage) -> Bool {
        self.storedHash.value == other.storedHash.value && self.name == other.name && self.namespace == other.namespace
    }

    @inlinable
    func precedes(_ other: NameStorage) -> Bool {
        self.namespace != other.namespace ? self.namespace < other.namespace : self.name < other.name
    }
}

public typealias PodKey = NamespacedName<PodState>

/// The name of a subgroup is its parent's name, a slash, and its own name.
public typealias PodGroupKey = NamespacedName<PodGroup>

/// The name of a resource as nodes and pods spell it: `cpu`, `memory`, `nvidia.com/gpu`.
public struct ResourceName: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let rawValue: String

    public init(_ rawValue: String) { self.rawValue = rawValue }

    public static let cpu = ResourceName("cpu")
    public static let memory = ResourceName("memory")
    public static let ephemeralStorage = ResourceName("ephemeral-storage")
    public static let pods = ResourceName("pods")
    /// The key in a pool's `limits` that limits the number of machines.
    package static let nodes = ResourceName("nodes")
    /// AWS's network interfaces for RDMA.
    package static let efa = ResourceName("vpc.amazonaws.com/efa")
    /// AWS's network interfaces for pods that have a security group of their own.
    package static let podENI = ResourceName("vpc.amazonaws.com/pod-eni")
    public static let nvidiaGPU = ResourceName("nvidia.com/gpu")

    /// Extended resources have a domain in their name. Hugepages do not; they are counted like memory.
    public var isExtended: Bool {
        self.rawValue.utf8.contains(UInt8(ascii: "/")) && !self.rawValue.hasPrefix("kubernetes.io/")
    }

    /// Whether both names have the same part before the slash.
    package func hasVendor(of other: ResourceName) -> Bool {
        self.rawValue.prefix { $0 != "/" } == other.rawValue.prefix { $0 != "/" }
    }

    public var description: String { self.rawValue }

    public static func < (lhs: Self, rhs: Self) -> Bool { lhs.rawValue < rhs.rawValue }
}

/// The cloud's name for one machine: `i-0123…`, or the name of a Machine object.
public struct MachineID: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let rawValue: String

    public init(_ rawValue: String) { self.rawValue = rawValue }

    public var description: String { self.rawValue }

    public static func < (lhs: Self, rhs: Self) -> Bool { lhs.rawValue < rhs.rawValue }
}
