import ControlLoop
import SchedulingModel

/// Simulates ranks that exit with a lost peer, and what the import finds out about the ends of pods.
extension ChaosWorld {
    mutating func endPeers(of lost: PodKey, in workload: SimulatedWorkload) {
        guard self.options.peersExit, !self.isHealing, !workload.isDeleted, workload.runSeconds == nil,
            workload.minMember == workload.podCount
        else { return }
        let peers: [PodKey] = (0..<workload.podCount).map(workload.podKey).filter { $0 != lost }
        guard peers.allSatisfy({ self.store.pods[$0].map { $0.isRunning && !$0.state.isTerminating } == true }) else {
            return
        }
        self.count("peers that exit")
        self.note("the peers of \(lost) exit")
        for peer in peers { _ = self.store.delete(peer, uid: nil) }
    }

    /// Tells the loop what the controller's import finds out about owners and the ends of their pods.
    mutating func showLosses(among events: [Event], to index: Int, atMillis time: Int64) {
        var update: OwnerUpdate = OwnerUpdate(self.ownerStates)
        for case .podRemoved(let key, let uid) in events where self.store.boundUIDs.contains(uid) {
            guard self.options.peersExit, self.options.brokenRule != .ignoresCrashes,
                let workload = self.workloads.first(where: { $0.owns(key) })
            else { continue }
            update.podEnds[key] =
                self.store.evictedUIDs.contains(uid) ? .evicted : workload.runSeconds == nil ? .lost : .succeeded
        }
        self.replicas[index].loop.receive(update, atMillis: time)
    }
}
