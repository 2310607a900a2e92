import ControlLoop
import SchedulingCycle
import SchedulingModel

/// Checks invariants after every step of a simulation, and the final state at its end.
struct Auditor {
    private(set) var finding: String?
    /// The auditor skips most per-step checks until this time. It is set when two replicas lead at once, because they
    /// may assign the same capacity twice. The final state is always checked.
    var forgiveUntilMillis: Int64 = -1
    /// Evictions for pods of higher priority.
    var evictionCount = 0
    var launchCount = 0
    /// Tokens of launches that have created machines.
    var launched: Set<String> = []
    /// Tokens of the launches whose calls have reached the provider.
    var calledLaunches: Set<String> = []
    /// The longest time that a NodeClaim has waited for its machine.
    var longestClaimMillis: Int64 = 0
    /// The number of nodes whose pods were moved away.
    var emptiedCount = 0
    /// What Berth has last requested for each node of a pool whose budget is zero.
    var hasScaleDownTaint: [NodeName: Bool] = [:]
    /// The nodes that have a notice, and so leave whatever Berth decides.
    var noticedNodes: Set<NodeName> = []
    /// Tokens of the launches that replace a machine.
    var replacementTokens: Set<String> = []
    /// Since when the machines of each such launch have been unused beside the old one.
    var paidTwiceSince: [String: Int64] = [:]
    /// The number of filter calls that the extender answered.
    var questionCount = 0
    /// Tokens of the launch claims that a client other than Berth has removed.
    var removedClaims: Set<String> = []
    /// Machines of `removedClaims` and of denied launches that Berth has not recorded in a launch claim since.
    var forgottenMachines: Set<MachineID> = []
    /// For each successor that Berth has recorded in a launch claim, its pool's machines that were gone by then.
    var goneAtAdoption: [MachineID: Set<MachineID>] = [:]
    /// Since when each stalled gang has been missing from the leader's plan.
    var unreportedSince: [PodGroupKey: Int64] = [:]
    var departures: Departures = Departures()
    var reclaims: Reclaims = Reclaims()
    var machineUse: MachineUse = MachineUse()
    /// The gangs that an eviction has left below their minimum.
    var tears: [PodGroupKey: Tear] = [:]
    var census: Census = Census()
    var healthCounts = HealthCounts()
    var seenRefusals = SeenRefusals()
    /// Since when each pod that cannot start has been missing from the leader's plan, by UID.
    var unnamedSince: [String: Int64] = [:]
    var refusals = RefusalRecord()
    /// Since when each possible fault of the queue has lasted.
    var queueDoubts: [String: Int64] = [:]
    /// The times of recent calls, by process and object.
    var callTimes: [String: [Int64]] = [:]
    private var allocatable: [NodeName: [(atMillis: Int64, amounts: ResourceAmounts)]] = [:]
    /// When Berth last placed each pod.
    private(set) var placedMillis: [PodKey: Int64] = [:]
    /// When each pod last got a checkpoint notice, by UID.
    var notices: [String: (pod: PodState, atMillis: Int64)] = [:]

    mutating func report(_ finding: String) { self.finding = self.finding ?? finding }

    // MARK: Steps

