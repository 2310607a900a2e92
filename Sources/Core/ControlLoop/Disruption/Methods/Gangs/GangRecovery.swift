import SchedulingModel

/// Frees capacity that is held without use: by pods pinned to nodes that cannot take them, and by broken gangs.
///
/// This is the one backstop for a gang, whatever has broken it. Berth restarts it if nothing protects its members, and if
/// that helps a pending pod or saves money. `IdleHolders` reports a gang that stays broken.
struct GangRecovery: Sendable {
    private(set) var pinned: PinnedPods
    private(set) var partialGangs: PartialGangs

    init(_ configuration: ControlLoopConfiguration) {
        self.pinned = PinnedPods(lookMillis: configuration.pinMillis)
        self.partialGangs = PartialGangs(patienceMillis: configuration.partialGangMillis)
    }

    // MARK: Events

    /// See `PinnedPods.note`.
    mutating func podChanged(_ pod: ObservedPod, known: ObservedPod?, isCopy: Bool, hasCapacity: Bool, _ now: Instant) {
        self.pinned.note(pod, known: known, isCopy: isCopy, hasCapacity: hasCapacity, now)
    }

    mutating func podRemoved(_ pod: PodKey) { self.pinned.forget(pod) }

    mutating func budgetsChanged(_ now: Instant) { self.partialGangs.budgetsChanged(now) }

    mutating func stepDown() { self.partialGangs.stepDown() }

    // MARK: Surveys

    /// When a pod or a gang is to be checked next.
    func nextSurvey(after time: Instant) -> Instant? {
        (self.pinned.deadlines(after: time) + self.partialGangs.deadlines).earliest(after: time)
    }

    /// Takes over the checks that a survey has made.
    mutating func adopt(_ surveyed: GangRecovery) {
        self.pinned.adoptLooks(of: surveyed.pinned)
        self.partialGangs = surveyed.partialGangs
    }

    /// Notes which gangs below their minimum will be complete once the bought nodes have joined and terminating pods
    /// are gone.
    ///
    /// - Parameter outlook: The cluster at that time, and its plan. Nil if Berth manages no nodes.
    mutating func noteGangsOnTheirWay(in outlook: (snapshot: ClusterSnapshot, plan: Plan)?, _ view: ClusterView) {
        guard let outlook, !self.partialGangs.brokenSince.isEmpty else { return self.partialGangs.noteOnTheirWay([]) }
        let later: [PodGroupKey: GangState] = GangState.all(
            in: outlook.snapshot, after: outlook.plan, view.gangs)
        self.partialGangs.noteOnTheirWay(Set(self.partialGangs.brokenSince.keys.filter { later[$0] != .broken }))
    }

    /// Proposes evictions. A pod is evicted only if nothing protects it, or if its gang can never be complete.
    ///
    /// - Parameter isNews: Whether the cluster may have changed since the last survey.
    mutating func survey(_ plan: Plan, _ snapshot: ClusterSnapshot, isNews: Bool, _ view: ClusterView) -> [Proposal] {
        self.notePartialGangs(plan, snapshot, isNews: isNews, view)
        var reasons: [PodKey: EvictionReason] = [:]
        for (key, reason) in self.uselessPins(isNews: isNews, view) { reasons[key] = reason }
        if let group = self.gangToHoldAgain(snapshot, view) {
            var members = self.evictableMembers(of: group, snapshot, view)
            let comeBack = view.survivesRestart(view.stayingPods(members))
            let brokenMillis = comeBack ? view.now : self.brokenMillis(group, snapshot, view)
            if !comeBack { members.removeAll { view.pods[$0]?.state.node == nil } }
            if brokenMillis > view.now {
                // Not all members would be re-created, so evicting them would end a gang that can still become
                // complete.
                self.partialGangs.leave(group, untilMillis: brokenMillis, isFutile: true)
            } else if !view.ledger().budgetsAllow(view.stayingPods(members)) {
                // A PodDisruptionBudget forbids the eviction. Check again when the budgets change.
                self.partialGangs.leave(group, isFutile: false)
            } else if let waiting = self.podsHelped(
                byFreeing: members, of: group, comeBack: comeBack, plan, snapshot, view)
            {
                let reason = comeBack ? EvictionReason.gangIncomplete(group) : .gangBroken(group)
                for key in members where reasons[key] == nil { reasons[key] = reason }
                let hierarchy = GroupHierarchy(snapshot.groups)
                let groups = snapshot.groups.map(\.key).filter { hierarchy.gang(of: $0) == group }
                let own: Eviction = reasons.filter { view.pods[$0.key]?.state.group.map(groups.contains) == true }
                return [.evict(own, groups: groups, waiting: waiting)]
                    + Self.singleEvictions(reasons.filter { own[$0.key] == nil })
            } else {
                self.partialGangs.leave(group, isFutile: true)
            }
        }
        return Self.singleEvictions(reasons)
    }

