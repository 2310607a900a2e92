import ControlLoop
import SchedulingModel

/// Harm by purchases and deletions: a limit that is exceeded, and a machine that is deleted under a pod.
extension Auditor {
    /// Checks a launch whose machines have just been created.
    mutating func checkLaunch(_ token: String, of name: String, _ world: ChaosWorld, atMillis now: Int64) {
        if self.launched.insert(token).inserted, let purpose = self.purposes[token] {
            self.census.countPurchase(purpose, from: world.cloud.seller)
        }
        guard now > self.forgiveUntilMillis, let pool = world.cloud.pools.first(where: { $0.name == name }) else {
            return
        }
        let bought: [SimulatedCloud.Instance] = world.boughtMachines(of: name)
        if let excess = pool.excess(of: bought) { self.report("\(token) \(excess) at \(now)") }
        if let allowed = world.month?.allowedPrices[token], case let price = pool.price(of: bought), price > allowed {
            self.report("\(token) raises the price to \(price), although \(allowed) are left for the month, at \(now)")
        }
        if world.store.claims[token] == nil, !self.removedClaims.contains(token) {
            self.report("\(token) is launched without a launch claim at \(now)")
        }
    }

    /// Purchases must be exact only in a world without any fault. Elsewhere an unused machine is waste.
    mutating func checkUse(ofEnding machine: MachineID, _ world: ChaosWorld) {
        guard world.options.isFaultless, !self.meter.usedNodes.contains(NodeName(machine.rawValue)) else { return }
        self.report("no pod has used \(machine) in a world without faults, at \(world.now)")
    }

    /// cluster-autoscaler copies a node's taints into its group's template, except those with the prefix for statuses.
    /// Any other taint of Berth would stop the group from growing for ordinary pods.
    mutating func checkTaint(_ taint: Taint, on node: NodeName, atMillis now: Int64) {
        guard !taint.key.hasPrefix(Taint.statusPrefix) else { return }
        self.report("cluster-autoscaler would copy the taint \(taint.key) of \(node) at \(now)")
    }

    mutating func checkDeletion(_ machine: MachineID, _ world: ChaosWorld, atMillis now: Int64) {
        guard now > self.forgiveUntilMillis else { return }
        let name = NodeName(machine.rawValue)
        guard let node = world.store.nodes[name] else { return }
        // A pod that is only pinned to an interrupted node would never start there.
        let countsPins = !node.taints.contains { $0.key == Taint.interruptionKey }
        let pods = world.store.pods.values.filter { pod in
            !pod.state.isTerminating && !pod.state.isDaemonOrStaticPod
                && (pod.state.node ?? (countsPins ? pod.observed.pinnedNode : nil)) == name
        }
        if let pod = pods.min(by: { $0.key < $1.key }) {
            self.report("\(machine) is deleted under \(pod.key) at \(now)")
        }
    }
}

extension NodePool {
    /// For each hour, in millionths of a dollar.
    func price(of machines: [SimulatedCloud.Instance]) -> Int64 {
        self.offerings(of: machines).reduce(0) { $0 + $1.pricePerHourMicroUSD }
    }

    /// The first limit that these machines exceed, as the end of a sentence about their launch.
    func excess(of machines: [SimulatedCloud.Instance]) -> String? {
        guard machines.count <= self.maxNodes else {
            return "makes \(machines.count) machines of at most \(self.maxNodes) in \(self.name)"
        }
        let amounts: ResourceAmounts = self.capacity(of: machines)
        for (name, limit) in self.limits.sorted(by: { $0.key < $1.key }) where amounts[name] > limit {
            return "raises \(name) of \(self.name) to \(amounts[name]), above \(limit),"
        }
        let price: Int64 = self.price(of: machines)
        return self.spendLimits.first { price > $0.maxPerHourMicroUSD }
            .map { "raises the price of \(self.name) to \(price), above \($0.maxPerHourMicroUSD)," }
    }

    func capacity(of machines: [SimulatedCloud.Instance]) -> ResourceAmounts {
        self.offerings(of: machines).reduce(into: ResourceAmounts()) { $0.add($1.capacity) }
    }

    private func offerings(of machines: [SimulatedCloud.Instance]) -> [NodeOffering] {
        machines.compactMap { machine in self.offerings.first { $0.key == machine.offering } }
    }
}
