/// The `spec` of a claim.
public struct ResourceClaimSpec: Hashable, Sendable, ObjectReadable {
    public var requests: [ClaimRequest]
    public var constraints: [ClaimConstraint]
    public var configuration: [DeviceConfiguration]
    /// A field that Berth does not know. It may change which devices the claim gets.
    package let unknownField: String?

    public init?(reading fields: ObjectReader) {
        let devices = fields.object("devices")
        self.requests = devices?.objects("requests", as: ClaimRequest.self) ?? []
        self.constraints = devices?.objects("constraints", as: ClaimConstraint.self) ?? []
        self.configuration = devices?.objects("config", as: DeviceConfiguration.self) ?? []
        // Without an unreadable part, such as a request with a new mode, the claim would ask for less.
        let lost: String? = [("requests", self.requests.count), ("constraints", self.constraints.count)].first {
            (devices?.value[$0.0]?.elements.map(\.self).count ?? 0) > $0.1
        }?.0
        self.unknownField = devices.flatMap { Self.unknownField(in: $0.value) } ?? lost.map { "\($0) as it is written" }
    }

    private static func unknownField(in value: JSONValue, depth: Int = 0) -> String? {
        guard depth < 8 else { return nil }
        if let key = value.members.first(where: { !Self.knownFields.contains($0.key) && !$0.value.isNull })?.key {
            return String(key.prefix(80))
        }
        let parts: [JSONValue] =
            Array(value.elements) + ["requests", "constraints", "exactly", "firstAvailable"].compactMap { value[$0] }
        return parts.lazy.compactMap { Self.unknownField(in: $0, depth: depth + 1) }.first
    }

    private static let knownFields: Set<String> = [
        "requests", "constraints", "config", "name", "exactly", "firstAvailable", "deviceClassName", "selectors",
        "allocationMode", "count", "adminAccess", "tolerations", "capacity", "matchAttribute", "distinctAttribute",
    ]
}

/// One request of a claim. It is met by the devices of one of its alternatives.
public struct ClaimRequest: Hashable, Sendable, ObjectReadable {
    /// One way to meet the request.
    public struct Alternative: Hashable, Sendable {
        public enum Mode: String, Hashable, Sendable, CaseIterable {
            case exactCount = "ExactCount"
            /// All matching devices of the node.
            case all = "All"
        }

        /// Empty if the request has only one alternative.
        public var name: String
        public var deviceClassName: String
        /// A device has to match all of these selectors and all selectors of the device class.
        public var selectors: [DeviceSelector]
        public var mode: Mode
        /// The number of devices. Unused, and 1, if the allocation mode is `all`.
        public var count: Int64
        /// Whether the claim gets only administrative access: devices may be in use by others and stay available to
        /// them.
        public var hasAdminAccess: Bool
        public var tolerations: [DeviceToleration]
        /// `capacity.requests`.
        public var capacityRequests: [String: Quantity]

        init?(reading fields: ObjectReader, name: String) {
            guard let className = fields.requiredString("deviceClassName") else { return nil }
            self.name = name
            self.deviceClassName = className
            self.selectors = fields.objects("selectors", as: DeviceSelector.self)
            self.mode = fields.choice("allocationMode", as: Mode.self) ?? .exactCount
            let count = fields.integer("count", in: 0...1_000_000) ?? 0
            self.count = self.mode == .all ? 1 : max(1, count)
            self.hasAdminAccess = fields.boolean("adminAccess") ?? false
            self.tolerations = fields.objects("tolerations", as: DeviceToleration.self)
            self.capacityRequests = fields.object("capacity")?.quantities("requests") ?? [:]
        }
    }

    public var name: String
    /// In order of preference. A request with `exactly` has one.
    public var alternatives: [Alternative]
    /// Whether the request uses `firstAvailable`. Allocated devices then name both request and alternative.
    public var isPrioritized: Bool

    public init?(reading fields: ObjectReader) {
        let errorsBefore = fields.errorCount
        guard let name = fields.requiredString("name") else { return nil }
        self.name = name
        let list = fields.objects("firstAvailable")
        self.isPrioritized = !list.isEmpty
        if self.isPrioritized {
            self.alternatives = list.compactMap { fields in
                fields.requiredString("name").flatMap { Alternative(reading: fields, name: $0) }
            }
        } else {
            // In v1beta1, the fields of `exactly` are in the request itself.
            let exact = Alternative(reading: fields.object("exactly") ?? fields, name: "")
            self.alternatives = exact.map { [$0] } ?? []
        }
        // Drop a request with an unreadable alternative or condition: the remaining parts would ask for other devices.
        guard fields.errorCount == errorsBefore else { return nil }
    }
}

/// Requires that the devices of some requests have the same value, or different values, of an attribute.
public struct ClaimConstraint: Hashable, Sendable, ObjectReadable {
    public enum Rule: Hashable, Sendable {
        /// All devices have this attribute, with the same value.
        case matchAttribute(String)
        /// All devices have this attribute, each with a different value.
        case distinctAttribute(String)
    }

    /// `request` or `request/alternative`; empty for all requests.
    public var requests: [String]
    public var rule: Rule

    public init?(reading fields: ObjectReader) {
        self.requests = fields.strings("requests")
        if let name = fields.string("matchAttribute") {
            self.rule = .matchAttribute(name)
        } else if let name = fields.string("distinctAttribute") {
            self.rule = .distinctAttribute(name)
        } else {
            fields.report("matchAttribute", expected: "matchAttribute or distinctAttribute")
            return nil
        }
    }
}

/// A condition for devices, written in CEL.
public struct DeviceSelector: Hashable, Sendable, ObjectReadable {
    public var expression: String

    public init?(reading fields: ObjectReader) {
        guard let expression = fields.requiredObject("cel")?.requiredString("expression") else { return nil }
        self.expression = expression
    }
}

/// Allows the claim to get devices with a matching taint.
public struct DeviceToleration: Hashable, Sendable, ObjectReadable {
    public enum Operator: String, Hashable, Sendable, CaseIterable {
        case exists = "Exists"
        case equal = "Equal"
    }

    /// Nil tolerates every key; the operator has to be `exists`.
    public var key: String?
    public var `operator`: Operator
    public var value: String
    /// Nil tolerates every effect.
    public var effect: PublishedDevice.Taint.Effect?

    public init?(reading fields: ObjectReader) {
        let errorsBefore = fields.errorCount
        self.key = fields.string("key").flatMap { $0.isEmpty ? nil : $0 }
        self.operator = fields.choice("operator", as: Operator.self) ?? .equal
        self.value = fields.string("value") ?? ""
        self.effect = fields.choice("effect", as: PublishedDevice.Taint.Effect.self)
        guard fields.errorCount == errorsBefore else { return nil }
    }
}
