import ControlLoop
import SchedulingModel

/// A small simulated cluster, determined by one seed: the API server, kubelets, a kube-scheduler, workload controllers,
/// one or two replicas of Berth, and faults. It uses one thread, one queue, and a virtual clock in milliseconds.
struct ChaosWorld {
    enum Step {
        /// A watch delivers a change to a replica.
        case deliver(Int, epoch: Int, SimulatedStore.Change)
        case deliverToScheduler(SimulatedStore.Change)
        /// A replica's deadline has come.
        case wake(Int, generation: Int)
        /// A result of slow work reaches a replica.
        case receive(Int, generation: Int, AnalysisResult)
        case endAnalysis(Int, generation: Int)
        /// A replica may start its next analysis.
        case endPause(Int)
        /// A call reaches the API server.
        case land(Call)
        case reply(Int, generation: Int, ActionID, ActionResult)
        case landPool(PoolCall)
        case replyPool(Int, generation: Int, ActionID, PoolResult)
        /// A bought machine becomes a node.
        case boot(MachineID)
        case addPart(NodePart, MachineID)
        /// The cloud reclaims a machine.
        case take(MachineID)
        /// The cloud announces that it will reclaim a machine.
        case interrupt(MachineID)
        /// Karpenter reconciles a NodeClaim.
        case karpenter(String)
        /// Karpenter evicts the pods from the node of a machine that it deletes.
        case drain(MachineID)
        /// cluster-autoscaler checks its requests and nodes.
        case scan
        case refuseRequest(String)
        case neighbour(SimulatedNeighbour.Step)
        /// A node group creates a machine to replace a lost one.
        case replace(MachineID)
        /// The node of a deleted machine disappears.
        case nodeGone(NodeName)
        case kubelet(PodKey, uid: String)
        /// A terminating pod ends.
        case end(PodKey, uid: String)
        /// A pod that was bound to a deleted node is removed.
        case collect(PodKey, uid: String)
        case reconcile(Int)
        /// The DaemonSet controller creates the missing pods of a node.
        case runDaemons(NodeName)
        case schedule
        /// kube-scheduler retries its unschedulable pods.
        case flush
        /// The extender updates a pod that it refused earlier, so that kube-scheduler retries the pod.
        case callBack(PodKey, uid: String)
        case schedulerBinds(PodKey, uid: String, NodeName)
        /// The ResourceClaim controller creates the claim of a pod.
        case makeDeviceClaim(PodKey, uid: String)
        /// The ResourceClaim controller releases the claims of a pod that is gone.
        case freeDeviceClaims(uid: String)
        case cleanUp(Int, generation: Int, Cleanup)
        /// A driver publishes the devices of a node.
        case publish(NodeName, [String])
        case remember(Int, generation: Int, RecordCall)
        case watch(Int, epoch: Int, WatchStep)
        case owner(Int, OwnerStep)
        case kueue(KueueStep)
        case health(HealthStep)
        case kubeletStep(KubeletStep)
        /// The next event of a part.
        case part(WorldPart)
        case endRestrictions
        /// A replica's watch delivers the quota.
        case showQuota(Int)
        /// The scene goes on.
        case act(Int)
        case onCall(SimulatedOperator.Step)
        case disturb
        case crowd(CrowdStep)
        case elect
        case restart(Int)
        case learnLeadershipLost(Int, generation: Int)
        case healNode(NodeName)
        case heal
    }

