import SchedulingModel

/// Frees capacity that is held without use: by pods pinned to nodes that cannot take them, and by gangs below their
/// minimum. Berth restarts such a gang if that helps a pending pod or saves money.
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
    /// - Parameter outlook: Nil if Berth manages no nodes.
    mutating func noteGangsOnTheirWay(_ outlook: Outlook?) {
        guard let outlook, !self.partialGangs.isEmpty else { return self.partialGangs.noteNoneOnTheirWay() }
        self.partialGangs.noteOnTheirWay(
            besides: Set(GangStatus(outlook.future.snapshot, outlook.plan).incompleteTopGroups))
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
        let status = GangStatus(snapshot, plan, besides: view.decisions.refusals.keys, stuck: self.pinned.stuck)
        let incomplete = status.incompleteTopGroups.isEmpty ? [] : self.gangsToMend(status, snapshot, view)
        self.partialGangs.note(incomplete, isNews: isNews, view.now)
        let incompleteGroups = Set(status.incompleteTopGroups)
        self.partialGangs.noteMinimums(of: snapshot.groups) {
            !incompleteGroups.contains(status.hierarchy.gang(of: $0))
        }
    }
}
