public import SchedulingModel

/// Identifies one action of one control loop. An ID is unique within that loop only, and is never reused.
public struct ActionID: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let rawValue: UInt64

    public init(rawValue: UInt64) { self.rawValue = rawValue }

    public var description: String { "action \(self.rawValue)" }

    public static func < (lhs: Self, rhs: Self) -> Bool { lhs.rawValue < rhs.rawValue }
}

/// An API call about a pod. The caller performs it and reports the result with `Event.finished`. Actions may be
/// performed in any order and concurrently.
public struct Action: Hashable, Sendable {
    public enum Kind: Hashable, Sendable {
        /// One patch that removes Berth's scheduling gate and pins the pod by `matchFields: metadata.name`.
        /// Precondition: the pod's UID and `resourceVersion`.
        case release(PodTarget, Assignment)
        /// Binds the pod to its node, with the pod's UID as precondition. If the pod is already bound to this node, the
        /// action has succeeded.
        case bind(PodTarget, Assignment)
        /// An eviction through the Eviction API, so that PodDisruptionBudgets apply. Precondition: UID.
        case evict(PodTarget, EvictionReason)
        /// Writes or removes `status.nominatedNodeName`: the node whose capacity is reserved for the pod. Precondition:
        /// UID.
        case nominate(PodTarget, NodeName?)
        /// Reads the pod from the API server itself, not from a cache; answered with `.found` or `.notFound`.
        case read(PodTarget)
    }

    public let id: ActionID
    public let kind: Kind
    /// True for the actions of `Output.evictionTrials`, which change nothing.
    package internal(set) var isDryRun = false
    /// Whether an eviction is carried out by suspending the pod's Job, which the caller then resumes.
    package internal(set) var suspendsJob = false
    /// Whether the pod is deleted if a disruption budget refuses its eviction.
    package internal(set) var passesBudget: Bool = false

    public init(id: ActionID, kind: Kind) {
        self.id = id
        self.kind = kind
    }

    public var target: PodTarget {
        switch self.kind {
        case .release(let target, _), .bind(let target, _), .evict(let target, _),
            .nominate(let target, _), .read(let target):
            target
        }
    }
}

/// The pod that an action is about. A new pod with the same name has another UID and is another target.
public struct PodTarget: Hashable, Sendable {
    public var key: PodKey
    public var uid: String
    public var version: UInt64

    public init(key: PodKey, uid: String, version: UInt64) {
        self.key = key
        self.uid = uid
        self.version = version
    }
}

public enum ActionResult: Hashable, Sendable {
    case succeeded
    /// The precondition did not hold, or the pod is bound to another node.
    case conflict
    case notFound
    /// The server refused the request (invalid, forbidden, budget exhausted). The same request would be refused again.
    case rejected(String)
    /// The action was not performed, and a retry may succeed (throttled, overloaded, connection refused).
    case unavailable
    /// The reply was lost: the action may have been performed, or may still be.
    case unknown
    /// The answer to `.read`.
    case found(ObservedPod)
}