    let options: ChaosOptions
    /// Whether bought nodes offer less than Berth's configuration promises.
    let nodesFallShort: Bool
    let hasDaemonSets: Bool
    let hasBrokenHardware: Bool
    var health: HealthState
    var kubelets: KubeletFaults
    var onCall: SimulatedOperator
    /// Whether single pods end after a time, and are created again.
    let hasStreams: Bool
    /// Whether controllers create the leaders of some gangs first.
    let hasLateMembers: Bool
    let hasTeams: Bool
    let hasModels: Bool
    /// Whether plans have fixes and bounds. These are slow, and only advice.
    let searchesFixes: Bool
    /// Whether each backlog counts as large, so that the analyses leave its explanation to a separate pass.
    let repeatsReasons: Bool
    /// The CPU time that an analysis is said to take, which sets the pauses: none, 1 and 4 s, or 1.5 and 30 s.
    let analysisMillis: Int
    /// The random streams of the parts that this world has.
    var parts: [WorldPart: SeededGenerator]
    var quota: SimulatedQuota = SimulatedQuota()
    /// Nil if there is no monthly limit.
    var month: SimulatedMonth?
    /// For each node that has drifted, when that was undone; `.max` while it lasts.
    var driftEndMillis: [NodeName: Int64] = [:]
    var memories: RecordsInMemory = RecordsInMemory()
    /// The launch that the node group of each offering records as open.
    var openLaunches: [OfferingKey: OpenLaunch] = [:]
    var generator: SeededGenerator
    /// Decides the disturbances and their times. These then stay the same when Berth changes, and so sums can be compared.
    var script: SeededGenerator
    var now: Int64 = 0
    var queue = EventQueue<Step>()
    var store = SimulatedStore(topology: Topology(levels: [TopologyLevel(name: "rack", labelKey: "rack")]))
    var replicas: [SimulatedReplica] = []
    var scheduler = SimulatedScheduler()
    /// Whether bought nodes get each `NodePart` at its own time.
    let nodesStartInParts: Bool
    var cloud = SimulatedCloud(pools: [])
    var karpenter = SimulatedKarpenter()
    var autoscaler = SimulatedAutoscaler()
    /// Nil if the world has no Kueue.
    var kueue: SimulatedKueue?
    /// Nil if Karpenter and cluster-autoscaler only serve Berth's orders.
    var neighbour: SimulatedNeighbour?
    var workloads: [SimulatedWorkload] = []
    var daemonSets: [SimulatedDaemonSet] = []
    /// The pods that are evicted for DaemonSet pods, with their nodes.
    var victimsOfDaemons: [PodKey: NodeName] = [:]
    /// The original hardware of the nodes that are not bought.
    var hardware: [NodeName: Hardware] = [:]
    var auditor = Auditor()
    var faults: [String: Int] = [:]
    var trace: [String] = []
    /// Nil if no pods claim devices.
    var deviceAllocator: DeviceAllocator?
    /// Whether kube-scheduler asks Berth's extender.
    var hasExtender = false
    /// Whether gated pods are nominated before their release.
    var nominatesReleases = true
    var isHealing = false
    /// Whether a bought machine has registered its node.
    var hasBooted: Bool = false
    /// The replica that holds the lease.
    var leaseHolder: Int? {
        didSet {
            guard self.leaseHolder != oldValue else { return }
            self.leaderSinceMillis = self.now
        }
    }
    /// When the lease holder last changed.
    var leaderSinceMillis: Int64 = 0
    /// When the lease of a crashed leader expires.
    var leaseEndsMillis: Int64 = 0
    var stuckPods: Set<PodKey> = []
    /// Until when every call of Berth is rejected as unavailable.
    var turnedAwayUntilMillis: Int64 = 0
    /// Until when an API server that has just started rejects every call of Berth.
    var startingUntilMillis: Int64 = 0

    init(seed: UInt64, options: ChaosOptions) {
        self.nodesFallShort = options.nodesFallShort ?? (seed % 3 == 0)
        self.hasDaemonSets = options.hasDaemonSets ?? (seed / 3 % 3 == 0)
        let hasEverything = options.hasEverything
        self.hasBrokenHardware = options.hasBrokenHardware ?? (hasEverything || seed % 7 == 6)
        self.health = HealthState(seed: seed, hasBrokenHardware: self.hasBrokenHardware)
        self.kubelets = KubeletFaults(seed: seed, occur: options.hasFailingKubelets ?? (seed % 19 == 18))
        self.onCall = SimulatedOperator(
            seed: seed,
            isPresent: options.hasOperator
                ?? (options.hasDisturbances && !options.isRush && options.brokenRule == nil && options.scene == nil
                    && seed % 23 < 4))
        self.hasStreams = options.hasStreams ?? (hasEverything || seed % 11 == 10)
        self.hasTeams = options.hasTeams ?? (seed % 5 < 3)
        self.hasModels = options.hasModels ?? (options.hasTeams == nil && seed % 5 == 0)
        self.hasLateMembers = hasEverything || seed % 8 == 5
        self.nodesStartInParts = seed % 4 == 3 && !options.isFaultless
        self.searchesFixes = seed % 10 == 9
        self.repeatsReasons = seed % 7 == 3
        self.analysisMillis = options.analysisMillis ?? [0, 40, 40, 300, 300, 300, 300, 300][Int(seed % 23 % 8)]
        self.generator = SeededGenerator(seed: seed)
        self.script = SeededGenerator(seed: seed ^ 0x7363_7269_7074)
        self.kueue = options.hasKueue ?? (hasEverything || seed % 17 == 16) ? SimulatedKueue() : nil
        let hasNeighbour = options.hasNeighbour ?? (options.seller == nil && self.kueue == nil && seed % 13 == 12)
        self.neighbour = hasNeighbour ? SimulatedNeighbour() : nil
        var parts: [WorldPart: SeededGenerator] = WorldPart.streams(of: options.parts, seed: seed)
        // Streams and expiring nodes would fill the hours with too many steps.
        if self.hasStreams || hasNeighbour || options.scene != nil { parts[.longFaults] = nil }
        self.parts = parts
        self.options = parts[.longFaults] == nil ? options : options.withLongFaults
    }

