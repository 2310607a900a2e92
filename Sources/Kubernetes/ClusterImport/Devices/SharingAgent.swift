package import KubernetesAPI
import SchedulingModel

/// A program on the nodes that shares cards by memory. It serves only the pods that its own scheduler has bound: any other
/// pod fails, starts without a card, or gets the card of another pod.
package enum SharingAgent: String {
    case hami = "HAMi"
    case volcano = "Volcano's vGPU plugin"
    case gpushare = "gpushare"
    case koordinator = "Koordinator"

    /// The default name of its scheduler.
    package var schedulerName: String {
        switch self {
        case .hami: "hami-scheduler"
        case .volcano: "volcano"
        case .gpushare: "default-scheduler"
        case .koordinator: "koord-scheduler"
        }
    }

    /// The agent without which a pod with these resources gets no card; nil if it needs none.
    init?(serving demand: DeviceDemand) {
        let asksKoordinator: Bool = demand.amounts.entries.contains { $0.name.rawValue.hasPrefix("koordinator.sh/gpu") }
        // A fraction without a resource is only an annotation, and has a warning of its own.
        let part: DeviceRequest? = demand.requests.first { $0.kind == .fraction && demand.amounts[$0.resource] > 0 }
        switch part?.resource {
        case _ where asksKoordinator: self = .koordinator
        case DevicePoolReader.volcanoNumber?: self = .volcano
        case DevicePoolReader.gpushareMemory?: self = .gpushare
        case _?: self = .hami
        case nil: return nil
        }
    }

    /// Why Berth does not bind a pod that needs the agent.
    func problem(ofScheduler name: String, gate: String) -> Problem {
        .error(
            "spec.schedulerName",
            found: "\(name), whose pods get no card from \(self.rawValue)",
            expected: "\(self.schedulerName), listed in schedulerNames, and the gate \(gate)")
    }

    package static func isHAMi(on node: ManifestObject) -> Bool {
        node.value["metadata"]?["annotations"]?[DevicePoolReader.hamiRegister] != nil
    }

    /// Whether a scheduler's error only says that HAMi binds another pod to the node. It binds one at a time, and its lock
    /// expires after five minutes.
    package static func isNodeLock(_ message: String) -> Bool {
        message.contains(" has been locked within ") || message.contains("node lock contention")
    }
}
