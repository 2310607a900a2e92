import ControlLoop
import SchedulingModel

/// The prices at which Berth has bought nodes. A node's labels may not name its machine type, or say that it is spot.
///
/// A node and its launch claim may appear and disappear in any order.
struct LaunchPrices: Sendable {
    private var prices: [MachineID: (token: String, dollarsPerHour: Double)] = [:]
    private var machines: [NodeName: MachineID] = [:]
    private var nodes: [MachineID: NodeName] = [:]

    func dollarsPerHour(of node: NodeName) -> Double? {
        self.machines[node].flatMap { self.prices[$0]?.dollarsPerHour }
    }

    mutating func take(_ node: NodeState) {
        guard let machine = node.machine else { return }
        self.machines[node.name] = machine
        self.nodes[machine] = node.name
    }

    /// - Returns: The nodes whose price the claim states.
    mutating func take(_ claim: LaunchClaim) -> [NodeName] {
        guard claim.pricePerHourMicroUSD > 0 else { return [] }
        let dollars = Double(claim.pricePerHourMicroUSD) / 1e6
        for machine in claim.machines { self.prices[machine.id] = (claim.token, dollars) }
        return claim.machines.compactMap { self.nodes[$0.id] }
    }

    mutating func remove(node: NodeName) {
        guard let machine = self.machines.removeValue(forKey: node) else { return }
        self.nodes[machine] = nil
        self.prices[machine] = nil
    }

    mutating func remove(claim token: String) {
        self.prices = self.prices.filter { $0.value.token != token || self.nodes[$0.key] != nil }
    }
}
