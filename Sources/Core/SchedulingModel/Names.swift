/// The name of a Kubernetes node (`metadata.name`, which may differ from its hostname label).
public struct NodeName: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let rawValue: String

    public init(_ rawValue: String) { self.rawValue = rawValue }

    public var description: String { self.rawValue }

    public static func < (lhs: Self, rhs: Self) -> Bool { lhs.rawValue < rhs.rawValue }
}

/// The identity of an object among those of its kind: a namespace and a name. Ordered by namespace, then name, both by
/// Unicode scalar.
///
/// The type parameter `Object` only keeps keys of different kinds apart.
public struct NamespacedName<Object>: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let namespace: String
    public let name: String

    public init(namespace: String, name: String) {
        self.namespace = namespace
        self.name = name
    }

    public var description: String { "\(self.namespace)/\(self.name)" }

    public static func < (lhs: Self, rhs: Self) -> Bool {
        lhs.namespace != rhs.namespace ? lhs.namespace < rhs.namespace : lhs.name < rhs.name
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
