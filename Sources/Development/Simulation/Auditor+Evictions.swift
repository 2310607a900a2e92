import ControlLoop
import SchedulingModel

/// When each pod began to leave, by UID.
struct Departures {
    private(set) var millis: [String: Int64] = [:]
    /// The pods that Berth has evicted.
    var evicted: Set<String> = []
    private(set) var keys: [String: PodKey] = [:]

    mutating func note(_ change: SimulatedStore.Change, atMillis now: Int64) {
        if case .pod(let pod) = change, pod.state.isTerminating { self.note(pod.state.key, pod.uid, now) }
        if case .podGone(let key, let uid) = change { self.note(key, uid, now) }
    }

    private mutating func note(_ key: PodKey, _ uid: String, _ now: Int64) {
        if self.keys.updateValue(key, forKey: uid) == nil { self.millis[uid] = now }
    }
}

/// Harm by evictions: work that ends, a protected pod that goes, and a service that loses its last ready replica.
extension Auditor {
    /// Berth cannot react to a change that is younger: its watch lags, and its calls take time.
    private static let reactionMillis: Int64 = 5000
    /// The warning before a last replica is taken back: an hour, less the time that its calls may take.
    private static let warningMillis: Int64 = 3_400_000

    /// What is wrong with the reason of a requested eviction, by what the replica has seen.
    static func fault(ofEvicting victim: PodState, _ reason: EvictionReason, by replica: SimulatedReplica) -> String? {
        switch reason {
        case .preempted(let key):
            guard victim.node != nil else { return "\(victim.key) is evicted for \(key) and does not run" }
            // If members have exited during their notice, the rest of their gang follows.
            if victim.stopCost.cause.usesNotice, let gang = victim.group,
                replica.stayingCount(of: gang) < replica.view.groups[gang]?.minMember ?? 0
            {
                return nil
            }
            guard let preemptor = replica.state(of: key), preemptor.node == nil else {
                return "\(victim.key) is evicted for \(key), which does not wait"
            }
            guard victim.priority >= preemptor.priority else { return nil }
            return "\(victim.key) is evicted for \(key), which is no more important"
        case .pinnedToLostNode, .pinnedWithoutRoom:
            return victim.node == nil ? nil : "\(victim.key) is evicted as \(reason) and runs"
        case .gangIncomplete(let gang), .gangBroken(let gang):
            guard replica.stayingCount(of: gang) >= replica.view.groups[gang]?.minMember ?? .max else { return nil }
            return "\(victim.key) is evicted with its gang, which is whole"
        case .interrupted, .consolidated, .gangMoves, .moved, .notStarted, .overran, .replaced, .leavesSpot,
            .aboveGuarantee:
            return nil
        }
    }

    /// Judges an eviction that has happened by the true state of the world, whatever Berth has seen or intended.
    ///
    /// - Parameter pod: The pod as it was before its eviction.
    mutating func checkEviction(of pod: ObservedPod, _ reason: EvictionReason, _ world: ChaosWorld) {
        self.census.countEviction(reason)
        self.meter.noteEviction(of: pod.state, reason, world)
        self.checkPause(evicting: pod, reason, world)
        self.checkDrain(evicting: pod, reason, world)
        self.departures.evicted.insert(pod.uid)
        guard world.now > self.forgiveUntilMillis else { return }
        switch reason {
        case .interrupted(let node), .gangMoves(_, let node):
            guard !world.isReclaimed(node) else { return }
            guard !world.mayRepair(node) else { return self.healthCounts.evictionsForRepairs += 1 }
            self.checkMark(of: pod, reason, world)
            self.checkWork(of: pod, reason, world)
        case .consolidated, .replaced:
            if pod.state.stopCost.kind == .repeats {
                self.report("\(pod.state.key) repeats its work to save money at \(world.now)")
            }
            fallthrough
        case .moved, .overran, .leavesSpot:
            self.checkService(of: pod, reason, world)
            self.checkMark(of: pod, reason, world)
            self.checkWork(of: pod, reason, world)
        case .gangIncomplete, .notStarted, .pinnedWithoutRoom: self.checkWork(of: pod, reason, world)
        case .aboveGuarantee(let key):
            guard !pod.state.stopCost.hasConsent else { return }
            let isOutranked: Bool =
                world.store.pods[key].map {
                    $0.state.priority > pod.state.priority && $0.state.labels["team"] == pod.state.labels["team"]
                } ?? false
            if !isOutranked, !self.hasHadWarning(pod, world) {
                self.checkService(of: pod, reason, world)
            }
            // `guaranteeFault` judges a mark that came after the start.
            if pod.state.stopCost.startTerms != .stoppable { self.checkMark(of: pod, reason, world) }
            self.checkWork(of: pod, reason, world)
        case .preempted, .gangBroken: break
        // Such a pod can never run, so an unknown owner gets the chance to replace it.
        case .pinnedToLostNode: if pod.state.jobRetries != nil { self.checkWork(of: pod, reason, world) }
        }
    }

