import ControlLoop
import KubernetesClient

/// The watches of pods and nodes that have failed, and have not caught up since.
struct FailingWatches {
    /// How long a new watch must stay open. It first delivers the missed events, and the API server does not mark their
    /// end.
    fileprivate static let catchUpTime: Duration = .seconds(2)

    fileprivate(set) var paths: Set<ResourcePath> = []
    fileprivate var recoveries: [ResourcePath: Task<Void, Never>] = [:]
}

/// Reports to the loop whether it sees the cluster.
extension Controller {
    func noteWatch(of path: ResourcePath, isOpen: Bool) {
        guard isOpen else {
            self.failingWatches.recoveries.removeValue(forKey: path)?.cancel()
            self.failingWatches.paths.insert(path)
            return self.reportWatches()
        }
        guard self.failingWatches.paths.contains(path), self.failingWatches.recoveries[path] == nil else { return }
        self.failingWatches.recoveries[path] = Task {
            try? await Task.sleep(for: FailingWatches.catchUpTime)
            guard !Task.isCancelled else { return }
            self.emptyInbox()
            self.importNow()
            self.failingWatches.recoveries[path] = nil
            self.failingWatches.paths.remove(path)
            self.reportWatches()
        }
    }

    func reportWatches() {
        let areFailing = !self.failingWatches.paths.isEmpty
        guard areFailing != self.loop.isBlind, !self.isStopping else { return }
        if areFailing {
            self.journal.log(.warning, "pods or nodes are not watched; nothing is evicted or deleted until they are")
        } else {
            self.journal.log(.info, "pods and nodes are watched again")
        }
        self.metrics.set(.synced, to: areFailing || !self.cache.isSynced ? 0 : 1)
        self.loop.noteWatches(areFailing: areFailing)
        self.apply(.tick)
    }
}