    // MARK: Running

    /// - Returns: The first problem that was found, or nil.
    mutating func run() -> String? {
        self.build()
        let finding: String? = self.run(untilMillis: .max) ?? self.auditor.finalFinding(of: self)
        self.measureWaste(untilMillis: .max)
        return finding
    }

    /// Performs the steps that are due by this time, and stops at the first problem.
    mutating func run(untilMillis end: Int64) -> String? {
        var stepCount = 0
        // Berth limits its repairs per hour, and remembers repeated faults and announced expiries for an hour.
        let remembers = self.hasBrokenHardware || self.neighbour != nil
        var extraMillis = self.kubelets.memoryMillis + (remembers ? 4 * 3_600_000 : 0)
        extraMillis += self.has(.longFaults) ? Self.longRestMillis : self.parts.isEmpty ? 0 : Self.restrictionMillis
        var checkedMillis: Int64 = 0
        while self.queue.nextMillis ?? end <= end, let next = self.queue.popNext() {
            if case .wake(let replica, _) = next.step, self.deadline(of: replica) == nil {
                // The loop has no deadline any more. A new deadline schedules its own `wake` step.
                self.replicas[replica].wakeAtMillis = nil
                continue
            }
            self.measureWaste(untilMillis: next.atMillis)
            (self.now, self.store.nowSeconds) = (next.atMillis, next.atMillis / 1000)
            stepCount += 1
            if stepCount > self.options.stepLimit { return "no end: \(stepCount) steps, now \(next.step)" }
            // Berth looks for a day for the successor of a lost machine, also if it has deleted that before it knew of the loss.
            if self.now > self.options.chaosMillis + self.options.quietMillis,
                self.store.claims.values.contains(where: { !$0.lost.isEmpty })
            {
                extraMillis = max(extraMillis, 86_400_000)
            }
            // A take-back evicts a service's last replica an hour after Berth has warned the service.
            if !self.auditor.warnedMillis.isEmpty { extraMillis = max(extraMillis, 3_600_000) }
            // A replica stays off spot for a day after a reclaim, and Berth looks at its node once an hour. After a
            // restart it stays until the stored count of reclaims has faded, which halves in a day.
            if self.now > self.options.chaosMillis + self.options.quietMillis,
                self.replicas.contains(where: { $0.published?.anchors.isEmpty == false })
            {
                extraMillis = max(extraMillis, (self.leaderSinceMillis > 1000 ? 96 : 25) * 3_600_000)
            }
            if self.now > self.options.chaosMillis + self.options.quietMillis + extraMillis {
                return
                    "no fixed point: \(self.options.quietMillis / 1000) s after the last fault there is still \(next.step)"
            }
            self.perform(next.step)
            self.spreadChanges()
            self.wakeAutoscaler()
            // Most steps come in bursts, and these rules allow seconds.
            let endsBurst: Bool = self.queue.nextMillis ?? .max > self.now + 500
            if endsBurst || self.now >= checkedMillis + 2000 {
                checkedMillis = self.now
                self.checkLastingStates()
            }
            if let finding = self.auditor.finding { return finding }
        }
        return nil
    }

    mutating func measureWaste(untilMillis end: Int64) {
        if self.auditor.meter.needsSample(untilMillis: end) { self.auditor.meter.sample(self, untilMillis: end) }
    }

    private mutating func checkLastingStates() {
        self.auditor.checkWaitingClaims(self)
        if self.hasBrokenHardware { self.auditor.checkStalledGangs(self) }
        if self.kubelets.occur { self.auditor.checkIdleHolders(self) }
    }

