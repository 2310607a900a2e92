extension NodeState {
    /// Fields that passes over a whole cluster read are usable inline, which saves a call and a retain for each read.
    @usableFromInline
    struct Fields: Hashable, Sendable {
        @usableFromInline var name: NodeName
        var labels: [String: String]
        @usableFromInline var taints: [Taint]
        @usableFromInline var allocatable: ResourceAmounts
        @usableFromInline var devicePools: [DevicePool]
        @usableFromInline var topologyPath: [String?]
        @usableFromInline var nvlinkDomain: String?
        var providerID: String?
        var refusesDisruption = false
        var isSpot = false
        var isBeyondMonthlyLimit: Bool = false
        var isHiddenFromKarpenter = false
        var creationSeconds: Int64 = 0
        var notReadySinceSeconds: Int64 = 0
        var endSeconds: Int64?
        var drainSeconds: Int64?
        var expirySeconds: Int64?
        var reservedPorts: [HostPort] = []
        var volumeLimits: [String: Int] = [:]
        var declaredFeatures: Set<String> = []
        var claimableDevices: DeviceInventory?
        var heldClaims: [HeldClaim] = []
        var unreportedDevices: ResourceName?
        var emptyResources: [ResourceName] = []
        var healthFacts = HealthFacts()
        var numa: NUMALayout?
        var largeImages: [PulledImage] = []
    }

    @usableFromInline typealias Storage = SharedStorage<Fields>

    mutating func ownStorage() -> Storage { Storage.own(&self.storage) }
}

extension NodeState: CustomReflectable {
    public var customMirror: Mirror { Mirror(reflecting: self.storage.fields) }
}
