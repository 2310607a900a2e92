import ControlLoop
import SchedulingModel

/// Faults and changes in the cluster around Berth.
extension ChaosWorld {
    mutating func disturb() {
        var disturbances: [(inout ChaosWorld) -> Void] = [
            { $0.addWorkload() }, { $0.addWorkload() }, { $0.deleteWorkload() }, { $0.deletePod() }, { $0.deletePod() },
            { $0.failNode() }, { $0.removeNode() }, { $0.replaceNode() }, { $0.shrinkNode() }, { $0.moveNode() },
            { $0.relabelNode() }, { $0.failAnyWatch() }, { $0.changeService() },
            { $0.cordonNode() }, { $0.crashAny() }, { $0.loseLease() }, { $0.breakWatch() }, { $0.jumpClock() },
            { $0.turnCallsAway() }, { $0.restartServer() }, { $0.restartScheduler() }, { $0.writeStatus() },
            { $0.writeStatus() }, { $0.addRivals() }, { $0.addRivals() },
        ]
        if self.kueue != nil { disturbances += Self.kueueDisturbances }
        if self.deviceAllocator != nil { disturbances += [{ $0.republishDevices() }, { $0.republishDevices() }] }
        if self.hasBrokenHardware { disturbances += Self.healthDisturbances }
        if self.kubelets.occur { disturbances += Self.kubeletDisturbances }
        if !self.daemonSets.isEmpty { disturbances += [{ $0.changeDaemonSets() }, { $0.changeDaemonSets() }] }
        if !self.cloud.pools.isEmpty {
            disturbances += [{ $0.changeCapacity() }, { $0.interruptMachine() }, { $0.removeClaim() }]
            if self.cloud.seller == .karpenter { disturbances.append { $0.disruptClaim() } }
        }
        if self.options.hasSpotShortages { self.swingMarket() }
        let disturb = self.generator.pick(disturbances)
        disturb(&self)
    }

    mutating func addWorkload() {
        guard self.workloads.count(where: { !$0.isDeleted }) < 6 else { return }
        let isGang = !self.generator.once(in: 3)
        let podCount = self.generator.int(in: isGang ? 2...5 : 1...3)
        let mechanism: ObservedPod.PlacementMechanism =
            isGang
            ? self.generator.pick([.gate, .gate, .binding]) : self.generator.pick([.gate, .binding, .scheduler])
        var workload = SimulatedWorkload(
            name: "w\(self.workloads.count)", podCount: podCount, devicesPerPod: self.generator.pick([1, 2, 4, 8]),
            priority: Int32(self.generator.int(in: 0...2) * 10), mechanism: mechanism,
            minMember: isGang ? self.generator.int(in: 2...podCount) : nil,
            requiredLevel: isGang && self.generator.once(in: 3) ? 0 : nil, createdSeconds: self.now / 1000)
        if !workload.isForeign, self.hasExtender, self.generator.once(in: 2) {
            workload.mechanism = .scheduler
            workload.asksExtender = true
        }
        if self.generator.once(in: 5) {
            workload.sharesDevices = true
            workload.devicesPerPod = 1
        }
        if let allocator = self.deviceAllocator, self.generator.once(in: 2) {
            (workload.claimsDevices, workload.sharesDevices) = (true, false)
            workload.sharesClaim = self.generator.once(in: 4)
            // The allocator of the devices determines the scheduler that may place the pods.
            if allocator == .berth { (workload.mechanism, workload.asksExtender) = (.binding, false) }
            if allocator == .scheduler, workload.mechanism == .binding { workload.mechanism = .gate }
            if workload.sharesClaim { self.store.put(SimulatedDeviceClaim(name: "\(workload.name)-gpus")) }
        }
        if self.generator.once(in: 5) { workload.nodeSelector = ["disk": "fast"] }
        if self.nodesFallShort, !workload.isForeign {
            // Some workloads need all the capacity and labels that the configuration declares for new nodes.
            if self.workloads.count % 4 == 1 { workload.cpuMillis = 68_000 }
            if self.workloads.count % 4 == 2 { workload.nodeSelector = [SimulatedWorkload.promisedLabel: "yes"] }
        }
        if !self.daemonSets.isEmpty, !workload.isForeign {
            // Some workloads fill a node's CPU, or need a host port that a DaemonSet pod may already use.
            if self.workloads.count % 4 == 3 { workload.cpuMillis = 60_000 }
            workload.needsPort = self.workloads.count % 4 == 0
        }
        workload.refusesDisruption = self.generator.once(in: 5)
        workload.job = SimulatedJob.any(&self.generator)
        let isService = !isGang && workload.job == nil && self.generator.once(in: 2)
        workload.work =
            isService ? .replica : self.generator.pick([.checkpoints(seconds: 60), .safeToEvict, .noCheckpoints])
        if self.hasTeams { self.joinTeam(&workload) }
        if self.health.hasSpares { workload.spareNodes = 1 + self.workloads.count % 2 }
        if self.hasStreams { self.addRunTime(to: &workload) }
        self.note(
            "\(workload.name): \(podCount) pods of \(workload.devicesPerPod)\(workload.sharesDevices ? " shared" : ""), min \(workload.minMember ?? 0), \(workload.mechanismText), \(workload.stopCost.cause)"
                + (workload.team.map { ", team \($0)" } ?? "")
                + (workload.nodeSelector.isEmpty ? "" : ", selects nodes")
        )
        self.workloads.append(workload)
        self.submitToKueue(self.workloads.count - 1)
        if self.hasLateMembers { self.chooseLeaderFirst(self.workloads.count - 1) }
        self.chooseOwner(of: self.workloads.count - 1)
        if let group = workload.podGroup { self.store.put(group) }
        if self.generator.once(in: 3) {
            self.store.minAvailable[workload.name] = self.generator.int(in: 0...podCount)
        }
        if self.generator.once(in: 4) {
            self.count("pod whose eviction is refused")
            self.store.guards[workload.podKey(podCount - 1)] = self.generator.pick([.policy, .policy, .twoBudgets])
        }
        self.after(0...300, .reconcile(self.workloads.count - 1))
    }

