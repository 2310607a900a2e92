package import SchedulingModel

/// Names the pods of StatefulSets that stay Terminating on a dead node. Their successor has the same name, so it cannot be
/// created.
extension PlanReport {
    package static let stuckReason: String = "StuckTerminating"

    /// Sorted by key. The members of gangs are reported with their gang.
    package var stuckPods: [PodState] {
        let down: Set<NodeName?> = Set(self.unhealthyNodes.filter(\.health.state.isDown).map(\.name))
        guard !down.isEmpty else { return [] }
        let members: Set<PodKey> = Set(self.impairedGangs.flatMap(\.members).map(\.pod))
        return self.snapshot.pods.filter { pod in
            pod.isTerminating && pod.usesDevices && down.contains(pod.node) && pod.keepsItsName
                && !members.contains(pod.key) && self.audience.sees(pod.key.namespace)
        }.sorted { $0.key < $1.key }
    }

    package func message(forStuck pod: PodState) -> String {
        let node: NodeState? = pod.node.flatMap(self.node)
        return "pod \(pod.key) stays Terminating on node \(pod.node?.rawValue ?? ""), which "
            + "\(node?.health.predicate ?? "is gone"), so its StatefulSet cannot replace it"
    }

    package static func remedy(forDown node: NodeName?) -> String {
        "bring the node back, or make sure that its machine is off and run: "
            + "kubectl taint node \(node?.rawValue ?? "") node.kubernetes.io/out-of-service=nodeshutdown:NoExecute"
    }

    /// The lines for `berth explain` about the pods that `isMeant` selects.
    func stuckLines(_ style: TableStyle, where isMeant: (PodState) -> Bool) -> [String] {
        self.stuckPods.filter(isMeant).flatMap {
            [
                "", style.warning(Self.stuckReason), "  \(self.message(forStuck: $0))",
                "  Fix: \(Self.remedy(forDown: $0.node))",
            ]
        }
    }
}

extension PodState {
    fileprivate var keepsItsName: Bool {
        guard let name = self.controllerName, self.jobRetries == nil, self.key.name.hasPrefix(name + "-") else {
            return false
        }
        return self.replica?.service.name.hasPrefix("Deployment/") != true
            && Int(self.key.name.dropFirst(name.count + 1)) != nil
    }
}
