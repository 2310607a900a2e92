import SchedulingModel

/// The writes of Berth's taints: one at a time for each node.
struct TaintWrites: Sendable {
    private var calls: [NodeName: RetryState] = [:]

    var deadlines: [Instant] { self.calls.values.compactMap(\.deadline) }

    func isWriting(on node: NodeName) -> Bool { self.calls[node]?.busy != nil }

    /// Requests that the taint is added or removed. Does nothing while another write to the node is in progress or has
    /// just ended.
    mutating func write(_ taint: Taint, on node: NodeName, isPresent: Bool, _ outbox: inout Outbox, _ now: Instant) {
        guard self.calls[node]?.isFree(now) ?? true else { return }
        self.calls[node, default: RetryState()].begin(outbox.ask(.taint(node, taint, isPresent: isPresent), now))
    }

    mutating func finish(on node: NodeName, _ result: PoolResult, _ outbox: inout Outbox, _ now: Instant) {
        guard var call = self.calls[node] else { return }
        if case .succeeded = result { call = RetryState() }
        // Wait even after a success, so that the watch can show the change before the write is repeated.
        call.fail(retryAtMillis: now + outbox.waitMillis(after: call.failures))
        self.calls[node] = call
    }

    mutating func nodeRemoved(_ node: NodeName) { self.calls[node] = nil }
}
