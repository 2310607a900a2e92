import SchedulingModel

/// The page's data about cost, teams and activity. It names every team, like the rest of the page.
extension PlanReport {
    /// The machines of the nodes that have accelerators, or that Berth has bought.
    func paidMachines() -> [NodeName: NodeMachine] {
        var machines: [NodeName: NodeMachine] = [:]
        for (node, machine) in zip(self.snapshot.nodes, self.fleet?.machines(of: self.snapshot.nodes) ?? [])
        where machine.isBought || node.hasAccelerators {
            machines[node.name] = machine
        }
        return machines
    }

    func overviewMembers(_ machines: [NodeName: NodeMachine]) -> [ReportValue.Member] {
        guard let orders = self.fleet?.orders(besides: self.snapshot.nodes) else { return [] }
        let transitions: [ReportValue] = self.snapshot.nodes.compactMap { node in
            guard let transition = machines[node.name]?.transition else { return nil }
            return .object([ReportValue.Member("node", .string(node.name.rawValue))] + transition.members)
        }
        return [
            .init("bill", .array(self.billLines(machines, orders))), .init("teams", .array(self.teamLines(machines))),
            .init("services", .array(self.serviceLines(machines).map(\.value))),
            .init("transitions", .array(transitions)), .init("orders", .array(orders.map(\.value))),
            .init("operations", self.operations?.value ?? .null),
        ]
    }

    /// One line for each kind of machine and price, in the order of the nodes.
    private func billLines(_ machines: [NodeName: NodeMachine], _ orders: [MachineOrder]) -> [ReportValue] {
        var kinds: [NodeMachine] = []
        var counts: [NodeMachine: Int] = [:]
        func add(_ count: Int, like machine: NodeMachine) {
            var kind = machine
            kind.transition = nil
            if counts[kind] == nil { kinds.append(kind) }
            counts[kind, default: 0] += count
        }
        for node in self.snapshot.nodes {
            guard var machine = machines[node.name] else { continue }
            machine.instanceType = machine.instanceType ?? node.devicePools.first?.product
            add(1, like: machine)
        }
        for order in orders where order.dollarsPerHour != nil {
            var machine = NodeMachine()
            machine.instanceType = order.offering.instanceType
            machine.capacityType = order.offering.capacityType
            machine.dollarsPerHour = order.dollarsPerHour
            machine.isBought = true
            add(order.count, like: machine)
        }
        return kinds.map { kind in
            let members: [ReportValue.Member] = [
                .init("type", .optional(kind.instanceType)), .init("isBought", .bool(kind.isBought)),
                .init("nodes", .integer(counts[kind, default: 0])),
            ]
            return .object(members + kind.members)
        }
    }

    /// The owners that have a guarantee, or that hold, held or wait for GPUs, by name.
    private func teamLines(_ machines: [NodeName: NodeMachine]) -> [ReportValue] {
        var teams: [String: TeamLine] = [:]
        // The order of a sum must not depend on that of a hash table.
        let rates = self.costRates(machines).sorted {
            ($0.key.namespace, $0.key.capacityType) < ($1.key.namespace, $1.key.capacityType)
        }
        for (payer, rate) in rates where !payer.namespace.isEmpty {
            teams[payer.team, default: TeamLine()].gpus += rate.gpus
            teams[payer.team, default: TeamLine()].usdPerHour += rate.usdPerHour
        }
        for (pod, gpuCount) in self.pendingGPUs() {
            let owner = self.queuePolicy.owner(of: pod)
            teams[owner, default: TeamLine()].waitingPodCount += 1
            teams[owner, default: TeamLine()].waitingGPUs += Double(gpuCount)
        }
        for share in self.plan.shares { teams[share.owner, default: TeamLine()].shares.append(share) }
        for (owner, past) in self.operations?.past?.teams ?? [:] { teams[owner, default: TeamLine()].past = past }
        return teams.sorted { $0.key < $1.key }.map { $0.value.value(named: $0.key) }
    }
}

private struct TeamLine {
    var gpus = 0.0
    var usdPerHour = 0.0
    var waitingPodCount = 0
    var waitingGPUs = 0.0
    var shares: [GuaranteedShare] = []
    var past = PastUse.Team()

    func value(named name: String) -> ReportValue {
        let guaranteed = Double(self.shares.reduce(0) { $0 + $1.guaranteed }) / 1000
        let borrowed = Double(self.shares.reduce(0) { $0 + $1.borrowed }) / 1000
        let models: [String] = self.shares.filter { $0.model != nil }.map(PlanReport.amounts(of:))
        return .object(
            [
                .init("name", .string(name)), .init("gpus", .rounded(self.gpus)),
                .init("usdPerHour", .rounded(self.usdPerHour)), .init("guaranteedGPUs", .rounded(guaranteed)),
                .init("borrowedGPUs", .rounded(borrowed)), .init("waitingPods", .integer(self.waitingPodCount)),
                .init("waitingGPUs", .rounded(self.waitingGPUs)), .init("pastGPUHours", .rounded(self.past.gpuHours)),
                .init("pastUSD", .rounded(self.past.usd)),
            ] + (models.isEmpty ? [] : [ReportValue.Member("models", .strings(models))]))
    }
}
