import ControlLoop
import KubernetesAPI
import SchedulingModel

extension CheckpointMark {
    /// The value of the annotation.
    var timeText: String { self.byMillis.map(Timestamp.text) ?? "unknown" }

    func events(for target: PodTarget) -> [ClusterEvent] {
        if let holder = self.stopsServiceFor {
            return ClusterEvent.warnings(ofLast: target, for: holder, at: self.timeText)
        }
        return [
            ClusterEvent(
                apiVersion: "v1", kind: "Pod", namespace: target.key.namespace, name: target.key.name, uid: target.uid,
                reason: self.eviction == nil ? "NodeInterrupted" : "EvictionPlanned",
                note: self.sentence(for: target.tenant) + "; checkpoint by \(self.timeText)", isWarning: true,
                action: "Interrupting")
        ]
    }
}
