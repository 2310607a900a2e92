/// `resource.k8s.io` `ResourceClaim`: a request for devices by one or several pods, and the allocated devices.
///
/// Supports v1, v1beta2 and v1beta1; older versions are converted to v1.
public struct ResourceClaim: Hashable, Sendable, ObjectReadable {
    /// An object that may use the claim, usually a pod.
    public struct Consumer: Hashable, Sendable, ObjectReadable {
        /// Empty for the core group.
        public var apiGroup: String
        /// For example `pods`.
        public var resource: String
        public var name: String
        public var uid: String

        public init(pod name: String, uid: String) {
            self.apiGroup = ""
            self.resource = "pods"
            self.name = name
            self.uid = uid
        }

        public init?(reading fields: ObjectReader) {
            guard let name = fields.requiredString("name") else { return nil }
            self.apiGroup = fields.string("apiGroup") ?? ""
            self.resource = fields.string("resource") ?? ""
            self.name = name
            self.uid = fields.string("uid") ?? ""
        }
    }

    public var metadata: ObjectMeta
    public var spec: ResourceClaimSpec
    /// Nil until devices are allocated.
    public var allocation: DeviceAllocation?
    public var reservedFor: [Consumer]
    /// Conditions that drivers report for the allocated devices.
    public var deviceStatuses: [AllocatedDeviceStatus]
    /// Whether a field could not be read; a `Finding` names the field.
    public var hasErrors: Bool

    public init?(reading fields: ObjectReader) {
        let errorsBefore = fields.errorCount
        guard let metadata = fields.namedMetadata(),
            let spec = fields.requiredObject("spec").flatMap(ResourceClaimSpec.init(reading:))
        else { return nil }
        self.metadata = metadata
        self.spec = spec
        let status = fields.object("status")
        self.allocation = status?.object("allocation", as: DeviceAllocation.self)
        self.reservedFor = status?.objects("reservedFor", as: Consumer.self) ?? []
        self.deviceStatuses = status?.objects("devices", as: AllocatedDeviceStatus.self) ?? []
        self.hasErrors = fields.errorCount > errorsBefore
    }
}

/// `resource.k8s.io` `ResourceClaimTemplate`: the template from which each pod of a workload gets its own claim.
public struct ResourceClaimTemplate: Hashable, Sendable, ObjectReadable {
    public var metadata: ObjectMeta
    public var spec: ResourceClaimSpec
    public var hasErrors: Bool

    public init?(reading fields: ObjectReader) {
        let errorsBefore = fields.errorCount
        guard let metadata = fields.namedMetadata(),
            let spec = fields.requiredObject("spec")?.requiredObject("spec").flatMap(ResourceClaimSpec.init(reading:))
        else { return nil }
        self.metadata = metadata
        self.spec = spec
        self.hasErrors = fields.errorCount > errorsBefore
    }
}

/// `resource.k8s.io` `DeviceClass`: a named kind of device that claims refer to.
public struct DeviceClass: Hashable, Sendable, ObjectReadable {
    public var metadata: ObjectMeta
    /// A device has to match all selectors.
    public var selectors: [DeviceSelector]
    /// Passed to the driver with each allocation.
    public var configuration: [DeviceConfiguration]
    /// Pods that request this extended resource get such devices on nodes without a device plugin for it.
    public var extendedResourceName: String?
    public var hasErrors: Bool

    public init?(reading fields: ObjectReader) {
        let errorsBefore = fields.errorCount
        guard let metadata = fields.namedMetadata() else { return nil }
        self.metadata = metadata
        let spec = fields.object("spec")
        self.selectors = spec?.objects("selectors", as: DeviceSelector.self) ?? []
        self.configuration = spec?.objects("config", as: DeviceConfiguration.self) ?? []
        self.extendedResourceName = spec?.string("extendedResourceName").flatMap { $0.isEmpty ? nil : $0 }
        self.hasErrors = fields.errorCount > errorsBefore
    }
}
