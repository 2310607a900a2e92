/// Capacity that is kept for a waiting workload until the pods that use it have ended. No pod is evicted for it.
///
/// A reservation covers all that the workload needs to start, so two reservations cannot wait for each other.
package struct Reservation: Hashable, Sendable {
    package enum Cause: String, Hashable, Sendable {
        /// The workload has waited for `QueuePolicy.reserveAfterSeconds`.
        case longWait = "LongWait"
        /// The workload may not preempt. The reservation holds only against lower priorities.
        case priority = "Priority"
        /// Other pods are being moved for the workload.
        case moves = "Moves"
    }

    /// The top-level group. Nil for a single pod.
    package var group: PodGroupKey?
    package var cause: Cause
    /// The node of each waiting pod. The final devices are chosen only when the capacity is free.
    package var places: [Assignment]
    /// The pods on these nodes that must end or be preempted first, sorted.
    package var awaitedPods: [PodKey]
    /// Pods that this plan places on the reserved capacity, because they end in time or can be preempted.
    package var borrowers: [PodKey] = []
    /// The last stated end of an awaited pod, in seconds since 1970. A pod that ends by then delays nothing. Nil if no
    /// awaited pod states its run time.
    package var lendsUntilSeconds: Int64?

    package init(group: PodGroupKey?, cause: Cause, places: [Assignment], awaitedPods: [PodKey]) {
        self.group = group
        self.cause = cause
        self.places = places
        self.awaitedPods = awaitedPods
    }

    /// Sorted, each once.
    package var nodes: [NodeName] { Set(self.places.map(\.node)).sorted() }
}
