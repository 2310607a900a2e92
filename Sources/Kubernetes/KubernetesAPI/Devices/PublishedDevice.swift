/// One device of a `ResourceSlice`.
public struct PublishedDevice: Hashable, Sendable, ObjectReadable {
    /// The amounts that a device uses of shared counters.
    public struct CounterUse: Hashable, Sendable, ObjectReadable {
        public var counterSet: String
        public var counters: [String: Quantity]

        public init?(reading fields: ObjectReader) {
            guard let set = fields.requiredString("counterSet") else { return nil }
            self.counterSet = set
            self.counters = fields.objects(below: "counters") { $0.quantity("value") }
        }
    }

    /// A device taint. Only claims that tolerate the taint can get the device.
    public struct Taint: Hashable, Sendable, ObjectReadable {
        public enum Effect: String, Hashable, Sendable, CaseIterable {
            /// For information only: the device can be allocated.
            case none = "None"
            case noSchedule = "NoSchedule"
            case noExecute = "NoExecute"
        }

        public var key: String
        public var value: String
        public var effect: Effect

        public init?(reading fields: ObjectReader) {
            guard let key = fields.requiredString("key"),
                let effect = fields.requiredChoice("effect", as: Effect.self)
            else { return nil }
            self.key = key
            self.value = fields.string("value") ?? ""
            self.effect = effect
        }
    }

    public var name: String
    /// By name, as written. Names without a domain belong to the driver's domain.
    public var attributes: [String: DeviceAttribute]
    public var capacity: [String: DeviceCapacity]
    public var consumesCounters: [CounterUse]
    /// The nodes that can use the device; nil if the slice defines them for all its devices.
    public var reach: ResourceSlice.Reach?
    public var taints: [Taint]
    /// Whether an allocated device can only be used on the node for which it was allocated, although other nodes can
    /// reach it.
    public var bindsToNode: Bool
    /// Conditions of the allocated device that have to be true before the pod is bound.
    public var bindingConditions: [String]
    public var bindingFailureConditions: [String]
    public var allowsMultipleAllocations: Bool
    /// A field that limits the device's use in a way that Berth does not model.
    package let unmodelledField: String?
    public var hasErrors: Bool

    public init?(reading fields: ObjectReader) {
        let errorsBefore = fields.errorCount
        guard let name = fields.requiredString("name") else { return nil }
        self.name = name
        // In v1beta1, all fields except the name are inside `basic`.
        let fields = fields.object("basic") ?? fields
        self.attributes = fields.objects(below: "attributes", DeviceAttribute.init(reading:))
        self.capacity = fields.objects(below: "capacity", DeviceCapacity.init(reading:))
        self.consumesCounters = fields.objects("consumesCounters", as: CounterUse.self)
        self.reach = ResourceSlice.Reach(reading: fields)
        self.taints = fields.objects("taints", as: Taint.self)
        self.bindsToNode = fields.boolean("bindsToNode") ?? false
        self.bindingConditions = fields.strings("bindingConditions")
        self.bindingFailureConditions = fields.strings("bindingFailureConditions")
        self.allowsMultipleAllocations = fields.boolean("allowMultipleAllocations") ?? false
        let uses: [JSONValue] = fields.value["consumesCounters"].map { Array($0.elements) } ?? []
        let parts: [JSONValue] = [fields.value] + uses + uses.flatMap { $0["counters"]?.members.map(\.value) ?? [] }
        self.unmodelledField = [
            "nodeAllocatableResources", "nodeAllocatableResourceMappings", "compatibilityGroups", "valueFrom",
        ]
        .first { key in parts.contains { $0[key]?.isNull == false } }
        self.hasErrors = fields.errorCount > errorsBefore
    }
}

/// A device attribute: a single value, or a list of values of the same type.
public enum DeviceAttribute: Hashable, Sendable {
    case integer(Int64)
    case boolean(Bool)
    case string(String)
    /// A semantic version, as written.
    case version(String)
    case list([DeviceAttribute])

    init?(reading fields: ObjectReader) {
        if let number = fields.integer("int") {
            self = .integer(number)
        } else if let flag = fields.boolean("bool") {
            self = .boolean(flag)
        } else if let text = fields.string("string") {
            self = .string(text)
        } else if let text = fields.string("version") {
            self = .version(text)
        } else if let list = Self.list(reading: fields) {
            self = .list(list)
        } else {
            fields.report(nil, expected: "one of int, bool, string, version")
            return nil
        }
    }

    private static func list(reading fields: ObjectReader) -> [DeviceAttribute]? {
        if let numbers = fields.field("ints") { return numbers.elements.compactMap(\.integer).map(Self.integer) }
        if let flags = fields.field("bools") { return flags.elements.compactMap(\.boolean).map(Self.boolean) }
        if fields.has("strings") { return fields.strings("strings").map(Self.string) }
        if fields.has("versions") { return fields.strings("versions").map(Self.version) }
        return nil
    }
}

/// The capacity of a device for one resource, and which amounts a claim can request.
public struct DeviceCapacity: Hashable, Sendable {
    /// The amounts to which requests are rounded up. Only for devices that can be allocated several times.
    public struct RequestPolicy: Hashable, Sendable, ObjectReadable {
        public struct Range: Hashable, Sendable, ObjectReadable {
            public var minimum: Quantity
            public var maximum: Quantity?
            public var step: Quantity?

            public init?(reading fields: ObjectReader) {
                guard let minimum = fields.quantity("min") else {
                    fields.report("min", expected: "a quantity")
                    return nil
                }
                self.minimum = minimum
                self.maximum = fields.quantity("max")
                self.step = fields.quantity("step")
            }
        }

        /// The amount for claims that request none.
        public var defaultAmount: Quantity?
        /// In ascending order.
        public var validValues: [Quantity]
        public var validRange: Range?

        public init?(reading fields: ObjectReader) {
            self.defaultAmount = fields.quantity("default")
            self.validValues = fields.quantities(in: "validValues")
            self.validRange = fields.object("validRange", as: Range.self)
        }
    }

    public var value: Quantity
    public var requestPolicy: RequestPolicy?

    init?(reading fields: ObjectReader) {
        guard let value = fields.quantity("value") else {
            if !fields.has("value") { fields.report("value", expected: "a quantity") }
            return nil
        }
        self.value = value
        self.requestPolicy = fields.object("requestPolicy", as: RequestPolicy.self)
    }
}
