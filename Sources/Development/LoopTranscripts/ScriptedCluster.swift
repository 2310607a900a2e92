import ControlLoop
import ScenarioSupport
import SchedulingCycle
import SchedulingModel

/// The cluster of a scenario, with a loop that leads it. Every call succeeds at once and its result is watched at once,
/// except launches, which the scenario answers. The background work takes no time, unless the scenario delays it.
struct ScriptedCluster: LoopWorld {
    var loop = ControlLoop(configuration: .controller)
    private(set) var startCount = 0
    private var now: Int64 = 0
    private var version: UInt64 = 0
    private var nodes: [NodeName: NodeState] = [:]
    private var pods: [PodKey: ObservedPod] = [:]
    private var groups: [PodGroup] = []
    private var owners: [OwnerKey: OwnerState] = [:]
    private var pools: [NodePool] = []
    private var claims: [String: LaunchClaim] = [:]
    private var machines: [ListedMachine] = []
    private var openLaunches: [(id: ActionID, claim: LaunchClaim)] = []
    var records = RecordsInMemory()
    /// Pods whose evictions the API server refuses.
    private var guarded: Set<PodKey> = []
    private var laggingNodes: Set<NodeName> = []
    private var unreachablePods: Set<PodKey> = []
    /// The nodes that stay after their machines.
    private var lingering: Set<NodeName> = []
    private var lingeringPods: Set<PodKey> = []
    private var delaysAnalysis = false
    private var isPaused = false
    /// The result of the analysis that is still running. As in the controller, no other one begins meanwhile.
    private var delayedAnalysis: Analysis?
    var events: [Event] = []
    private var transcript: [String] = []

    /// - Returns: What the loop asks for in answer to these lines.
    mutating func run(_ lines: [ScenarioLine]) throws(ScenarioError) -> [String] {
        for var line in lines {
            try self.read(&line)
            try line.finish()
        }
        self.settle()
        return exchange(&self.transcript, with: [])
    }

    // MARK: Events