    private static func singleEvictions(_ reasons: [PodKey: EvictionReason]) -> [Proposal] {
        reasons.sorted { $0.key < $1.key }.map { .evict([$0.key: $0.value], groups: [], waiting: []) }
    }

    // MARK: Pins

    /// The pods to evict because they are pinned to a node that is gone or full. A pin (a required node affinity to one
    /// node) cannot be changed, so only a new pod helps. Protected pods are not returned: they
    /// stay pending and report the reason (`addingStuckPods`).
    private mutating func uselessPins(isNews: Bool, _ view: ClusterView) -> [(PodKey, EvictionReason)] {
        if isNews { self.pinned.lookAtStuck(view.now) }
        let useless = self.uselessPinsOfAll(view)
        if useless.isEmpty { return [] }
        var ledger = view.ledger()
        return useless.filter { key, reason in
            let pod = view.stayingPods([key])
            guard ledger.obstacle(to: pod, for: view.cause(of: reason)) == nil else {
                self.pinned.rest(key, patienceMillis: view.configuration.leavingMillis, view.now)
                return false
            }
            ledger.spend(pod)
            return true
        }
    }

    private mutating func uselessPinsOfAll(_ view: ClusterView) -> [(PodKey, EvictionReason)] {
        let due = self.pinned.takeDue(view.now)
        let waiting = self.pinned.holds.keys.sorted().compactMap { view.pods[$0] }.filter {
            !$0.state.isDaemonOrStaticPod
        }
        var useless: [(PodKey, EvictionReason)] = []
        var looks: [ObservedPod] = []
        for pod in waiting {
            guard let node = pod.pinnedNode else { continue }
            if view.nodes[node] == nil {
                useless.append((pod.state.key, .pinnedToLostNode(node)))
            } else if due.contains(pod.state.key) {
                looks.append(pod)
            }
        }
        guard !looks.isEmpty else { return useless }
        // For the first four checks, assume that terminating pods free their capacity soon. After that, count their
        // capacity as occupied.
        let patient = looks.filter { pod in
            self.pinned.holds[pod.state.key].map { view.now - $0.sinceMillis < 4 * view.configuration.pinMillis }
                ?? true
        }
        let impatient = Set(looks.map(\.state.key)).subtracting(patient.map(\.state.key))
        let stuck = self.stuckPins(patient, countingTerminating: false, view)
            .union(self.stuckPins(looks.filter { impatient.contains($0.state.key) }, countingTerminating: true, view))
            .union(
                looks.filter { impatient.contains($0.state.key) && view.shouldRetryOnOtherCards($0) }.map(\.state.key))
        for pod in looks {
            let key = pod.state.key
            self.pinned.noteLook(at: key, isStuck: stuck.contains(key))
            if stuck.contains(key), let node = pod.pinnedNode { useless.append((key, .pinnedWithoutRoom(node))) }
        }
        return useless
    }

    // MARK: Gangs below their minimum

