import ControlLoop
import SchedulingModel

/// Delivers the calls about bought nodes, and simulates the machines and their nodes.
extension ChaosWorld {
    struct PoolCall {
        var replica: Int
        var generation: Int
        var action: PoolAction
        /// The delay of the reply. Nil if the reply is lost, or if the replica already received `unknown`.
        var replyAfterMillis: Int64?
    }

    mutating func sendPool(_ actions: [PoolAction], from index: Int) {
        for action in actions {
            guard self.replicas[index].isAlive else { return }
            self.note("replica \(index) asks \(action.id) \(action.kind.brief)")
            self.sendPool(action, from: index)
        }
    }

    private mutating func sendPool(_ action: PoolAction, from index: Int) {
        let generation = self.replicas[index].generation
        self.auditor.checkRate(
            of: action.kind.subject, from: "\(index).\(generation)",
            atMillis: self.now + self.replicas[index].clockOffset)
        var call = PoolCall(replica: index, generation: generation, action: action, replyAfterMillis: nil)
        let quick = 1...40
        func reply(_ result: PoolResult) -> Step {
            .replyPool(index, generation: generation, action.id, result)
        }
        // A provider never reports a lack of capacity for a launch that goes on.
        let mayGoOn = self.cloud.seller != .cloud || self.cloud.pools.contains(where: \.replacesLostMachines)
        let fate = self.fate()
        switch fate {
        case .done:
            call.replyAfterMillis = Int64(self.generator.int(in: 1...20))
            return self.after(quick, .landPool(call))
        case .delayed:
            call.replyAfterMillis = Int64(self.generator.int(in: 1...1000))
            self.after(100...2000, .landPool(call))
        case .lostAfter:
            self.after(quick, .landPool(call))
            self.after(100...1000, reply(.unknown))
        case .lostBefore: self.after(100...1000, reply(.unknown))
        case .late:
            self.after(1000...2500, .landPool(call))
            self.after(100...1000, reply(.unknown))
        case .unavailable: self.after(quick, reply(.unavailable))
        case .conflict:
            if case .launch = action.kind, mayGoOn {
                self.after(quick, reply(.unknown))
            } else if case .launch(let claim) = action.kind {
                self.noteRefusal(of: claim)
                self.after(quick, reply(.refused(.noCapacity)))
            } else {
                self.after(quick, reply(.conflict))
            }
        case .rejected:
            if case .launch(let claim) = action.kind {
                self.noteRefusal(of: claim)
                let refusals: [LaunchRefusal] = self.cloud.seller == .cloud ? [.quota, .denied, .invalid] : [.denied]
                self.after(quick, reply(.refused(self.generator.pick(refusals))))
            } else {
                self.after(quick, reply(.rejected("denied by a policy")))
            }
        case .crash:
            if self.generator.once(in: 2) { self.after(quick, .landPool(call)) }
            self.crash(index)
        }
        self.count("pool call \(fate)")
        self.note("\(action.id) of replica \(index) is \(fate)")
    }

    private mutating func noteRefusal(of claim: LaunchClaim) {
        guard self.cloud.instances.values.contains(where: { $0.token == claim.token }) else { return }
        self.count("launch refused although it has machines")
        self.auditor.hasUnrecordedMachine = true
    }

    mutating func land(_ call: PoolCall) {
        self.auditor.checkPause(calling: call.action.kind, self)
        let result = self.performed(call)
        self.note("\(call.action.id) of replica \(call.replica) lands: \(result)")
        guard let wait = call.replyAfterMillis else { return }
        if case .launch(let claim) = call.action.kind, case .refused = result {
            self.auditor.checkRate(
                of: "the refused offering \(claim.offering)", from: "\(call.replica).\(call.generation)",
                atMillis: self.now + self.replicas[call.replica].clockOffset, seconds: 60)
        }
        self.queue.schedule(
            .replyPool(call.replica, generation: call.generation, call.action.id, result), atMillis: self.now + wait)
    }

    mutating func replyPool(_ index: Int, _ generation: Int, _ id: ActionID, _ result: PoolResult) {
        guard self.replicas[index].isAlive, self.replicas[index].generation == generation else { return }
        self.note("replica \(index) hears \(id) \(result)")
        self.apply(.poolFinished(id, result), to: index)
    }