    /// Checks a replica's actions. A gang member may be released or bound only if at least `minMember` members are then
    /// bound or released.
    mutating func check(_ actions: [Action], of replica: SimulatedReplica, atMillis now: Int64) {
        var going = replica.committed
        var gangs: Set<PodGroupKey> = []
        for action in actions {
            switch action.kind {
            case .release(let target, _), .bind(let target, _):
                going[target.key] = target.uid
                if let group = replica.view.pods[target.key]?.state.group { gangs.insert(group) }
            case .evict, .nominate, .read: break
            }
        }
        self.checkPreemptions(actions, of: replica, atMillis: now)
        self.checkMoves(actions, of: replica, atMillis: now)
        self.checkGangMoves(actions, of: replica, atMillis: now)
        self.checkGuarantees(actions, of: replica, atMillis: now)
        self.checkQuota(actions, of: replica, atMillis: now)
        self.checkHolds(actions, of: replica, atMillis: now)
        self.checkFaults(actions, of: replica, atMillis: now)
        if let placements = replica.loop.placements {
            self.checkStandIns(actions, in: placements, replica.loop.configuration.planner.queue, atMillis: now)
        }
        for key in gangs.sorted() {
            guard let group = replica.view.groups[key] else { continue }
            let members = replica.view.pods.values.filter { $0.state.group == key }
            let placed = members.count { pod in
                !pod.state.isTerminating
                    && (pod.state.node != nil || pod.pinnedNode != nil || going[pod.state.key] == pod.uid)
            }
            let kept = replica.lateMembers.count { member in
                let pod = replica.loop.pod(member)?.state
                return pod?.group == key && (pod?.node != nil || replica.loop.isActing(on: member))
            }
            // Members that were released before may be bound as soon as the others are being placed.
            let releasesMember: Bool = members.contains {
                going[$0.state.key] != replica.committed[$0.state.key] && $0.pinnedNode == nil
            }
            let coming: Int =
                releasesMember
                ? 0
                : members.count {
                    $0.state.node == nil && $0.pinnedNode == nil && going[$0.state.key] != $0.uid
                        && replica.loop.isActing(on: $0.state.key)
                }
            if placed + kept + coming < group.minMember {
                self.report("gang \(key) is released with \(placed) of at least \(group.minMember) members at \(now)")
            }
        }
    }

    mutating func noteNode(_ node: NodeState, atMillis now: Int64) {
        self.allocatable[node.name, default: []].append((now, node.allocatable))
    }

    /// Checks that the pods Berth placed on a node fit the node's largest allocatable amounts of the last minute. Only
    /// resources that the new pod requests are checked. Other resources may be overcommitted by pods that were pinned
    /// to an earlier node with the same name. The simulated kube-scheduler binds every released pod that fits. So a pod
    /// that is still unbound after `leavingMillis` is stuck, and no longer counts. A single pod that does not fit is
    /// stuck after `pinMillis`, and so is any pod that is larger than the node, or whose selector no longer
    /// matches the node.
    ///
    /// - Parameter jumps: Those of the caller's clock. A jump forward stands for time that has passed.
    mutating func checkRoom(
        for newcomer: Assignment, _ store: SimulatedStore, jumps: [(atSeconds: Int64, seconds: Int64)] = [],
        atMillis now: Int64
    ) {
        self.placedMillis[newcomer.pod] = now
        guard now > self.forgiveUntilMillis, let requests = store.pods[newcomer.pod]?.state.requests else { return }
        let name = newcomer.node
        let times = ControlLoopConfiguration()
        let whole: ResourceAmounts = self.allocatable[name]?.last?.amounts ?? ResourceAmounts()
        var free: ResourceAmounts = whole
        for pod in store.pods.values where pod.state.node == name { free.subtract(pod.state.requests) }
        let ours = store.pods.values.filter { pod in
            let limit: ResourceAmounts = pod.state.group == nil ? free : whole
            let fits =
                pod.state.requests.entries.allSatisfy { $0.amount <= limit[$0.name] }
                && store.nodes[name].map(pod.state.constraints.selects) != false
            let heldSince = now - (fits ? times.leavingMillis : times.pinMillis)
            let placed: Int64 = self.placedMillis[pod.key] ?? now
            let skipped: Int64 = jumps.filter { $0.atSeconds > placed / 1000 }.reduce(0) { $0 + max(0, $1.seconds) }
            let isHeld = placed - 1000 * skipped > heldSince
            return pod.isPlacedByBerth && (pod.state.node ?? (isHeld ? pod.observed.pinnedNode : nil)) == name
        }
        let history = self.allocatable[name] ?? []
        let start = history.lastIndex { $0.atMillis < now - 60_000 } ?? 0
        var room = ResourceAmounts()
        for entry in history[min(start, history.count)...] { room.formMaximum(entry.amounts) }
        for pod in ours { room.subtract(pod.state.requests) }
        if let short = room.entries.first(where: { $0.amount < 0 && requests[$0.name] > 0 }) {
            let names = ours.map { "\($0.key)" }.sorted().joined(separator: ", ")
            self.report(
                "\(name) is over-committed by Berth: \(-short.amount) \(short.name) too few for \(names) at \(now)")
        }
    }

