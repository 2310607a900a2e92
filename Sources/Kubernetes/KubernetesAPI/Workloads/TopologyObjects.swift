/// `topology.volcano.sh/v1alpha1` `HyperNode`: a part of the network, which contains nodes or other HyperNodes.
public struct HyperNode: Hashable, Sendable, ObjectReadable {
    public enum Member: Hashable, Sendable {
        /// The name of another HyperNode.
        case hyperNode(String)
        case node(String)
        /// Nodes whose name contains a match of this regular expression.
        case nodes(matching: String)
        case labeledNodes(WireLabelSelector)
    }

    public var metadata: ObjectMeta
    /// The level in the network hierarchy. A lower tier is a smaller network domain.
    public var tier: Int
    public var tierName: String?
    public var members: [Member]

    public init?(reading fields: ObjectReader) {
        guard let metadata = fields.namedMetadata(), let spec = fields.requiredObject("spec"),
            let tier = spec.count("tier")
        else { return nil }
        self.metadata = metadata
        self.tier = tier
        self.tierName = spec.string("tierName").flatMap { $0.isEmpty ? nil : $0 }
        self.members = spec.objects("members").compactMap(Member.init(reading:))
    }
}

extension HyperNode.Member {
    private enum Kind: String, CaseIterable {
        case node = "Node"
        case hyperNode = "HyperNode"
    }

    init?(reading fields: ObjectReader) {
        guard let kind = fields.requiredChoice("type", as: Kind.self), let selector = fields.requiredObject("selector")
        else { return nil }
        if let exact = selector.object("exactMatch") {
            guard let name = exact.requiredString("name") else { return nil }
            self = kind == .node ? .node(name) : .hyperNode(name)
            return
        }
        guard kind == .node else {
            selector.report("exactMatch", expected: "the name of a HyperNode")
            return nil
        }
        if let expression = selector.object("regexMatch") {
            guard let pattern = expression.requiredString("pattern") else { return nil }
            self = .nodes(matching: pattern)
        } else if let labels = selector.object("labelMatch", as: WireLabelSelector.self) {
            self = .labeledNodes(labels)
        } else {
            selector.report(nil, expected: "exactMatch, regexMatch or labelMatch")
            return nil
        }
    }
}

/// `Topology` of `kueue.x-k8s.io` or `kai.scheduler`: a list of node labels, one for each topology level.
public struct TopologyObject: Hashable, Sendable, ObjectReadable {
    public var metadata: ObjectMeta
    /// Widest level first.
    public var nodeLabels: [String]

    public init?(reading fields: ObjectReader) {
        guard let metadata = fields.namedMetadata(), let spec = fields.requiredObject("spec") else { return nil }
        self.metadata = metadata
        self.nodeLabels = spec.objects("levels").compactMap { $0.requiredString("nodeLabel") }
    }
}
