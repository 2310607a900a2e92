import Synchronization

/// Whether this process may currently act as the leader. A client created by `fenced(by:)` checks it before every
/// attempt of a write.
///
/// The fence stays open until a time on the monotonic clock, which each renewal of the lease extends. If a renewal
/// hangs, the fence therefore closes without any further action.
public final class LeadershipFence: Sendable {
    private let closing = Mutex<ContinuousClock.Instant?>(nil)

    public init() {}

    public var isOpen: Bool { self.remaining != nil }

    /// How long the fence stays open without another renewal. Nil if it is closed.
    public var remaining: Duration? {
        guard let closing = self.closing.withLock({ $0 }) else { return nil }
        let left = closing - ContinuousClock.now
        return left > .zero ? left : nil
    }

    /// Returns when the fence is closed or the task is cancelled.
    public func waitUntilClosed() async {
        while !Task.isCancelled, let left = self.remaining { try? await Task.sleep(for: left) }
    }

    func keepOpen(until moment: ContinuousClock.Instant) { self.closing.withLock { $0 = moment } }

    func close() { self.closing.withLock { $0 = nil } }
}
