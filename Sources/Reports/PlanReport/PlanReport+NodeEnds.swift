import SchedulingModel

extension PlanReport {
    /// A node's end is near for a pod that states no run time if it is less than this far away.
    private static let nearEndSeconds: Int64 = 3600

    /// A warning if the plan places pods on nodes that end before these pods are expected to. Needs `atSeconds`.
    package var nodeEndWarnings: [PlanWarning] {
        guard self.snapshot.nodes.contains(where: { $0.endSeconds != nil }) else { return [] }
        var ends: [NodeName: Int64] = [:]
        for assignment in self.plan.assignments {
            guard let end = self.node(assignment.node)?.endSeconds else { continue }
            let expected = self.pod(assignment.pod)?.runTime.expectedEnd(atSeconds: self.atSeconds)
            if end < expected ?? self.atSeconds.addingSaturated(Self.nearEndSeconds) { ends[assignment.node] = end }
        }
        guard let first = ends.values.min() else { return [] }
        let nodes = ends.keys.sorted()
        let message =
            "the plan places pods on \(Self.list(ofNodes: nodes)), "
            + "\(nodes.count == 1 ? "which ends" : "of which the first ends") at \(WaitText.time(first)); "
            + "pods that still run then are interrupted"
        return [PlanWarning(code: "EndingNodes", message: message, objects: nodes.map { "Node \($0)" })]
    }
}