    /// Adds ordinary pods, which a kube-scheduler places at once. They request most of a node's CPU, so they compete
    /// with gangs for whole nodes.
    private mutating func addRivals() {
        guard self.workloads.count(where: { !$0.isDeleted }) < 6 else { return }
        self.count("ordinary pods beside a gang")
        var rivals = SimulatedWorkload(
            name: "w\(self.workloads.count)", podCount: self.generator.int(in: 1...3), devicesPerPod: 0, priority: 0,
            mechanism: .scheduler, createdSeconds: self.now / 1000)
        rivals.cpuMillis = Int64(self.generator.pick([16_000, 40_000, 63_500]))
        self.note("\(rivals.name): \(rivals.podCount) ordinary pods of \(rivals.cpuMillis / 1000) cores")
        self.workloads.append(rivals)
        self.after(0...300, .reconcile(self.workloads.count - 1))
    }

    private mutating func deleteWorkload() {
        let living = self.workloads.indices.filter { !self.workloads[$0].isDeleted }
        guard living.count > 1 else { return }
        let index = self.generator.pick(living)
        let name = self.workloads[index].name
        self.note("\(name) is deleted")
        self.delete(index)
    }

    mutating func delete(_ index: Int) {
        self.workloads[index].isDeleted = true
        self.wakeKueue(for: index)
        let hasFailed: Bool = self.workloads[index].job?.hasFailed == true
        self.after(hasFailed ? self.workloads[index].owner.statusLagMillis : 0...1000, .owner(index, .showEnd))
        for ordinal in 0..<self.workloads[index].podCount {
            _ = self.store.delete(self.workloads[index].podKey(ordinal), uid: nil)
        }
        self.store.minAvailable[self.workloads[index].name] = nil
        if let group = self.workloads[index].group { self.store.remove(group) }
    }

    private mutating func deletePod() {
        let keys = self.store.pods.keys.sorted()
        guard !keys.isEmpty else { return }
        let key = self.generator.pick(keys)
        self.count("pod deleted and created under its name")
        self.note("\(key) is deleted")
        _ = self.store.delete(key, uid: nil)
    }

    // MARK: Berth itself

    private mutating func crashAny() { self.crash(self.generator.int(in: 0...self.replicas.count - 1)) }

    private mutating func breakWatch() {
        let index = self.generator.int(in: 0...self.replicas.count - 1)
        guard self.replicas[index].isAlive else { return }
        self.count("watch broken")
        self.relist(index)
    }

    /// Simulates an overloaded API server and a cloud that throttles: all calls fail for a while. Clients must back
    /// off, or they add to the overload.
    private mutating func turnCallsAway() {
        self.count("every call turned away for a while")
        self.turnedAwayUntilMillis = self.now + Int64(self.generator.int(in: 5000...60_000))
    }

    /// Simulates a restart of the API server. Until its RBAC roles are loaded, it refuses calls that it later allows.
    private mutating func restartServer() {
        self.count("API server started")
        self.startingUntilMillis = self.now + Int64(self.generator.int(in: 500...5000))
    }

    /// Another client writes to the status of pending pods, as Berth does itself when it reports a reason.
    private mutating func writeStatus() {
        let waiting = self.store.podsByKey.filter { $0.state.node == nil }.map(\.key)
        guard !waiting.isEmpty else { return }
        self.count("status written")
        for key in waiting { self.store.update(key) { _ in } }
    }

    /// Makes a replica's clock jump back or ahead. A jump ahead simulates a suspended process, so the replica's calls
    /// in progress reach the server first.
    private mutating func jumpClock() {
        let index = self.generator.int(in: 0...self.replicas.count - 1)
        guard self.replicas[index].isAlive else { return }
        let jump = Int64(self.generator.pick([-5000, 1000, 60_000, 3_600_000]))
        self.count("clock jump")
        self.note("the clock of replica \(index) jumps by \(jump) ms")
        let calls = self.queue.remove { step in
            switch step {
            case .land(let call): jump > 0 && call.replica == index
            case .landPool(let call): jump > 0 && call.replica == index
            default: false
            }
        }
        for call in calls { self.perform(call) }
        self.replicas[index].clockOffset += jump
        self.replicas[index].clockJumps.append((self.now / 1000, jump / 1000))
        self.apply(.tick, to: index)
    }

    // MARK: Final phase

    /// Ends all faults. The cluster must then reach a steady state.
    mutating func heal() {
        self.isHealing = true
        self.note("no more faults")
        self.store.guards = self.store.guards.filter { $0.value == .twoBudgets }
        self.releaseSpares()
        self.endExpiry()
        self.dismissOperator()
        for name in self.hardware.keys.sorted() { self.heal(name) }
        for node in self.store.nodes.values.sorted(by: { $0.name < $1.name }) where node.machine != nil {
            self.heal(node.name)
        }
        for offering in self.cloud.pools.flatMap(\.offerings) { self.cloud.setCapacity(1000, of: offering.key) }
        for name in self.karpenter.claims.keys.sorted() { self.after(100...3000, .karpenter(name)) }
        for index in self.replicas.indices where !self.replicas[index].isAlive { self.restart(index) }
        if self.leaseHolder == nil { self.queue.schedule(.elect, atMillis: self.now + 15_000) }
        for index in self.workloads.indices { self.reconcile(index) }
        self.queue.schedule(.flush, atMillis: self.now + 300_000)
    }
}
