import ControlLoop
import SchedulingModel

/// Simulates machines from their launch to their end, and their nodes.
extension ChaosWorld {
    /// The machines that a launch has bought, and that are not being drained. Berth may not know yet about the
    /// replacements that a node group has created.
    func boughtMachines(of pool: String) -> [SimulatedCloud.Instance] {
        self.cloud.living.filter { $0.pool == pool && !$0.token.isEmpty && $0.drainedSinceMillis == nil }
    }

    mutating func launch(_ claim: LaunchClaim) -> PoolResult {
        let before = self.cloud.livingCount(of: claim.pool)
        var part = claim.count
        if !self.isHealing, claim.count > 1, self.generator.once(in: 8) {
            self.count("launch fulfilled in part")
            part = self.generator.int(in: 1...claim.count - 1)
        }
        if self.isHealing { self.cloud.setCapacity(1000, of: claim.offering) }
        let result = self.cloud.launch(claim, atMost: part, atMillis: self.now)
        guard case .launched(let machines) = result else {
            if !self.isHealing { self.count("no capacity") }
            return result
        }
        guard self.cloud.livingCount(of: claim.pool) > before else { return result }
        self.auditor.checkLaunch(claim.token, of: claim.pool, self, atMillis: self.now)
        for machine in machines { _ = self.start(machine) }
        return result
    }

    /// Schedules the registration of a machine's node.
    ///
    /// - Returns: False if the machine will never register.
    mutating func start(_ machine: MachineID) -> Bool {
        if !self.isHealing, self.cloud.instances[machine]?.offering == self.cloud.stormyOffering {
            self.after(20_000...60_000, .interrupt(machine))
        }
        if !self.isHealing, self.generator.once(in: 8) {
            self.count("machine that never joins")
            return false
        }
        if !self.isHealing, self.generator.once(in: 6) {
            self.count("slow boot")
            self.after(40_000...120_000, .boot(machine))
        } else {
            self.after(2000...(self.isRush ? 45_000 : 20_000), .boot(machine))
        }
        return true
    }

    /// Registers the machine's node, at first not ready and without devices. Some nodes also have a startup taint,
    /// which a later call of this method removes.
    mutating func boot(_ machine: MachineID) {
        if self.cloud.endStart(machine) {
            self.note("\(machine) has started")
            return self.heal(NodeName(machine.rawValue))
        }
        let startMillis = self.isHealing ? 0 : self.cloud.beginStart(machine)
        guard let instance = self.cloud.instances[machine], !instance.isGone, var node = self.cloud.node(instance),
            self.store.nodes[node.name] == nil
        else { return }
        self.note("\(machine) registers")
        if self.options.brokenRule == .buysWithoutGuarantees, !self.hasBooted {
            for index in self.replicas.indices { self.crash(index) }
        }
        self.hasBooted = true
        self.cloud.register(machine, atMillis: self.now)
        node.creationSeconds = self.now / 1000
        node.taints.append(.notReady)
        node.allocatable[.nvidiaGPU] = 0
        node.devicePools = []
        node.claimableDevices = nil
        if self.nodesStartInParts {
            self.count("node that gets its slice, GPUs and labels one by one")
            self.cloud.missingParts[machine] = Set(NodePart.allCases)
            for part in NodePart.allCases {
                part.remove(from: &node)
                self.after(500...8000, .addPart(part, machine))
            }
        }
        self.store.put(node)
        self.after(500...8000, .healNode(node.name))
        guard startMillis > 0 else { return }
        if self.cloud.seller == .karpenter, !self.isHealing, self.generator.once(in: 4) {
            return self.count("startup taint that stays")
        }
        self.count("node that agents keep closed while they start")
        self.queue.schedule(.boot(machine), atMillis: self.now + startMillis)
    }

    mutating func add(_ part: NodePart, to machine: MachineID) {
        self.note("\(machine) gets its \(part)")
        self.cloud.missingParts[machine]?.remove(part)
        self.heal(NodeName(machine.rawValue))
    }

    /// The direct reads with which the controller confirms the proofs of a deletion.
    mutating func confirmsDeletions(of call: PoolCall) -> Bool {
        guard self.options.brokenRule != .trustsFailingWatch else { return true }
        for deletion in call.action.deletions {
            guard let node = self.store.nodes[NodeName(deletion.machine.rawValue)] else { continue }
            // With a working watch, the loop's own proof must be right.
            if deletion.proof == .empty, self.replicas[call.replica].failingWatch == nil,
                !self.seesPodsLate(call.replica), self.cloud.seller != .autoscaler
            {
                self.auditor.checkDeletion(deletion.machine, self, atMillis: self.now)
            }
            let pods = self.store.workPods(on: node.name)
            let holds =
                switch deletion.proof {
                case .unregistered: false
                case .empty, .reclaimed: pods.isEmpty
                case .dead: node.isDown && pods.allSatisfy(\.state.isTerminating)
                }
            guard holds else { return false }
        }
        return true
    }

    mutating func deleteMachine(_ machine: MachineID) {
        guard let instance = self.cloud.instances[machine], !instance.isGone else {
            return self.cloud.keepFromReplacing(machine)
        }
        self.auditor.checkDeletion(machine, self, atMillis: self.now)
        self.endMachine(machine)
    }

    /// Ends the machine; its node disappears a little later.
    mutating func endMachine(_ machine: MachineID) {
        self.note("\(machine) is gone")
        self.auditor.checkUse(ofEnding: machine, self)
        self.cloud.end(machine)
        self.forgetClaim(of: machine)
        self.after(300...3000, .nodeGone(NodeName(machine.rawValue)))
    }

    mutating func take(_ machine: MachineID) {
        guard self.cloud.instances[machine]?.isGone == false else { return }
        self.endMachine(machine)
        self.after(1000...30_000, .replace(machine))
    }
}
