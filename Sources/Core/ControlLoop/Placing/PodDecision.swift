import SchedulingModel

/// A decision to place or evict a pod, and the state of its API calls.
///
/// Every later plan treats the decision as carried out, until the watch shows its result, or until a read shows that it
/// did not happen and no earlier call can still arrive.
struct PodDecision: Hashable {
    enum Kind: Hashable {
        /// The pod is to be released to a node, or bound to it.
        case place(Assignment)
        case evict(EvictionReason)
        /// Nothing is left to do: the pod no longer exists on the API server, and the watch will show that.
        case gone
    }

    let kind: Kind
    var call = RetryState()
    /// Whether the result of the action is unknown. The next step is then to read the pod from the API server.
    var isInDoubt = false
    /// See `Action.passesBudget`.
    var passesBudget: Bool = false
    /// Whether the API server has rejected the action. The action is not retried, and the decision ends once no earlier
    /// call can still arrive.
    var isRefused = false
    /// Until when a call whose reply was lost may still arrive.
    var mayArriveUntil = Instant.min

    /// Whether an earlier call may have taken effect: its reply was lost, or this replica has stepped down since.
    var isUnanswered: Bool { self.mayArriveUntil > .min }

    /// Nil unless the pod is to be placed.
    var assignment: Assignment? { if case .place(let assignment) = self.kind { assignment } else { nil } }
}