    mutating func perform(_ step: Step) {
        switch step {
        case .deliver(let replica, let epoch, let change): self.deliver(change, to: replica, epoch)
        case .deliverToScheduler(let change): self.deliverToScheduler(change)
        case .wake(let replica, let generation): self.wake(replica, generation)
        case .receive(let replica, let generation, let result): self.receive(result, by: replica, generation)
        case .endAnalysis(let replica, let generation): self.endAnalysis(of: replica, generation)
        case .endPause(let replica): if self.replicas[replica].isAlive { self.startAnalysis(of: replica) }
        case .land(let call): self.land(call)
        case .reply(let replica, let generation, let id, let result): self.reply(replica, generation, id, result)
        case .landPool(let call): self.land(call)
        case .replyPool(let replica, let generation, let id, let result):
            self.replyPool(replica, generation, id, result)
        case .boot(let machine): self.boot(machine)
        case .addPart(let part, let machine): self.add(part, to: machine)
        case .take(let machine): self.take(machine)
        case .interrupt(let machine): self.interrupt(machine)
        case .karpenter(let name): self.lookAtClaim(name)
        case .drain(let machine): self.drain(machine)
        case .scan: self.scan()
        case .refuseRequest(let name): self.refuseRequest(name)
        case .neighbour(let step): self.perform(step)
        case .replace(let machine): self.replace(machine)
        case .nodeGone(let name): self.store.remove(name)
        case .kubelet(let key, let uid): self.kubeletTakes(key, uid)
        case .end(let key, let uid): if self.store.pod(key, uid: uid) != nil { self.store.remove(key) }
        case .collect(let key, let uid): self.collect(key, uid)
        case .reconcile(let workload): self.reconcile(workload)
        case .runDaemons(let node): self.runDaemons(on: node)
        case .schedule: self.runScheduler()
        case .flush: self.flush()
        case .callBack(let key, let uid): self.callBack(key, uid)
        case .schedulerBinds(let key, let uid, let node): self.schedulerBinds(key, uid, to: node)
        case .makeDeviceClaim(let key, let uid): self.makeDeviceClaim(key, uid)
        case .freeDeviceClaims(let uid): self.freeDeviceClaims(of: uid)
        case .cleanUp(let replica, let generation, let cleanup): self.perform(cleanup, by: replica, generation)
        case .publish(let node, let devices): self.publish(node, devices)
        case .remember(let replica, let generation, let call): self.answer(call, of: replica, generation)
        case .watch(let replica, let epoch, let step): self.perform(step, of: replica, epoch)
        case .owner(let workload, let step): self.perform(step, ofWorkload: workload)
        case .kueue(let step): self.perform(step)
        case .health(let step): self.perform(step)
        case .kubeletStep(let step): self.perform(step)
        case .part(let part): self.perform(part)
        case .endRestrictions: self.endRestrictions()
        case .showQuota(let replica):
            guard self.replicas[replica].isAlive else { return }
            self.showQuota(to: replica)
            self.apply(.tick, to: replica)
        case .act(let number): self.play(act: number)
        case .onCall(let step): self.perform(step)
        case .disturb: self.followScript()
        case .crowd(let step): self.perform(step)
        case .elect: self.elect()
        case .restart(let replica): self.restart(replica)
        case .learnLeadershipLost(let replica, let generation): self.tellLeadershipLost(replica, generation)
        case .healNode(let name): self.heal(name)
        case .heal: self.heal()
        }
    }

    private mutating func followScript() {
        guard self.isRush ? self.now < self.options.chaosMillis / 2 : !self.isHealing else { return }
        let pause: Int = self.script.int(in: 200...self.options.longestPauseMillis)
        self.queue.schedule(.disturb, atMillis: self.now + Int64(pause))
        self.generator = SeededGenerator(seed: self.script.next())
        if self.isRush {
            self.continueRush()
        } else if self.options.isCrowded, !self.generator.once(in: 5) {
            self.aimAtGang()
        } else {
            self.disturb()
        }
        self.vary()
    }

    /// Gives a variant of the world other delays and other faults of calls.
    mutating func vary() { self.generator = SeededGenerator(seed: self.generator.next() &+ self.options.variant) }

    // MARK: Helpers

    mutating func after(_ milliseconds: ClosedRange<Int>, _ step: Step) {
        self.queue.schedule(step, atMillis: self.now + Int64(self.generator.int(in: milliseconds)))
    }

    mutating func count(_ fault: String) {
        self.faults[fault, default: 0] += 1
        self.note("fault: \(fault)")
    }

    mutating func note(_ line: @autoclosure () -> String) {
        guard self.options.keepsTrace else { return }
        self.trace.append("\(self.now) \(line())")
    }