    // MARK: Final state

    func finalFinding(of world: ChaosWorld) -> String? {
        if let finding { return finding }
        for pod in world.store.podsByKey where pod.state.node == nil && !self.endsJob([pod.state]) {
            if let pin = pod.observed.pinnedNode { return "\(pod.key) is pinned to \(pin) and not bound" }
        }
        for pod in world.store.podsByKey where pod.state.node == nil && pod.state.nominatedNode != nil {
            // The pod is pinned to a node that has shrunk. Deleting it would make its Job fail, so it waits there.
            if pod.observed.pinnedNode == pod.state.nominatedNode, self.endsJob([pod.state]) { continue }
            // A restarted kube-scheduler does not recognize its earlier nominations as its own, so it keeps them.
            if pod.observed.mechanism == .scheduler, pod.observed.pinnedNode == nil,
                world.scheduler.nominated[pod.observed.uid] == nil
            {
                continue
            }
            return
                "capacity is reserved for \(pod.key) on \(pod.state.nominatedNode?.rawValue ?? ""), and no pod leaves it"
        }
        for pod in world.store.podsByKey where pod.state.isTerminating { return "\(pod.key) never ends" }
        for group in world.store.groups.values.sorted(by: { $0.key < $1.key }) {
            let placed = world.store.pods.values.count { $0.state.group == group.key && $0.state.node != nil }
            if placed > 0, placed < group.minMember, !world.store.isHeldByBudget(group.key),
                !self.endsJob(world.store.pods.values.map(\.state).filter { $0.group == group.key }),
                self.keepsOthersWaiting(group.key, world)
            {
                return "gang \(group.key) holds capacity with \(placed) of at least \(group.minMember) members"
            }
            if placed > 0, placed < group.minMember, !self.isExplained(group.key, world) {
                return
                    "gang \(group.key) stands with \(placed) of at least \(group.minMember) members, and no plan says why"
            }
        }
        return self.requestFinding(of: world) ?? self.unplaced(world) ?? self.unservedGuarantee(of: world)
            ?? self.capacityFinding(of: world)
    }

    /// Whether the leader's plan gives a reason for every pending member.
    private func isExplained(_ group: PodGroupKey, _ world: ChaosWorld) -> Bool {
        let waiting = world.store.podsByKey.filter { $0.state.group == group && $0.state.node == nil }.map(\.key)
        return world.replicas.contains { replica in
            guard replica.loop.isLeader, let plan = replica.loop.published?.plan else { return false }
            return Set(plan.pending.map(\.pod)).isSuperset(of: waiting)
        }
    }

    /// Whether a pending pod would get a node if the gang's pods were evicted and planned again.
    private func keepsOthersWaiting(_ group: PodGroupKey, _ world: ChaosWorld) -> Bool {
        let cluster = world.store.observed
        let waiting = Set(cluster.pods.filter { $0.state.schedulingPhase == .pending }.map(\.state.key))
        let confined: [PodKey: [NodeName]] = self.confinedPodsThatFitNowhere(in: cluster, world)
        let pods = self.demand(in: cluster, confined: confined, world).map { pod in
            var state = pod
            guard state.group == group else { return state }
            state.schedulingPhase = .pending
            state.dropDevices()
            state.constraints.requiredNodeAffinity = nil
            return state
        }
        let snapshot = ClusterSnapshot(
            nodes: cluster.nodes, pods: pods, groups: cluster.groups, topology: cluster.topology)
        let plan = try? Planner(configuration: Self.placing).plan(snapshot)
        return plan?.assignments.contains { waiting.contains($0.pod) } ?? true
    }

    private static var placing: PlannerConfiguration {
        var configuration = PlannerConfiguration()
        configuration.searchesFixes = false
        configuration.provesBound = false
        configuration.preempts = false
        return configuration
    }

