public import KubernetesAPI
public import SchedulingModel

extension ProviderSetting {
    /// Settings for buying single nodes through Karpenter: what all NodeClaims of a pool have in common.
    public struct NodeClaims: Hashable, Sendable {
        /// A reference to the cloud's node class. The group is written without a version.
        public struct NodeClass: Hashable, Sendable {
            public var group: String
            public var kind: String
            public var name: String

            public init(group: String, kind: String, name: String) {
                self.group = group
                self.kind = kind
                self.name = name
            }

            /// Azure's provider launches a NodeClaim at once only if it names a NodePool.
            var needsNodePool: Bool { self.group == "karpenter.azure.com" }
        }

        public var nodeClass: NodeClass
        /// The Karpenter NodePool whose limits the NodeClaims count towards; nil for none.
        public var nodePool: String?
        /// A duration such as `480h`, or `Never`.
        public var expireAfter: String
        /// How long pods may delay the deletion of their node, or `Never`.
        public var terminationGracePeriod = "10m"
        /// Taints that an agent removes once it runs on the node.
        public var startupTaints: [Taint] = []
        /// Further requirements of every claim. Karpenter launches what a claim says, whatever its NodePool says.
        package var requirements: [Requirement] = []
        /// Whether the NodePool must exist and have enough left of its limits at each launch.
        package var checksNodePoolLimits = false

        package struct Requirement: Hashable, Sendable {
            package var key: String
            package var operation: String
            package var values: [String]

            package init(key: String, operation: String, values: [String]) {
                self.key = key
                self.operation = operation
                self.values = values
            }
        }

        public init(nodeClass: NodeClass, nodePool: String? = nil) {
            self.nodeClass = nodeClass
            self.nodePool = nodePool
            // EKS Auto Mode replaces every node after 21 days.
            self.expireAfter = nodeClass.group == "eks.amazonaws.com" ? "500h" : "Never"
        }
    }
}

extension ProviderSetting.NodeClaims: ObjectReadable {
    public init?(reading fields: ObjectReader) {
        fields.refuseFields(besides: [
            "nodeClass", "nodePool", "expireAfter", "terminationGracePeriod", "startupTaints", "requirements",
            "checksNodePoolLimits",
        ])
        guard let nodeClass = fields.object("nodeClass", as: NodeClass.self) else {
            if !fields.has("nodeClass") { fields.report("nodeClass", expected: "group, kind and name of a node class") }
            return nil
        }
        self.init(nodeClass: nodeClass, nodePool: fields.string("nodePool"))
        if nodeClass.needsNodePool, self.nodePool == nil {
            fields.report("nodePool", expected: "the name of a NodePool, which Karpenter's provider for Azure requires")
            return nil
        }
        self.expireAfter = Self.duration("expireAfter", fields) ?? self.expireAfter
        self.startupTaints = fields.objects("startupTaints", as: Node.Taint.self).map(Taint.init)
        self.requirements = fields.objects("requirements", as: Requirement.self)
        self.checksNodePoolLimits = fields.boolean("checksNodePoolLimits") ?? false
        // With a grace period, Karpenter replaces a drifted node even under protected pods. A NodePool has none by default.
        self.terminationGracePeriod =
            Self.duration("terminationGracePeriod", fields)
            ?? (self.checksNodePoolLimits ? "Never" : self.terminationGracePeriod)
        if self.checksNodePoolLimits, self.nodePool == nil {
            fields.report("nodePool", expected: "the name of the NodePool whose limits are checked")
        }
    }

    private static func duration(_ key: String, _ fields: ObjectReader) -> String? {
        guard fields.has(key) else { return nil }
        let text = fields.string(key) ?? ""
        // The text goes into NodeClaims, which allow neither days nor fractions.
        let isAllowed = text.allSatisfy("0123456789hms".contains) && DurationText.wholeSeconds(text) != nil
        if text == "Never" || isAllowed { return text }
        fields.report(key, expected: "whole hours, minutes or seconds such as 1h30m, or Never")
        return nil
    }
}

extension ProviderSetting.NodeClaims.Requirement: ObjectReadable {
    package init?(reading fields: ObjectReader) {
        fields.refuseFields(besides: ["key", "operator", "values"])
        guard let key = fields.requiredString("key"), let operation = fields.requiredString("operator") else {
            return nil
        }
        self.init(key: key, operation: operation, values: fields.strings("values"))
    }
}

extension ProviderSetting.NodeClaims.NodeClass: ObjectReadable {
    public init?(reading fields: ObjectReader) {
        fields.refuseFields(besides: ["group", "kind", "name"])
        guard let group = fields.requiredString("group"), let kind = fields.requiredString("kind"),
            let name = fields.requiredString("name")
        else { return nil }
        guard !group.contains("/") else {
            fields.report("group", expected: "a group without a version, such as karpenter.k8s.aws")
            return nil
        }
        self.init(group: group, kind: kind, name: name)
    }
}
