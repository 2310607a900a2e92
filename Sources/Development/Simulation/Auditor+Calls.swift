import ControlLoop
import SchedulingModel

/// Checks how often the API server and the cloud are called.
extension Auditor {
    /// The most calls about one object within ten seconds. Retries start after at least half a second and back off,
    /// and a launch in progress is polled every two seconds. The rest of the limit allows for several decisions in a
    /// row. It is also the most refused launches of one offering within a minute.
    private static let burstLimit = 15

    /// Reports a process that makes more than `burstLimit` calls about one object within this many seconds.
    ///
    /// - Parameter time: The time on the clock of the process.
    mutating func checkRate(of subject: String, from process: String, atMillis time: Int64, seconds: Int64 = 10) {
        let key = "\(process) \(subject)"
        var times = self.callTimes[key, default: []]
        times.removeAll { $0 <= time - 1000 * seconds }
        times.append(time)
        self.callTimes[key] = times
        if times.count > Self.burstLimit {
            self.report("\(times.count) calls about \(subject) in \(seconds) s by one process, at its \(time)")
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
