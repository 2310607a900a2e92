import KubernetesAPI
import SchedulingModel

/// Reads EventBridge events of EC2 and AWS Health.
///
/// - SeeAlso: "Spot Instance interruption notices", "Rebalance recommendations" and "Monitor state changes" in the EC2
///   User Guide; "Reference: AWS Health events Amazon EventBridge schema" in the AWS Health User Guide.
enum EventBridgeEvent {
    /// Why an event is unreadable: what was found and what was expected.
    struct Problem: Error, Equatable {
        let text: String
    }

    /// The time between the warning and the moment when EC2 stops or terminates the machine.
    private static let warningSeconds: Int64 = 120

    /// One notice per machine. Empty for an event that disrupts no machine, such as a machine start.
    static func notices(in body: String) throws(Problem) -> [CloudNotice] {
        guard let value = JSONTree(parsing: body) else {
            throw Problem(text: "found \(body.utf8.count) bytes that are not JSON, expected an event")
        }
        // An SNS topic between EventBridge and the queue wraps the event.
        if value["Type"]?.string == "Notification", let inner = value["Message"]?.string {
            return try self.event(JSONTree(parsing: inner) ?? .null)
        }
        return try self.event(value)
    }

    private static func event(_ event: JSONTree) throws(Problem) -> [CloudNotice] {
        guard let type = event["detail-type"]?.string, let detail = event["detail"] else {
            throw Problem(text: "found no detail-type and detail, expected an EventBridge event")
        }
        guard let time = event["time"]?.string.flatMap(RFC3339.seconds) else {
            throw Problem(text: "\(type): found time \(event["time"]?.text ?? "nothing"), expected an RFC 3339 time")
        }
        switch type {
        case "EC2 Spot Instance Interruption Warning":
            // Hibernation begins at the time of the warning.
            let lead = detail["instance-action"]?.string == "hibernate" ? 0 : self.warningSeconds
            return [
                CloudNotice(
                    machine: try self.machine(detail, type), kind: .spotInterruption, saidAtSeconds: time,
                    takenAtSeconds: time + lead)
            ]
        // The EC2 User Guide has both names.
        case "EC2 Capacity Reservation Instance Interruption Warning",
            "EC2 Interruptible Capacity Reservation Instance Interruption Warning":
            let end = detail["instance-termination-time"]?.string.flatMap(RFC3339.seconds)
            return [
                CloudNotice(
                    machine: try self.machine(detail, type), kind: .spotInterruption, saidAtSeconds: time,
                    takenAtSeconds: end ?? time + self.warningSeconds)
            ]
        case "EC2 Instance Rebalance Recommendation":
            return [
                CloudNotice(
                    machine: try self.machine(detail, type), kind: .rebalanceRecommendation, saidAtSeconds: time)
            ]
        case "EC2 Instance State-change Notification":
            let machine = try self.machine(detail, type)
            switch detail["state"]?.string {
            case "stopping", "stopped", "shutting-down", "terminated":
                return [CloudNotice(machine: machine, kind: .ended, saidAtSeconds: time, takenAtSeconds: time)]
            case "pending", "running": return []
            default:
                throw Problem(text: "\(type): found state \(detail["state"]?.text ?? "nothing"), expected an EC2 state")
            }
        case "AWS Health Event": return try self.health(detail, type, time)
        default: throw Problem(text: "found detail-type \(type), which Berth does not support")
        }
    }

    private static func machine(_ detail: JSONTree, _ type: String) throws(Problem) -> MachineID {
        guard let id = detail["instance-id"]?.string, !id.isEmpty else {
            throw Problem(text: "\(type): found no instance-id")
        }
        return MachineID(id)
    }

    private static func health(_ detail: JSONTree, _ type: String, _ time: Int64) throws(Problem) -> [CloudNotice] {
        guard let service = detail["service"]?.string, let category = detail["eventTypeCategory"]?.string else {
            throw Problem(text: "\(type): found no service and eventTypeCategory")
        }
        guard service == "EC2", category == "scheduledChange" else { return [] }
        let isWithdrawn = detail["statusCode"]?.string == "closed"
        let start = detail["startTime"]?.string
        let startSeconds = start.flatMap { HTTPDate.seconds($0) ?? RFC3339.seconds($0) }
        if let start, startSeconds == nil {
            throw Problem(text: "\(type): found startTime \(start), expected a time")
        }
        let comesBack = detail["eventTypeCode"]?.string.map(Self.comesBack) ?? false
        // An affected entity is not always an instance. Instance IDs start with `i-`.
        return (detail["affectedEntities"]?.elements ?? []).compactMap { $0["entityValue"]?.string }
            .filter { $0.hasPrefix("i-") }
            .map {
                var notice = CloudNotice(
                    machine: MachineID($0), kind: .scheduledChange, saidAtSeconds: time, takenAtSeconds: startSeconds,
                    comesBack: comesBack)
                notice.isWithdrawn = isWithdrawn
                return notice
            }
    }

    /// Whether a machine survives the change with this code, such as `AWS_EC2_INSTANCE_REBOOT_MAINTENANCE_SCHEDULED`.
    ///
    /// EC2 schedules stops, retirements, reboots, and maintenance of network or power. Words for stops and retirements
    /// take precedence, because their codes may also contain "maintenance".
    private static func comesBack(_ code: String) -> Bool {
        let words = code.split(separator: "_")
        let ends = words.contains { $0.hasPrefix("RETIRE") || $0.hasPrefix("STOP") || $0.hasPrefix("TERMINAT") }
        return !ends && words.contains { $0.hasPrefix("REBOOT") || $0 == "MAINTENANCE" }
    }
}
