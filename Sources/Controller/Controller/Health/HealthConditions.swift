import ClusterImport
import KubernetesAPI
import LoopImport
import PlanReport
import SchedulingModel

/// A condition by which Berth reports trouble on a pod that has a node. It is `False` while the trouble lasts.
struct HealthCondition: Hashable, Sendable {
    enum Kind: Hashable, Comparable, Sendable, CaseIterable {
        case gangHealthy
        case working

        var type: String {
            switch self {
            case .gangHealthy: ManifestObject.gangHealthyCondition
            case .working: ManifestObject.workingCondition
            }
        }

        fileprivate var recovery: String {
            switch self {
            case .gangHealthy: "no broken node affects the gang"
            case .working: "the pod's GPUs no longer count as idle"
            }
        }
    }

    struct Key: Hashable, Sendable {
        var pod: PodKey
        var kind: Kind
    }

    var key: Key
    var uid: String
    /// Nil if the trouble is over.
    var reason: String?
    var message: String
    var lostMember: ImpairedGang.Member?

    func patch(since timestamp: String) -> JSONTree {
        let condition: JSONTree = [
            "type": .string(self.key.kind.type), "status": self.reason == nil ? "True" : "False",
            "reason": .string(self.reason ?? "Recovered"), "message": .string(self.message),
            "lastTransitionTime": .string(timestamp),
        ]
        var metadata: JSONTree = ["uid": .string(self.uid)]
        if self.key.kind == .gangHealthy {
            // A patch of a pod's status may change annotations too, so both change at once.
            let lost = self.lostMember.map { JSONTree.string("\($0.pod.name)/\($0.node)") }
            metadata["annotations"] = .object([.init(ObservedPodReader.lostMemberAnnotation, lost ?? .null)])
        }
        return ["metadata": metadata, "status": ["conditions": [condition]]]
    }
}

/// Decides which `HealthCondition`s to write. Each is written when it changes.
struct HealthConditions {
    private var written: [HealthCondition.Key: HealthCondition] = [:]

    /// The most members of one gang that get a condition.
    private static let memberLimit = 64

    /// The conditions to write now. The call records them as written; call `forget` if a write fails.
    ///
    /// - Parameter flagged: The conditions that are `False` in the cluster.
    mutating func due(
        _ report: PlanReport, flagged: Set<HealthCondition.Key>, _ cache: ClusterCache
    ) -> [HealthCondition] {
        var wanted: [HealthCondition.Key: HealthCondition] = [:]
        func want(_ key: HealthCondition.Key, _ trouble: WorkloadTrouble?) {
            // A write to a pod without a node could delay its release.
            guard let pod = cache.pod(key.pod), pod.value["spec"]?["nodeName"] != nil else { return }
            wanted[key] = HealthCondition(
                key: key, uid: pod.uid, reason: trouble?.reason, message: trouble?.note ?? key.kind.recovery,
                lostMember: trouble?.lostMember)
        }
        for key in flagged.union(self.written.filter { $0.value.reason != nil }.keys) {
            want(key, nil)
        }
        for trouble in report.troubles {
            for pod in trouble.pods.prefix(Self.memberLimit) {
                want(HealthCondition.Key(pod: pod, kind: trouble.kind), trouble)
            }
        }
        let known = exchange(&self.written, with: wanted)
        return wanted.values.filter { known[$0.key] != $0 }
            .sorted { ($0.key.pod, $0.key.kind) < ($1.key.pod, $1.key.kind) }
    }

    mutating func forget(_ condition: HealthCondition) { self.written[condition.key] = nil }
}