    private mutating func performed(_ call: PoolCall) -> PoolResult {
        switch call.action.kind {
        case .record(let claim): return self.store.record(claim)
        case .forget(let claim): return self.store.forget(claim)
        case .launch(let claim) where self.cloud.pools.contains(where: \.replacesLostMachines):
            return self.growGroup(claim)
        case .launch(let claim): return self.cloud.seller == .cloud ? self.launch(claim) : self.order(claim, by: call)
        case .delete(let pool, let machines):
            guard self.confirmsDeletions(of: call) else { return .conflict }
            switch self.cloud.seller {
            case .cloud: for machine in machines { self.deleteMachine(machine) }
            case .karpenter: return self.deleteClaims(of: machines, in: pool)
            case .autoscaler: return self.giveNodesBack(machines, in: pool)
            }
            return .succeeded
        case .list(let pool):
            return switch self.cloud.seller {
            case .cloud: self.cloud.list(pool)
            case .karpenter: self.karpenter.list(pool)
            case .autoscaler: self.listNodes(of: pool)
            }
        case .taint(let name, let taint, let isPresent):
            guard var node = self.store.nodes[name] else { return .notFound }
            let former = Taint.renamedKeys.first { $0.value == taint.key }?.key
            node.taints.removeAll { $0.key == taint.key || $0.key == former }
            if isPresent, self.options.brokenRule == .writesFormerTaints, let former {
                node.taints.append(Taint(key: former, effect: taint.effect))
            }
            if taint == .kept {
                // The import shows this taint only as a flag.
                node.isHiddenFromKarpenter = isPresent
            } else if isPresent {
                self.auditor.checkTaint(taint, on: name, atMillis: self.now)
                node.taints.append(taint)
            } else if taint.key == Taint.scaleDown.key, self.cloud.seller == .autoscaler, let machine = node.machine {
                self.autoscaler.protected.insert(machine)
            }
            if node != self.store.nodes[name] { self.store.put(node) }
            return .succeeded
        case .mark(let target, let mark):
            if mark.stopsServiceFor ?? mark.passesBudgetFor != nil { self.auditor.warnedMillis[target.uid] = self.now }
            return self.store.pods[target.key]?.observed.uid == target.uid ? .succeeded : .notFound
        }
    }

    // MARK: Disturbances

    mutating func changeCapacity() {
        guard let offering = self.cloud.pools.first?.offerings.map(\.key), !offering.isEmpty else { return }
        self.cloud.setCapacity(self.generator.int(in: 0...4), of: self.generator.pick(offering))
    }

    /// Interrupts a spot machine. The notice may come late, or not at all.
    mutating func interruptMachine() {
        let spot = self.cloud.living.filter { $0.offering.capacityType == .spot }
        guard !spot.isEmpty else { return }
        self.interrupt(self.generator.pick(spot).id)
    }

    mutating func interrupt(_ machine: MachineID, afterMillis millis: Int? = nil) {
        guard !self.isHealing, self.cloud.instances[machine]?.isGone == false else { return }
        let lead = millis ?? self.generator.pick([0, 5000, 35_000, 120_000])
        self.count("spot interruption")
        self.cloud.reclaimed.insert(machine)
        self.note("\(machine) is taken in \(lead / 1000) s")
        self.queue.schedule(.take(machine), atMillis: self.now + Int64(lead))
        // Karpenter may get the interruption notice, too. It then drains the node at once.
        if let name = self.karpenter.name(of: machine), lead > 0, self.generator.once(in: 2) {
            return self.endClaim(name)
        }
        guard !self.generator.once(in: 4), let leader = self.leaseHolder, self.replicas[leader].isAlive else { return }
        let takenAt = self.now + Int64(lead) + self.replicas[leader].clockOffset
        self.apply(.noticed(InterruptionNotice(machine: machine, atMillis: takenAt)), to: leader)
    }

    /// Simulates an administrator who deletes one of Berth's launch claims.
    mutating func removeClaim() {
        let tokens = self.removableClaims
        guard !tokens.isEmpty, self.generator.once(in: 3) else { return }
        let token = self.generator.pick(tokens)
        self.count("claim removed by somebody else")
        self.note("claim \(token) is removed")
        self.auditor.removedClaims.insert(token)
        self.auditor.hasUnrecordedMachine = true
        self.store.removeClaim(token)
    }
}

extension PoolAction.Kind {
    /// A short description for traces.
    var brief: String {
        switch self {
        case .record(let claim) where claim.version == 0 && !claim.work.isEmpty:
            "record \(claim.brief) for \(Set(claim.work.flatMap(\.podCounts.keys).map(\.workload.description)).sorted())"
        case .record(let claim): "record \(claim.brief)"
        case .launch(let claim): "launch \(claim.brief)"
        case .forget(let claim): "forget \(claim.brief)"
        case .delete(_, let machines): "delete \(machines)"
        case .list(let pool): "list \(pool)"
        case .taint(let node, let taint, let isPresent): "taint \(node) \(taint.key) \(isPresent)"
        case .mark(let target, let mark): "mark \(target.key) for \(mark.node)"
        }
    }
}

extension LaunchClaim {
    var brief: String {
        let machines = self.machines.map { "\($0.id) \($0.phase)" }.joined(separator: ", ")
        return "\(self.token) v\(self.version) \(self.count) x \(self.offering) \(self.phase) [\(machines)]"
    }
}
