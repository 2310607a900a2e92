package import ClusterImport
import ControlLoop
import PlanReport
package import SchedulingModel

/// Describes machines by their launch claims, or else by their nodes' labels and taints.
struct KnownFleet: Fleet {
    let pools: [NodePool]
    var claims: [LaunchClaim] = []
    /// The notices on which the leader acts.
    var notices: [NodeName: NodeTransition] = [:]

    func machines(of nodes: [NodeState]) -> [NodeMachine] {
        let prices = NodePrices(self.pools)
        let bought = self.boughtMachines()
        // Each search for the price of a card reads the whole catalogue.
        var cardPrices: [[DevicePool]: Double?] = [:]
        return nodes.map { node in
            var machine: NodeMachine = node.machine.flatMap { bought[$0] } ?? Self.machine(labelledAs: node, prices)
            if machine.capacityType == nil {
                let price: Double? = cardPrices[node.devicePools, default: prices.priceOfCards(of: node)]
                cardPrices.updateValue(price, forKey: node.devicePools)
                machine.dollarsPerHour = price
            }
            if let transition = self.notices[node.name] ?? NodeTransition(taintsOf: node, isBought: machine.isBought) {
                machine.transition = transition
            }
            return machine
        }
    }

    func orders(besides nodes: [NodeState]) -> [MachineOrder] {
        let registered = Set(nodes.compactMap(\.machine))
        return self.claims.compactMap { claim in
            let isLaunching = claim.phase == .launching
            let count: Int = isLaunching ? claim.count : claim.machines(.expected).count { !registered.contains($0) }
            guard count > 0 else { return nil }
            return MachineOrder(
                offering: claim.offering, count: count, sinceSeconds: claim.sinceMillis / 1000,
                dollarsPerHour: isLaunching ? nil : self.dollarsPerHour(of: claim))
        }
    }

    private func boughtMachines() -> [MachineID: NodeMachine] {
        var machines: [MachineID: NodeMachine] = [:]
        for claim in self.claims {
            var machine = NodeMachine()
            machine.instanceType = claim.offering.instanceType
            machine.capacityType = claim.offering.capacityType
            machine.dollarsPerHour = self.dollarsPerHour(of: claim)
            machine.isBought = true
            for member in claim.machines {
                machine.transition = member.phase == .expected ? NodeTransition(.starting) : nil
                machines[member.id] = machine
            }
        }
        return machines
    }

    /// The current price, as in the metrics.
    private func dollarsPerHour(of claim: LaunchClaim) -> Double {
        let offering = self.pools.first { $0.name == claim.pool }?.offerings.first { $0.key == claim.offering }
        return Double(offering?.pricePerHourMicroUSD ?? claim.pricePerHourMicroUSD) / 1e6
    }

    private static func machine(labelledAs node: NodeState, _ prices: NodePrices) -> NodeMachine {
        var machine = NodeMachine()
        machine.instanceType = node.labels["node.kubernetes.io/instance-type"]
        machine.dollarsPerHour = prices.dollarsPerHour(of: node)
        if node.isSpot {
            machine.capacityType = .spot
        } else if machine.dollarsPerHour != nil {
            machine.capacityType = node.labels["karpenter.sh/capacity-type"] == "reserved" ? .reserved : .onDemand
        }
        return machine
    }
}

extension NodePrices {
    /// What a cloud charges for the GPUs of a machine without a known type.
    package func priceOfCards(of node: NodeState) -> Double? {
        guard node.devicePools.count == 1, let pool = node.devicePools.first, pool.migProfile == nil else { return nil }
        return pool.product.flatMap(self.dollarsPerCardHour).map { $0 * Double(pool.deviceCount) }
    }
}
