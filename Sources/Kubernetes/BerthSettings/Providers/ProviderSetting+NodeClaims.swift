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
        /// How long pods may delay the deletion of their node.
        public var terminationGracePeriod = "10m"
        /// Taints that an agent removes once it runs on the node.
        public var startupTaints: [Taint] = []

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
            "nodeClass", "nodePool", "expireAfter", "terminationGracePeriod", "startupTaints",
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
        self.expireAfter = Self.duration("expireAfter", or: "Never", fields) ?? self.expireAfter
        self.terminationGracePeriod = Self.duration("terminationGracePeriod", fields) ?? self.terminationGracePeriod
        self.startupTaints = fields.objects("startupTaints", as: Node.Taint.self).map(Taint.init)
    }

    /// Reads a duration in Karpenter's format: hours, minutes and seconds, but no days. `word` is also accepted.
    private static func duration(_ key: String, or word: String? = nil, _ fields: ObjectReader) -> String? {
        guard fields.has(key) else { return nil }
        let text = fields.string(key) ?? ""
        if text == word { return text }
        var digitCount = 0
        let isDuration = text.allSatisfy { character in
            if character.isASCII, character.isNumber {
                digitCount += 1
                return true
            }
            defer { digitCount = 0 }
            return digitCount > 0 && "hms".contains(character)
        }
        if isDuration, digitCount == 0, !text.isEmpty { return text }
        fields.report(key, expected: "a duration such as 10m" + (word.map { ", or \($0)" } ?? ""))
        return nil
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
