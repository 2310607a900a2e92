/// A node taint, which keeps pods away unless they tolerate it.
public struct Taint: Hashable, Sendable {
    public enum Effect: String, Hashable, Sendable {
        case noSchedule = "NoSchedule"
        case preferNoSchedule = "PreferNoSchedule"
        case noExecute = "NoExecute"
    }

    public let key: String
    public let value: String
    public let effect: Effect

    public init(key: String, value: String = "", effect: Effect) {
        self.key = key
        self.value = value
        self.effect = effect
    }

    /// Kubernetes' own taint on a cordoned node. `ClusterImport` adds it if only `spec.unschedulable` is set.
    public static let unschedulable = Taint(key: "node.kubernetes.io/unschedulable", effect: .noSchedule)
    /// The taint of a node whose Ready condition is not True. `ClusterImport` adds it to the model.
    public static let notReady = Taint(key: "node.kubernetes.io/not-ready", effect: .noSchedule)
    /// The key of the taint on a node that has stopped sending heartbeats to the control plane.
    public static let unreachableKey = "node.kubernetes.io/unreachable"

    /// Whether the taint reports the node's state, as opposed to dedicating the node to certain workloads. Berth does
    /// not suggest tolerating such a taint.
    public var isCondition: Bool {
        Self.conditionPrefixes.contains { self.key.hasPrefix($0) }
    }

    /// Key prefixes of the taints that Kubernetes and Berth set, and of the taints that cluster-autoscaler and
    /// Karpenter set before they remove a node.
    private static let conditionPrefixes = [
        "node.kubernetes.io/", "node.cloudprovider.kubernetes.io/", "berth.dev/", "ToBeDeletedByClusterAutoscaler",
        "DeletionCandidateOfClusterAutoscaler", "karpenter.sh/disrupted", "karpenter.sh/disruption",
        Self.statusPrefix,
    ]

    /// cluster-autoscaler copies the taints of a real node into its group's template, and then no longer grows the
    /// group for pods that do not tolerate them. It leaves out the taints whose key has this prefix.
    package static let statusPrefix = "status-taint.cluster-autoscaler.kubernetes.io/"

    /// The keys that earlier releases wrote, with the keys that replace them.
    package static let renamedKeys = [
        "berth.dev/giving-back": Self.statusPrefix + "berth-giving-back",
        "berth.dev/interruption": Self.statusPrefix + "berth-interruption",
    ]

    /// Whether an untolerated taint of this effect keeps a pod off the node.
    public var isHard: Bool {
        switch self.effect {
        case .noSchedule, .noExecute: true
        case .preferNoSchedule: false
        }
    }
}

/// A pod's toleration of taints.
public struct Toleration: Hashable, Sendable {
    public enum Match: Hashable, Sendable {
        /// Any value.
        case exists
        case equal(String)
        case isGreater(than: Int64)
        case isLess(than: Int64)
    }

    /// Nil tolerates every key (only legal with `exists`).
    public let key: String?
    public let match: Match
    /// Nil tolerates every effect.
    public let effect: Taint.Effect?

    public init(key: String?, match: Match = .exists, effect: Taint.Effect? = nil) {
        self.key = key
        self.match = match
        self.effect = effect
    }

    public func tolerates(_ taint: Taint) -> Bool {
        guard self.effect == nil || self.effect == taint.effect else { return false }
        guard self.key == nil || self.key == taint.key else { return false }
        return switch self.match {
        case .exists: true
        case .equal(let value): value == taint.value
        case .isGreater(let bound): Int64(taint.value).map { $0 > bound } ?? false
        case .isLess(let bound): Int64(taint.value).map { $0 < bound } ?? false
        }
    }
}