    private mutating func read(_ line: inout ScenarioLine) throws(ScenarioError) {
        switch line.verb {
        case "start": try self.start(&line)
        case "delay", "finish": try self.readAnalysis(&line)
        case "pass":
            guard let seconds = Int64(try line.name()), (0...Int64(ScenarioLine.countLimit)).contains(seconds) else {
                throw line.error("expected 0 to \(ScenarioLine.countLimit) seconds")
            }
            self.pass(until: self.now + seconds * 1000)
        case "pool":
            self.pools = [
                SamplePool.pool(maxNodes: try line.count("max") ?? 10, minNodes: try line.count("min") ?? 0)
            ]
            if let text = try line.value("forbids") {
                guard let reason = NodeDisruptionBudget.Reason(rawValue: text) else {
                    throw line.error("unknown reason")
                }
                self.pools[0].disruptionBudgets = [NodeDisruptionBudget(limit: .count(0))]
                self.pools[0].disruptionBudgets[0].reasons = [reason]
            }
            self.pools[0].warmNodes = try line.count("warm") ?? 0
            self.pools[0].isBesideAutoscaler = line.flag("beside-autoscaler")
            self.pools[0].reusesLeavingNodes = line.flag("node-group")
            self.pools[0].usesNodeClaims = line.flag("karpenter")
            if let left = try line.count("left") {
                let limit: Int64 = 1_000_000_000
                self.pools[0].spendLimits = [SpendLimit(.month, maxPerHourMicroUSD: limit)]
                self.records.spending = MonthlySpending(
                    atSeconds: self.wallSeconds, spentMicroUSD: max(0, limit - Int64(left) * 1_000_000))
            }
            if line.flag("one-zone") {
                let key = OfferingKey(instanceType: "box-8", zone: "a", capacityType: .onDemand)
                self.pools[0].offerings[1] = NodeOffering(
                    pool: "gpus", key: key, pricePerHourMicroUSD: 3_000_000,
                    template: self.pools[0].offerings[0].template)
            }
            if line.flag("small") {
                let key = OfferingKey(instanceType: "box-1", zone: "a", capacityType: .onDemand)
                self.pools[0].offerings.append(
                    NodeOffering(
                        pool: "gpus", key: key, pricePerHourMicroUSD: 200_000, template: .gpu("template", count: 1)))
            }
            self.events.append(.poolsChanged(self.pools))
        case "node":
            let name = try line.name()
            var node = SamplePool.node(name)
            node.labels["kubernetes.io/hostname"] = name
            if let model = try line.value("model") { node.devicePools[0].product = "NVIDIA-\(model)" }
            node.labels[NodePool.launchLabel] = try line.value("launch")
            if line.flag("early") {
                node.labels["node.kubernetes.io/instance-type"] = SamplePool.spot.instanceType
                node.labels["karpenter.sh/capacity-type"] = "spot"
                node.creationSeconds = self.wallSeconds
                if !line.flag("complete") { (node.devicePools, node.allocatable[.nvidiaGPU]) = ([], 0) }
            }
            self.put(node)
            if line.flag("lingers") { self.lingering.insert(node.name) }
            guard line.flag("bought") else { return }
            let offering: OfferingKey = line.flag("reserved") ? SamplePool.reserved : SamplePool.spot
            let machine = ListedMachine(id: MachineID(name), offering: offering, token: "old-\(name)")
            self.machines.append(machine)
            self.put(
                LaunchClaim(
                    token: "old-\(name)", pool: "gpus", offering: machine.offering, count: 1, sinceMillis: 0,
                    phase: .launched, machines: [.init(id: machine.id, phase: .joined)]))
        case "fault", "recover":
            guard var node = self.nodes[NodeName(try line.name())] else { throw line.error("unknown node") }
            node.healthFacts.reports = line.verb == "fault" ? [HealthReport(.fault, signal: "XID", text: "XID")] : []
            self.put(node)
        case "down":
            guard var node = self.nodes[NodeName(try line.name())] else { throw line.error("unknown node") }
            node.taints.append(.notReady)
            self.put(node)
        case "drift":
            guard var node = self.nodes[NodeName(try line.name())] else { throw line.error("unknown node") }
            node.labels[NodeState.driftLabel] = "true"
            self.put(node)
        case "retire":
            guard var node = self.nodes[NodeName(try line.name())] else { throw line.error("unknown node") }
            node.taints += [.beingDeleted, Taint(key: "karpenter.sh/disrupted", effect: .noSchedule)]
            self.machines.removeAll { $0.id == node.machine }
            self.put(node)
        case "autoscaler":
            self.loop.use(OtherAutoscaler(name: "Karpenter", pools: [OtherAutoscaler.Pool()]))
            self.loop.use(placeholders: [])
        case "placeholders":
            self.settle()
            self.note("placeholders for \((self.loop.wantedPlaceholders ?? []).map(\.pod.key.name))")
        case "drain":
            guard var node = self.nodes[NodeName(try line.name())] else { throw line.error("unknown node") }
            let time: Int64? = try line.count("in").map { self.wallSeconds + Int64($0) }
            node.drainSeconds = line.flag("undo") ? nil : time ?? NodeDeparture.whenFree
            self.put(node)
        case "pause", "resume":
            self.settle()
            self.isPaused = line.verb == "pause"
            self.loop.use(isPaused: self.isPaused, atMillis: self.now)
        case "protect":
            var pod: ObservedPod = try self.knownPod(&line)
            pod.state.refusesDisruption = true
            self.put(pod)
        case "ready":
            var pod: ObservedPod = try self.knownPod(&line)
            pod.state.replica?.isReady = true
            self.put(pod)
        case "lose": self.remove(try self.knownMachine(&line))
        case "gang":
            let key = PodGroupKey(namespace: "ml", name: try line.name())
            let size = try line.count("min") ?? 1
            var gang = PodGroup(key: key, minMember: size, desiredMembers: size)
            gang.spareNodes = try line.count("spares") ?? 0
            self.groups.append(gang)
            self.events += self.groups.suffix(1).map(Event.groupChanged)
        case "pod": try self.readPod(&line)
        case "end":
            let key: PodKey = try self.knownPod(&line).state.key
            if line.flag("unseen") { self.pods[key] = nil } else { self.remove(key) }
        case "refuse":
            let pod: ObservedPod = try self.knownPod(&line)
            guard let node = pod.state.node else { throw line.error("the pod has no node") }
            let refusal: KubeletRefusal = KubeletRefusal(
                uid: pod.uid, controller: pod.state.controller, requests: pod.state.requests, node: node,
                reason: "UnexpectedAdmissionError", message: "", atSeconds: self.wallSeconds)
            self.remove(pod.state.key)
            self.events.append(.podRefused(refusal))
        case "crash", "succeed":
            self.settle()
            let key = PodKey(namespace: "ml", name: try line.name())
            guard let owner = self.pods[key]?.owner else { throw line.error("unknown pod") }
            if !line.flag("unwatched"), self.owners[owner] == nil { self.put(owner: owner.name, wanting: nil) }
            self.loop.receive(
                OwnerUpdate(podEnds: [key: line.verb == "crash" ? .lost : .succeeded]), atMillis: self.now)
            self.remove(key)
        case "owner": self.put(owner: try line.name(), wanting: try line.count("wants"))
        case "cancel": self.put(owner: try line.name(), wanting: 0)
        case "delete": self.beginTermination(of: try self.knownPod(&line))
        case "budget":
            let budget: DisruptionBudget = DisruptionBudget(
                namespace: "ml", name: "all", selector: LabelSelector([]),
                disruptionsAllowed: try line.count("allows") ?? 1)
            self.events.append(.budgetsChanged([budget]))
        case "lag": self.laggingNodes.insert(NodeName(try line.name()))
        case "update":
            guard let node = self.nodes[NodeName(try line.name())] else { throw line.error("unknown node") }
            self.laggingNodes.remove(node.name)
            self.put(node)
        case "lead": self.events.append(.leadershipGained)
        case "quota": self.loop.use(quotaRoom: ["ml": [.nvidiaGPU: Int64(try line.count("room") ?? 0)]])
        case "explain":
            self.settle()
            let key: PodKey = try self.knownPod(&line).state.key
            self.note("\(key.name) " + (self.loop.published?.moveObstacles[key].map { "stays: \($0)" } ?? "may move"))
        case "queue": self.noteQueue()
        case "idle":
            self.settle()
            for holder in self.loop.published?.idleHolders ?? [] {
                self.note("\(holder.pod.name) holds \(holder.deviceCount) idle GPUs: \(holder.stall.cause)")
            }
        case "notice":
            let machine: MachineID = try self.knownMachine(&line)
            let time = self.loop.configuration.epochMillis + self.now + Int64(try line.count("in") ?? 120) * 1000
            self.events.append(.noticed(InterruptionNotice(machine: machine, atMillis: time)))
        case "launched":
            guard !self.openLaunches.isEmpty else { throw line.error("no launch is open") }
            let (id, claim) = self.openLaunches.removeFirst()
            let machines = line.values("machine").map { MachineID($0) }
            self.machines += machines.map { ListedMachine(id: $0, offering: claim.offering, token: claim.token) }
            if line.flag("unheard") { return }
            self.events.append(.poolFinished(id, machines.isEmpty ? .refused(.noCapacity) : .launched(machines)))
        default: throw line.error("unknown verb")
        }
    }

