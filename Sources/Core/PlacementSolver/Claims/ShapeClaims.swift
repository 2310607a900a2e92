import SchedulingModel

/// The claims of one pod shape, prepared for each different inventory of the cluster.
struct ShapeClaims: Sendable {
    let claims: [DeviceClaim]
    /// In the order of the ledger's layouts.
    let demands: [ClaimDemand]
    /// Whether a claim may already have devices, or is only needed on some nodes.
    let haveSpecialCases: Bool
    /// Whether some suitable nodes serve the claims better than others: see `NodeSearch.nodeByClaims`.
    let tellNodesApart: Bool
    /// The number of accelerators that the claims get with their first matching alternatives. If inventories differ,
    /// the largest such number.
    let acceleratorCount: Int
    /// The minimum number of free devices that a node needs for these claims. 0 if no simple minimum exists, for
    /// example because a claim is shared.
    let leastCount: Int

    static let none = ShapeClaims([], on: [])

    var isEmpty: Bool { self.claims.isEmpty }
    var problem: (claim: String, problem: DeviceClaim.Problem)? {
        self.claims.lazy.compactMap { claim in claim.problem.map { (claim.name, $0) } }.first
    }

    init(_ claims: [DeviceClaim], on layouts: [InventoryLayout]) {
        self.claims = claims
        self.demands = claims.isEmpty ? [] : layouts.map { ClaimDemand(claims, on: $0) }
        self.haveSpecialCases = claims.contains { $0.sharedName != nil || $0.replacedResource != nil }
        self.tellNodesApart = claims.contains { claim in
            claim.sharedName != nil || claim.requests.contains { $0.alternatives.count > 1 }
        }
        self.acceleratorCount = Self.acceleratorCount(self.demands, layouts)
        let takesWhole =
            !self.haveSpecialCases && layouts.allSatisfy(\.isPlain)
            && !claims.contains { $0.requests.contains { $0.alternatives.contains(where: \.hasAdminAccess) } }
        self.leastCount =
            takesWhole
            ? claims.flatMap(\.requests).reduce(0) { $0 + ($1.alternatives.map { $0.count ?? 1 }.min() ?? 0) } : 0
    }

    private static func acceleratorCount(_ demands: [ClaimDemand], _ layouts: [InventoryLayout]) -> Int {
        zip(demands, layouts).map { demand, layout in
            demand.requests.reduce(0) { sum, choices in
                let served = choices.first { !$0.devices.isEmpty && !$0.hasAdminAccess }
                guard let served, layout.inventory.devices[served.devices[0]].isAccelerator else { return sum }
                return sum + (served.count ?? served.devices.count)
            }
        }.max() ?? 0
    }

    /// Whether a node with this inventory could serve the claims if all its devices were free. Claims in `settled` are
    /// ignored.
    func fitEmpty(_ layout: InventoryLayout, at position: Int, settled: Set<Int>) -> Bool {
        var search = DeviceSearch(self.demands[position], on: layout, RemainingDevices(layout), settled: settled)
        return search.run() != nil
    }
}
