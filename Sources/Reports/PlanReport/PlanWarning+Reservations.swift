package import SchedulingModel

extension PlanWarning {
    /// One warning for each capacity reservation of unknown size that is bought from, in the order of the offerings.
    package static func ofReservations(_ purchases: [Purchase], from pools: [NodePool]) -> [PlanWarning] {
        let reserved: [Purchase] = purchases.filter { $0.offering.capacityType == .reserved }
        guard !reserved.isEmpty else { return [] }
        return pools.flatMap(\.offerings).compactMap { offering -> PlanWarning? in
            let count: Int = reserved.filter { $0.pool == offering.pool && $0.offering == offering.key }
                .reduce(0) { $0 + $1.nodeCount }
            guard count > 0, offering.supplyLimit == nil else { return nil }
            let cost: String? = offering.onDemandPerHourMicroUSD.map {
                "; on demand that would cost about $\(PurchaseReport.text($0.multipliedSaturated(by: Int64(count)))) per hour"
            }
            return PlanWarning(
                code: "UnknownReservationSize",
                message:
                    "the plan buys \(count) \(offering.key.instanceType) for pool \(offering.pool) from a capacity "
                    + "reservation in \(offering.key.zone) whose size Berth does not know\(cost ?? "")")
        }
    }
}
