/// `v1` `LimitRange`: defaults and limits for the containers of a namespace.
public struct LimitRange: Hashable, Sendable, ObjectReadable {
    /// The limits for one kind of object.
    public struct Item: Hashable, Sendable, ObjectReadable {
        /// `Container`, `Pod` or `PersistentVolumeClaim`.
        public var type: String
        public var max: [String: Quantity]
        public var min: [String: Quantity]
        /// Default limits for containers. As in the API server, `max` is used for a resource that has no default.
        public var defaultLimits: [String: Quantity]
        public var defaultRequests: [String: Quantity]
        /// The largest allowed ratio of a limit to its request.
        public var maxRatio: [String: Quantity]

        public init?(reading fields: ObjectReader) {
            guard let type = fields.requiredString("type") else { return nil }
            self.type = type
            self.max = fields.quantities("max")
            self.min = fields.quantities("min")
            self.defaultLimits = fields.quantities("default")
            self.defaultRequests = fields.quantities("defaultRequest")
            self.maxRatio = fields.quantities("maxLimitRequestRatio")
            guard type == "Container" else { return }
            self.defaultLimits.merge(self.max) { own, _ in own }
            self.defaultRequests.merge(self.defaultLimits) { own, _ in own }
            self.defaultRequests.merge(self.min) { own, _ in own }
        }
    }

    public var metadata: ObjectMeta
    public var items: [Item]

    public init?(reading fields: ObjectReader) {
        guard let metadata = fields.namedMetadata() else { return nil }
        self.metadata = metadata
        self.items = fields.object("spec")?.objects("limits", as: Item.self) ?? []
    }
}

/// `v1` `ResourceQuota`: limits for all pods of a namespace together.
public struct ResourceQuota: Hashable, Sendable, ObjectReadable {
    /// Restricts the quota to some pods.
    public struct Scope: Hashable, Sendable, ObjectReadable {
        /// `BestEffort`, `PriorityClass` and others.
        public var name: String
        public var `operator`: SelectorExpression.Operator
        public var values: [String]

        init(name: String) {
            self.name = name
            self.operator = .exists
            self.values = []
        }

        public init?(reading fields: ObjectReader) {
            guard let name = fields.requiredString("scopeName"),
                let `operator` = fields.requiredChoice("operator", as: SelectorExpression.Operator.self)
            else { return nil }
            self.name = name
            self.operator = `operator`
            self.values = fields.strings("values")
        }
    }

    public var metadata: ObjectMeta
    /// By the names used in the quota: `requests.nvidia.com/gpu`, `cpu`, `pods`.
    public var hard: [String: Quantity]
    /// The amounts in use when the cluster last counted; empty in a manifest.
    public var used: [String: Quantity]
    /// The quota applies to a pod that matches all scopes.
    public var scopes: [Scope]

    public init?(reading fields: ObjectReader) {
        guard let metadata = fields.namedMetadata() else { return nil }
        self.metadata = metadata
        let spec = fields.object("spec")
        self.hard = spec?.quantities("hard") ?? [:]
        self.used = fields.object("status")?.quantities("used") ?? [:]
        self.scopes = (spec?.strings("scopes") ?? []).map(Scope.init(name:))
        self.scopes += spec?.object("scopeSelector")?.objects("matchExpressions", as: Scope.self) ?? []
    }
}
