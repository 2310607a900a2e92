/// One level of the network topology: a label key whose value names the node's domain.
public struct TopologyLevel: Hashable, Sendable {
    /// The name in configuration and plans: `zone`, `block`, `rack`.
    public let name: String
    public let labelKey: String

    public init(name: String, labelKey: String) {
        self.name = name
        self.labelKey = labelKey
    }
}

/// How a cluster's nodes are connected, according to their labels.
///
/// Levels run from widest to narrowest. The node itself is always the narrowest level and is not listed. The NVLink
/// domain is a separate axis: a rack-wide clique may span leaf switches, and the names of two cliques do not say how
/// close they are.
public struct Topology: Hashable, Sendable {
    public var levels: [TopologyLevel]
    /// Label keys for multi-node NVLink domains, most specific first. Two nodes are in the same NVLink domain only if
    /// their label values are exactly equal.
    public var nvlinkLabelKeys: [String]

    public init(levels: [TopologyLevel] = [], nvlinkLabelKeys: [String] = ["nvidia.com/gpu.clique"]) {
        self.levels = levels
        self.nvlinkLabelKeys = nvlinkLabelKeys
    }

    /// The axis for a user's level name or label key. A key that is not a level becomes an axis of its own. The names of
    /// the levels and `nvlink` may have any letter case.
    public func axis(named nameOrKey: String) -> TopologyAxis {
        if nameOrKey == "host" || nameOrKey == "kubernetes.io/hostname" { return .host }
        if nameOrKey == "nvlink" || self.nvlinkLabelKeys.contains(nameOrKey) { return .nvlink }
        if let index = self.levels.firstIndex(where: { $0.name == nameOrKey || $0.labelKey == nameOrKey }) {
            return .level(index)
        }
        let name = nameOrKey.lowercased()
        if name == "nvlink" { return .nvlink }
        if let index = self.levels.firstIndex(where: { $0.name.lowercased() == name }) { return .level(index) }
        // If `zone` is not a level, it means the standard zone label, which newly bought nodes will have.
        return .label(nameOrKey == "zone" ? "topology.kubernetes.io/zone" : nameOrKey)
    }

    /// The axis for a label key: the level with that key, or else an axis of its own. Unlike `axis(named:)`, this does
    /// not accept level names.
    public func axis(ofLabel key: String) -> TopologyAxis {
        if key == "kubernetes.io/hostname" { return .host }
        if let index = self.levels.firstIndex(where: { $0.labelKey == key }) { return .level(index) }
        return self.nvlinkLabelKeys.contains(key) ? .nvlink : .label(key)
    }

    /// The name of an axis in plans: the level's name, `nvlink`, `host`, or the label key.
    public func name(of axis: TopologyAxis) -> String {
        switch axis {
        case .level(let index): self.levels[index].name
        case .nvlink: "nvlink"
        case .label(let key): key
        case .host: "host"
        }
    }

    /// The word for one domain of the axis in a sentence.
    package func noun(for axis: TopologyAxis) -> String { axis == .nvlink ? "NVLink domain" : self.name(of: axis) }
}

/// A way to divide the nodes into domains.
public enum TopologyAxis: Hashable, Sendable {
    /// A position in `Topology.levels`. A domain is identified by its own value and those of all wider levels.
    case level(Int)
    case nvlink
    /// A label that is not a level. Each value is a domain.
    case label(String)
    case host
}

/// One domain on one axis.
///
/// A node without the label is alone in its own domain on that axis and on every narrower level.
public struct TopologyDomain: Hashable, Comparable, Sendable {
    public let axis: TopologyAxis
    /// The values from the widest level down to this one, or a single value on other axes. A missing value is replaced
    /// by the node's name in parentheses.
    public let path: [String]

    public init(axis: TopologyAxis, path: [String]) {
        self.axis = axis
        self.path = path
    }

    public static func < (lhs: Self, rhs: Self) -> Bool { lhs.path.lexicographicallyPrecedes(rhs.path) }
}

/// A gang's requirement or preference that its members share a domain.
public struct TopologyConstraint: Hashable, Sendable {
    public var axis: TopologyAxis
    /// Required: all members are in one domain of the axis, or none is placed. Preferred: they share a domain if
    /// possible.
    public var isRequired: Bool

    public init(axis: TopologyAxis, isRequired: Bool) {
        self.axis = axis
        self.isRequired = isRequired
    }
}
