/// Capacity that is kept for a workload that cannot use it yet.
///
/// The workload waits for the pods that use the capacity to end, or its own pods do not exist yet (see `StandIn`). A
/// reservation for waiting pods covers all that they need to start, so two reservations cannot wait for each other.
package struct Reservation: Hashable, Sendable {
    package enum Cause: String, Hashable, Sendable {
        /// The workload has preempted pods, or waits only for terminating ones.
        case preemption = "Preemption"
        /// The gang has lost members, or Berth has restarted it.
        case lostMember = "LostMember"
        /// The gang's controller creates the other members only after the leader has a node.
        case leaderFirst = "LeaderFirst"
        /// Berth has promised the capacity to Kueue.
        case admitted = "Admitted"
        /// A purchase has planned the workload on these nodes, and its other nodes or its pods have yet to come.
        case newNodes = "NewNodes"
        /// Other pods are being moved for the gang.
        case moves = "Moves"
        /// Berth has moved a pod of the workload, and expects its successor.
        case moved = "Moved"
        /// Kueue has deleted the pods of a workload with a reservation, and will create them again.
        case requeued = "Requeued"
        /// The running gang has asked for spares.
        case spare = "Spare"
        /// The workload has waited for `QueuePolicy.reserveAfterSeconds`.
        case longWait = "LongWait"
        /// The workload may not preempt. The reservation holds only against lower priorities.
        case priority = "Priority"

        /// Whether Berth evicts the pods that the workload waits for.
        package var isBeingCleared: Bool { self == .preemption || self == .moves }

        /// Continues "reserved for ml/trainer, which".
        package var explanation: String {
            switch self {
            case .preemption: "waits for pods to terminate"
            case .lostMember: "has lost a member"
            case .leaderFirst: "waits for its controller to create its other pods"
            case .admitted: "waits for Kueue to start its pods"
            case .newNodes: "is about to start on new nodes"
            case .moves: "waits for other pods to move"
            case .moved: "has a pod that Berth is moving there"
            case .requeued: "waits for Kueue to admit it again"
            case .spare: "keeps it as a spare"
            case .longWait: "has waited too long"
            case .priority: "has a higher priority"
            }
        }
    }

    /// The top-level group. Nil for a single pod.
    package var group: PodGroupKey?
    package var cause: Cause
    /// The node of each waiting pod. The final devices are chosen only when the capacity is free.
    package var places: [Assignment]
    /// The pods on these nodes that must end or be preempted first, sorted.
    package var awaitedPods: [PodKey]
    /// The awaited pods that this plan preempts. See `Preemption.disruptions`.
    package var disruptions: [Disruption] = []
    /// Pods that this plan places on the reserved capacity, because they end in time, can be preempted, or resume.
    package var borrowers: [PodKey] = []
    /// Awaited pods whose loan has ended, and that Berth may evict now. Empty while the
    /// workload also waits for other pods that it cannot preempt.
    package var lateBorrowers: [PodKey] = []
    /// The last stated end of an awaited pod, in seconds since 1970. A pod that ends by then delays nothing. Nil if no
    /// awaited pod states its run time.
    package var lendsUntilSeconds: Int64?
    /// What the pods of `places` stand in for; nil if they exist.
    package var standIn: StandIn?

    package init(group: PodGroupKey?, cause: Cause, places: [Assignment], awaitedPods: [PodKey]) {
        self.group = group
        self.cause = cause
        self.places = places
        self.awaitedPods = awaitedPods
    }

    init(_ preemption: Preemption) {
        self.init(
            group: preemption.group, cause: .preemption, places: preemption.reservations,
            awaitedPods: preemption.victims)
        self.disruptions = preemption.disruptions
    }

    /// `namespace/name` of the gang, controller or pod.
    package var name: String {
        self.standIn?.workload.description ?? self.group?.description ?? self.places.first?.pod.description ?? ""
    }

    /// Sorted, each once.
    package var nodes: [NodeName] { Set(self.places.map(\.node)).sorted() }
}
