import ControlLoop
import SchedulingModel

/// The members that a gang has lost while its owner runs.
struct SeenCrash {
    var members: [PodState] = []
    /// Until when their room must be kept, by the replica's clock. The owner replaces them well before.
    var untilMillis: Int64
}

/// Simulates ranks that exit with a lost peer, and checks that their gang keeps its room.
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
        for (number, workload) in self.workloads.enumerated() where self.options.peersExit {
            let mayCrash: Bool =
                !workload.isDeleted && workload.runSeconds == nil && self.kueue?.jobs[number]?.isAdmitted != false
                && workload.job?.isKnown != false
            if let gang = workload.group, !mayCrash { self.replicas[index].crashes[gang]?.untilMillis = .min }
            for case .podRemoved(let key, let uid) in events where workload.owns(key) {
                guard let pod = self.replicas[index].loop.pod(key), pod.uid == uid, pod.state.node != nil else {
                    continue
                }
                update.podEnds[key] =
                    self.store.evictedUIDs.contains(uid) ? .evicted : workload.runSeconds == nil ? .lost : .succeeded
                guard let gang = workload.group, mayCrash else { continue }
                self.replicas[index].crashes[gang, default: SeenCrash(untilMillis: time + 60_000)].members.append(
                    pod.state)
                if self.replicas[index].loop.isActing(on: key) || workload.minMember != workload.podCount {
                    self.replicas[index].crashes[gang]?.untilMillis = .min
                }
            }
        }
        if self.options.brokenRule == .ignoresCrashes { update.podEnds = [:] }
        self.replicas[index].loop.receive(update, atMillis: time)
    }

    /// Reports newer work that gets the node of a crashed gang for which nothing is kept. `checkStandIns` guards what is.
    mutating func checkCrashedGangs(_ actions: [Action], of index: Int, atMillis time: Int64) {
        for (gang, crash) in self.replicas[index].crashes.sorted(by: { $0.key < $1.key }) where time < crash.untilMillis
        {
            let loop: ControlLoop = self.replicas[index].loop
            let pods: [PodState] = loop.placements?.snapshot.pods ?? []
            // A successor may have a new name.
            let successors: [PodKey] = self.replicas[index].view.pods.values.filter {
                $0.state.group == gang && $0.state.creationSeconds > crash.members[0].creationSeconds
            }.map(\.state.key)
            let lost: Set<PodKey> = Set(crash.members.map(\.key) + successors)
            let hasReturned: Bool = lost.contains {
                loop.isActing(on: $0) || loop.pod($0).map { $0.state.node != nil || $0.isPinnedByUs } == true
            }
            if !loop.isLeader || hasReturned {
                self.replicas[index].crashes[gang]?.untilMillis = .min
            } else if !pods.contains(where: { $0.standIn?.workload.gang == gang || $0.group == gang && $0.node != nil })
            {
                for action in actions { self.check(action, against: crash, of: gang, loop) }
            }
        }
    }

    private mutating func check(_ action: Action, against crash: SeenCrash, of gang: PodGroupKey, _ loop: ControlLoop) {
        guard let pod = loop.pod(action.target.key)?.state, pod.group != gang, pod.usesDevices,
            let node = loop.placementOutcome?.plan.assignments.first(where: { $0.pod == pod.key })?.node,
            crash.members.contains(where: {
                $0.node == node && $0.priority >= pod.priority && $0.creationSeconds <= pod.creationSeconds
            })
        else { return }
        self.auditor.report("gang \(gang) loses its room on \(node) to \(pod.key), at \(self.now)")
    }
}
