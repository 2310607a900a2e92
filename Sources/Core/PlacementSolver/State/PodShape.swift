import SchedulingModel

/// The requests and constraints of a pod without its name. The solver treats pods of one shape as interchangeable.
///
/// Each distinct shape is stored once and identified by its position in `PodClasses.shapes`. Its `ShapeRule` contains
/// what the hot path needs.
struct PodShape {
    /// One requested resource, identified by its row in the matrix of free amounts.
    struct Request {
        let row: Int
        let amount: Int64
    }

    let requests: [Request]
    let deviceRequests: [DeviceRequest]
    /// The row of free units for the first device request. Nil for a shape without devices.
    let poolRow: Int?
    let constraints: SchedulingConstraints
    let namespace: String
    /// Nodes whose taints, labels, name, volumes and kinds of devices allow the shape, regardless of free capacity.
    /// Never changes.
    let allowedNodes: NodeBitset
    /// The allowed nodes on which a slot or fraction can use devices that are configured for sharing.
    let sharedNodes: NodeBitset
    var claims = ShapeClaims.none
    /// Whether the pods take the nodes with the most free devices, not the fewest. See `PodState.wasMisaligned`
    /// and `DeviceRequest.prefersEmptyNodes`.
    var prefersEmptyNodes = false
    /// See `AllowedNodes.meetNUMAPolicies`.
    var meetsNUMAPolicies = false
    /// Counters for the required pod affinity terms. They count existing pods that match all of the terms.
    var affinityCounters: [Int] = []
    var antiAffinityCounters: [Int] = []
    var spreadCounters: [Int] = []

    /// Whether counting alone tells how many such pods fit on a node.
    var isCountable: Bool { self.isBoundedByCount && !self.meetsNUMAPolicies }

    /// Whether counting tells that, except where a NUMA policy admits fewer.
    var isBoundedByCount: Bool {
        !self.constraints.holdsPortsOrVolumes && self.deviceRequests.count <= 1
            && self.deviceRequests.allSatisfy { $0.kind == .whole || $0.kind.isMIG } && self.claims.isEmpty
            && self.constraints.deviceChoices.isEmpty
    }
}

extension DeviceRequest.Kind {
    var isMIG: Bool { if case .mig = self { true } else { false } }
}

extension PodDemand: PodClassKey {
    @inline(__always)
    func isKey(of pod: Int, in pods: [PodState]) -> Bool { self.isDemand(of: pods[pod]) }

    /// A number that is the same for equal keys within one process. It is only for finding keys, not for ordering.
    static func fingerprint(of pod: Int, in pods: [PodState]) -> UInt64 {
        var mixed: UInt64 = 0x9E37_79B9_7F4A_7C15
        for entry in pods[pod].requests.entries {
            mixed = (mixed ^ UInt64(bitPattern: entry.amount)) &* 0xBF58_476D_1CE4_E5B9
            mixed ^= mixed >> 29
        }
        for request in pods[pod].deviceRequests {
            let part = request.memoryMiBPerDevice ?? Int64(request.thousandthsPerDevice ?? 0)
            mixed =
                (mixed ^ UInt64(bitPattern: Int64(request.count)) ^ UInt64(bitPattern: part) << 8)
                &* 0x94D0_49BB_1331_11EB
            mixed ^= mixed >> 31
        }
        guard let constraints = pods[pod].boxedConstraints else { return mixed }
        return mixed ^ UInt64(truncatingIfNeeded: constraints.hashValue)
    }
}
