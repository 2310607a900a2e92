import PlacementSolver
import SchedulingCycle
import SchedulingModel

/// The one validation of a disruption. It runs before each stage, and before a failed call is repeated.
extension Disruption {
    /// Whether these waves may take their next stage. Committed pods need only pass the protections.
    func isValid(_ due: [Wave], _ holds: Holds, _ view: ClusterView) -> Bool {
        guard !view.isBlind, Self.passProtections(due, view) else { return false }
        let next: Eviction = Eviction(due.flatMap(\.pods)) { $1 }
        guard self.committed(among: next, view).count < next.count else { return true }
        var open: Eviction = next.merging(self.waves.filter { !$0.isCalled }.flatMap(\.pods)) { $1 }
        for key in self.committed(among: self.pods, view) { open[key] = nil }
        return !self.isCalledOff && (!view.isPaused || self.cause == .reclaimedNode)
            && self.hasPurpose(open, holds, view)
            && self.isSound(holds, view, for: open) { holds.destination(of: $0, in: view.gangs.gang(of: $0)) }
    }

    /// Whether the disruption may begin. Its method has just found the purpose.
    ///
    /// - Parameter ledger: Counts the pods if the answer is yes.
    func mayBegin(_ ledger: inout EvictionLedger, _ holds: Holds, _ view: ClusterView) -> Bool {
        let places: [PodKey: NodeName] = Dictionary((self.move?.places ?? []).map { ($0.pod, $0.node) }) { $1 }
        let pods: Eviction = self.pods
        return !view.isBlind && !view.isPaused && !self.isOvertaken(view)
            && self.isSound(holds, view, for: pods) { places[$0.key] } && view.admit(pods, &ledger)
    }

    /// A replica that waits for its turn may yet get its budget.
    private static func passProtections(_ waves: [Wave], _ view: ClusterView) -> Bool {
        lazy var shared: EvictionLedger = view.ledger()
        return waves.allSatisfy { wave in
            if wave.stage == .turn { return shared.allowsLater(view.states(of: wave.pods.keys), for: .move) }
            var ledger: EvictionLedger = view.ledger(besides: wave.pods)
            return view.admit(wave.pods, &ledger)
        }
    }

    // MARK: The purpose

    private func hasPurpose(_ pods: Eviction, _ holds: Holds, _ view: ClusterView) -> Bool {
        // A nomination stays until the next cycle, even if kube-scheduler has bound the pod since.
        func isNominated(_ holder: PodKey) -> Bool {
            holds.nominations[holder] != nil && view.pods[holder]?.state.node == nil
        }
        func places(of holder: PodKey) -> [Assignment] {
            let members: [PodKey] =
                view.gang(of: holder).map { view.stayingMembers(of: $0).map(\.state.key) } ?? [holder]
            return members.compactMap { key in holds.nominations[key].map { Assignment(pod: key, node: $0) } }
        }
        // A failed call is repeated for one pod, but all victims count.
        func victims(of reason: EvictionReason) -> Set<PodKey> {
            Set(view.decisions.evictions.filter { $0.value == reason }.keys)
        }
        return Dictionary(grouping: pods.keys) { pods[$0] }.allSatisfy { reason, keys in
            lazy var areUnbound: Bool = view.states(of: keys).allSatisfy { $0.node == nil }
            return switch reason {
            case nil: false
            case .pinnedToLostNode(let node): areUnbound && view.nodes[node] == nil
            case .pinnedWithoutRoom: areUnbound
            case .gangIncomplete(let gang), .gangBroken(let gang):
                view.state(of: gang, keeping: Set(self.pods.keys)) != .whole
            case .notStarted(let gang): view.boundMembers(of: gang).contains { $0.stall?.isBeforeStart == true }
            case .preempted(let holder):
                isNominated(holder)
                    && view.sparesGuarantees(evicting: victims(of: .preempted(for: holder)), for: [holder])
            case .overran(let holder): isNominated(holder)
            case .aboveGuarantee(let holder):
                isNominated(holder)
                    && view.areBorrowers(
                        victims(of: .aboveGuarantee(for: holder)), for: .takeBack, beside: places(of: holder))
            case .interrupted(let node), .gangMoves(_, let node): view.isTaken(node)
            case .leavesSpot: !view.launches.market.reclaiming.isEmpty
            case .moved: self.room != nil
            case .consolidated(let node), .replaced(let node):
                self.frees[node] != nil || view.isTaken(node) || view.nodes[node].map(view.isVacated) == true
            }
        }
    }

