import Primitives
import SchedulingModel

/// The plan in the formats of `kubectl get`.
extension PlanReport {
    /// One row for each pending or newly placed pod, as in `kubectl get -o wide`.
    public func rows(style: TableStyle = TableStyle()) -> String {
        var columns = AlignedColumns()
        columns.add("NAMESPACE", "POD", "GANG", "NODE", "DEVICES", "PENDING FOR")
        for (assignment, group) in self.placementsInOrder() {
            columns.add(
                assignment.pod.namespace, assignment.pod.name, group?.name ?? "-", assignment.node.rawValue,
                self.deviceSummary(assignment), "")
        }
        for pending in self.plan.pending {
            columns.add(
                pending.pod.namespace, pending.pod.name, pending.group?.name ?? "-", "-", "-",
                "\(pending.reason.rawValue): \(self.messageWithShortfall(pending))")
        }
        let lines = columns.lines(indentation: 0)
        return style.text(ofSections: { [self.warningSection($0), self.queuedSection($0), lines] })
    }

    /// `pod/NAME` for each pending or newly placed pod, as in `kubectl get -o name`.
    public func names() -> String {
        let pods = self.placementsInOrder().map(\.assignment.pod) + self.plan.pending.map(\.pod)
        return SafeText.lines(pods.map { "pod/\($0.name)" })
    }

    /// The same content as `json()`, as YAML.
    public func yaml() -> String { self.document().yaml() }
}
