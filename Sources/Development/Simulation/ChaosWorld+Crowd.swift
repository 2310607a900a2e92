import ControlLoop
import SchedulingModel

/// A full cluster, in which drains, notices, preemptions and take-backs meet on the same gangs.
///
/// Team `a` fills three nodes and a pool of four, far beyond its guarantee. All pods have grace periods.
extension ChaosWorld {
    enum Blow {
        case drain, notice, preemption, takeBack
    }

    enum CrowdStep {
        /// Strikes at the node of a member of this workload. The seed decides the details.
        case strike(Blow, workload: Int, seed: UInt64)
        case endDrain(NodeName)
        /// The workload of a preemption or a take-back is done.
        case leave(workload: Int)
    }

    private static let gangCount: Int = 3

    mutating func buildCrowd() {
        self.hasExtender = self.generator.once(in: 3)
        for index in 0..<3 {
            let node: NodeState = .simulated("n\(index)", Hardware(devices: 8), rack: "r\(index / 2)")
            self.hardware[node.name] = Hardware(devices: 8)
            self.store.put(node)
        }
        self.addPool(maxNodes: 4)
        for _ in 0..<Self.gangCount { self.addCrowdedGang() }
        // Small jobs and a service fill what the gangs leave.
        for work in [StopCost.Cause.replica, .checkpoints(seconds: 60)] {
            self.addWork(count: 3, gpus: self.generator.pick([2, 4])) {
                ($0.team, $0.work, $0.graceSeconds) = ("a", work, 30)
            }
        }
        for index in self.workloads.indices { self.workloads[index].owner.renamesPods = self.generator.once(in: 2) }
        // A tenant tries to keep what it has borrowed.
        var tenant: SeededGenerator = self.generator
        guard tenant.once(in: 4) else { return }
        for index in self.workloads.indices { self.workloads[index].marksRunningPods = !tenant.once(in: 3) }
    }

    private mutating func addCrowdedGang() {
        let count: Int = self.generator.int(in: 2...3)
        self.addWork(count: count, gpus: count == 2 ? self.generator.pick([4, 8]) : 4, isGang: true)
        let index: Int = self.workloads.count - 1
        var gang: SimulatedWorkload = self.workloads[index]
        (gang.team, gang.graceSeconds) = ("a", self.generator.pick([10, 30, 120]))
        if self.generator.once(in: 4) { gang.minMember = 2 }
        if self.generator.once(in: 3) { gang.requiredLevel = 0 }
        if self.generator.once(in: 6) { gang.work = .noCheckpoints }
        if self.generator.once(in: 4) {
            gang.job = SimulatedJob(backoffLimit: self.generator.pick([6, 12]), countsEvictions: true)
        }
        gang.refusesDisruption = self.generator.once(in: 12)
        if self.generator.once(in: 12) { self.store.minAvailable[gang.name] = 1 }
        if self.generator.once(in: 12) { self.store.guards[gang.podKey(count - 1)] = .policy }
        self.note("\(gang.name): min \(gang.minMember ?? 0), \(gang.stopCost.cause), grace \(gang.graceSeconds) s")
        self.workloads[index] = gang
        if let group = gang.podGroup { self.store.put(group) }
    }

    /// Plans two or three blows at one gang, so close together that their evictions overlap.
    mutating func aimAtGang() {
        let gang: Int = self.generator.int(in: 0...Self.gangCount - 1)
        for _ in 0..<self.generator.int(in: 2...3) {
            let blow: Blow = self.generator.pick([.drain, .notice, .preemption, .takeBack, .takeBack])
            let seed: UInt64 = self.generator.next()
            self.after(
                0...self.generator.pick([500, 20_000, 100_000]), .crowd(.strike(blow, workload: gang, seed: seed)))
        }
    }

    mutating func perform(_ step: CrowdStep) {
        switch step {
        case .strike(let blow, let workload, let seed):
            guard !self.isHealing else { return }
            self.generator = SeededGenerator(seed: seed)
            self.strike(blow, at: self.workloads[workload])
            self.vary()
        case .endDrain(let node): self.drain(node, bySeconds: nil)
        case .leave(let workload): if !self.workloads[workload].isDeleted { self.delete(workload) }
        }
    }

    private mutating func strike(_ blow: Blow, at gang: SimulatedWorkload) {
        let nodes: [NodeName] = (0..<gang.podCount).compactMap { self.store.pods[gang.podKey($0)]?.state.node }
        let machines: [MachineID] = nodes.compactMap { self.store.nodes[$0]?.machine }
        guard !nodes.isEmpty else { return }
        let node: NodeName = self.generator.pick(nodes)
        switch blow {
        case .notice where !machines.isEmpty:
            self.interrupt(self.generator.pick(machines), afterMillis: self.generator.pick([35_000, 120_000]))
        case .drain, .notice:
            self.count("drain")
            let deadline: Int64 = self.now / 1000 + self.generator.pick([60, NodeDeparture.leadSeconds])
            self.drain(node, bySeconds: self.generator.once(in: 2) ? deadline : NodeDeparture.whenFree)
            self.after(60_000...200_000, .crowd(.endDrain(node)))
        case .preemption, .takeBack:
            self.count(blow == .preemption ? "urgent work beside a gang" : "guaranteed work beside a gang")
            // A single pod wants this node, unless it is closed. Other work leaves the choice of victims to Berth.
            let isOpen: Bool = self.store.nodes[node]?.taints.isEmpty == true
            let isGang: Bool = self.generator.once(in: 4)
            self.addWork(count: isGang ? 2 : 1, gpus: self.generator.pick([4, 8]), isGang: isGang) {
                ($0.team, $0.priority, $0.graceSeconds) = blow == .preemption ? ("a", 20, 10) : ("b", 0, 10)
                if !isGang, isOpen { $0.nodeSelector["kubernetes.io/hostname"] = node.rawValue }
            }
            self.after(
                blow == .preemption ? 60_000...150_000 : 150_000...300_000,
                .crowd(.leave(workload: self.workloads.count - 1)))
        }
    }
}

extension ChaosOptions {
    /// The blows replace most other faults. In two worlds of three, calls fail seldom, so that a leader outlasts a move.
    func crowded(seed: UInt64) -> ChaosOptions {
        var options: ChaosOptions = self.withoutFaultsOfNodes
        (options.hasTeams, options.hasModels, options.hasOperator) = (true, false, false)
        options.callFaultOdds *= [1, 5, 25][Int(seed % 3)]
        options.chaosMillis *= 2
        options.longestPauseMillis *= 5
        return options
    }
}
