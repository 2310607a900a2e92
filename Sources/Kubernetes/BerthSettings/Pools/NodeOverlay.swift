package import KubernetesAPI
package import SchedulingModel

/// Labels and amounts that only some nodes of a pool have.
package struct NodeOverlay: Hashable, Sendable {
    /// The overlay applies to the offerings that match all three lists. An empty list matches all.
    package var instanceTypes: [String] = []
    package var zones: [String] = []
    package var capacityTypes: [CapacityType] = []
    package var labels: [String: String] = [:]
    package var allocatable = ResourceAmounts()

    package init() {}

    package func applies(to key: OfferingKey) -> Bool {
        (self.instanceTypes.isEmpty || self.instanceTypes.contains(key.instanceType))
            && (self.zones.isEmpty || self.zones.contains(key.zone))
            && (self.capacityTypes.isEmpty || self.capacityTypes.contains(key.capacityType))
    }
}

extension NodeOverlay: ObjectReadable {
    package init?(reading fields: ObjectReader) {
        fields.refuseFields(besides: ["instanceTypes", "zones", "capacityTypes", "labels", "allocatable"])
        self.init()
        self.instanceTypes = fields.strings("instanceTypes")
        self.zones = fields.strings("zones")
        if fields.has("capacityTypes") { self.capacityTypes = PoolSettings.capacityTypes(fields) }
        self.labels = fields.stringMap("labels")
        self.allocatable = fields.amounts("allocatable")
    }
}
