extension NodeState {
    struct Fields: Hashable, Sendable {
        var name: NodeName
        var labels: [String: String]
        var taints: [Taint]
        var allocatable: ResourceAmounts
        var devicePools: [DevicePool]
        var topologyPath: [String?]
        var nvlinkDomain: String?
        var providerID: String?
        var refusesDisruption = false
        var creationSeconds: Int64 = 0
        var notReadySinceSeconds: Int64 = 0
        var endSeconds: Int64?
        var reservedPorts: [HostPort] = []
        var volumeLimits: [String: Int] = [:]
        var declaredFeatures: Set<String> = []
        var claimableDevices: DeviceInventory?
        var heldClaims: [HeldClaim] = []
        var unreportedDevices: ResourceName?
        var healthFacts = HealthFacts()
        var numa: NUMALayout?
    }

    typealias Storage = SharedStorage<Fields>

    mutating func ownStorage() -> Storage { Storage.own(&self.storage) }
}

extension NodeState: CustomReflectable {
    public var customMirror: Mirror { Mirror(reflecting: self.storage.fields) }
}
