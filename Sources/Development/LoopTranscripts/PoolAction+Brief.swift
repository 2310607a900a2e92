package import ControlLoop
import SchedulingModel

extension PoolAction.Kind {
    /// The action as a transcript shows it.
    package var brief: String {
        func text(_ claim: LaunchClaim) -> String {
            let machines = claim.machines.map { "\($0.id) \($0.phase)" }.joined(separator: ", ")
            return "\(claim.token) \(claim.count) in \(claim.offering.zone) \(claim.phase) [\(machines)]"
        }
        return switch self {
        case .record(let claim): "record \(text(claim))"
        case .launch(let claim): "launch \(text(claim))"
        case .forget(let claim): "forget \(claim.token)"
        case .delete(_, let machines): "delete \(machines.map(\.rawValue).joined(separator: " "))"
        case .list(let pool): "list \(pool)"
        case .taint(let node, let taint, let isPresent): "\(isPresent ? "taint" : "untaint") \(node) \(taint.shortKey)"
        case .mark(let target, let mark): "mark \(target.key.name) by \(mark.byMillis.map(String.init) ?? "?")"
        }
    }
}

extension Taint {
    /// The key without the long prefix that hides Berth's taints from cluster-autoscaler.
    var shortKey: String { Self.renamedKeys.first { $0.value == self.key }?.key ?? self.key }
}
