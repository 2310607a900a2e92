import SchedulingCycle
import SchedulingModel

/// The plan for the cluster as it will be once the bought nodes have joined.
struct Outlook {
    let future: FutureCluster
    let plan: Plan
    /// The nodes that pending pods will run on.
    let usedNodes: Set<NodeName>
    /// See `LeavingWork.driftedGangs`.
    let driftedGangs: [PodGroupKey: [PodKey]]
    /// The pods that the present plan finds above their guarantee by itself.
    private let knownAboveGuarantee: Set<PodKey>

    /// Nodes that are being emptied get no pods, unless using them leaves fewer pods pending.
    ///
    /// - Throws: `RefusedPlan` if the verifier rejects a trial, which is a bug in Berth.
    init(
        _ present: Plan, _ snapshot: ClusterSnapshot, leaving: LeavingWork = LeavingWork(), _ view: ClusterView
    ) throws(RefusedPlan) {
        var future = FutureCluster(view, present, snapshot, leaving: leaving)
        var plan = future.snapshot.pods.contains { $0.node == nil } ? try future.trial.plan() : Plan()
        if !plan.pending.isEmpty, !view.disruptions.nodes(with: .emptying).isEmpty {
            let open = FutureCluster(
                view, present, snapshot, opensEmptying: true, leaving: leaving)
            let better = try open.trial.plan()
            if better.pending.count < plan.pending.count { (future, plan) = (open, better) }
        }
        self.knownAboveGuarantee = Set(
            present.pending.filter { $0.reason == .aboveGuarantee }.map(\.pod).filter {
                snapshot.podIndex(of: $0).flatMap { snapshot.pods[$0].wait } == nil
            })
        self.driftedGangs = leaving.driftedGangs
        self.future = future
        self.plan = plan
        self.usedNodes = Set(plan.assignments.map(\.node))
    }

    /// The pods that stay pending, and that their owners' shares would let start.
    var demand: [PendingPod] { self.plan.pending.filter { $0.reason != .aboveGuarantee } }

    /// The existing nodes that pods will move to because the cloud reclaims their own node, or may do so.
    func nodesForRunningPods(_ view: ClusterView) -> Set<NodeName> {
        Set(self.plan.assignments.filter { view.pods[$0.pod].flatMap(view.place) != nil }.map(\.node))
    }

    /// The planned places on nodes that have joined, and take pods.
    func placesOnReadyNodes(_ view: ClusterView) -> [PodKey: Assignment] {
        let closed = view.closedNodes()
        let ready = self.plan.assignments.filter { place in
            guard let node = view.nodes[place.node], !closed.contains(node.name) else { return false }
            guard let starting = self.future.starting[node.name] else { return true }
            guard starting.token == nil, let index = self.future.snapshot.podIndex(of: place.pod) else { return false }
            return node.alreadyRuns(self.future.snapshot.pods[index], expectedAs: starting.state)
        }
        return Dictionary(ready.map { ($0.pod, $0) }) { $1 }
    }

    /// The `driftedGangs` whose members all have places on nodes that have not drifted, and that exist or that the cloud
    /// has granted. Sorted.
    func servedGangs(_ view: ClusterView) -> [PodGroupKey] {
        guard !self.driftedGangs.isEmpty else { return [] }
        let served: Set<PodKey> = Set(
            self.plan.assignments.filter {
                view.nodes[$0.node]?.isDrifted != true
                    && self.future.tokens[$0.node].flatMap { view.launches[$0] }?.claim.phase != .launching
            }.map(\.pod))
        return self.driftedGangs.keys.sorted().filter { gang in
            view.interrupted.answers[gang] == .replace
                && view.holders(of: gang).allSatisfy { member in
                    member.state.node.flatMap { view.nodes[$0] }?.isDrifted != true || served.contains(member.state.key)
                }
        }
    }

    func prospects(_ view: ClusterView) -> LeavingWork.Prospects {
        LeavingWork.Prospects(
            ready: self.placesOnReadyNodes(view), unplaced: Set(self.plan.pending.map(\.pod)),
            needed: self.nodesForRunningPods(view))
    }

    /// Which pods wait for which new nodes, with these purchases.
    func decision(_ purchases: PurchasePlan?, _ view: ClusterView) -> CapacityDecision {
        var decision = CapacityDecision(purchases: purchases)
        decision.aboveGuarantee =
            self.plan.pending.filter { $0.reason == .aboveGuarantee && !self.knownAboveGuarantee.contains($0.pod) }
            + (purchases?.aboveGuarantee ?? [])
        for assignment in self.plan.assignments {
            if self.future.starting[assignment.node] != nil { decision.startingNodes[assignment.pod] = assignment.node }
            guard let token = self.future.tokens[assignment.node] else { continue }
            decision.tokens[assignment.pod] = token
            decision.newNodes[assignment.pod] = view.launches[token]?.claim.offering
        }
        for purchase in purchases?.purchases ?? [] {
            for pod in purchase.pods { decision.newNodes[pod] = purchase.offering }
        }
        decision.launchFailures = view.launches.refusals.failures(
            of: self.plan.pending.map(\.pod) + self.plan.assignments.map(\.pod), decision, view)
        return decision
    }
}

extension NodeState {
    /// Whether the node lacks nothing that the pod needs. An expected label may never come, for example without GPU feature discovery.
    fileprivate func alreadyRuns(_ pod: PodState, expectedAs expected: NodeState) -> Bool {
        let rules: SchedulingConstraints = pod.constraints
        return !self.isClosed && rules.selects(self) && rules.untoleratedTaint(of: self) == nil
            && rules.volumes.allow(self) && !self.volumeLimits.values.contains(0)
            && FreeCapacity(on: self, beside: []).fits(pod) && self.devicePools == expected.devicePools
            && self.claimableDevices == expected.claimableDevices
            && (pod.group == nil || self.topologyPath == expected.topologyPath)
    }
}