    /// Chooses a gang to restart: the lowest priority first, then the youngest, then the last by key. Only one gang is
    /// restarted at a time, because its freed capacity may complete another gang.
    private mutating func gangToHoldAgain(_ snapshot: ClusterSnapshot, _ view: ClusterView) -> PodGroupKey? {
        let due = self.partialGangs.takeDue(view.now)
        let hierarchy = GroupHierarchy(snapshot.groups)
        let ranks = due.filter { !self.partialGangs.isOnItsWay($0, within: view.configuration.joinMillis, view.now) }
            .map {
                group in
                let members = snapshot.pods.filter { hierarchy.gang(of: $0) == group }
                let priority = members.map(\.priority).max() ?? 0
                return (importance: (Int64(priority), -(members.map(\.creationSeconds).min() ?? 0)), group: group)
            }
        return ranks.min { $0.importance != $1.importance ? $0.importance < $1.importance : $0.group > $1.group }?.group
    }

    private mutating func notePartialGangs(_ plan: Plan, _ snapshot: ClusterSnapshot, isNews: Bool, _ view: ClusterView)
    {
        // Pods whose placement the API server refused do not count: they may be planned repeatedly and never be bound.
        let stuck: Set<PodKey> = self.pinned.stuck
        func stands(_ pod: PodState) -> Bool {
            pod.node == nil ? view.decisions.refusals[pod.key] == nil : !stuck.contains(pod.key)
        }
        let states: [PodGroupKey: GangState] = GangState.all(in: snapshot, after: plan, view.gangs, where: stands)
        var broken: [PodGroupKey] = states.filter { $0.value == .broken }.map(\.key)
        if !broken.isEmpty {
            // A gang whose minimum was raised has lost nothing.
            let before: [PodGroupKey: GangState] = GangState.all(in: snapshot, after: plan, view.gangs, where: stands) {
                [known = self.partialGangs] in view.gangs.groups(of: $0).map(known.asLastWhole)
            }
            broken = broken.filter { before[$0] == .broken && self.lacksMembers($0, view) }
        }
        self.partialGangs.noteRunning(states) { !view.members(of: $0).contains(where: \.isLateMember) }
        self.partialGangs.noteBroken(broken, view.now)
        self.partialGangs.note(broken.filter { self.mayRestart($0, view) }, isNews: isNews, view.now)
        self.partialGangs.noteMinimums(of: snapshot.groups) { states[view.gangs.gang(of: $0)] != .broken }
    }

    /// False if the owners of a broken gang want no further pods, for example because its other members have succeeded.
    private func lacksMembers(_ gang: PodGroupKey, _ view: ClusterView) -> Bool {
        // Earlier releases started the Jobs of a JobSet one by one, and they may be independent.
        if view.groups[gang]?.hasSeparateJobs == true, self.partialGangs.wholeMinimums[gang] == nil { return false }
        return view.members(of: gang).contains { pod in
            pod.state.node == nil || pod.state.isTerminating || view.missingPods(beside: pod) != 0
        }
    }

    /// Whether Berth has placed the broken gang, and waiting for pods that do not exist yet would not mend it.
    private func mayRestart(_ gang: PodGroupKey, _ view: ClusterView) -> Bool {
        let members: [ObservedPod] = view.members(of: gang)
        guard members.allSatisfy({ $0.state.node == nil || $0.wasPlacedByUs }) else { return false }
        let existing: [PodGroupKey] = members.filter { !$0.state.isTerminating }.compactMap(\.state.group)
        if GangState(view.gangs.groups(of: gang), running: [], coming: existing) != .broken { return true }
        // A Job may create no successor while a member cannot finish terminating.
        if members.contains(where: {
            $0.state.isTerminating && $0.state.node.flatMap { view.nodes[$0]?.isDown } == true
        }) {
            return true
        }
        // An unknown owner may be waiting for the remaining members to finish, and any owner for a member to terminate.
        return self.partialGangs.haveRun.contains(gang) && members.allSatisfy { view.graceEnd(of: $0) == nil }
            && view.now >= self.partialGangs.brokenSince[gang, default: view.now] + Owners.patienceMillis
            && members.contains { view.missingPods(beside: $0) ?? 0 > 0 }
    }
}

extension ClusterView {
    /// How many more pods the pod's owner will create. Nil if that is unknown.
    fileprivate func missingPods(beside pod: ObservedPod) -> Int? {
        self.cluster.owners.missingPods(of: self.cluster.owners.uid(ofOwnerOf: pod))
    }
}