    private func knownPod(_ line: inout ScenarioLine) throws(ScenarioError) -> ObservedPod {
        guard let pod = self.pods[PodKey(namespace: "ml", name: try line.name())] else {
            throw line.error("unknown pod")
        }
        return pod
    }

    private func knownMachine(_ line: inout ScenarioLine) throws(ScenarioError) -> MachineID {
        let name: String = try line.name()
        guard self.knows(name) else { throw line.error("unknown machine") }
        return MachineID(name)
    }

    private func knows(_ machine: String) -> Bool {
        self.nodes[NodeName(machine)] != nil || self.machines.contains { $0.id.rawValue == machine }
    }

    private mutating func readAnalysis(_ line: inout ScenarioLine) throws(ScenarioError) {
        guard try line.name() == "analysis" else { throw line.error("expected the word analysis") }
        self.settle()
        self.delaysAnalysis = line.verb == "delay"
        guard !self.delaysAnalysis else { return }
        guard let analysis = self.delayedAnalysis.take() else { throw line.error("no analysis is running") }
        self.loop.receive(analysis)
        self.settle()
    }

    private mutating func readPod(_ line: inout ScenarioLine) throws(ScenarioError) {
        let name = try line.name()
        var state = PodState.gpu(
            name, count: try line.count("gpus") ?? 8, on: try line.value("on"), group: try line.value("gang"))
        if let node = state.node, !self.knows(node.rawValue) { throw line.error("unknown node") }
        state.labels = ["app": try line.value("app") ?? name]
        state.controllerName = try line.value("app")
        state.labels["team"] = try line.value("team")
        if line.flag("checkpoints") { state.stopCost = StopCost(.checkpoints(seconds: 1800)) }
        if line.flag("replica") {
            let service = ServiceKey(namespace: "ml", name: "Deployment/\(state.controller.name)")
            (state.stopCost, state.runTime.isService) = (StopCost(.replica), true)
            state.replica = Replica(service: service, isReady: state.node != nil, isSafeToEvict: line.flag("safe"))
        }
        if line.flag("host-port") { state.constraints.hostPorts = [HostPort(port: 9100)] }
        (state.isDaemonOrStaticPod, state.mayPreempt) = (line.flag("daemon"), !line.flag("never-preempts"))
        if line.flag("repeats") { state.stopCost = StopCost(.noCheckpoints) }
        if let count = try line.count("retries") {
            let lost: Int = try line.count("lost-retries") ?? 0
            state.jobRetries = JobRetries(job: state.controller.name, evictionsLeft: count, lossCount: lost)
        }
        if line.flag("suspends") { state.stopCost.suspension = state.group == nil ? .ofOnePod : .ofGang }
        if line.flag("bare") { state.stopCost = StopCost(.noController) }
        (state.refusesDisruption, state.stopCost.hasConsent) = (line.flag("protected"), line.flag("consents"))
        if let queued = try line.count("queued") { state.runTime.queuedSeconds = self.wallSeconds - Int64(queued) }
        state.priority = Int32(clamping: try line.integer("priority") ?? 0)
        if let waited = try line.count("waited") { state.creationSeconds = self.wallSeconds - Int64(waited) }
        state.runTime.limitSeconds = try line.count("limit").map(Int64.init)
        state.runTime.estimateSeconds = try line.count("run-time").map(Int64.init)
        if state.node != nil, state.runTime.isStated { state.runTime.startSeconds = self.wallSeconds }
        if let node = try line.value("selects") { state.constraints.nodeSelector["kubernetes.io/hostname"] = node }
        if let scheduler = try line.value("scheduler") { state.schedulingPhase = .foreignScheduler(scheduler) }
        if line.flag("not-created") {
            self.pods[state.key] = ObservedPod(lateMember: state)
            return self.events.append(.podChanged(ObservedPod(lateMember: state)))
        }
        var pod = ObservedPod(
            state: state, uid: "uid-\(self.version)", version: 0, mechanism: line.flag("gated") ? .gate : .binding)
        if line.flag("ordinary") { pod.mechanism = .scheduler }
        if line.flag("extended") { (pod.mechanism, pod.asksExtender) = (.scheduler, true) }
        pod.state.stopCost.mayBeDeleted = line.flag("deletable")
        if line.flag("recorded") { pod.state.stopCost.startTerms = .stoppable }
        if line.flag("guarded") { self.guarded.insert(state.key) }
        if line.flag("unreachable") { self.unreachablePods.insert(state.key) }
        if line.flag("lingers") { self.lingeringPods.insert(state.key) }
        if let gang = try line.value("launches") {
            pod.launcher = Launcher(of: PodGroupKey(namespace: "ml", name: gang), isFailing: line.flag("failing"))
        }
        pod.graceSeconds = UInt16(try line.count("grace") ?? 0)
        pod.owner = OwnerKey(namespace: "ml", name: state.group?.name ?? state.controller.name)
        pod.followsMove = line.flag("follows-move")
        pod.restartsWithGang = line.flag("restarts-with-gang")
        if let node = try line.value("pinned") {
            (pod.mechanism, pod.pinnedNode, pod.isPinnedByUs) = (.scheduler, NodeName(node), true)
            if line.flag("nominated") { pod.state.nominatedNode = pod.pinnedNode }
        }
        self.put(pod)
    }

