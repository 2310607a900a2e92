import PlacementSolver
package import SchedulingModel

/// Plans the rollouts of changed manifests step by step, and gives the cluster in which they end.
///
/// A rollout that completes leaves its new pods on the nodes that were free when they started. One that stalls leaves
/// its remaining old pods running, and lacks the new pods that its controller would not create yet.
package struct RolloutSteps {
    package struct Stall: Hashable, Sendable {
        package let rollout: Rollout
        /// The number of replicas that run in the new version.
        package let updatedCount: Int
        package let oldPods: [PodKey]
        package let uncreatedPodCount: Int
    }

    package private(set) var snapshot: ClusterSnapshot
    package private(set) var stalls: [Stall] = []

    /// An internal label with the workload's title. It marks the pods of a stalled rollout.
    private static let oldLabel = "berth.dev/replaced-by"
    private static let newLabel = "berth.dev/rolled-out-by"

    /// - Parameter target: The cluster without the old pods, and with all new ones.
    package init(_ target: ClusterSnapshot, _ rollouts: [DeclaredRollout]) {
        self.snapshot = target
        guard !rollouts.isEmpty else { return }
        let start = target.replacing(
            pods: target.pods + rollouts.flatMap(\.oldPods), groups: target.groups + rollouts.flatMap(\.oldGroups))
        var state = SolverState(start)
        var trials = rollouts.map { declared in
            RolloutTrial(
                declared.rollout, old: declared.oldPods.compactMap { start.podIndex(of: $0.key) },
                new: declared.newPods.compactMap(start.podIndex), areCreated: false, in: state)
        }
        // One rollout may free the capacity that another one waits for.
        while trials.indices.count(where: { trials[$0].run(on: &state) }) > 0 {}
        var pods: [PodState?] = start.pods
        for (trial, rollout) in zip(trials, rollouts.map(\.rollout)) {
            let hasFix = rollout.strategyField != nil || rollout.maxSurge > 0
            let blocksItself = hasFix && !trial.isComplete && trial.workingMaxUnavailable(on: &state) != nil
            for pod in trial.stoppedPods { pods[pod] = nil }
            if trial.isComplete {
                for pod in trial.runningOldPods { pods[pod] = nil }
            } else {
                self.stall(trial, of: rollout, blocksItself: blocksItself, &pods)
            }
            for pod in trial.startedPods where start.pods[pod].node == nil {
                if let node = state.node(of: pod) { pods[pod]?.keep(on: start.nodes[node].name) }
            }
        }
        let hierarchy = GroupHierarchy(start.groups)
        let emptied = Set(start.pods.compactMap(hierarchy.gang(of:)))
            .subtracting(pods.compactMap { $0.flatMap(hierarchy.gang(of:)) })
        self.snapshot = start.replacing(
            pods: pods.compactMap(\.self), groups: start.groups.filter { !emptied.contains(hierarchy.gang(of: $0.key)) }
        )
    }

    private mutating func stall(
        _ trial: RolloutTrial, of rollout: Rollout, blocksItself: Bool, _ pods: inout [PodState?]
    ) {
        self.stalls.append(
            Stall(
                rollout: rollout, updatedCount: trial.updatedCount,
                oldPods: trial.runningOldPods.compactMap { pods[$0]?.key }, uncreatedPodCount: trial.uncreatedPods.count
            ))
        for pod in trial.uncreatedPods { pods[pod] = nil }
        guard blocksItself else { return }
        var marked = rollout
        marked.oldPods = LabelSelector([LabelRequirement(key: Self.oldLabel, .isIn([rollout.workload]))])
        marked.newPods = LabelSelector([LabelRequirement(key: Self.newLabel, .isIn([rollout.workload]))])
        // The replicas that have been updated are not marked, so they do not count.
        marked.replicas -= trial.updatedCount
        for pod in trial.runningOldPods { pods[pod]?.labels[Self.oldLabel] = rollout.workload }
        for pod in trial.waitingPods {
            pods[pod]?.labels[Self.newLabel] = rollout.workload
            pods[pod]?.rollout = marked
        }
    }
}

extension PodState {
    /// Makes the plan choose this node. The search for a gang does not follow nominations, so members are pinned.
    fileprivate mutating func keep(on node: NodeName) {
        guard self.group != nil else { return self.nominatedNode = node }
        let pin = LabelRequirement(key: "", .isIn([node.rawValue]))
        let terms = self.constraints.requiredNodeAffinity?.terms ?? [NodeSelectorTerm()]
        self.constraints.requiredNodeAffinity = NodeSelector(
            terms.map { NodeSelectorTerm(labels: $0.labels, fields: $0.fields + [pin]) })
    }
}

extension ClusterSnapshot {
    fileprivate func replacing(pods: [PodState], groups: [PodGroup]) -> ClusterSnapshot {
        ClusterSnapshot(nodes: self.nodes, pods: pods, groups: groups, topology: self.topology, budgets: self.budgets)
    }
}