    /// All pods of the cluster, for planning. A pod that is pinned to a full node, and whose deletion would make its
    /// Job fail, is marked invalid so that the planner does not place it elsewhere. So is a pod that may not borrow.
    ///
    /// - Parameter confined: More pods that may use only these nodes.
    func demand(
        in cluster: ObservedCluster, confined: [PodKey: [NodeName]] = [:], _ world: ChaosWorld
    ) -> [PodState] {
        let refused: [PodKey: [NodeName]] = self.podsThatMayNotBorrow(in: cluster, world).merging(confined) { $1 }
        return cluster.pods.map { pod in
            var state = pod.state
            if let nodes = refused[state.key] {
                let names: LabelRequirement = LabelRequirement(key: "", .isIn(.init(nodes.map(\.rawValue))))
                state.constraints.requiredNodeAffinity = NodeSelector([NodeSelectorTerm(fields: [names])])
                if nodes.isEmpty { state.schedulingPhase = .invalid("above its owner's guarantee") }
            }
            if state.node == nil, let pin = pod.pinnedNode, self.endsJob([state]) {
                state.schedulingPhase = .invalid("pinned to \(pin)")
            }
            return state
        }
    }

    /// The nodes of the pods that may use only some models. They are told what they lack, if they fit on no node at all.
    private func confinedPodsThatFitNowhere(in cluster: ObservedCluster, _ world: ChaosWorld) -> [PodKey: [NodeName]] {
        let unguaranteed: [NodeName] = cluster.nodes.map(\.name).filter {
            world.hasTeams && world.guarantees(of: world.teamShares.model(of: $0)).isEmpty
        }
        return self.podsThatMayNotBorrow(in: cluster, reportedAs: [.insufficientGPUs, .insufficientCPU], world)
            .mapValues { $0 + unguaranteed }.filter { !$1.isEmpty || Self.exceedsEveryModel($0, world) }
    }

    /// Whether the pod, or its gang's minimum, is larger than its team's guarantee on each model.
    private static func exceedsEveryModel(_ key: PodKey, _ world: ChaosWorld) -> Bool {
        guard world.hasModels, let pod = world.store.pods[key]?.state,
            let team = pod.labels[SimulatedWorkload.teamLabel]
        else { return false }
        let least: Int = (pod.group.flatMap { world.store.groups[$0]?.minMember } ?? 1) * pod.cardThousandths
        let shares: TeamShares = world.teamShares
        return world.store.nodes.keys.allSatisfy { least > shares.guaranteed(to: team, on: shares.model(of: $0)) }
    }

    /// Returns a finding if the planner could still place a pending pod, with or without preemption.
    private func unplaced(_ world: ChaosWorld) -> String? {
        let cluster = world.store.observed
        func planned(confined: [PodKey: [NodeName]]) throws(RefusedPlan) -> Plan {
            var configuration = PlannerConfiguration()
            configuration.preempts = true
            return try Planner(configuration: configuration).plan(
                ClusterSnapshot(
                    nodes: cluster.nodes, pods: self.demand(in: cluster, confined: confined, world),
                    groups: cluster.groups, topology: cluster.topology, budgets: cluster.budgets))
        }
        do throws(RefusedPlan) {
            let plan: Plan = try planned(confined: [:])
            if let workload = plan.setAside.first {
                return "the verifier refuses the last plan: \(workload.violations)"
            }
            // Such a pod must still preempt on its models.
            let confined: [PodKey: [NodeName]] = self.confinedPodsThatFitNowhere(in: cluster, world)
            let preemptions: [Preemption] = try (confined.isEmpty ? plan : planned(confined: confined)).preemptions
            let open = preemptions.first { preemption in
                !self.needsGuaranteedVictims(preemption, world)
                    && !preemption.reservations.contains { reservation in
                        world.replicas.contains { $0.loop.hasGivenUpEvicting(for: reservation.pod) }
                    }
            }
            if let preemption = open, let pod = preemption.reservations.first?.pod {
                return "\(pod) could get capacity by evicting \(preemption.victims) and still waits"
            }
            guard let first = plan.assignments.first else { return nil }
            return "\(first.pod) could stand on \(first.node) and still waits"
        } catch {
            return "the verifier refuses the last plan: \(error.violations)"
        }
    }
}