    private var wallSeconds: Int64 { (self.loop.configuration.epochMillis + self.now) / 1000 }

    private mutating func noteQueue() {
        self.settle()
        for entry in self.loop.published?.plan.queue ?? [] {
            let likely = entry.likelySeconds.map { "in \(($0 - self.wallSeconds) / 3600) h" } ?? "\(entry.start)"
            self.note("\(entry.name) starts \(likely)" + (entry.awaitedPod.map { " after \($0.name)" } ?? ""))
        }
    }

    /// Starts a new process, which knows only what the API server has.
    private mutating func start(_ line: inout ScenarioLine) throws(ScenarioError) {
        self.startCount += 1
        var configuration = SamplePool.configuration(from: .controller.ofController)
        configuration.health.repairs = line.flag("repairs")
        configuration.health.maxSpares = try line.count("max-spares")
        if line.flag("moves") { configuration.planner.queue.moves = .enabled }
        configuration.planner.queue.minRunSeconds = Int64(try line.count("min-run") ?? 0)
        for team in ["a", "b", "c"] {
            configuration.planner.queue.guarantees[team] = try line.count(team)
            for model in ["H100", "H100-80GB", "L4"] {
                guard let count = try line.count("\(team)-\(model)") else { continue }
                configuration.planner.queue.guarantee(count, of: model, to: team)
            }
        }
        configuration.planner.queue.ownerLabel = "team"
        configuration.spendingIntervalMillis = 30_000
        configuration.limitsSpending = self.pools.contains { !$0.spendLimits.isEmpty }
        configuration.tokenPrefix = "p\(self.startCount)"
        self.loop = ControlLoop(configuration: configuration)
        self.loop.use(isPaused: self.isPaused, atMillis: self.now)
        self.openLaunches = []
        self.delayedAnalysis = nil
        let cluster = ObservedCluster(
            nodes: self.nodes.values.sorted { $0.name < $1.name }, pods: Array(self.pods.values), groups: self.groups,
            pools: self.pools, claims: Array(self.claims.values))
        self.loop.receive(OwnerUpdate(self.owners), atMillis: self.now)
        self.events = [.observed(cluster)] + (line.flag("standby") ? [] : [.leadershipGained])
    }

