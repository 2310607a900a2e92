/// Whether a take-back could stop a pod when Berth placed it. The pod's status keeps the answer, where no tenant can edit it.
package enum StartTerms: String, Hashable, Sendable {
    /// The pod waits, kube-scheduler has placed it, or it started without guarantees.
    case unrecorded = "Unrecorded"
    case stoppable = "Stoppable"
    /// A limit was to end the pod's job within an hour.
    case brief = "Brief"
    case protected = "Protected"
}
