/// `v1` `Node`.
public struct Node: Hashable, Sendable, ObjectReadable {
    public struct Taint: Hashable, Sendable, ObjectReadable {
        public enum Effect: String, Hashable, Sendable, CaseIterable {
            case noSchedule = "NoSchedule"
            case preferNoSchedule = "PreferNoSchedule"
            case noExecute = "NoExecute"
        }

        public var key: String
        public var value: String
        public var effect: Effect
        /// `timeAdded`, in seconds since 1970. Kubernetes only sets it for the effect `NoExecute`.
        public var addedSeconds: Int64?

        public init?(reading fields: ObjectReader) {
            guard let key = fields.requiredString("key"),
                let effect = fields.requiredChoice("effect", as: Effect.self)
            else { return nil }
            self.key = key
            self.value = fields.string("value") ?? ""
            self.effect = effect
            self.addedSeconds = fields.timestamp("timeAdded")
        }
    }

    package struct Reduction: Hashable, Sendable {
        package var capacity: Int64
        package var allocatable: Int64
    }

    public var metadata: ObjectMeta
    public var isUnschedulable: Bool
    public var taints: [Taint]
    public var providerID: String?
    public var allocatable: [String: Quantity]
    /// Resources that the machine has but that no pod can get: their device plugin has stopped, or all devices are
    /// broken.
    public var lostResources: [String] = []
    /// Extended resources of which only a part is allocatable, because the other devices are unhealthy.
    package var reducedResources: [String: Reduction] = [:]
    public var conditions: [Condition]
    package var bootID: String?
    /// The size of each image with at least `largeImageBytes`, by all of its names.
    package var largeImages: [String: Int64] = [:]
    static let largeImageBytes: Int64 = 1_000_000_000
    /// Features that the kubelet supports and that some pods require.
    public var declaredFeatures: [String]
    /// Whether a field could not be read; a `Finding` names the field. The node may have less capacity or more taints
    /// than shown here.
    public var hasErrors: Bool

    public init?(reading fields: ObjectReader) {
        let errorsBefore = fields.errorCount
        guard let metadata = fields.namedMetadata() else { return nil }
        self.metadata = metadata
        let spec = fields.object("spec")
        self.isUnschedulable = spec?.boolean("unschedulable") ?? false
        self.taints = spec?.objects("taints", as: Taint.self) ?? []
        self.providerID = spec?.string("providerID")
        let status = fields.object("status")
        // As in the API server, a node without `allocatable` gets its `capacity`.
        self.allocatable = status.map { $0.quantities($0.has("allocatable") ? "allocatable" : "capacity") } ?? [:]
        let capacity = status.map { $0.has("capacity") ? $0.quantities("capacity") : [:] } ?? [:]
        let allocatable = self.allocatable
        self.lostResources = capacity.filter { !$0.value.isZero && allocatable[$0.key]?.isZero ?? false }.keys.sorted()
        for (name, amount) in capacity where name.utf8.contains(UInt8(ascii: "/")) {
            let (all, usable) = (amount.units(rounding: .up), allocatable[name]?.units(rounding: .up) ?? 0)
            if usable > 0, usable < all { self.reducedResources[name] = Reduction(capacity: all, allocatable: usable) }
        }
        self.conditions = status?.objects("conditions", as: Condition.self) ?? []
        self.bootID = status?.object("nodeInfo")?.string("bootID")
        let images = status?.value["images"]?.elements.filter { $0["sizeBytes"]?.integer ?? 0 >= Self.largeImageBytes }
        for image in images ?? [] {
            for name in image["names"]?.elements.compactMap(\.string) ?? [] {
                self.largeImages[name] = image["sizeBytes"]?.integer
            }
        }
        self.declaredFeatures = status?.strings("declaredFeatures") ?? []
        self.hasErrors = fields.errorCount > errorsBefore
    }

    public func condition(_ type: String) -> Condition? { self.conditions.first { $0.type == type } }

    /// Whether the kubelet reports the node as ready; nil if it has not reported yet.
    public var isReady: Bool? { self.condition("Ready").map { $0.status == "True" } }
}

/// One of an object's `status.conditions`.
public struct Condition: Hashable, Sendable, ObjectReadable {
    public var type: String
    /// `True`, `False` or `Unknown`.
    public var status: String
    public var reason: String?
    public var message: String?

    public init?(reading fields: ObjectReader) {
        guard let type = fields.requiredString("type") else { return nil }
        self.type = type
        self.status = fields.string("status") ?? "Unknown"
        self.reason = fields.string("reason")
        self.message = fields.string("message")
    }
}
