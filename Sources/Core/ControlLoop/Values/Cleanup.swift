package import SchedulingModel

/// An API call about a pod that neither places nor evicts it. Repeating it is safe.
///
/// 1. Wait until no other call about the pod is in progress.
/// 2. Perform it if `ControlLoop.needs(_:)` is still true.
/// 3. Call `ControlLoop.finish(_:atMillis:)`, whatever the result was.
package struct Cleanup: Hashable, Sendable {
    package enum Kind: Hashable, Sendable {
        /// Takes the pod off the ResourceClaims that Berth allocated for it, and deallocates those that no other pod
        /// has reserved, as kube-scheduler does. Such allocations remain if a binding was refused, or if a process
        /// ended before the binding.
        case freeClaims
        /// Removes Berth's gate without pinning the pod, so that kube-scheduler places it. For a pod of another
        /// scheduler, and for one that holds up the released members of its PodGroup.
        case ungate
        /// The same for a pod of `Plan.leftToScheduler`, with its gang.
        case leaveClaims(of: PodGroupKey?)
        /// The same for a pod of `Handovers`, with the autoscaler's name.
        case handOver(to: String)
        /// See `DeletionCosts`.
        case setDeletionCost(Int32)
        /// Adds or removes Berth's `karpenter.sh/do-not-disrupt`. See `ClusterView.podsToProtect`.
        case setProtection(Bool)
    }

    package let id: ActionID
    package let kind: Kind
    package let target: PodTarget
}

extension Cleanup {
    /// A cleanup, and the pod as the survey saw it. Any change of the pod ends the need until the next survey.
    struct Need: Equatable, Sendable {
        var kind: Cleanup.Kind
        var pod: ObservedPod
        /// The released pod that waits for this one's gate.
        var heldUp: PodKey?
    }
}
