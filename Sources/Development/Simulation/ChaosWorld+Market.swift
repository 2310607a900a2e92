import ControlLoop
import SchedulingModel

/// A spot market that sells out as a whole, and returns. Random capacities seldom make a gang fall back and move.
extension ChaosWorld {
    /// Lets the pool hold both sets of a gang's nodes, and adds a gang that runs only there.
    mutating func beginSpotShortage() {
        var pools = self.cloud.pools
        for index in pools.indices { (pools[index].maxNodes, pools[index].spendLimits) = (8, []) }
        (self.cloud, self.store.pools) = (SimulatedCloud(pools: pools, seller: self.cloud.seller), pools)
        self.swingMarket()
        var gang = SimulatedWorkload(
            name: "w\(self.workloads.count)", podCount: 2, devicesPerPod: 8, priority: 20,
            mechanism: self.generator.pick([.gate, .binding]), minMember: 2)
        gang.nodeSelector[NodePool.label] = pools.first?.name
        gang.work = .safeToEvict
        if self.health.hasSpares { gang.spareNodes = 1 }
        self.workloads.append(gang)
        if let group = gang.podGroup { self.store.put(group) }
        self.after(0...300, .reconcile(self.workloads.count - 1))
    }

    /// Spot is sold out in the first of every five minutes.
    mutating func swingMarket() {
        let isSoldOut = self.now / 60_000 % 5 == 0
        for key in self.cloud.pools.flatMap(\.offerings).map(\.key) {
            self.cloud.setCapacity(isSoldOut && key.capacityType == .spot ? 0 : 4, of: key)
        }
    }
}
