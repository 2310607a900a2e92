package import SchedulingModel

/// Asks what would start in a changed cluster, by the rules of a real plan: its time, guarantees, order and holds.
///
/// A trial evicts nothing. It respects the real plan's reservations until their workloads start, and makes no others.
///
/// Protocol of use: 1. make it from the real plan; 2. change its nodes and pods; 3. ask for `starts` or `plan`.
/// A copy is a separate trial.
package struct Trial: Sendable {
    package var nodes: [NodeState]
    package var pods: [PodState]
    /// Waiting pods that do not start in this trial. They keep what they have reserved.
    package var withheld: Set<PodKey> = []
    private let groups: [PodGroup]
    private let topology: Topology
    private let budgets: [DisruptionBudget]
    private var configuration: PlannerConfiguration
    let nowSeconds: Int64
    private var reservations: [Reservation] = []
    private var turns: [PodKey: Int] = [:]
    private var owedOwners: Set<String> = []
    private var base: CompiledCluster = CompiledCluster()
    /// The nodes that were held for pods which have started since.
    package private(set) var releasedNodes: Set<NodeName> = []

    /// A trial of a cluster for which no plan has decided anything.
    ///
    /// - Parameter now: Seconds since 1970; 0 if unknown.
    package init(_ snapshot: ClusterSnapshot, _ configuration: PlannerConfiguration, atSeconds now: Int64) {
        (self.nodes, self.pods, self.groups) = (snapshot.nodes, snapshot.pods, snapshot.groups)
        (self.topology, self.budgets, self.nowSeconds) = (snapshot.topology, snapshot.budgets, now)
        self.configuration = configuration.forTrials
    }

    /// The cluster once the plan is carried out. Preemptors run on their reserved nodes, beside their victims.
    ///
    /// - Parameter slowNodes: Nodes that may not become free in time, so that their preemptors still wait.
    package init(
        after plan: Plan, of snapshot: ClusterSnapshot, _ configuration: PlannerConfiguration, atSeconds now: Int64,
        slowNodes: Set<NodeName> = [], base: CompiledCluster = CompiledCluster()
    ) {
        self.init(snapshot, configuration, atSeconds: now)
        self.base = base
        self.reservations = plan.reservations.filter { $0.standIn == nil && !$0.cause.isBeingCleared }
        self.owedOwners = plan.owedOwners
        for (turn, entry) in plan.queue.enumerated() {
            for pod in entry.pods { self.turns[pod] = turn + 1 }
        }
        for place in plan.clearedPlaces where !slowNodes.contains(place.node) {
            if let pod = snapshot.podIndex(of: place.pod) { self.pods[pod].schedulingPhase = .bound(place.node) }
        }
        self.start(plan.assignments)
    }

    // MARK: Changes

    /// Binds these pods, which ends the holds of their gangs on new nodes. No pod changes its position.
    package mutating func start(_ assignments: [Assignment]) {
        guard !assignments.isEmpty else { return }
        let places: [PodKey: Assignment] = Dictionary(assignments.map { ($0.pod, $0) }) { $1 }
        var (groups, standIns): (Set<PodGroupKey>, [Int]) = ([], [])
        for index in self.pods.indices where self.pods[index].node == nil {
            if self.pods[index].standIn?.cause == .newNodes { standIns.append(index) }
            guard let place = places[self.pods[index].key] else { continue }
            (self.pods[index].schedulingPhase, self.pods[index].boughtNode) = (.bound(place.node), nil)
            self.pods[index].stopCost.startTerms = place.startTerms
            self.pods[index].holdDevices(of: place)
            if let rank = place.rank { self.pods[index].rank = rank }
            if let group = self.pods[index].group { groups.insert(group) }
        }
        for held in self.reservations where held.places.contains(where: { places[$0.pod] != nil }) {
            self.releasedNodes.formUnion(held.nodes)
        }
        guard !standIns.isEmpty else { return }
        let gangs: Set<PodGroupKey?> = Set(groups.map(GroupHierarchy(self.groups).gang(of:)))
        for index in standIns where gangs.contains(self.pods[index].standIn?.workload.gang) {
            if let node = self.pods[index].nominatedNode.take() { self.releasedNodes.insert(node) }
        }
    }

    /// Makes these running pods the only ones that want a node.
    package mutating func move(_ keys: Set<PodKey>) {
        for index in self.pods.indices {
            if keys.contains(self.pods[index].key) {
                self.pods[index].schedulingPhase = .pending
                self.pods[index].dropDevices()
            } else if self.pods[index].node == nil, self.pods[index].standIn == nil {
                self.withheld.insert(self.pods[index].key)
            }
        }
    }

    /// Removes the nodes, and the pods that are bound to them.
    package mutating func remove(_ names: Set<NodeName>) {
        self.nodes.removeAll { names.contains($0.name) }
        self.pods.removeAll { $0.node.map(names.contains) ?? false }
    }

    /// Closes the other nodes to these pods. Each changed node must be booked again, so those that none of the pods could use
    /// stay as they are.
    package mutating func keep(_ pods: [PodState], on open: Set<NodeName>) {
        var used: [NodeName: ResourceAmounts] = [:]
        for pod in self.pods where pod.usesDevices {
            if let node = pod.node { used[node, default: ResourceAmounts()].add(pod.requests) }
        }
        let examples: [PodState] = Array(Dictionary(pods.map { (PodDemand($0), $0) }) { $1 }.values)
        for (index, node) in self.nodes.enumerated() where !open.contains(node.name) {
            let held: ResourceAmounts = used[node.name] ?? ResourceAmounts()
            func mayUse(_ pod: PodState) -> Bool {
                pod.requests.entries.allSatisfy {
                    held[$0.name] <= node.allocatable[$0.name] - $0.amount || pod.isReplaced($0.name, on: node)
                } && pod.constraints.selects(node) && pod.constraints.untoleratedTaint(of: node) == nil
            }
            if examples.contains(where: mayUse) { self.nodes[index].allocatable[.pods] = 0 }
        }
    }

    /// Ends the holds that keep these nodes for a move, and the queue's reservations there, which yield to that move.
    package mutating func openForMove(_ names: Set<NodeName>) {
        self.pods.removeAll { $0.standIn?.cause == .moved && $0.nominatedNode.map(names.contains) == true }
        self.reservations.removeAll { !names.isDisjoint(with: $0.nodes) }
    }

    /// Books the changes so far, so that the copies of this trial pay only for their own. Most copies withhold nearly all
    /// waiting pods, so those are left out.
    package mutating func prepareForCopies() {
        let waiting: [PodKey] = self.pods.filter { $0.node == nil && $0.standIn == nil }.map(\.key)
        self.base.prepare(for: self.snapshot(withholding: Set(waiting)), self.configuration.queue)
        self.base.prepareForTrials()
    }

    // MARK: Answers

    /// - Complexity: Sorts the nodes and pods.
    package var snapshot: ClusterSnapshot { self.snapshot(with: self.pods) }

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
        let base: CompiledCluster = self.base(for: self.snapshot(withholding: self.withheld))
        return try Planner(configuration: self.configuration(detail, withholding: self.withheld))
            .plan(base.state, memory: base.memory, atSeconds: self.nowSeconds)
    }

    /// A cycle in which no waiting pod starts, and all keep their reservations. Of the other waiting pods it has only the
    /// members of gangs.
    func cycleWithoutStarts() -> PlanningCycle {
        let singles: [PodKey] = self.pods.lazy.filter { $0.node == nil && $0.group == nil && $0.standIn == nil }.map(
            \.key)
        let snapshot: ClusterSnapshot = self.snapshot(withholding: Set(singles))
        let waiting: Set<PodKey> = Set(snapshot.pods.lazy.filter { $0.node == nil }.map(\.key))
        let base: CompiledCluster = self.base(for: snapshot)
        var cycle: PlanningCycle = PlanningCycle(
            deciding: Planner.prepared(base.state), self.configuration(.decisions, withholding: waiting),
            atSeconds: self.nowSeconds)
        cycle.memory = base.memory
        cycle.placeDemand()
        return cycle
    }

    private func base(for snapshot: ClusterSnapshot) -> CompiledCluster {
        var base: CompiledCluster = self.base
        base.update(to: snapshot, self.configuration.queue)
        return base
    }

    private func configuration(_ detail: PlanDetail, withholding withheld: Set<PodKey>) -> PlannerConfiguration {
        var configuration: PlannerConfiguration = self.configuration
        configuration.detail = detail
        configuration.trial = TrialTerms(self.reservations, withheld: withheld, owedOwners: self.owedOwners)
        return configuration
    }

    /// A withheld pod stays only if it has a reservation.
    private func snapshot(withholding withheld: Set<PodKey>) -> ClusterSnapshot {
        let absent: Set<PodKey> = withheld.subtracting(self.reservations.flatMap(\.places).map(\.pod))
        return self.snapshot(
            with: absent.isEmpty ? self.pods : self.pods.filter { $0.node != nil || !absent.contains($0.key) })
    }

    private func snapshot(with pods: [PodState]) -> ClusterSnapshot {
        ClusterSnapshot(
            nodes: self.nodes, pods: pods, groups: self.groups, topology: self.topology, budgets: self.budgets)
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