    // MARK: The API server and the cloud

    private mutating func put(owner name: String, wanting count: Int?) {
        self.owners[OwnerKey(namespace: "ml", name: name)] = OwnerState(uid: name, wantedPods: count)
        self.loop.receive(OwnerUpdate(self.owners), atMillis: self.now)
    }

    private mutating func put(_ node: NodeState) {
        self.nodes[node.name] = node
        if !self.laggingNodes.contains(node.name) { self.events.append(.nodeChanged(node)) }
    }

    private mutating func put(_ pod: ObservedPod) {
        var pod = pod
        self.version += 1
        pod.version = self.version
        self.pods[pod.state.key] = pod
        self.events.append(.podChanged(pod))
    }

    private mutating func put(_ claim: LaunchClaim) {
        var claim = claim
        self.version += 1
        claim.version = self.version
        self.claims[claim.token] = claim
        self.events.append(.claimChanged(claim))
    }

    private mutating func remove(_ key: PodKey) {
        if let pod = self.pods.removeValue(forKey: key) { self.events.append(.podRemoved(key, uid: pod.uid)) }
    }

    private mutating func remove(_ machine: MachineID) {
        let name = NodeName(machine.rawValue)
        self.machines.removeAll { $0.id == machine }
        for pod in self.pods.values where pod.state.node == name { self.remove(pod.state.key) }
        guard !self.lingering.contains(name) else { return }
        if self.nodes.removeValue(forKey: name) != nil { self.events.append(.nodeRemoved(name)) }
    }

