import SchedulingModel

/// Which devices of one inventory could serve each request in the claims of a pod shape. Whether the devices are in use
/// does not matter here.
struct ClaimDemand: Sendable {
    /// One alternative of a request, for devices of this inventory.
    struct Choice: Sendable {
        /// Positions of the claim in the pod and of the request in the claim, as in `ClaimedDevice`.
        let claim: Int
        let request: Int
        let alternative: Int
        /// The number of devices needed; nil for all of `devices`.
        let count: Int?
        let hasAdminAccess: Bool
        /// Whether to take the first suitable devices, as kube-scheduler does.
        let takesFirst: Bool
        /// Positions of the devices that match, ascending.
        let devices: [Int]
        /// Positions of devices for which evaluating a selector fails, ascending.
        let failing: [Int]
        /// For devices that several claims can share: the capacities that the request uses, by device.
        let amounts: [Int: [Int64]]
        /// Positions of the request's constraints in `ClaimDemand.constraints`.
        let constraints: [Int]
        /// Whether this is a request for all devices that can never be served: no device matches, a matching device has
        /// an untolerated taint, or a driver has not published all its devices.
        let isHopeless: Bool
    }

    struct Constraint: Sendable {
        let rule: DeviceClaim.Constraint.Rule
        /// The attribute's value for each device; -1 if the device lacks it.
        let values: [Int]
    }

    /// The alternatives of each request, for all claims of the pod. Claims and requests are in the pod's order.
    let requests: [[Choice]]
    let constraints: [Constraint]
    /// Whether the search needs the capacity that shared devices had left before this pod took any. A request for all
    /// devices skips full devices, and a request with admin access is refused on them.
    let asksWhatWasLeft: Bool
    /// The only request, if the first free devices serve it and no search is needed.
    let firstFree: Choice?

    init(_ claims: [DeviceClaim], on layout: InventoryLayout) {
        var requests: [[Choice]] = []
        var constraints: [Constraint] = []
        for (position, claim) in claims.enumerated() {
            let first = constraints.count
            constraints += claim.constraints.map { constraint in
                Constraint(
                    rule: constraint.rule,
                    values: layout.inventory.devices.map { $0.attributes[constraint.attribute] ?? -1 })
            }
            for (number, request) in claim.requests.enumerated() {
                requests.append(
                    request.alternatives.enumerated().map { index, alternative in
                        let covering = claim.constraints.indices.filter {
                            claim.constraints[$0].covers(request, alternative)
                        }
                        return Self.choice(
                            alternative, place: (position, number, index), takesFirst: !claim.isAllocatedByPlanner,
                            constraints: covering.map { first + $0 }, layout)
                    })
            }
        }
        self.init(requests: requests, constraints: constraints, hasOnlyWholeDevices: layout.hasOnlyWholeDevices)
    }

    private init(requests: [[Choice]], constraints: [Constraint], hasOnlyWholeDevices: Bool = false) {
        self.requests = requests
        self.constraints = constraints
        self.asksWhatWasLeft = requests.joined().contains {
            ($0.count == nil || $0.hasAdminAccess) && !$0.amounts.isEmpty
        }
        let only = requests.count == 1 && requests[0].count == 1 ? requests[0][0] : nil
        self.firstFree = only.flatMap { choice in
            let isServed =
                hasOnlyWholeDevices && choice.takesFirst && !choice.hasAdminAccess && choice.constraints.isEmpty
                && (1...DeviceClaim.maximumDeviceCount).contains(choice.count ?? 0)
            return isServed ? choice : nil
        }
    }

    /// The same demand with only the first `count` requests.
    func prefix(_ count: Int) -> ClaimDemand {
        ClaimDemand(requests: Array(self.requests.prefix(count)), constraints: self.constraints)
    }

    private static func choice(
        _ alternative: DeviceClaim.Alternative, place: (claim: Int, request: Int, alternative: Int), takesFirst: Bool,
        constraints: [Int], _ layout: InventoryLayout
    ) -> Choice {
        let inventory = layout.inventory
        var amounts: [Int: [Int64]] = [:]
        var isHopeless = false
        var devices: [Int] = []
        let selected = inventory.selections[alternative.selection]
        for position in selected?.matching ?? [] {
            let device = inventory.devices[position]
            guard let taken = device.amounts(for: alternative.capacities) else { continue }
            guard device.untoleratedTaint(by: alternative.tolerations) == nil else {
                isHopeless = isHopeless || alternative.count == nil
                continue
            }
            devices.append(position)
            if device.servesSeveralClaims { amounts[position] = taken }
        }
        if alternative.count == nil, devices.isEmpty || !inventory.incompleteDrivers.isEmpty { isHopeless = true }
        return Choice(
            claim: place.claim, request: place.request, alternative: place.alternative, count: alternative.count,
            hasAdminAccess: alternative.hasAdminAccess, takesFirst: takesFirst, devices: devices,
            failing: selected?.failing ?? [], amounts: amounts, constraints: constraints, isHopeless: isHopeless)
    }
}