    /// Whether the pod's hour is over. A jump of a replica's clock stands for time that has passed.
    private func hasHadWarning(_ pod: ObservedPod, _ world: ChaosWorld) -> Bool {
        guard let start = self.warnedMillis[pod.uid] else { return false }
        let skipped: [Int64] = world.replicas.map { replica in
            replica.clockJumps.filter { $0.atSeconds >= start / 1000 }.reduce(0) { $0 + max(0, $1.seconds) }
        }
        return world.now - start + 1000 * (skipped.max() ?? 0) >= Self.warningMillis
    }

    /// Reports a budget that is passed for another cause than a take-back, or without the hour's warning.
    mutating func checkDeletion(of pod: ObservedPod, _ reason: EvictionReason, _ world: ChaosWorld) {
        let isWarned: Bool = self.hasHadWarning(pod, world)
        if case .aboveGuarantee = reason, isWarned, pod.state.stopCost.startTerms == .stoppable { return }
        self.report("the disruption budget of \(pod.state.key) is passed as \(reason) at \(world.now)")
    }

    private mutating func checkMark(of pod: ObservedPod, _ reason: EvictionReason, _ world: ChaosWorld) {
        guard pod.state.refusesDisruption else { return }
        self.report("\(pod.state.key) has do-not-disrupt, and is evicted as \(reason) at \(world.now)")
    }

    /// Reports the move of a service's last ready replica, whatever its own budget allows.
    private mutating func checkService(of pod: ObservedPod, _ reason: EvictionReason, _ world: ChaosWorld) {
        guard let replica = pod.state.replica, replica.isReady,
            let workload = world.workloads.first(where: { $0.owns(pod.state.key) }), !workload.isDeleted
        else { return }
        // An only replica without accelerators may restart, so that their machine can go.
        let isAlone: Bool = !world.store.podsByKey.contains { $0.key != pod.state.key && workload.owns($0.key) }
        let needsDevices: Bool = world.store.podsByKey.contains {
            $0.state.node == pod.state.node && $0.state.usesDevices && !$0.state.isTerminating
        }
        if case .consolidated = reason, isAlone, workload.podCount == 1, !pod.state.usesDevices, !needsDevices {
            return
        }
        let isServed = world.store.podsByKey.contains {
            $0.key != pod.state.key && $0.state.replica == replica && !$0.state.isTerminating
        }
        let hasJustLostOne = self.departures.keys.contains { uid, key in
            workload.owns(key) && !self.departures.evicted.contains(uid)
                && self.departures.millis[uid] ?? 0 >= world.now - Self.reactionMillis
        }
        guard !isServed, !hasJustLostOne else { return }
        self.report(
            "service \(workload.name) is dark, because \(pod.state.key) is evicted as \(reason) at \(world.now)")
    }

    /// Reports the eviction that makes an owner give up.
    private mutating func checkWork(of pod: ObservedPod, _ reason: EvictionReason, _ world: ChaosWorld) {
        guard let workload = world.workloads.first(where: { $0.owns(pod.state.key) }), !workload.isDeleted,
            let job = workload.job, job.countsEvictions
        else { return }
        let lost = self.departures.keys.filter { workload.owns($0.value) }.keys
        let known = lost.count {
            self.departures.evicted.contains($0) || self.departures.millis[$0] ?? 0 < world.now - Self.reactionMillis
        }
        guard known == job.backoffLimit, lost.count == known else { return }
        self.report(
            "the work of \(workload.name) ends, because \(pod.state.key) is evicted as \(reason) at \(world.now)")
    }
}

extension ChaosWorld {
    func isReclaimed(_ node: NodeName) -> Bool { self.cloud.reclaimed.contains(MachineID(node.rawValue)) }

    fileprivate func mayRepair(_ node: NodeName) -> Bool {
        self.health.repairs && self.health.reportedNodes.contains(node)
    }
}
