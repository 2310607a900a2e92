package import SchedulingModel

/// Asks what would start in a changed cluster, by the rules of a real plan: its time, guarantees, order and holds.
///
/// A trial evicts nothing. It respects the real plan's reservations until their workloads start, and makes no others.
///
/// Protocol of use: 1. make it from the real plan; 2. change its nodes and pods; 3. ask for `starts` or `plan`.
/// A copy is a separate trial. It keeps only its changes, and the solver books only those.
package struct Trial {
    private var cluster: PatchedSnapshot
    private var bench: TrialBench
    /// Waiting pods that do not start in this trial. They keep what they have reserved.
    package var withheld: Set<PodKey> = []
    private var configuration: PlannerConfiguration
    let nowSeconds: Int64
    private var reservations: [Reservation] = []
    private var turns: [PodKey: Int] = [:]
    private var owedOwners: Set<String> = []
    /// The nodes that were held for pods which have started since.
    package private(set) var releasedNodes: Set<NodeName> = []

    /// A trial of a cluster for which no plan has decided anything.
    ///
    /// - Parameter now: Seconds since 1970; 0 if unknown.
    package init(_ snapshot: ClusterSnapshot, _ configuration: PlannerConfiguration, atSeconds now: Int64) {
        (self.cluster, self.bench) = (PatchedSnapshot(snapshot), TrialBench(snapshot, CompiledCluster()))
        (self.configuration, self.nowSeconds) = (configuration.forTrials, now)
    }

    /// The cluster once the plan is carried out. Preemptors run on their reserved nodes, beside their victims.
    ///
    /// - Parameter slowNodes: Nodes that may not become free in time, so that their preemptors still wait.
    package init(
        after plan: Plan, of snapshot: ClusterSnapshot, _ configuration: PlannerConfiguration, atSeconds now: Int64,
        slowNodes: Set<NodeName> = [], base: CompiledCluster = CompiledCluster()
    ) {
        self.init(snapshot, configuration, atSeconds: now)
        self.bench.compiled = base
        self.reservations = plan.reservations.filter { $0.standIn == nil && !$0.cause.isBeingCleared }
        self.owedOwners = plan.owedOwners
        for (turn, entry) in plan.queue.enumerated() {
            for pod in entry.pods { self.turns[pod] = turn + 1 }
        }
        for place in plan.clearedPlaces where !slowNodes.contains(place.node) {
            self[place.pod]?.schedulingPhase = .bound(place.node)
        }
        self.start(plan.assignments)
    }

    // MARK: Nodes and pods

    /// - Complexity: A pass over all pods, if any has changed.
    package var snapshot: ClusterSnapshot { self.cluster.whole }

    package subscript(name: NodeName) -> NodeState? { self.cluster.node(name) }

    /// Nil removes the pod.
    package subscript(key: PodKey) -> PodState? {
        get { self.cluster.pod(key) }
        set { self.cluster.set(newValue, for: key) }
    }

    /// The pods without a node, in no fixed order.
    package var waitingPods: [PodState] { self.pods(startingAs: self.bench.waitingPods) { $0 == nil } }

    /// In key order.
    package func pods(on names: Set<NodeName>) -> [PodState] {
        self.pods(startingAs: names.flatMap { self.bench.podsByNode[$0] ?? [] }) { $0.map(names.contains) == true }
            .sorted { $0.key < $1.key }
    }

    /// The pods whose node passes a test.
    ///
    /// - Parameter first: Those whose node passed it at the start.
    private func pods(startingAs first: [PodState], where passes: (NodeName?) -> Bool) -> [PodState] {
        let changed: [PodKey: PodState?] = self.cluster.pods
        return first.filter { changed.index(forKey: $0.key) == nil }
            + changed.values.compactMap(\.self).filter { passes($0.node) }
    }

    // MARK: Changes

    /// Replaces all nodes and pods.
    ///
    /// - Complexity: Sorts them, and the next question compares them.
    package mutating func replace(nodes: [NodeState], pods: [PodState]) {
        let old: ClusterSnapshot = self.cluster.base
        let new: ClusterSnapshot = ClusterSnapshot(
            nodes: nodes, pods: pods, groups: old.groups, topology: old.topology, budgets: old.budgets)
        (self.cluster, self.bench) = (PatchedSnapshot(new), TrialBench(new, self.bench.compiled))
    }

    /// Adds the nodes. Each replaces a node with its name, and keeps that one's pods.
    package mutating func add(_ nodes: [NodeState]) {
        for node in nodes { self.cluster.set(node, for: node.name) }
    }

    /// Removes the nodes, and the pods that are bound to them.
    package mutating func remove(_ names: Set<NodeName>) {
        for name in names { self.cluster.set(nil, for: name) }
        for pod in self.pods(on: names) { self[pod.key] = nil }
    }

    /// Binds these waiting pods, which ends the holds of their gangs on new nodes.
    package mutating func start(_ assignments: [Assignment]) {
        guard !assignments.isEmpty else { return }
        let standIns: [PodState] = self.waitingPods.filter { $0.standIn?.cause == .newNodes }
        var groups: Set<PodGroupKey> = []
        for place in assignments {
            guard var pod = self[place.pod], pod.node == nil else { continue }
            (pod.schedulingPhase, pod.boughtNode) = (.bound(place.node), nil)
            pod.stopCost.startTerms = place.startTerms
            pod.holdDevices(of: place)
            if let rank = place.rank { pod.rank = rank }
            if let group = pod.group { groups.insert(group) }
            self[place.pod] = pod
        }
        let started: Set<PodKey> = Set(assignments.map(\.pod))
        for held in self.reservations where held.places.contains(where: { started.contains($0.pod) }) {
            self.releasedNodes.formUnion(held.nodes)
        }
        guard !standIns.isEmpty else { return }
        let gangs: Set<PodGroupKey?> = Set(groups.map(GroupHierarchy(self.cluster.base.groups).gang(of:)))
        for pod in standIns where gangs.contains(pod.standIn?.workload.gang) {
            if let node = self[pod.key]?.nominatedNode.take() { self.releasedNodes.insert(node) }
        }
    }

    /// Makes these running pods the only ones that want a node.
    package mutating func move(_ keys: Set<PodKey>) {
        self.withheld.formUnion(self.waitingPods.filter { $0.standIn == nil && !keys.contains($0.key) }.map(\.key))
        for key in keys {
            self[key]?.schedulingPhase = .pending
            self[key]?.dropDevices()
        }
    }

    /// Closes the other nodes to these pods. Each changed node must be booked again, so those that none of the pods could use
    /// stay as they are.
    package mutating func keep(_ pods: [PodState], on open: Set<NodeName>) {
        let snapshot: ClusterSnapshot = self.snapshot
        var used: [NodeName: ResourceAmounts] = [:]
        for pod in snapshot.pods where pod.usesDevices {
            if let node = pod.node { used[node, default: ResourceAmounts()].add(pod.requests) }
        }
        let examples: [PodState] = Array(Dictionary(pods.map { (PodDemand($0), $0) }) { $1 }.values)
        for var node in snapshot.nodes where !open.contains(node.name) {
            let held: ResourceAmounts = used[node.name] ?? ResourceAmounts()
            func mayUse(_ pod: PodState) -> Bool {
                pod.requests.entries.allSatisfy {
                    held[$0.name] <= node.allocatable[$0.name] - $0.amount || pod.isReplaced($0.name, on: node)
                } && pod.constraints.selects(node) && pod.constraints.untoleratedTaint(of: node) == nil
            }
            guard examples.contains(where: mayUse) else { continue }
            node.allocatable[.pods] = 0
            self.add([node])
        }
    }

    /// Ends the holds that keep these nodes for a move, and the queue's reservations there, which yield to that move.
    package mutating func openForMove(_ names: Set<NodeName>) {
        for pod in self.waitingPods + self.pods(on: names)
        where pod.standIn?.cause == .moved && pod.nominatedNode.map(names.contains) == true {
            self[pod.key] = nil
        }
        self.reservations.removeAll { !names.isDisjoint(with: $0.nodes) }
    }

    // MARK: Answers

    package var hasGuarantees: Bool { !self.configuration.queue.guarantees.isEmpty }

    /// The position of the pod's workload in the real plan's queue, from 1. It is 0 for a pod that does not queue there.
    package func turn(of pod: PodKey) -> Int { self.turns[pod] ?? 0 }

    /// The pods that would start.
    ///
    /// - Throws: `RefusedPlan` if the verifier rejects the result, which is a bug in Berth.
    package func starts() throws(RefusedPlan) -> [Assignment] { try self.plan(detail: .pending).assignments }

    /// The waiting pods that may not borrow.
    package func podsAboveGuarantee() throws(RefusedPlan) -> [PendingPod] {
        try self.plan(detail: .pending).pending.filter { $0.reason == .aboveGuarantee }
    }

    /// Like `starts`, and also says whether new nodes would help the other pods.
    ///
    /// - Parameter pods: See `PlannerConfiguration.diagnosedPods`.
    package func plan(diagnosing pods: Set<PodKey> = []) throws(RefusedPlan) -> Plan {
        var trial: Trial = self
        trial.configuration.diagnosedPods = pods
        return try trial.plan(detail: .reasons)
    }

    /// The victims of each preemption that the waiting pods would make.
    package func victims() throws(RefusedPlan) -> [[PodKey]] {
        var trial: Trial = self
        (trial.configuration.preempts, trial.configuration.purchaseTerms) = (true, nil)
        return try trial.plan(detail: .pending).preemptions.flatMap(\.disruptions).map(\.pods)
    }

    private func plan(detail: PlanDetail) throws(RefusedPlan) -> Plan {
        let base: CompiledCluster = self.compiled(withholding: self.withheld)
        return try Planner(configuration: self.configuration(detail, withholding: self.withheld))
            .plan(base.state, memory: base.memory, atSeconds: self.nowSeconds)
    }

    /// A cycle in which no waiting pod starts, and all keep their reservations. Of the other waiting pods it has only the
    /// members of gangs.
    func cycleWithoutStarts() -> PlanningCycle {
        let pods: [PodState] = self.waitingPods
        let waiting: Set<PodKey> = Set(pods.map(\.key))
        let base: CompiledCluster = self.compiled(
            withholding: Set(pods.filter { $0.group == nil && $0.standIn == nil }.map(\.key)))
        var cycle: PlanningCycle = PlanningCycle(
            deciding: Planner.prepared(base.state), self.configuration(.decisions, withholding: waiting),
            atSeconds: self.nowSeconds)
        cycle.memory = base.memory
        cycle.placeDemand()
        return cycle
    }

    /// A withheld pod stays only if it has a reservation.
    private func compiled(withholding withheld: Set<PodKey>) -> CompiledCluster {
        var cluster: PatchedSnapshot = self.cluster
        let absent: Set<PodKey> = withheld.subtracting(self.reservations.flatMap(\.places).map(\.pod))
        if !absent.isEmpty {
            for pod in self.waitingPods where absent.contains(pod.key) { cluster.set(nil, for: pod.key) }
        }
        self.bench.compiled.update(to: cluster, self.configuration.queue)
        return self.bench.compiled
    }

    private func configuration(_ detail: PlanDetail, withholding withheld: Set<PodKey>) -> PlannerConfiguration {
        var configuration: PlannerConfiguration = self.configuration
        configuration.detail = detail
        configuration.trial = TrialTerms(self.reservations, withheld: withheld, owedOwners: self.owedOwners)
        return configuration
    }
}

extension PlannerConfiguration {
    /// These settings without preemption, and without the searches that only a report needs.
    package var forTrials: PlannerConfiguration {
        var configuration: PlannerConfiguration = self
        configuration.preempts = false
        configuration.skipReports()
        return configuration
    }
}
