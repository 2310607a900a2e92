import SchedulingModel

/// The numbers of a shape that the hot path needs.
struct ShapeRule: Sendable {
    /// The range in `PodClasses.requestRows` and `requestAmounts`.
    let requests: Range<Int32>
    /// The first device request. Its count is 0 if there is none.
    let device: DeviceDemandRule
    /// The row of free units for the first device request; -1 if there is none.
    let poolRow: Int32
    /// The free units that a node must have for the first device request. 0 for fractions, which can share a device in
    /// use.
    let unitsNeeded: Int32
    /// The minimum level of free CPU on a node; see `FreeUnitIndex.level`.
    let level: Int32
    let deviceRequestCount: Int32
    /// Whether the shape uses host ports, or volumes that can conflict with other pods.
    let holdsPortsOrVolumes: Bool
    let claimsDevices: Bool
    /// Whether the shape is restricted to certain sets of devices on some nodes (`deviceChoices`).
    let choosesDevices: Bool
    let meetsNUMAPolicies: Bool
    /// The free devices that a node must have for the shape's claims.
    let claimedUnits: Int32
    /// Whether the shape requests a slot or a fraction.
    let mayShareDevices: Bool
    /// Whether a soft preference requires a comparison of all nodes.
    let hasPreferences: Bool
    let prefersEmptyNodes: Bool
    /// Whether placing one pod of this shape can change the allowed nodes of another, apart from using capacity.
    let isCoupledAcrossNodes: Bool
    let traits: PodMix.Traits

    var isFraction: Bool { self.device.kind == .fraction && self.deviceRequestCount > 0 }
}

extension ShapeRule {
    /// - Parameters:
    ///   - meetsSoftTaints, hasCoupledClaims, levelRow: See `PodClasses.add`.
    init(
        _ shape: PodShape, _ traits: PodMix.Traits, requests: Range<Int32>, meetsSoftTaints: Bool,
        hasCoupledClaims: Bool, levelRow: Int
    ) {
        let constraints = shape.constraints
        let first = shape.deviceRequests.first
        let hasPreferences =
            !(constraints.preferredNodeAffinity.isEmpty && constraints.preferredPodAffinity.isEmpty
            && constraints.preferredPodAntiAffinity.isEmpty && constraints.topologySpread.allSatisfy(\.isRequired))
            || meetsSoftTaints
        let isCoupled =
            !(constraints.requiredPodAffinity.isEmpty && constraints.requiredPodAntiAffinity.isEmpty
            && constraints.topologySpread.allSatisfy { !$0.isRequired }
            && !constraints.volumeUses.contains(where: \.isDecidedClusterWide) && !hasCoupledClaims)
        self.init(
            requests: requests,
            device: DeviceDemandRule(first ?? DeviceRequest(resource: .nvidiaGPU, kind: .whole, count: 0)),
            poolRow: Int32(shape.poolRow ?? -1),
            unitsNeeded: first.map { $0.kind == .fraction ? 0 : Int32(clamping: $0.count) } ?? 0,
            level: Int32(FreeUnitIndex.level(of: shape.requests.first { $0.row == levelRow }?.amount ?? 0)),
            deviceRequestCount: Int32(shape.deviceRequests.count),
            holdsPortsOrVolumes: constraints.holdsPortsOrVolumes, claimsDevices: !shape.claims.isEmpty,
            choosesDevices: !constraints.deviceChoices.isEmpty, meetsNUMAPolicies: shape.meetsNUMAPolicies,
            claimedUnits: Int32(clamping: shape.claims.leastCount),
            mayShareDevices: shape.deviceRequests.contains { $0.kind == .slot || $0.kind == .fraction },
            hasPreferences: hasPreferences, prefersEmptyNodes: shape.prefersEmptyNodes, isCoupledAcrossNodes: isCoupled,
            traits: traits)
    }
}
