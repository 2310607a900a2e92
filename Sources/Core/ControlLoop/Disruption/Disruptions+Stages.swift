import SchedulingModel

/// Takes the disruptions through their stages.
extension Disruptions {
    /// The disruptions that do more than wait for the answers to their calls, oldest first.
    func active(_ view: ClusterView) -> [Int] {
        self.entries.filter { _, entry in
            entry.move != nil || entry.isOver
                || !entry.waves.allSatisfy {
                    $0.isCalled && $0.pods.keys.allSatisfy { view.decisions.evictions[$0] != nil }
                }
        }.keys.sorted()
    }

    /// Takes the disruption one step further. Call it again with a new view until it returns nil.
    mutating func advance(_ number: Int, _ holds: Holds, _ view: ClusterView) -> [Step]? {
        guard let entry = self.entries[number] else { return nil }
        guard !entry.isOver else {
            self.entries[number] = nil
            // Proposals may have waited for it.
            return [.requestCycle]
        }
        let refused: [PodKey] = entry.waves.filter(\.isCalled).flatMap(\.pods.keys).filter {
            view.decisions.evictions[$0] == nil
        }
        guard refused.isEmpty else { return self.drop(refused, from: number) + self.callOff(number, view) }
        if entry.isOvertaken(view), case let steps = self.callOff(number, atOnce: true, view), !steps.isEmpty {
            return steps
        }
        guard entry.isCalledOff || entry.stillStands(holds, view) else { return self.callOff(number, view) }
        if !view.isBlind, let steps = self.advanceNodes(of: number, holds, view) { return steps }

        let due: [Int] = entry.dueWaves(view)
        guard !due.isEmpty else { return self.giveTurnsWithinBudgets(of: number, holds, view) }
        guard entry.isValid(due.map { entry.waves[$0] }, holds, view) else {
            let steps: [Step] = self.callOff(number, view)
            return steps.isEmpty ? self.drop(due.flatMap { entry.waves[$0].pods.keys }, from: number) : steps
        }
        let turns: [Int] = due.filter { entry.waves[$0].stage == .turn }
        return turns.count == due.count
            ? self.giveTurns(turns, of: number, view)
            : self.advance(due.filter { !turns.contains($0) }, of: number, view)
    }

    private mutating func advance(_ waves: [Int], of number: Int, _ view: ClusterView) -> [Step] {
        guard var entry = self.entries[number] else { return [] }
        // A later take-back counts this one. If each counted the other, both would take a service's last replica.
        let later: Set<PodKey> = Set(
            self.entries.filter { $0.key > number }.values.flatMap(\.waves).filter { !$0.hasBegun && $0.stage != .turn }
                .flatMap(\.pods.keys))
        let steps: [Step] = waves.flatMap { entry.waves[$0].advance(for: entry.move, staying: later, view) }
        if entry.waves.contains(where: \.awaitsBudgets) { entry.turns.next = view.now }
        if waves.contains(where: { entry.waves[$0].isCalled }) {
            entry.room?.end = view.now + view.configuration.leavingMillis
        }
        self.entries[number] = entry
        return steps
    }

    /// Lets those of the waiting replicas go that their services can spare.
    private mutating func giveTurns(_ waves: [Int], of number: Int, _ view: ClusterView) -> [Step] {
        guard var entry = self.entries[number] else { return [] }
        let late: [PodKey] = waves.map { entry.waves[$0] }.filter { self.services.isLate($0.service, view.now) }
            .flatMap(\.pods.keys)
        guard late.isEmpty else {
            return self.drop(late, from: number) + self.callOff(number, view) + ServiceTurns.stall(late, view)
        }
        var (ledger, going, steps): (EvictionLedger, Set<PodKey>, [Step]) = (view.ledger(), [], [])
        // If a budget refuses one ready replica, it refuses the others.
        var exhausted: Set<ServiceKey?> = []
        for index in waves {
            let (pods, service): ([PodState], ServiceKey?) = (
                view.states(of: entry.waves[index].pods.keys.sorted()), entry.waves[index].service
            )
            let isReady: Bool = pods.allSatisfy { $0.replica?.isReady == true }
            guard !(isReady && exhausted.contains(service)), view.mayEvict(pods, for: .move, ledger, going: going)
            else {
                if isReady { exhausted.insert(service) }
                continue
            }
            ledger.spend(pods)
            going.formUnion(pods.map(\.key))
            self.services.noteTurn(of: service, view.now)
            steps += entry.waves[index].prepare(for: entry.move, view)
            entry.room?.end = view.now + view.configuration.leavingMillis
        }
        self.waitingPods.subtract(going)
        entry.turns.next = view.now + ServiceTurns.lookMillis(view.configuration)
        self.entries[number] = entry
        return steps
    }