    /// The part of the purpose that is checked at every step, because others wait for the answer. It makes no pass over the pods.
    func stillStands(_ holds: Holds, _ view: ClusterView) -> Bool {
        guard !view.isPaused || self.cause == .reclaimedNode, !self.savesNothing,
            view.now < self.room?.end ?? self.closingEnd(view.configuration) ?? .max
        else { return false }
        // A service is warned only while the holder has no node, and no higher priority waits for the same victims.
        return self.waves.filter(\.hasWarnedService).allSatisfy { wave in
            let nodes: Set<NodeName?> = Set(view.states(of: wave.pods.keys).map(\.node))
            return Set(wave.pods.values).allSatisfy { reason in
                guard case .aboveGuarantee(let key) = reason, let holder = view.pods[key], view.place(of: holder) == nil
                else { return false }
                return !holds.nominations.nodes.contains {
                    nodes.contains($1) && view.pods[$0]?.state.priority ?? .min > holder.state.priority
                }
            }
        }
    }

    /// Whether an interruption comes for a pod, or for its gang, before the pod's wave would go.
    func isOvertaken(_ view: ClusterView) -> Bool {
        guard !view.interrupted.notices.isEmpty, self.cause.urgency <= EvictionCause.preemption.urgency else {
            return false
        }
        return self.waves.contains { wave in
            let pods: [ObservedPod] = wave.pods.keys.compactMap { view.pods[$0] }
            if wave.stage == .turn { return pods.compactMap(\.state.node).contains(where: view.isTaken) }
            var end: Instant = view.now + Self.noticeMillis
            if case .notice(let until) = wave.stage {
                end = until
            } else if wave.hasBegun || !wave.givesNotice(self.move, view) {
                return false
            }
            return (pods + Set(wave.pods.keys.compactMap(view.gang)).flatMap(view.holders)).contains { pod in
                guard let node = pod.state.node, let notice = view.fate(of: node).notice else { return false }
                return view.cause(of: notice, on: node) == .reclaimedNode
                    && view.evictionTime(of: pod, by: notice) < end
            }
        }
    }

    // MARK: The result

    /// Whether the eviction of these pods breaks no gang, and a move's successors can start.
    private func isSound(
        _ holds: Holds, _ view: ClusterView, for pods: Eviction, destination: (PodState) -> NodeName?
    ) -> Bool {
        let own: Set<PodKey> = Set(self.pods.keys)
        let gangs: Set<PodGroupKey> = Set(pods.keys.compactMap(view.gang)).subtracting(self.struck)
        guard self.move != nil else {
            guard [.preemption, .guarantee, .lateBorrower].contains(self.cause) else { return true }
            return gangs.allSatisfy {
                view.groups[$0]?.isEvictedSingly == true || [.whole, .gone].contains(view.state(of: $0, without: own))
                    || view.state(of: $0, keeping: own) != .whole
            }
        }
        let moved: [PodState] = view.states(of: pods.keys.sorted())
        // An elastic gang may have grown, even onto the places that are kept for its successors.
        return gangs.flatMap(view.holders).allSatisfy { own.contains($0.state.key) }
            && view.obstacle(onNodesOf: moved) == nil
            // The successors of earlier turns use a service's quota for a moment.
            && view.quotasAllowSuccessors(of: moved.filter { $0.replica == nil })
            && self.successorsFit(moved.compactMap { pod in destination(pod).map { (pod, $0) } }, holds, view)
    }

