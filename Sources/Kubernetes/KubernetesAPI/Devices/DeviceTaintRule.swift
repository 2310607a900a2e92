/// `resource.k8s.io` `DeviceTaintRule`: adds a taint to all devices that it selects.
///
/// Supports v1alpha3, v1beta2 and later versions.
public struct DeviceTaintRule: Hashable, Sendable, ObjectReadable {
    /// The conditions that a device has to meet. All have to hold; without conditions, every device matches.
    public struct Selector: Hashable, Sendable, ObjectReadable {
        public var driver: String?
        public var pool: String?
        public var device: String?
        /// Only in Kubernetes 1.34 and earlier, like `selectors`.
        public var deviceClassName: String?
        public var selectors: [DeviceSelector]

        public init?(reading fields: ObjectReader) {
            let errorsBefore = fields.errorCount
            self.driver = fields.string("driver")
            self.pool = fields.string("pool")
            self.device = fields.string("device")
            self.deviceClassName = fields.string("deviceClassName")
            self.selectors = fields.objects("selectors", as: DeviceSelector.self)
            // Drop a selector with an unreadable condition: without that condition the rule would select too many
            // devices.
            guard fields.errorCount == errorsBefore else { return nil }
        }
    }

    public var metadata: ObjectMeta
    /// Nil selects no device.
    public var selector: Selector?
    public var taint: PublishedDevice.Taint

    public init?(reading fields: ObjectReader) {
        guard let metadata = fields.namedMetadata(), let spec = fields.requiredObject("spec"),
            let taint = spec.requiredObject("taint").flatMap(PublishedDevice.Taint.init(reading:))
        else { return nil }
        self.metadata = metadata
        self.selector = spec.object("deviceSelector", as: Selector.self)
        self.taint = taint
    }
}