    // MARK: Nodes

    /// Ends the closing once the taints have settled, deletes the nodes whose pods have gone, and calls the move off if a node is needed.
    private mutating func advanceNodes(of number: Int, _ holds: Holds, _ view: ClusterView) -> [Step]? {
        guard let entry = self.entries[number], let move = entry.move else { return nil }
        var areSettled: Bool = true
        for (name, known) in entry.frees.sorted(by: { $0.key < $1.key }) {
            guard let node = view.nodes[name], case let phase = view.phase(ofMachineOf: node), phase != .leaving else {
                self.forget(name)
                return []
            }
            guard phase == .joined, !node.refusesDisruption, !Self.keepsWork(name, view) else {
                return self.callOff(number, view)
            }
            let isTainted: Bool =
                entry.fateOfNodes == .emptying
                ? node.taints.contains { $0.key == Taint.scaleDown.key } : node.replacementTaint != nil
            let freed: Disruption.FreedNode = Disruption.FreedNode(
                taintedSince: isTainted ? known.taintedSince ?? view.now : nil,
                emptySince: view.isInUse(name) ? nil : known.emptySince ?? view.now)
            if freed != known { self.entries[number]?.frees[name] = freed }
            guard view.now >= (freed.taintedSince ?? .max) + view.configuration.settleMillis else {
                areSettled = false
                continue
            }
            guard let empty = freed.emptySince else { continue }
            // Successors that fit nowhere else can return to an emptied node.
            let due: [Successor] = entry.fateOfNodes == .emptying ? holds.successors(from: name) : []
            if due.contains(where: {
                $0.owner != nil || $0.pod.jobRetries != nil || view.now < empty + view.configuration.returnMillis
            }) {
                continue
            }
            self.forget(name)
            return [.delete(node, entry.fateOfNodes)]
        }
        guard entry.isClosing, areSettled else { return nil }
        guard !entry.frees.isEmpty, entry.isValid(entry.waves, holds, view) else { return self.callOff(number, view) }
        self.entries[number]?.isClosing = false
        self.entries[number]?.turns = (view.now, view.now)
        return [.start(move)]
    }

    /// Whether the node has a pod that is not leaving, or one that should have ended long ago.
    private static func keepsWork(_ name: NodeName, _ view: ClusterView) -> Bool {
        let pods: [ObservedPod] = view.pods(on: name).filter { !$0.state.isDaemonOrStaticPod }
        return !pods.allSatisfy(view.isLeaving)
            || pods.contains { view.isTerminationOverdue($0.state.key, view.now) } && !view.awaitsGracePeriod(on: name)
                && view.isInUse(name)
    }
}

extension Disruption.Wave {
    /// Begins the dry runs, or makes the calls if the wave needs no stage before them.
    mutating func prepare(for move: Move?, _ view: ClusterView) -> [Disruptions.Step] {
        (self.stage, self.needsNotice) = (.dryRuns, self.givesNotice(move, view))
        self.beginDryRuns(view)
        let keepsService: Bool = self.pods.contains { key, reason in
            view.pods[key].map { view.mustKeepService(of: $0.state, reason) } == true
        }
        return self.checks.isEmpty && !self.needsNotice && !keepsService
            && view.podsKeptByBudgets(in: self.pods).isEmpty
            ? self.call(view) : []
    }

