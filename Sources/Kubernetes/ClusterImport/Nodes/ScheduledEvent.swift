import KubernetesAPI
import SchedulingModel

/// Reads the node conditions by which agents announce that the cloud will preempt, terminate or restart the machine.
enum ScheduledEvent {
    /// Azure's scheduled events that terminate all pods on the node. `Freeze` is not included, because it only pauses
    /// the machine for a few seconds.
    private static let takingKinds = ["Preempt", "Terminate", "Redeploy", "Reboot"]

    /// The taint that represents the announced event; nil if there is no event. Of several events, the earliest is
    /// used.
    static func taint(of conditions: [Condition]) -> Taint? {
        let found = conditions.compactMap(Self.taint)
        return found.min { ($0.scheduledEvent?.atSeconds ?? .max) < ($1.scheduledEvent?.atSeconds ?? .max) }
    }

    private static func taint(of condition: Condition) -> Taint? {
        if condition.type == "Ready" {
            // The kubelet noticed that the machine is shutting down.
            let isShuttingDown = condition.status != "True" && condition.message == "node is shutting down"
            return isShuttingDown ? .scheduledEvent("Shutdown", atSeconds: nil) : nil
        }
        guard condition.status == "True" else { return nil }
        // The node problem detector of AKS uses the condition `VMEventScheduled` with a message such as `Preempt
        // Scheduled: Mon, 02 Mar 2026 19:01:45 GMT`. Other agents have one condition for each event, such as
        // `PreemptScheduled`.
        let message = condition.message ?? ""
        let kind = Self.takingKinds.first { kind in
            condition.type == "\(kind)Scheduled"
                || condition.type == "VMEventScheduled" && message.hasPrefix("\(kind) Scheduled")
        }
        guard let kind else { return nil }
        let time = message.firstRange(of: "Scheduled: ").map { String(message[$0.upperBound...]) }
        return .scheduledEvent(kind, atSeconds: time.flatMap { HTTPDate.seconds($0) ?? RFC3339.seconds($0) })
    }
}
