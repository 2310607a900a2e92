import ControlLoop
import KubernetesAPI
import SchedulingModel

extension CheckpointMark {
    /// The value of the annotation.
    var timeText: String { self.byMillis.map(Timestamp.text) ?? "unknown" }

    func events(for target: PodTarget) -> [ClusterEvent] {
        let warnings: [ClusterEvent] =
            (self.stopsServiceFor.map { ClusterEvent.warnings(ofLast: target, for: $0, at: self.timeText) } ?? [])
            + (self.passesBudgetFor.map { ClusterEvent.warnings(ofBudgetOf: target, for: $0, at: self.timeText) } ?? [])
        guard warnings.isEmpty else { return warnings }
        return [
            ClusterEvent(
                apiVersion: "v1", kind: "Pod", namespace: target.key.namespace, name: target.key.name, uid: target.uid,
                reason: self.eviction == nil ? "NodeInterrupted" : "EvictionPlanned",
                note: self.sentence(for: target.tenant) + "; checkpoint by \(self.timeText)", isWarning: true,
                action: "Interrupting")
        ]
    }
}
