import SchedulingModel

/// Decides when the reason is written on a pending object, so that people learn it soon and the API server is not
/// flooded.
///
/// The first report comes after two seconds, which avoids reports for a gang whose pods are still being created, or for
/// a pod whose capacity is about to become free. Later reports back off: each waits as long as the object had been
/// pending at the previous report, because a plan's figures change with every pod that starts or ends. All times are
/// milliseconds of one clock.
struct StatusPace {
    private struct Reported: Hashable {
        var reason: ReasonCode
        var fix: Fix?
        var newNode: OfferingKey?
        var startingNode: NodeName?
        var unserved: UnservedPod?
    }

    private struct Wait {
        let sinceMillis: Int64
        var dueMillis: Int64
        var reported: Reported?
    }

    private static let firstMillis: Int64 = 2000

    /// By the object's UID.
    private var waits: [String: Wait] = [:]
    private var seen: Set<String> = []
    /// When the next delayed report is due; nil if no report is waiting.
    private(set) var nextMillis: Int64?

    /// Begins a pass over the pending objects of a plan. Objects that are not passed to `isDue` before `end` are no
    /// longer pending.
    mutating func begin() {
        self.seen = []
        self.nextMillis = nil
    }

    /// Whether to write the pending reason on the object now. If so, the reason counts as reported.
    ///
    /// - Parameters:
    ///   - newNode: The offering that is bought for it.
    ///   - startingNode: The node that has joined for it and is not ready yet.
    ///   - unserved: Why nothing is bought for it.
    mutating func isDue(
        _ uid: String, _ pending: PendingPod, newNode: OfferingKey? = nil, startingNode: NodeName? = nil,
        unserved: UnservedPod? = nil, at now: Int64
    ) -> Bool {
        self.seen.insert(uid)
        let reported = Reported(
            reason: pending.reason, fix: pending.fix, newNode: newNode, startingNode: startingNode, unserved: unserved)
        var wait = self.waits[uid] ?? Wait(sinceMillis: now, dueMillis: now + Self.firstMillis)
        let isDue = wait.reported != reported && wait.dueMillis <= now
        if isDue {
            wait.reported = reported
            wait.dueMillis = now + max(Self.firstMillis, now - wait.sinceMillis)
        } else if wait.reported != reported {
            self.nextMillis = min(self.nextMillis ?? .max, wait.dueMillis)
        }
        self.waits[uid] = wait
        return isDue
    }

    /// Whether an earlier plan reported the object as pending.
    func hasReported(_ uid: String) -> Bool { self.waits[uid]?.reported != nil }

    mutating func end() { self.waits = self.waits.filter { self.seen.contains($0.key) } }

    /// A report that could not be written is due again after the same wait.
    mutating func forget(_ uid: String) { self.waits[uid]?.reported = nil }
}
