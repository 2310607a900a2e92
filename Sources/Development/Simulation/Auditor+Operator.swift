import ControlLoop
import SchedulingModel

/// Judges pauses and drains by what reaches the API server and the cloud, whatever Berth has seen or intended.
extension Auditor {
    /// How long after an operator's change Berth's earlier calls may still arrive.
    private static let graceMillis: Int64 = 8000
    /// How long a decided placement may wait for its nominations and retries.
    private static let placementMillis: Int64 = 60_000

    private func isPaused(_ world: ChaosWorld) -> Bool {
        world.onCall.pausedSinceMillis.map { world.now > $0 + Self.graceMillis } ?? false
    }

    /// In a pause, only the pods of reclaimed nodes go, and the rest of a gang that has lost a member.
    ///
    /// - Parameter pod: The pod as it was before its eviction.
    mutating func checkPause(evicting pod: ObservedPod, _ reason: EvictionReason, _ world: ChaosWorld) {
        guard self.isPaused(world) else { return }
        if case .interrupted(let node) = reason, world.isReclaimed(node) { return }
        if case .gangMoves(_, let node) = reason, world.isReclaimed(node) { return }
        if let gang = pod.state.group.flatMap({ world.store.groups[$0] }) {
            let others: Int = world.store.boundMembers(of: gang.key).count
            let hasLostOne: Bool = self.departures.keys.contains { uid, key in
                uid != pod.uid && world.workloads.contains { $0.group == gang.key && $0.owns(key) }
            }
            if others + 1 < gang.minMember, hasLostOne { return }
        }
        self.report("\(pod.state.key) is evicted as \(reason) in a pause, at \(world.now)")
    }

    /// In a pause, no machine is deleted, and the provider hears of no launch for the first time.
    mutating func checkPause(calling kind: PoolAction.Kind, _ world: ChaosWorld) {
        if case .launch(let claim) = kind, self.calledLaunches.insert(claim.token).inserted, self.isPaused(world) {
            self.report("\(claim.token) is launched in a pause, at \(world.now)")
        }
        if case .delete(_, let machines) = kind, self.isPaused(world) {
            self.report("\(machines) are deleted in a pause, at \(world.now)")
        }
    }

    /// A pod starts on a drained node only before the drain's time, and only if it ends by then, resumes or serves.
    mutating func checkDrain(placing assignment: Assignment, _ world: ChaosWorld) {
        let decidedMillis: Int64 = world.now - Self.placementMillis
        guard let seconds = world.store.nodes[assignment.node]?.drainSeconds,
            decidedMillis > world.onCall.lastDrainMillis[assignment.node, default: 0],
            world.replicas.allSatisfy({
                $0.failingWatch == nil && $0.slowWatch?.mayLag(atMillis: decidedMillis) != true
            }),
            let pod = world.store.pods[assignment.pod]?.state,
            !pod.isDaemonOrStaticPod
        else { return }
        let decided: Int64 = decidedMillis / 1000
        let endsInTime: Bool = pod.runTime.expectedEnd(atSeconds: decided) ?? .max <= seconds
        guard seconds <= decided || !endsInTime && pod.stopCost.kind > .resumes else { return }
        self.report("\(pod.key) is placed on the drained node \(assignment.node) at \(world.now)")
    }

    /// A drain moves only work that resumes or serves. The rules for all moves apply too.
    mutating func checkDrain(evicting pod: ObservedPod, _ reason: EvictionReason, _ world: ChaosWorld) {
        guard case .replaced(let node) = reason, world.onCall.lastDrainMillis[node] != nil else { return }
        guard pod.state.stopCost.ownCause.kind > .resumes else { return }
        self.report("\(pod.state.key) loses its work to the drain of \(node) at \(world.now)")
    }
}
