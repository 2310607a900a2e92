import ControlLoop
import SchedulingModel

/// Checks how often the API server and the cloud are called, and that running pods are not evicted without need.
extension Auditor {
    private static let burstMillis: Int64 = 10_000
    /// The most calls about one object within `burstMillis`. Retries start after at least half a second and back off,
    /// and a launch in progress is polled every two seconds. The rest of the limit allows for several decisions in a
    /// row.
    private static let burstLimit = 15

    /// Reports a process that makes more than `burstLimit` calls about one object within `burstMillis`, whatever the
    /// responses are.
    ///
    /// - Parameter time: The time on the clock of the process.
    mutating func checkRate(of subject: String, from process: String, atMillis time: Int64) {
        let key = "\(process) \(subject)"
        var times = self.callTimes[key, default: []]
        times.removeAll { $0 <= time - Self.burstMillis }
        times.append(time)
        self.callTimes[key] = times
        if times.count > Self.burstLimit {
            self.report(
                "\(times.count) calls about \(subject) in \(Self.burstMillis / 1000) s by one process, at its \(time)")
        }
    }

    /// Checks that no running pod is evicted only because the labels or devices of its node changed. Berth may evict
    /// for a restart only a pod that cannot be bound, or the members of a gang below its minimum.
    mutating func checkHolds(_ actions: [Action], of replica: SimulatedReplica, atMillis now: Int64) {
        for action in actions {
            guard case .evict(let target, let reason) = action.kind, let pod = replica.pod(target.key) else { continue }
            switch reason {
            case .pinnedToLostNode, .pinnedWithoutRoom:
                guard pod.state.node != nil, !replica.completesEviction(of: pod) else { continue }
                self.report("\(target.key) is evicted as \(reason) and runs, at \(now)")
            case .gangIncomplete(let top), .gangBroken(let top):
                guard let group = replica.view.groups[top],
                    replica.placedCount(of: top, isGone: replica.isLeaving) >= group.minMember
                else { continue }
                self.report("\(target.key) is evicted with its gang, which is whole, at \(now)")
            case .preempted, .interrupted, .consolidated, .gangMoves, .moved, .notStarted, .overran, .replaced,
                .leavesSpot, .aboveGuarantee:
                break
            }
        }
    }
}

extension Action.Kind {
    /// The object that the call is about. `checkRate` counts calls per object.
    var subject: String {
        switch self {
        case .release(let target, _), .bind(let target, _), .evict(let target, _), .read(let target):
            "pod \(target.uid)"
        case .nominate(let target, _): "the nomination of pod \(target.uid)"
        }
    }
}

extension PoolAction.Kind {
    /// The object that the call is about. `checkRate` counts calls per object.
    var subject: String {
        switch self {
        case .record(let claim), .launch(let claim), .forget(let claim): "claim \(claim.token)"
        case .delete(_, let machines): "\(machines)"
        case .list(let pool): "pool \(pool)"
        case .taint(let node, _, _): "node \(node)"
        case .mark(let target, _): "the mark of pod \(target.uid)"
        }
    }
}