    /// Ends the trace of a failed run with the cluster as the leader has last analysed it.
    mutating func noteLastPlan() {
        guard let published = self.shownPlan else { return }
        func text(_ amounts: ResourceAmounts) -> String {
            amounts.entries.map { "\($0.name)=\($0.amount)" }.joined(separator: ",")
        }
        for node in published.snapshot.nodes {
            self.note("node \(node.name) \(text(node.allocatable)) \(node.topologyPath) \(node.taints.map(\.key))")
        }
        for pod in published.snapshot.pods {
            let facts: [String?] = [
                "\(pod.schedulingPhase)", text(pod.requests), "priority \(pod.priority)",
                pod.isTerminating ? "terminating" : nil, pod.nominatedNode.map { "nominated to \($0)" },
                published.plan.pending.first { $0.pod == pod.key }?.reason.rawValue,
                published.purchases?.unserved.first { $0.pod == pod.key }?.reason.rawValue,
            ]
            self.note("pod \(pod.key) \(facts.compactMap(\.self).joined(separator: " "))")
        }
        for held in published.plan.reservations { self.note("reserved for \(held.name): \(held.nodes) \(held.cause)") }
    }

    private mutating func build() {
        if let scene = self.options.scene {
            self.hasExtender = self.generator.once(in: 3)
            self.begin(scene)
        } else if self.options.isCrowded {
            self.buildCrowd()
        } else {
            self.buildCluster()
        }
        for index in 0..<self.generator.int(in: 1...2) {
            let whole = self.generator.once(in: 2)
            let seed = self.generator.next()
            self.replicas.append(SimulatedReplica(seed: seed, seesWhole: whole))
            self.after(0...500, .restart(index))
        }
        // Second 0 stands for an unknown time, at which purchases do not follow the queue.
        self.after(self.isRush ? 1500...2000 : 500...1000, .elect)
        if self.options.hasDisturbances {
            self.after(self.options.scene == nil ? 1000...5000 : 40_000...200_000, .disturb)
        }
        if self.onCall.isPresent { self.scheduleOperator(.act, after: 1000...40_000) }
        self.queue.schedule(.heal, atMillis: self.options.chaosMillis)
        self.beginParts()
        self.vary()
        self.spreadChanges()
    }

    private mutating func buildCluster() {
        let nodeCount = self.generator.int(in: self.isRush ? 0...2 : 2...6)
        self.deviceAllocator =
            self.options.deviceClaims ?? self.generator.once(in: 3)
            ? self.generator.pick(DeviceAllocator.allCases) : nil
        for index in 0..<nodeCount {
            var hardware = self.anyHardware()
            if self.hasModels { hardware.model = Self.models[index % 2] }
            let node = NodeState.simulated("n\(index)", hardware, rack: "r\(index % 2)")
            self.hardware[node.name] = hardware
            self.store.put(node)
        }
        let mustBuy = self.options.seller != nil || self.neighbour != nil || self.options.hasEverything || self.isRush
        if mustBuy || self.generator.once(in: 2) { self.buildCloud() }
        // Only with the extender does Berth plan pods that an autoscaler sees too.
        self.hasExtender = self.neighbour != nil || self.generator.once(in: 3)
        self.nominatesReleases = !self.generator.once(in: 5)
        if self.isRush {
            self.beginRush()
        } else {
            for _ in 0..<self.generator.int(in: 1...4) { self.addWorkload() }
        }
    }

    /// Random hardware for a node. If pods claim devices, half of the nodes have a DRA driver instead of a device
    /// plugin.
    mutating func anyHardware() -> Hardware {
        var hardware = Hardware.any(&self.generator)
        if self.deviceAllocator != nil, self.generator.once(in: 2) {
            hardware.slotsPerDevice = 1
            hardware.isClaimed = true
        }
        return hardware
    }

    private mutating func buildCloud() {
        let seller = self.options.seller ?? self.neighbour.map { _ in self.generator.pick([.karpenter, .autoscaler]) }
        self.cloud = SimulatedCloud.any(
            &self.generator, of: seller, isClaimed: self.deviceAllocator != nil && self.generator.once(in: 2))
        if self.neighbour != nil, let seller {
            let pools = self.cloud.pools.map { SimulatedNeighbour.discovered($0, from: seller, self.options) }
            self.cloud = SimulatedCloud(pools: pools, seller: seller)
        }
        self.store.pools = self.nodesFallShort ? self.cloud.pools.map(\.promisingMore) : self.cloud.pools
        for index in self.store.pools.indices { self.options.brokenRule?.apply(to: &self.store.pools[index]) }
        if self.generator.once(in: 4) {
            let spot = self.cloud.pools.flatMap(\.offerings).map(\.key).filter { $0.capacityType == .spot }
            self.cloud.stormyOffering = self.generator.pick(spot)
        }
        for offering in self.cloud.pools.flatMap(\.offerings) {
            self.cloud.setCapacity(self.generator.int(in: 0...4), of: offering.key)
        }
        if self.options.hasSpotShortages { self.beginSpotShortage() }
        if self.hasDaemonSets { self.addDaemonSet() }
    }
}
