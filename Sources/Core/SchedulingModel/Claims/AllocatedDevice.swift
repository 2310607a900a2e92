/// A device allocated to a claim, identified by the names in the `ResourceClaim` status. Unlike a position in a
/// `DeviceInventory`, these names stay valid when the inventory changes.
public struct AllocatedDevice: Hashable, Sendable {
    /// The claim's name in the pod's spec.
    public var claim: String
    /// `request` or `request/alternative`.
    public var request: String
    public var driver: String
    public var pool: String
    public var device: String
    /// The amount consumed of each capacity, in thousandths, by its name. Nil for a device that only one claim can
    /// hold.
    public var amounts: [String: Int64]?
    public var hasAdminAccess: Bool
    /// Whether other nodes can use the device, too.
    public var isReachedByOthers = false

    public init(
        claim: String, request: String, driver: String, pool: String, device: String, amounts: [String: Int64]? = nil,
        hasAdminAccess: Bool = false
    ) {
        self.claim = claim
        self.request = request
        self.driver = driver
        self.pool = pool
        self.device = device
        self.amounts = amounts
        self.hasAdminAccess = hasAdminAccess
    }
}

extension Assignment {
    /// Fills in `allocatedDevices` from `claimedDevices`.
    ///
    /// - Parameter claims: The pod's claims.
    /// - Parameter node: The node as it was when the assignment was planned.
    public mutating func nameDevices(of claims: [DeviceClaim], on node: NodeState) {
        guard let inventory = node.claimableDevices else { return }
        self.allocatedDevices = self.claimedDevices.compactMap { claimed in
            guard claims.indices.contains(claimed.claim), inventory.devices.indices.contains(claimed.device),
                claims[claimed.claim].requests.indices.contains(claimed.request)
            else { return nil }
            let (claim, device) = (claims[claimed.claim], inventory.devices[claimed.device])
            let request = claim.requests[claimed.request]
            let requestName =
                request.alternatives.indices.contains(claimed.alternative)
                ? request.fullName(of: request.alternatives[claimed.alternative]) : request.name
            let amounts = zip(device.capacities, claimed.amounts).map { ($0.name, $1) }
            var allocated = AllocatedDevice(
                claim: claim.name, request: requestName,
                driver: device.driver, pool: device.pool ?? node.name.rawValue, device: device.name,
                amounts: device.servesSeveralClaims ? Dictionary(amounts) { first, _ in first } : nil,
                hasAdminAccess: claimed.hasAdminAccess)
            allocated.isReachedByOthers = device.isReachedByOthers
            return allocated
        }
    }
}
