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

/// Judges the evictions that have happened by the true state of the world, whatever Berth has seen or intended.
extension Auditor {
    struct Tear {
        let victim: PodKey
        /// The members that were left running.
        let survivors: [ObservedPod]
        var sinceMillis: Int64
    }

    /// Berth cannot react to a change that is younger: its watch lags, and its calls take time.
    private static let reactionMillis: Int64 = 5000
    /// How long the rest of a gang may outlast an evicted member while nothing hinders Berth: three of the longest back-offs.
    static let tearMillis: Int64 = 180_000

    /// - Parameter pod: The pod as it was before its eviction.
    mutating func checkEviction(of pod: ObservedPod, _ reason: EvictionReason, _ world: ChaosWorld) {
        self.departures.evicted.insert(pod.uid)
        guard world.now > self.forgiveUntilMillis else { return }
        switch reason {
        case .interrupted(let node), .gangMoves(_, let node):
            guard !world.mustEmpty(node) else { return }
            self.checkMark(of: pod, reason, world)
            self.checkWork(of: pod, reason, world)
            if case .gangMoves = reason { self.checkGang(of: pod, world) }
        case .consolidated, .replaced, .moved, .overran, .leavesSpot:
            self.checkService(of: pod, reason, world)
            self.checkMark(of: pod, reason, world)
            self.checkWork(of: pod, reason, world)
            self.checkGang(of: pod, world)
        case .gangIncomplete, .notStarted:
            self.checkWork(of: pod, reason, world)
            self.checkGang(of: pod, world)
        case .aboveGuarantee(let key):
            self.checkGang(of: pod, world)
            guard !pod.state.stopCost.hasConsent else { return }
            // Without any guarantee, this pod would preempt the replica at once.
            let couldPreempt: Bool =
                world.store.pods[key].map { $0.state.mayPreempt && $0.state.priority > pod.state.priority } ?? false
            if !couldPreempt, !self.reclaims.wasWarnedInTime(pod.uid, atMillis: world.now) {
                self.checkService(of: pod, reason, world)
            }
            self.checkMark(of: pod, reason, world)
            self.checkWork(of: pod, reason, world)
        case .preempted, .gangBroken: self.checkGang(of: pod, world)
        case .pinnedWithoutRoom: self.checkWork(of: pod, reason, world)
        // Such a pod can never run, so an unknown owner gets the chance to replace it.
        case .pinnedToLostNode: if pod.state.jobRetries != nil { self.checkWork(of: pod, reason, world) }
        }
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

    /// If the gang is now below its minimum, its other members must follow.
    private mutating func checkGang(of pod: ObservedPod, _ world: ChaosWorld) {
        guard pod.state.node != nil, let gang = pod.state.group.flatMap({ world.store.groups[$0] }),
            case let members = world.store.boundMembers(of: gang.key), members.count < gang.minMember
        else { return }
        let settled = world.now - Self.reactionMillis
        // Berth may have counted on a member that has only just left.
        let justLost = self.departures.keys.count { uid, key in
            !self.departures.evicted.contains(uid) && self.departures.millis[uid] ?? 0 >= settled
                && world.workloads.contains { $0.group == gang.key && $0.owns(key) }
        }
        guard members.count + justLost < gang.minMember else { return }
        // A member on a reclaimed machine ends with it.
        let survivors = members.filter { member in
            member.state.runTime.startSeconds.map { $0 * 1000 < settled } ?? false
                && member.state.node.map { world.cloud.reclaimed.contains(MachineID($0.rawValue)) } == false
        }
        if let guarded = survivors.first(where: { world.store.guards[$0.state.key] != nil }) {
            self.report(
                "gang \(gang.key) is torn at \(world.now): \(pod.state.key) is evicted, and \(guarded.state.key) cannot be"
            )
        }
        self.tears[gang.key] = Tear(victim: pod.state.key, survivors: survivors, sinceMillis: world.now)
    }

    /// Reports members that go on running below their gang's minimum after an eviction. Evictions are not stored, so a new
    /// leader is only held to the rule for the final state.
    mutating func checkTornGangs(_ world: ChaosWorld) {
        for (gang, tear) in self.tears.sorted(by: { $0.key < $1.key }) {
            let members = world.store.boundMembers(of: gang)
            guard let leader = world.leaseHolder, world.leaderSinceMillis < tear.sinceMillis,
                members.count < world.store.groups[gang]?.minMember ?? 0, !world.store.isHeldByBudget(gang),
                !self.endsJob(members.map(\.state)),
                let left = tear.survivors.first(where: { members.map(\.uid).contains($0.uid) })
            else {
                self.tears[gang] = nil
                continue
            }
            if world.replicas[leader].failingWatch != nil || world.now < world.turnedAwayUntilMillis {
                self.tears[gang]?.sinceMillis = world.now
            } else if world.now - tear.sinceMillis > Self.tearMillis {
                self.report(
                    "gang \(gang) is torn at \(world.now): \(tear.victim) is evicted, and \(left.state.key) still runs")
            }
        }
    }
}

extension ChaosWorld {
    /// Whether the node's pods must stop anyway: the cloud reclaims it, or it may be due for a repair.
    fileprivate func mustEmpty(_ node: NodeName) -> Bool {
        self.cloud.reclaimed.contains(MachineID(node.rawValue))
            || self.health.repairs && self.health.reportedNodes.contains(node)
    }
}

extension SimulatedStore {
    fileprivate func boundMembers(of gang: PodGroupKey) -> [ObservedPod] {
        self.podsByKey.filter { $0.state.group == gang && $0.state.node != nil && !$0.state.isTerminating }.map(
            \.observed)
    }
}