    /// - Parameter later: Pods whose eviction is not counted.
    fileprivate mutating func advance(
        for move: Move?, staying later: Set<PodKey>, _ view: ClusterView
    ) -> [Disruptions.Step] {
        if self.stage == .closing { return self.prepare(for: move, view) }
        if exchange(&self.stage, with: .dryRuns) != .dryRuns { self.beginDryRuns(view) }
        guard self.checks.isEmpty else { return [] }
        let last: Set<PodKey> = self.hasWarnedService ? [] : view.lastReplicas(takenBackBy: self.pods, staying: later)
        let kept: Set<PodKey> = view.podsKeptByBudgets(in: self.pods)
        let warns: Bool = !last.isEmpty || !kept.isEmpty && !self.hasWarnedService
        // One warning is enough, or a team could gain an hour with each new budget.
        self.warnedOfBudgets.formUnion(kept)
        if self.needsNotice || warns {
            let hourEnds: [Instant] = (warns ? last.union(kept) : []).map { key in
                let known: Instant? = view.pods[key].flatMap { view.disruptions.warningEnds[$0.uid] }
                return known.flatMap { view.now < $0 + Disruption.warningMillis ? $0 : nil } ?? view.now
                    + Disruption.warningMillis
            }
            let end: Instant = max(view.now + Disruption.noticeMillis, hourEnds.max() ?? .min)
            (self.stage, self.needsNotice, self.hasWarnedService, self.hasBegun) = (
                .notice(until: end), false, warns, !warns
            )
            return self.steps(view) { .notify($0, $1, by: end, stopsService: last.contains($0.state.key)) }
        }
        // The watch may lag, so a replica that has to stay up is read from the API server.
        for key in view.stayingReplicaPods(after: self.pods, staying: later).subtracting(self.confirmed) {
            self.checks[key] = RetryState()
        }
        return self.checks.isEmpty ? self.call(view) : []
    }

    mutating func call(_ view: ClusterView) -> [Disruptions.Step] {
        (self.stage, self.hasBegun) = (.calls(until: view.now + view.configuration.leavingMillis), true)
        return self.steps(view, Disruptions.Step.call)
    }

    /// Whether a job among the pods gets time for a checkpoint. Services need none.
    func givesNotice(_ move: Move?, _ view: ClusterView) -> Bool {
        let isUrgent: Bool = self.pods.values.allSatisfy { reason in
            switch reason {
            case .aboveGuarantee(let holder), .preempted(let holder):
                view.pods[holder]?.state.waitsForCheckpoints == false
            default: false
            }
        }
        let replaces: Bool = [.cheaperNodes, .drift].contains(move?.purpose)
        return !isUrgent
            && self.pods.contains { key, reason in
                guard reason.needsNotice, let cost = view.pods[key]?.state.stopCost else { return false }
                // A preemptor waits only for a job that is known to save.
                return reason.isPreemption
                    ? cost.ownCause.usesNotice : cost.kind != .serves && (cost.cause != .unstated || replaces)
            }
    }

    /// A single call needs no dry run, unless a notice comes first or it suspends a Job, which passes the budgets.
    private mutating func beginDryRuns(_ view: ClusterView) {
        let suspends: Bool = self.pods.contains { key, reason in
            view.pods[key].map { reason.suspendsJob(of: $0.state) } == true
        }
        guard view.configuration.triesEvictions, self.pods.count > 1 || self.needsNotice || suspends else { return }
        let kept: Set<PodKey> = view.podsKeptByBudgets(in: self.pods).union(self.warnedOfBudgets)
        self.checks = self.pods.filter { view.pods[$0.key]?.standInOwner == nil && !kept.contains($0.key) }.mapValues {
            _ in RetryState()
        }
    }

    private func steps(
        _ view: ClusterView, _ step: (ObservedPod, EvictionReason) -> Disruptions.Step
    ) -> [Disruptions.Step] {
        self.pods.sorted { $0.key < $1.key }.compactMap { key, reason in view.pods[key].map { step($0, reason) } }
    }
}
