import SchedulingModel

/// What one team's pods in one namespace hold of the machines of one capacity type, and what that costs.
package struct CostRate: Sendable {
    package struct Payer: Hashable, Sendable {
        /// Both are empty for what no pod holds.
        package var team: String = ""
        package var namespace: String = ""
        /// Also `own` for a machine of no known cloud, and `unpriced` for one without a price.
        package let capacityType: String

        fileprivate init(of machine: NodeMachine?) {
            self.capacityType = machine?.dollarsPerHour == nil ? "unpriced" : machine?.capacityType?.rawValue ?? "own"
        }
    }

    package fileprivate(set) var gpus: Double = 0
    package fileprivate(set) var usdPerHour: Double = 0

    mutating func add(_ share: GPUShare, of machine: NodeMachine?) {
        self.gpus += share.gpus
        self.usdPerHour += share.fraction * (machine?.dollarsPerHour ?? 0)
    }
}

extension PlanReport {
    /// Divides the page's bill among the teams. It is the source of the page's teams, and of the counters.
    ///
    /// - Complexity: Linear in the nodes and pods.
    package func costRates() -> [CostRate.Payer: CostRate] {
        var rates: [CostRate.Payer: CostRate] = self.costRates(self.paidMachines())
        for order in self.fleet?.orders(besides: self.snapshot.nodes) ?? [] {
            guard let price = order.dollarsPerHour else { continue }
            var machine: NodeMachine = NodeMachine()
            (machine.capacityType, machine.dollarsPerHour) = (order.offering.capacityType, price)
            rates[CostRate.Payer(of: machine), default: CostRate()].usdPerHour += price * Double(order.count)
        }
        return rates
    }

    /// Passes each pod that holds GPUs, with its part of its node.
    func forEachHolder(_ visit: (PodState, NodeName, GPUShare) -> Void) {
        var claimants: [NodeName: [Int: Int]] = [:]
        for pod in self.snapshot.pods where !pod.claimedDevices.isEmpty {
            guard let name = pod.node, let node = self.node(name) else { continue }
            for card in GPUShare.claimedCards(of: pod, on: node) {
                claimants[name, default: [:]][card, default: 0] += 1
            }
        }
        for pod in self.snapshot.pods where pod.standIn == nil && (pod.deviceCount > 0 || !pod.claimedDevices.isEmpty) {
            guard let name = pod.node, let node = self.node(name) else { continue }
            let share: GPUShare = GPUShare(of: pod, on: node, claimants: claimants[name] ?? [:])
            if share.gpus > 0 { visit(pod, name, share) }
        }
    }

    /// `costRates` without the machines that have no node yet.
    func costRates(_ machines: [NodeName: NodeMachine]) -> [CostRate.Payer: CostRate] {
        var rates: [CostRate.Payer: CostRate] = [:]
        var heldFractions: [NodeName: Double] = [:]
        self.forEachHolder { pod, name, share in
            var payer: CostRate.Payer = CostRate.Payer(of: machines[name])
            (payer.team, payer.namespace) = (self.queuePolicy.owner(of: pod), pod.key.namespace)
            rates[payer, default: CostRate()].add(share, of: machines[name])
            heldFractions[name, default: 0] += share.fraction
        }
        for node in self.snapshot.nodes {
            guard let machine = machines[node.name] else { continue }
            let (payer, rest) = (CostRate.Payer(of: machine), max(0, 1 - heldFractions[node.name, default: 0]))
            rates[payer, default: CostRate()].gpus += rest * Double(GPUShare.gpuCount(of: node))
            rates[payer, default: CostRate()].usdPerHour += rest * (machine.dollarsPerHour ?? 0)
        }
        return rates
    }
}
