import ClusterReading
import ControlLoop
import KubernetesAPI
import KubernetesClient
import Synchronization

/// Passes the pause from the Lease to the loop.
extension Controller {
    /// Only a change waits for the actor, so a long cycle delays no renewal.
    func followPause(through election: inout LeaseElection) {
        let known = Mutex<Bool?>(nil)
        election.annotations[PauseMark.readerKey] = self.options.identity
        election.onAnnotations = { annotations in
            let isPaused: Bool = PauseMark.value(among: annotations) != nil
            if known.withLock({ exchange(&$0, with: isPaused) }) != isPaused { await self.take(isPaused: isPaused) }
        }
    }

    private func take(isPaused: Bool) {
        self.metrics.set(.paused, to: isPaused ? 1 : 0)
        guard isPaused != self.loop.isPaused, !self.isStopping else { return }
        if isPaused {
            self.journal.log(.warning, "paused; nothing is evicted, moved, bought or deleted until berth resume")
        } else {
            self.journal.log(.info, "resumed")
        }
        self.loop.use(isPaused: isPaused, atMillis: self.nowMillis)
        self.updatePlaceholders()
        self.apply(.tick)
    }
}

extension Metrics.Family {
    fileprivate static let paused = Self("berth_paused", .gauge, "1 from berth pause until berth resume")
}
