import SchedulingModel

/// Decides when to write the pending reason on a pod or pod group, so that users see the reason soon and the API server
/// is not flooded.
///
/// The first report comes after two seconds. This avoids reports for a gang whose pods are still being created, and for
/// a pod whose capacity is about to become free. Later reports back off, because a plan's figures change with every pod
/// that starts or ends: each wait is as long as the object had been pending at the previous report, up to a minute. A
/// report that promises a start once other pods have terminated is withdrawn without that wait. All times are in
/// milliseconds on the same clock.
struct StatusPace {
    private struct Reported: Hashable {
        var reason: ReasonCode
        var fix: Fix?
        var newNode: OfferingKey?
        var startingNode: NodeName?
        var unserved: UnservedPod?
        var position: Int?
        var reservedNode: NodeName?
        var start: ExpectedStart?
        var idleHolder: PodKey?
        var launchFailure: String?
        var otherAutoscaler: String?

        var promisesStart: Bool { if case .waitForTermination? = self.fix { true } else { false } }
    }

    /// A report is large, and a backlog has many thousands.
    private final class ReportedBox: Sendable {
        let value: Reported

        init(_ value: Reported) { self.value = value }
    }

    private struct Wait {
        let sinceMillis: Int64
        var dueMillis: Int64
        /// The last pass in which the object was pending.
        var pass = 0
        var box: ReportedBox?

        var reported: Reported? { self.box?.value }
    }

    private static let firstMillis: Int64 = 2000
    private static let longestMillis: Int64 = 60_000

    /// The state of each pending object, by UID.
    private var waits: [String: Wait] = [:]
    private var pass = 0
    /// When the next delayed report is due; nil if no report is waiting.
    private(set) var nextMillis: Int64?

    /// How many more objects may be reported in this pass. The others stay due.
    var reportsLeft = Int.max

    /// Begins a pass over the pending objects of a plan. Objects that are not passed to `isDue` before `end` are no
    /// longer pending.
    mutating func begin() {
        self.pass += 1
        self.nextMillis = nil
    }

    /// Whether to write the pending reason on the object now. If so, the reason counts as reported.
    ///
    /// - Parameters:
    ///   - newNode: The offering that is being bought for the pod.
    ///   - startingNode: The node that was bought for the pod and has joined, but is not ready yet.
    ///   - unserved: Why no node is bought for the pod.
    ///   - position: The pod's position in the queue.
    ///   - idleHolder: The first pod that holds idle GPUs in the pod's way.
    ///   - otherAutoscaler: Whether another autoscaler is asked for the pod's node, in words.
    ///   - start: The pod's expected start, and the time of the plan that says so.
    mutating func isDue(
        _ uid: String, _ pending: PendingPod, newNode: OfferingKey? = nil, startingNode: NodeName? = nil,
        unserved: UnservedPod? = nil, position: Int? = nil, reservedNode: NodeName? = nil, idleHolder: PodKey? = nil,
        launchFailure: String? = nil, otherAutoscaler: String? = nil,
        start: (expected: ExpectedStart, atSeconds: Int64)? = nil, at now: Int64
    ) -> Bool {
        var reported = Reported(
            reason: pending.reason, fix: pending.fix, newNode: newNode, startingNode: startingNode, unserved: unserved,
            position: position, reservedNode: reservedNode, idleHolder: idleHolder, launchFailure: launchFailure,
            otherAutoscaler: otherAutoscaler)
        var wait = self.waits[uid] ?? Wait(sinceMillis: now, dueMillis: now + Self.firstMillis)
        wait.pass = self.pass
        if wait.reported?.promisesStart == true, !reported.promisesStart {
            wait.dueMillis = min(wait.dueMillis, now + Self.firstMillis)
        }
        reported.start = start?.expected
        // Each plan estimates a little differently, so an estimate is only replaced when it has passed.
        if let start, case .estimate = start.expected, case .estimate(_, let end)? = wait.reported?.start,
            end >= start.atSeconds
        {
            reported.start = wait.reported?.start
        }
        if let position, let last = wait.reported?.position, Self.isNear(position, last) { reported.position = last }
        // A reservation is news, and it may be over before the next report is due.
        if let last = wait.reported, (last.reservedNode == nil) != (reservedNode == nil) {
            wait.dueMillis = min(wait.dueMillis, now + Self.firstMillis)
        }
        let isDue = wait.reported != reported && wait.dueMillis <= now && self.reportsLeft > 0
        if isDue {
            self.reportsLeft -= 1
            reported.position = position
            wait.box = ReportedBox(reported)
            wait.dueMillis = now + min(max(Self.firstMillis, now - wait.sinceMillis), Self.longestMillis)
        } else if wait.reported != reported {
            self.nextMillis = min(self.nextMillis ?? .max, wait.dueMillis)
        }
        self.waits[uid] = wait
        return isDue
    }

    /// Each start moves the whole queue. Only a move by more than a fifth is worth a write.
    private static func isNear(_ position: Int, _ last: Int) -> Bool { abs(position - last) <= last / 5 }

    /// Whether an earlier plan reported the object as pending.
    func hasReported(_ uid: String) -> Bool { self.waits[uid]?.reported != nil }

    mutating func end() {
        for uid in self.waits.compactMap({ $0.value.pass == self.pass ? nil : $0.key }) { self.waits[uid] = nil }
    }

    /// Marks the object's last report as not written, so that it is repeated when the current backoff ends.
    mutating func forget(_ uid: String) { self.waits[uid]?.box = nil }
}