    // MARK: Actions

    private mutating func pass(until end: Int64) {
        self.settle()
        while let next = self.loop.nextDeadlineMillis, next <= end {
            self.now = next
            self.settle()
        }
        self.now = end
    }

    var nowMillis: Int64 { self.now }

    mutating func note(_ output: Output, after events: [Event]) {
        for workload in [self.loop.placementOutcome?.plan, self.loop.published?.plan].flatMap({ $0?.setAside ?? [] }) {
            self.note("the verifier refuses the plan for \(workload.pods.map(\.name))")
        }
        for hold in output.lapsedHolds {
            self.note("tell \(hold.leader.key.name) that \(hold.missingCount) are missing")
        }
    }

    mutating func analysis() -> Analysis? {
        guard self.delayedAnalysis == nil else { return nil }
        self.delayedAnalysis = self.loop.takeAnalysisRequest(atMillis: self.now)?.run()
        return self.delaysAnalysis ? nil : self.delayedAnalysis.take()
    }

    mutating func perform(dryRun action: Action) {
        guard !self.failsAsUnreachable(action) else { return }
        if case .read(let target) = action.kind {
            let pod: ObservedPod? = self.pods[target.key]
            if pod == nil { self.note("read \(target.key.name): gone") }
            return self.events.append(.finished(action.id, pod.map(ActionResult.found) ?? .notFound))
        }
        let isRefused = self.guarded.contains(action.target.key)
        self.note("try to evict \(action.target.key.name)" + (isRefused ? ": refused" : ""))
        self.events.append(.finished(action.id, isRefused ? .rejected("a policy forbids it") : .succeeded))
    }

    private mutating func failsAsUnreachable(_ action: Action) -> Bool {
        guard self.unreachablePods.contains(action.target.key) else { return false }
        self.note("a call about \(action.target.key.name) fails")
        self.events.append(.finished(action.id, .unavailable))
        return true
    }

    private mutating func note(_ text: String) { self.transcript.append("\(self.now / 1000)s \(text)") }

