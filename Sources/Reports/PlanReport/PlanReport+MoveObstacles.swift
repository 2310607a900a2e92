import SchedulingModel

extension PlanReport {
    static let driftWarning: String = "DriftedNodes"

    /// Names the drifted nodes, and what keeps the first of them. Needs `moveObstacles`.
    package var driftWarnings: [PlanWarning] {
        let nodes: [NodeName] = self.snapshot.nodes.filter { $0.isDrifted && $0.labels[NodePool.label] != nil }.map(
            \.name)
        guard !nodes.isEmpty else { return [] }
        let obstacle: String? = self.moveLines { $0.node.flatMap(self.node)?.isDrifted == true }.last
        let message: String =
            "drifted, and not replaced yet: \(Self.list(ofNodes: nodes)). "
            + (obstacle
                ?? "Berth first buys new nodes, within the pool's limits; a node that replaced another stays for four hours")
        return [PlanWarning(code: Self.driftWarning, message: message, objects: nodes.map { "Node \($0)" })]
    }

    /// Why the first of these pods that has an obstacle is not moved. Empty if none has one.
    func moveLines(of isMeant: (PodState) -> Bool) -> [String] {
        self.snapshot.pods.first { self.moveObstacles[$0.key] != nil && isMeant($0) }.flatMap(self.moveLine)
            .map { ["", $0] } ?? []
    }

    /// Why the pod is not moved. Nil if it has no obstacle.
    func moveLine(of pod: PodState) -> String? {
        guard let obstacle = self.moveObstacles[pod.key] else { return nil }
        let kept: NodeName? = self.snapshot.pods.lazy.filter {
            obstacle == .keptNode && ($0.key == pod.key || pod.group != nil && $0.group == pod.group)
        }.compactMap(\.node).first { self.node($0)?.refusesDisruption == true }
        return "Berth does not move pod \(pod.key): \(obstacle.text)" + (kept.map { " (\($0))" } ?? "")
    }
}

extension MoveObstacle {
    var text: String {
        switch self {
        case .protected(.doNotDisrupt): "its workload has an annotation that forbids disruption"
        case .protected(.notPreemptible): "its workload is not preemptible"
        case .protected(.minimumRun): "it has not run for queue.minRunSeconds"
        case .protected(.noSuccessor), .protected(.endsWork): "a stop would end its work"
        case .protected(.localData): "its workload has an emptyDir, and is not marked as safe to evict"
        case .protected(.deadline): "it would repeat its work, and might miss activeDeadlineSeconds"
        case .protected(.retries): "its Job has too few retries left for a move and one crash"
        case .protected(.budget): "its PodDisruptionBudget allows too few evictions"
        case .protected(.impliedBudget): "its service has too few other ready replicas"
        case .onlyReplica:
            "it is its service's only replica; if it may be down while it restarts, annotate it with "
                + "cluster-autoscaler.kubernetes.io/safe-to-evict: \"true\""
        case .cannotLeave: "its affinity or a shared claim ties it to its node, or its eviction was refused lately"
        case .finishesFirst:
            "it would repeat its work, so it may finish first; if it resumes, annotate it with \(StopCost.checkpointLine)"
        case .keptNode: "a node of its workload has an annotation that forbids disruption"
        case .whenEmpty: "its pool scales down empty nodes only (consolidation: whenEmpty)"
        case .poolBudget: "a disruption budget of its pool allows too few nodes to be disrupted"
        case .poolLimit:
            "Berth buys all its new nodes before it moves a workload, and a limit in nodes, GPUs or dollars has no room "
                + "for them beside the present ones; raise that limit by what the workload's nodes take"
        case .quota:
            "a ResourceQuota of its namespace has no room for its successor, so other pods could take its place"
        case .rest(let end): "its workload has been moved, and rests until \(WaitText.time(end))"
        case .otherScheduler: "it has no gate, so kube-scheduler would place its successor"
        }
    }
}
