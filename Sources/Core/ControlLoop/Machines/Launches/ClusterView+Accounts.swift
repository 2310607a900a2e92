import CapacityPlanner
import SchedulingModel

/// The machines that Berth pays for, for cost accounting. The loop's members of the same names have the details.
extension ClusterView {
    var heldMachines: [HeldMachines] {
        struct Key: Hashable {
            var pool: String
            var capacityType: CapacityType
        }
        var held: [Key: HeldMachines] = [:]
        for (priced, count) in self.launches.table.machineCounts {
            let offering = priced.offering
            let key = Key(pool: offering.pool, capacityType: offering.key.capacityType)
            let price = self.templates.price(of: offering.key, in: offering.pool) ?? priced.pricePerHourMicroUSD
            var sum = held[key] ?? HeldMachines(pool: key.pool, capacityType: key.capacityType)
            sum.count += count
            sum.pricePerHourMicroUSD = sum.pricePerHourMicroUSD.addingSaturated(
                price.multipliedSaturated(by: Int64(count)))
            let twin = OfferingKey(
                instanceType: offering.key.instanceType, zone: offering.key.zone, capacityType: .onDemand)
            let onDemand =
                self.templates.offering(offering.key, in: offering.pool)?.onDemandPerHourMicroUSD
                ?? self.templates.price(of: twin, in: offering.pool)
            sum.onDemandPerHourMicroUSD = sum.onDemandPerHourMicroUSD.addingSaturated(
                (onDemand ?? price).multipliedSaturated(by: Int64(count)))
            held[key] = sum
        }
        return held.values.sorted { ($0.pool, $0.capacityType) < ($1.pool, $1.capacityType) }
    }

    var idlePerHourMicroUSD: Int64 {
        let prices = self.launches.all.flatMap { launch in
            launch.claim.machines.map { machine in
                let used = self.cluster.node(of: machine.id).map { Self.share(of: self.pods(on: $0.name), on: $0) }
                return Double(self.price(of: launch.claim)) * (1 - (used ?? 0))
            }
        }
        return Int64(min(prices.reduce(0, +), 9e18))
    }

    func restartCostMicroUSD(of key: PodKey, because reason: EvictionReason) -> Int64? {
        if !reason.isInterruption { guard case .consolidated = reason else { return nil } }
        guard let pod = self.pods[key], let node = pod.state.node.flatMap({ self.nodes[$0] }),
            let claim = self.claim(of: node)
        else { return nil }
        let age = Double(self.wallSeconds.subtractingSaturated(pod.state.runningSinceSeconds)) / 3600
        let costs = self.configuration.interruptions
        let hours = min(
            max(0, age), pod.state.stopCost.kind >= .repeats ? .infinity : costs.lostWorkHours + costs.restartHours)
        return Int64(min(Double(self.price(of: claim)) * Self.share(of: [pod], on: node) * hours, 9e18))
    }

    /// The share of the node's accelerators that the pods use. A node without any is used by any workload.
    private static func share(of pods: [ObservedPod], on node: NodeState) -> Double {
        let working = pods.filter { !$0.state.isDaemonOrStaticPod }
        guard node.devicePools.isEmpty == false || node.claimableDevices != nil else { return working.isEmpty ? 0 : 1 }
        return working.contains { $0.state.deviceCount > 0 }
            ? min(1, ConsolidationPlanner.share(of: working.map(\.state), on: node)) : 0
    }

    /// See `CapacityPlanner.nodePrices`.
    var nodePrices: [NodeName: Int64] {
        let shrinking: Set<String> = Set(self.countedPools.filter { $0.nodeCount > $0.minNodes }.map(\.name))
        var prices: [NodeName: Int64] = [:]
        for claim in self.launches.all.map(\.claim)
        where shrinking.contains(claim.pool) && claim.offering.capacityType != .reserved {
            for node in claim.machines.compactMap({ self.cluster.nodeByMachine[$0.id] }) {
                prices[node] = self.price(of: claim)
            }
        }
        return prices
    }
}

extension ClusterView {
    var hasMonthlyLimit: Bool { self.templates.pools.contains { $0.spendLimits.contains { $0.scope == .month } } }

    var isMonthSpent: Bool { self.templates.pools.contains { $0.spendLimits.contains(where: \.isSpent) } }

    func costsMoney(_ claim: LaunchClaim) -> Bool {
        claim.offering.capacityType != .reserved && self.price(of: claim) > 0
    }

    /// The bought nodes that cost money although the month's limit is reached.
    ///
    /// - Complexity: Linear in the bought machines, once it is reached.
    var nodesBeyondMonthlyLimit: Set<NodeName> {
        guard self.isMonthSpent else { return [] }
        let paid: [LaunchClaim] = self.launches.all.map(\.claim).filter(self.costsMoney)
        return Set(paid.flatMap(\.machines).compactMap { self.cluster.nodeByMachine[$0.id] })
    }
}
