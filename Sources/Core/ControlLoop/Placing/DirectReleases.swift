import SchedulingModel

/// Decides which single pods are released without a nomination.
///
/// A nomination only keeps out the pods that kube-scheduler places itself, the *rivals*. If all accelerator pods have
/// the gate, it costs a write and protects from nothing. Berth learns from the watch whether that is so.
struct DirectReleases: Sendable {
    /// The pods that were placed since the last rival.
    private var unrivalledCount = 0
    private var quietFrom = Instant.min
    /// Pods whose first call has not been made, oldest first.
    private var waiting: ArraySlice<PodKey> = []
    /// Pods whose first call may still be open.
    private var started: [PodKey] = []

    /// So many pods in a row must meet no rival, and so much time must pass after one.
    private static let leastCount = 20
    private static let quietMillis: Int64 = 3_600_000
    /// The most open calls. The rest of a burst waits here, so that it can still be nominated if a rival appears.
    private static let callLimit = 32

    /// Notes a rival that requests devices, or was bound to a node that has some.
    ///
    /// - Parameters:
    ///   - known: The pod as it was seen last; nil if it is new.
    ///   - isFirstList: Whether no cycle has run yet, so that a bound pod may be old.
    mutating func podChanged(
        _ pod: ObservedPod, known: ObservedPod?, isFirstList: Bool, among nodes: [NodeName: NodeState], _ now: Instant
    ) {
        let isOld: Bool = known == nil && isFirstList && pod.state.node != nil
        guard !isOld, known?.state.node == nil, pod.isRival, !pod.state.isDaemonOrStaticPod else { return }
        let node: NodeState? = pod.state.node.flatMap { nodes[$0] }
        if pod.state.usesDevices || node.map({ !$0.devicePools.isEmpty || $0.claimableDevices != nil }) == true {
            (self.unrivalledCount, self.quietFrom) = (0, now + Self.quietMillis)
        }
    }

    func areSafe(_ now: Instant) -> Bool { self.unrivalledCount > Self.leastCount && now >= self.quietFrom }

    /// Counts a placement. Returns whether its first call is left to `takeNext`.
    mutating func admit(_ pod: ObservedPod, _ now: Instant) -> Bool {
        let state = pod.state
        guard pod.mechanism == .gate, state.group == nil, state.usesDevices, state.nominatedNode == nil else {
            return false
        }
        self.unrivalledCount += 1
        guard self.areSafe(now) else { return false }
        self.waiting.append(state.key)
        return true
    }

    /// The next pod whose first call may be made.
    mutating func takeNext(_ decisions: PodDecisions) -> PodKey? {
        guard !self.waiting.isEmpty else { return nil }
        if self.started.count == Self.callLimit { self.started.removeAll { decisions[$0]?.call.busy == nil } }
        guard self.started.count < Self.callLimit, let next = self.waiting.popFirst() else { return nil }
        self.started.append(next)
        return next
    }
}
