package import KubernetesAPI
import SchedulingModel

/// Says what a member does when another member of its gang is lost. Nil if its owner starts it again at no cost, or if
/// the owner belongs to another project.
typealias PeerRule = @Sendable (OwnedPod) -> PeerAnswer?

enum PeerAnswer: Equatable {
    /// The member does not depend on its peers.
    case goesOn
    /// The member's containers exit. Its owner fails once that has happened so often to all its present pods together.
    case exits(limit: Int)
    /// The member's pod fails, and its owner allows only so many such failures. It allows more evictions.
    case failsUnlessEvicted(retries: Int)

    private static let rules: [PeerRule] = Integration.all.compactMap(\.peers)

    init?(of pod: Pod, _ objects: ObjectDirectory) {
        guard let owned = OwnedPod(pod, objects), let answer = Self.rules.compactMap({ $0(owned) }).first else {
            return nil
        }
        self = answer
    }
}

extension StopCost.PeerLoss {
    /// What the loss of one member means for the others, by the restarts that their owners have left.
    ///
    /// - Parameter mayBeShards: Whether the members may be independent. They then count as peers only after all have
    ///   restarted, or if their eviction costs neither work nor a retry.
    init(among members: [TrackedPod], mayBeShards: @autoclosure () -> Bool) {
        self = .restarts
        for pods in Dictionary(grouping: members, by: \.state?.controllerName).values {
            let exitsLeft: [Int] = pods.compactMap {
                if case .failsUnlessEvicted(let left)? = $0.peerAnswer { left } else { nil }
            }
            if let retries = exitsLeft.min(), self == .restarts, members.count > 1,
                retries < 2 * pods.count - 1, pods[0].state?.stopCost.ownCause.kind == .resumes || !mayBeShards()
            {
                self = .spendsLastRestarts
            }
            let limits: [Int] = pods.compactMap { if case .exits(let limit)? = $0.peerAnswer { limit } else { nil } }
            guard let limit = limits.min() else { continue }
            let peerCount: Int = min(pods.count, members.count - 1)
            let counts: [Int] = pods.map { $0.object?.containerRestartCount ?? 0 }
            let left: Int = max(0, limit - 1 - counts.reduce(0, +))
            guard peerCount > 0, left < peerCount + pods.count,
                counts.count(where: { $0 > 0 }) >= peerCount || !mayBeShards()
            else { continue }
            if self != .failsOwner { self = left < peerCount ? .failsOwner : .spendsLastRestarts }
        }
    }
}

extension ManifestObject {
    /// How often the containers of a pod have restarted.
    package var containerRestartCount: Int {
        ["initContainerStatuses", "containerStatuses"].compactMap { self.value["status"]?[$0] }.flatMap(\.elements)
            .reduce(0) { $0 + Int(UInt16(clamping: $1["restartCount"]?.integer ?? 0)) }
    }
}
