/// One waiting workload: its place in the queue, and when it is expected to start.
package struct QueueEntry: Hashable, Sendable {
    /// The top-level group. Nil for a single pod.
    package var group: PodGroupKey?
    /// The waiting pods, sorted; at least one.
    package var pods: [PodKey]
    package var owner: String
    package var priority: Int32
    /// The devices that the waiting pods request together.
    package var deviceCount: Int
    /// Seconds since 1970. Nil for a workload that has not been submitted.
    package var waitingSinceSeconds: Int64?
    /// 1 for the first of the workloads that can use the same nodes. Nil if the workload does not wait for its turn,
    /// for example because it fits on no node.
    package var position: Int?
    /// The nearest workloads ahead, as positions in `Plan.queue`, in order; at most `listedAheadLimit`.
    package var ahead: [Int] = []
    package var start: ExpectedStart
    /// The time before which about half of such workloads start, in seconds since 1970. Nil if `start` is unknown.
    package var likelySeconds: Int64?
    /// The running or waiting pod whose end the workload waits for last. Nil if no one pod decides that.
    package var awaitedPod: PodKey?
    /// Whether the workload would reserve nodes by now if Berth placed it.
    package var cannotReserve = false

    package static let listedAheadLimit = 3

    package init(
        group: PodGroupKey?, pods: [PodKey], owner: String, priority: Int32, deviceCount: Int,
        waitingSinceSeconds: Int64?, start: ExpectedStart
    ) {
        self.group = group
        self.pods = pods
        self.owner = owner
        self.priority = priority
        self.deviceCount = deviceCount
        self.waitingSinceSeconds = waitingSinceSeconds
        self.start = start
    }

    /// `namespace/name` of the gang or pod.
    package var name: String { self.group?.description ?? self.pods.first?.description ?? "" }
}

/// When a waiting workload will start. Times are seconds since 1970.
package enum ExpectedStart: Hashable, Sendable {
    package enum Obstacle: String, Hashable, Sendable {
        /// The workload would not fit even on empty nodes, or something other than capacity is missing.
        case doesNotFit = "DoesNotFit"
        /// The capacity that it needs belongs to pods that do not end by themselves.
        case heldForGood = "HeldForGood"
        /// It may not borrow, and starts when other work of its owner ends.
        case awaitsOwnShare = "AwaitsOwnShare"
        /// It may not borrow, and is larger than its owner's share.
        case exceedsShare = "ExceedsShare"
        /// It needs new nodes, which a limit on spending or on a pool's size forbids for now.
        case limitReached = "LimitReached"
        /// It starts when a new node is ready.
        case awaitsNewNode = "AwaitsNewNode"
        /// It starts when the pods that are terminating are gone.
        case awaitsTermination = "AwaitsTermination"
        /// Other pods are in its way, but not by their devices: as by an affinity, a port or their CPU.
        case notShortOfDevices = "NotShortOfGPUs"
        /// No running pod has a start time or a stated run time.
        case noRunTimes = "NoRunTimes"
    }

    /// Enforced limits free its reserved nodes by then. Only a higher priority or a failure can delay it.
    case latest(seconds: Int64)
    /// About four in five workloads start within their range.
    case estimate(earliestSeconds: Int64, latestSeconds: Int64)
    case unknown(Obstacle)
}
