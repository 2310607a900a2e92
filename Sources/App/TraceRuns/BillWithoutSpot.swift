import Dispatch
import SchedulingModel
import Synchronization
import TraceReplay

/// Replays the jobs without the pools' spot offerings, on another thread.
final class BillWithoutSpot: Sendable {
    private let group = DispatchGroup()
    private let bill = Mutex<Bill?>(nil)

    init(_ original: JobReplay.Setup) {
        guard let cluster = original.cluster.withoutSpot else { return }
        var setup = original
        setup.cluster = cluster
        DispatchQueue.global().async(group: self.group) { [setup] in
            var replay = JobReplay(setup)
            let bill = (try? replay.run()).map { Bill($0, machines: replay.machines, on: setup.cluster) }
            self.bill.withLock { $0 = bill }
        }
    }

    /// Nil if the pools have no spot offering, or if a job would never start without one.
    func wait() -> Bill? {
        self.group.wait()
        return self.bill.withLock { $0 }
    }
}