    /// Asks the solver, on the destination nodes alone. Another scheduler may have put a pod there, or the kubelet may have
    /// refused a similar one.
    private func successorsFit(_ places: [(pod: PodState, node: NodeName)], _ holds: Holds, _ view: ClusterView) -> Bool
    {
        guard !places.isEmpty else { return true }
        let arrivals: [NodeName: [PodState]] = Dictionary(grouping: places, by: \.node).mapValues { $0.map(\.pod) }
        let nodes: [NodeState] = arrivals.keys.compactMap { view.nodes[$0] }.filter {
            !$0.isClosed && $0.drainSeconds == nil && !view.fate(of: $0.name).isClosed
        }
        guard nodes.count == arrivals.count else { return false }
        var pods: [PodState] = arrivals.flatMap { self.neighbours(of: $1, on: $0, holds, view) }
        for var successor in places.map(\.pod) {
            successor.startAgain()
            // These rules count pods on other nodes.
            if successor.looksAtOtherPods {
                (successor.constraints.requiredPodAffinity, successor.constraints.topologySpread) = ([], [])
            }
            pods.append(successor)
        }
        for index in pods.indices { pods[index].group = nil }
        let snapshot: ClusterSnapshot = ClusterSnapshot(nodes: nodes, pods: pods, topology: view.topology)
        var solver: SolverState = SolverState(snapshot)
        return places.sorted { ($1.pod.deviceThousandths, $0.pod.key) < ($0.pod.deviceThousandths, $1.pod.key) }
            .allSatisfy { place in
                guard let pod = snapshot.podIndex(of: place.pod.key), let node = snapshot.nodeIndex(of: place.node),
                    let fit = solver.fit(pod, on: node)
                else { return false }
                solver.assume(pod, fit)
                return true
            }
    }

    /// The pods that the successors must fit beside, as bound pods.
    private func neighbours(
        of arrivals: [PodState], on node: NodeName, _ holds: Holds, _ view: ClusterView
    ) -> [PodState] {
        // A saving is worth neither a preemption, nor a wait for pods that may never end.
        let isSaving: Bool = [.emptying, .cheaperNodes].contains(self.move?.purpose)
        func yields(_ pod: ObservedPod) -> Bool {
            view.isLeaving(pod)
                || view.configuration.planner.preempts && pod.state.isEvictable
                    && arrivals.allSatisfy { $0.mayPreempt && $0.priority > pod.state.priority }
        }
        var pods: [ObservedPod] = view.pods(on: node).filter {
            view.takesCapacity($0) && !self.uids.contains($0.uid) && (isSaving || !yields($0))
        }
        // No work is moved for a gang to a place that other waiting work has reserved.
        if let room = self.room {
            pods += holds.nominations.nodes.filter { $1 == node && !room.members.contains($0) }.keys.compactMap {
                view.pods[$0]
            }
            .filter { pod in view.place(of: pod) == nil && arrivals.contains { $0.priority < pod.state.priority } }
        }
        return pods.map { pod in
            var state: PodState = pod.state
            state.schedulingPhase = .bound(node)
            if let assignment = view.decisions.assignment(of: state.key) { state.holdDevices(of: assignment) }
            return state
        }
    }
}

extension ClusterView {
    /// Counts the eviction in the ledger if nothing protects its pods.
    fileprivate func admit(_ eviction: Eviction, _ ledger: inout EvictionLedger) -> Bool {
        let keysByCause: [EvictionCause?: [PodKey]] = Dictionary(grouping: eviction.keys) {
            eviction[$0].map(self.cause)
        }
        var after: EvictionLedger = ledger
        for cause in EvictionCause.allCases {
            guard let pods = keysByCause[cause].map(self.states) else { continue }
            guard cause == .reclaimedNode || self.mayEvict(pods, for: cause, after) else { return false }
            after.spend(pods)
        }
        ledger = after
        return true
    }
}