    mutating func perform(_ action: Action) {
        guard var pod = self.pods[action.target.key] else { return self.events.append(.finished(action.id, .notFound)) }
        guard !self.failsAsUnreachable(action) else { return }
        if case .evict = action.kind, self.guarded.contains(pod.state.key) { return self.perform(dryRun: action) }
        self.events.append(.finished(action.id, .succeeded))
        switch action.kind {
        case .release(_, let assignment) where self.isKeptOff(pod, assignment.node):
            self.note("release \(pod.state.key.name) to \(assignment.node), which kube-scheduler refuses")
            (pod.mechanism, pod.pinnedNode, pod.isPinnedByUs) = (.scheduler, assignment.node, true)
            pod.state.runTime.borrowedUntilSeconds = assignment.borrowedUntilSeconds
            self.put(pod)
        case .bind(_, let assignment), .release(_, let assignment):
            let mark: String = assignment.needsProtection ? ", protected from Karpenter" : ""
            self.note("place \(pod.state.key.name) on \(assignment.node)\(mark)")
            (pod.state.schedulingPhase, pod.state.nominatedNode) = (.bound(assignment.node), nil)
            pod.state.runTime.boundSeconds = self.wallSeconds
            if pod.state.runTime.isStated { pod.state.runTime.startSeconds = self.wallSeconds }
            if let until = assignment.borrowedUntilSeconds { pod.state.runTime.borrowedUntilSeconds = until }
            if assignment.needsProtection { pod.karpenterMark = .ours }
            pod.state.stopCost.startTerms = assignment.startTerms
            if pod.mechanism == .gate { pod.isPinnedByUs = true }
            self.put(pod)
        case .evict(_, let reason):
            let verb: String =
                action.suspendsJob ? "suspend the Job of" : action.passesBudget ? "evict or delete" : "evict"
            self.note("\(verb) \(pod.state.key.name): \(String(describing: reason).prefix { $0 != "(" })")
            guard !self.lingeringPods.contains(pod.state.key) else { return self.beginTermination(of: pod) }
            self.remove(pod.state.key)
        case .nominate(_, let node):
            self.note("nominate \(pod.state.key.name) to \(node?.rawValue ?? "no node")")
            pod.state.nominatedNode = node
            self.put(pod)
        case .read: self.note("unexpected \(action.kind)")
        }
    }

    private mutating func beginTermination(of pod: ObservedPod) {
        var pod: ObservedPod = pod
        (pod.state.isTerminating, pod.terminatesBySeconds) = (true, self.wallSeconds + Int64(pod.graceSeconds))
        self.put(pod)
    }

    /// Whether kube-scheduler keeps the node's GPUs for other pods that are nominated to it.
    private func isKeptOff(_ pod: ObservedPod, _ node: NodeName) -> Bool {
        let others = self.pods.values.map(\.state).filter {
            ($0.node ?? $0.nominatedNode) == node && $0.key != pod.state.key
        }
        return others.reduce(pod.state.deviceCount) { $0 + $1.deviceCount } > 8
    }

    mutating func perform(_ cleanup: Cleanup) {
        guard var pod = self.pods[cleanup.target.key] else { return }
        self.note("\(cleanup.kind) \(pod.state.key.name)")
        if case .setProtection(let isProtected) = cleanup.kind {
            pod.karpenterMark = isProtected ? .ours : .none
        } else {
            pod.mechanism = .scheduler
        }
        self.put(pod)
    }

    mutating func perform(_ action: PoolAction) {
        var result = PoolResult.succeeded
        switch action.kind {
        case .list: return self.events.append(.poolFinished(action.id, .machines(self.machines)))
        case .launch(let claim):
            self.openLaunches.append((action.id, claim))
            return self.note(action.kind.brief)
        case .record(let claim):
            self.put(claim)
            result = .recorded(version: self.version)
        case .forget(let claim):
            self.claims[claim.token] = nil
            self.events.append(.claimRemoved(token: claim.token))
        case .delete(_, let machines): for machine in machines { self.remove(machine) }
        case .taint(let name, let taint, let isPresent):
            guard var node = self.nodes[name] else { break }
            node.taints = node.taints.filter { $0.key != taint.key } + (isPresent ? [taint] : [])
            self.put(node)
        case .mark: break
        }
        self.note(action.kind.brief)
        self.events.append(.poolFinished(action.id, result))
    }
}

extension ScenarioLine {
    /// About three years in seconds. No sum or product of such numbers overflows.
    fileprivate static let countLimit: Int = 100_000_000

    fileprivate mutating func count(_ key: String) throws(ScenarioError) -> Int? {
        guard let number = try self.integer(key) else { return nil }
        guard (0...Self.countLimit).contains(number) else {
            throw self.error("\(key): expected 0 to \(Self.countLimit)")
        }
        return number
    }
}
