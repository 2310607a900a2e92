import SchedulingModel

/// Karpenter may launch a machine in a zone that Berth has not discovered yet. Without an offering there, Berth would not
/// expect the machine's node, and would buy again.
extension ControlLoop {
    mutating func declareZone(of claim: LaunchClaim) {
        guard self.templates.pool(named: claim.pool)?.mayHaveOtherZones == true,
            self.templates.offering(claim.offering, in: claim.pool) == nil, self.declare(self.monthlyLimit.configured)
        else { return }
        self.outbox.requestCycle()
    }

    /// The pools with an offering for each such launch. It cannot be bought, because the NodePool may no longer allow the zone.
    func addingZonesOfLaunches(to pools: [NodePool]) -> [NodePool] {
        var pools: [NodePool] = pools
        for (index, pool) in pools.enumerated() where pool.mayHaveOtherZones {
            let zones: Set<String> = Set(pool.offerings.map(\.key.zone))
            for key in self.launches.claimedOfferings(of: pool.name).sorted() where !zones.contains(key.zone) {
                let range: OfferingRange = OfferingRange(instanceTypes: [key.instanceType], zones: [])
                guard var offering = pool.offerings(in: range, key.capacityType).upperBound?.moved(toZone: key.zone)
                else { continue }
                (offering.isBlocked, offering.supplyLimit) = (true, 0)
                pools[index].offerings.append(offering)
            }
        }
        return pools
    }
}
