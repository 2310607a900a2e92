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
        // The node problem detector of AKS names the event in the message: `Preempt Scheduled: Mon, 02 Mar 2026
        // 19:01:45 GMT. …`, and later `Preempt Started`. Other agents have one condition for each event, such as
        // `PreemptScheduled`.
        let message = condition.message ?? ""
        if message.hasPrefix("SpotRebalanceRecommendation") { return nil }
        let isOfAKS: Bool = ["VMEventScheduled", "PreemptionScheduled"].contains(condition.type)
        let kind = Self.takingKinds.first { kind in
            condition.type == "\(kind)Scheduled"
                || isOfAKS && (message.hasPrefix("\(kind) Scheduled") || message.hasPrefix("\(kind) Started"))
        }
        return kind.map { .scheduledEvent($0, atSeconds: Self.seconds(in: message)) }
    }

    /// The time after `Scheduled: `, in seconds since 1970. Any text may follow it.
    private static func seconds(in message: String) -> Int64? {
        guard let mark = message.firstRange(of: "Scheduled: ") else { return nil }
        let rest: Substring = message[mark.upperBound...]
        let word: Substring = rest.prefix { !$0.isWhitespace }
        return RFC3339.seconds(String(word.last?.isPunctuation == true ? word.dropLast() : word))
            ?? rest.firstRange(of: "GMT").flatMap { HTTPDate.seconds(String(rest[..<$0.upperBound])) }
    }
}
