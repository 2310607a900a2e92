/// `resource.k8s.io` `ResourceSlice`: devices that a driver publishes. A pool of devices may consist of several slices.
///
/// Supports v1, v1beta2 and v1beta1; older versions are converted to v1.
public struct ResourceSlice: Hashable, Sendable, ObjectReadable {
    public struct Pool: Hashable, Sendable {
        public var name: String
        /// Only slices of the pool's highest generation are valid.
        public var generation: Int64
        /// The number of slices in this generation. If some are missing, the pool is incomplete.
        public var sliceCount: Int64
    }

    /// Named amounts that several devices share, for example the memory of a GPU with MIG slices.
    public struct CounterSet: Hashable, Sendable, ObjectReadable {
        public var name: String
        public var counters: [String: Quantity]

        public init?(reading fields: ObjectReader) {
            guard let name = fields.requiredString("name") else { return nil }
            self.name = name
            self.counters = fields.objects(below: "counters") { $0.quantity("value") }
        }
    }

    public var metadata: ObjectMeta
    public var driver: String
    public var pool: Pool
    /// The nodes that can use the slice's devices. Nil if not set, or if each device defines its own nodes.
    public var reach: Reach?
    public var devices: [PublishedDevice]
    public var sharedCounters: [CounterSet]
    /// Whether a field could not be read; a `Finding` names the field.
    public var hasErrors: Bool

    public init?(reading fields: ObjectReader) {
        let errorsBefore = fields.errorCount
        guard let metadata = fields.namedMetadata(), let spec = fields.requiredObject("spec"),
            let driver = spec.requiredString("driver"), let pool = spec.requiredObject("pool"),
            let poolName = pool.requiredString("name")
        else { return nil }
        self.metadata = metadata
        self.driver = driver
        self.pool = Pool(
            name: poolName, generation: pool.integer("generation") ?? 0,
            sliceCount: pool.integer("resourceSliceCount") ?? 1)
        self.reach = Reach(reading: spec)
        self.devices = spec.objects("devices", as: PublishedDevice.self)
        self.sharedCounters = spec.objects("sharedCounters", as: CounterSet.self)
        self.hasErrors = fields.errorCount > errorsBefore
    }

    /// The nodes that can use a device.
    public enum Reach: Hashable, Sendable {
        case node(String)
        case nodes(WireNodeSelector)
        case allNodes

        init?(reading fields: ObjectReader) {
            if let name = fields.string("nodeName"), !name.isEmpty {
                self = .node(name)
            } else if let selector = fields.object("nodeSelector", as: WireNodeSelector.self) {
                self = .nodes(selector)
            } else if fields.boolean("allNodes") == true {
                self = .allNodes
            } else {
                return nil
            }
        }
    }
}
