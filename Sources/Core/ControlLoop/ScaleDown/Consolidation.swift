import CapacityPlanner
import SchedulingCycle
import SchedulingModel

/// Gives up bought nodes that are idle, dead or under-used.
///
/// An idle or dead node is drained: Berth taints it, and deletes its machine if no pod is bound to it meanwhile.
///
/// An under-used node is emptied, one at a time:
/// 1. Berth taints the node, and waits until no binding to the node can still be in progress.
/// 2. It plans the cluster without the node. The plan must place all pods of the node and all members of their gangs.
/// 3. It evicts these pods together.
/// 4. It scales the node down once the replacement pods have other nodes, or after a timeout. If the replacement pods
///    fit nowhere else, the node is used again.
///
/// Small pods without accelerators need no other node if Karpenter or cluster-autoscaler will buy one for them. Only the
/// leader has this state.
struct Consolidation: Sendable {
    private(set) var scaleDowns = ScaleDowns()
    private(set) var history = ConsolidationState()
    /// When a node may next be judged differently without any event.
    private(set) var nextSurvey: Instant?

    private static let trialsPerSurvey = 4
    /// For how many times `restMillis` pods are left alone after a move that saved nothing.
    private static let futileRests: Int64 = 7

    // MARK: Events

    mutating func podChanged(_ pod: ObservedPod, known: ObservedPod?) {
        self.scaleDowns.noteReturn(of: pod, known: known)
    }

    mutating func nodeRemoved(_ name: NodeName) {
        self.scaleDowns.nodeRemoved(name)
    }

    /// Resumes the scale-down that an earlier process began, from the node's taint.
    mutating func resume(_ node: NodeState) {
        if node.taints.contains(.emptying) {
            self.scaleDowns.empty(node.name, Emptying(isRemembered: true))
        } else {
            self.scaleDowns.drain(node.name)
        }
    }

    // MARK: Commands and accepted proposals

    mutating func drain(_ name: NodeName) { self.scaleDowns.drain(name) }

    mutating func endScaleDown(of name: NodeName) { self.scaleDowns.finish(name) }

    mutating func noteUse(of name: NodeName) { self.scaleDowns.noteUse(of: name) }

    mutating func noteIdle(_ idle: [NodeName: Instant], _ view: ClusterView) {
        self.scaleDowns.noteIdle(
            idle.filter { name, _ in
                view.nodes[name] != nil
                    && view.cluster.pods(on: name).allSatisfy { $0.state.isDaemonOrStaticPod || view.isLeaving($0) }
            })
    }

    /// Cancels the scale-down of an empty node.
    mutating func keep(_ name: NodeName) -> [Command] {
        guard case .draining? = self.scaleDowns[name] else { return [] }
        self.scaleDowns.cancel(name)
        // The node accepts pods again. If its taint was never written, no watch event will trigger a cycle.
        return [.requestCycle]
    }

    mutating func beginEmptying(_ name: NodeName) { self.scaleDowns.empty(name, Emptying()) }

    /// Stops emptying the node, so that its taint is removed.
    mutating func cancelEmptying(_ name: NodeName, _ view: ClusterView) -> [Command] {
        guard case .emptying(let emptying)? = self.scaleDowns[name] else { return [] }
        self.scaleDowns.cancel(name)
        self.history.failed(
            emptying.returns, futileUntilMillis: view.now + Self.futileRests * view.configuration.restMillis,
            waitMillis: view.configuration.consolidateMillis, view.now)
        return [.requestCycle]
    }

    mutating func carryOut(_ move: Proposal.Move, _ view: ClusterView) -> [Command] {
        guard case .emptying(var emptying)? = self.scaleDowns[move.node] else { return [] }
        let moved = move.pods.compactMap { view.pods[$0] }
        emptying.isRemembered = false
        emptying.evictedMillis = view.now
        emptying.evicted.formUnion(moved.map(\.uid))
        emptying.jobWaitMillis = move.jobWaitMillis
        emptying.idle = move.idle
        emptying.returns = Dictionary(grouping: moved) { AwaitedReturn.Kind($0.state) }
            .map { AwaitedReturn(kind: $0.key, count: $0.value.count) }
        self.scaleDowns.empty(move.node, emptying)
        let until = view.now + view.configuration.restMillis
        // A replica that others stand in for loses nothing, and needs no rest.
        let resting = moved.filter { $0.replica.map { view.impliedBudget(of: $0.service).replicaCount < 2 } ?? true }
        for pod in resting { self.history.rest(AwaitedReturn.Kind(pod.state), untilMillis: until) }
        // The claims of the target nodes record the rest, because a restarted process does not know the moved pods.
        let tokens =
            resting.isEmpty ? [] : Set(move.assignments.compactMap { view.nodes[$0.node].flatMap(view.claim)?.token })
        // The other autoscaler buys for its pods only once they are pending, so the node does not wait for them.
        if !move.leftToAutoscaler.isEmpty {
            emptying.returns = []
            self.scaleDowns.empty(move.node, emptying)
        }
        return [.evict([Eviction(move.pods.map { ($0, .consolidated(move.node)) }) { $1 }])]
            + tokens.map { .rest(token: $0, until: view.configuration.wallTime(at: until)) }
    }

    // MARK: Steps

    /// Continues each scale-down. The node is tainted first; its machine is deleted if no pod uses the node for a while
    /// after the taint was seen.
    mutating func step(_ writes: TaintWrites, _ view: ClusterView) -> [Command] {
        var commands: [Command] = []
        for (name, step) in self.scaleDowns.steps.sorted(by: { $0.key < $1.key }) {
            guard let node = view.nodes[name], let machine = node.machine,
                let token = view.launches.token(of: machine),
                view.launches[token]?.claim.machines(.joined).contains(machine) == true
            else {
                self.scaleDowns.finish(name)
                continue
            }
            let isTainted = node.taints.contains { $0.key == Taint.scaleDown.key }
            switch step {
            case .cancelled:
                if !isTainted, !writes.isWriting(on: name) { self.scaleDowns.finish(name) }
            case .emptying(let emptying):
                guard self.settleEmptying(name, emptying, isTainted: isTainted, &commands, view) else { continue }
                commands.append(.delete(machine, token: token))
                self.scaleDowns.finish(name)
            case .draining:
                guard let tainted = self.scaleDowns.noteTaint(of: name, isTainted: isTainted, view.now),
                    view.now >= tainted + view.configuration.settleMillis
                else { continue }
                if view.proofForDeleting(node) == nil {
                    self.scaleDowns.cancel(name)
                    self.scaleDowns.noteUse(of: name)
                } else {
                    commands.append(.delete(machine, token: token))
                    self.scaleDowns.finish(name)
                }
            }
        }
        return commands
    }

    /// When `step` has work to do.
    func nextStep(_ view: ClusterView) -> Instant? {
        let configuration = view.configuration
        var times: [Instant?] = []
        for step in self.scaleDowns.steps.values {
            switch step {
            case .draining(let tainted): times.append(tainted.map { $0 + configuration.settleMillis })
            case .emptying(let emptying):
                times.append(emptying.taintedMillis.map { $0 + configuration.settleMillis })
                times.append(emptying.evictedMillis.map { $0 + configuration.leavingMillis })
                times.append(emptying.emptyMillis.map { $0 + (emptying.jobWaitMillis + configuration.returnMillis) })
            case .cancelled: break
            }
        }
        return times.compactMap(\.self).earliest(after: view.now)
    }

    /// Continues the emptying of a node as time passes and the watch shows changes.
    ///
    /// - Returns: Whether the node's machine can be deleted.
    private mutating func settleEmptying(
        _ name: NodeName, _ before: Emptying, isTainted: Bool, _ commands: inout [Command], _ view: ClusterView
    ) -> Bool {
        var emptying = before
        emptying.taintedMillis = isTainted ? before.taintedMillis ?? view.now : nil
        if view.cluster.pods(on: name).contains(where: { view.turns.pods.contains($0.state.key) }) {
            emptying.evictedMillis = view.now
        }
        self.scaleDowns.empty(name, emptying)
        guard let tainted = emptying.taintedMillis, view.now >= tainted + view.configuration.settleMillis else {
            return false
        }
        let occupants = view.pods(on: name).filter { !$0.state.isDaemonOrStaticPod }
        guard let evicted = emptying.evictedMillis else {
            if occupants.isEmpty {
                guard emptying.isRemembered else { return true }
                // Pods that were evicted before the restart may have replacements that fit nowhere else.
                emptying.evictedMillis = view.now
                emptying.emptyMillis = tainted
                self.scaleDowns.empty(name, emptying)
                return false
            }
            if emptying.isRemembered, occupants.allSatisfy({ $0.state.isTerminating }) {
                emptying.evictedMillis = view.now
                emptying.evicted = Set(occupants.map(\.uid))
                self.scaleDowns.empty(name, emptying)
                return false
            }
            if !emptying.isDue {
                emptying.isDue = true
                self.scaleDowns.empty(name, emptying)
                commands.append(.requestCycle)
            }
            return false
        }
        guard occupants.isEmpty else {
            let isLate = view.now >= evicted + view.configuration.leavingMillis
            if isLate || !occupants.allSatisfy({ emptying.evicted.contains($0.uid) }) {
                commands += self.cancelEmptying(name, view)
            }
            return false
        }
        let since = emptying.emptyMillis ?? view.now
        emptying.emptyMillis = since
        self.scaleDowns.empty(name, emptying)
        let areBack = emptying.returns.allSatisfy { self.placesOfReturned($0, view).count >= $0.count }
        let isOver = !emptying.isRemembered && areBack
        guard isOver || view.now >= since + emptying.jobWaitMillis + view.configuration.returnMillis else {
            return false
        }
        guard !self.hasSavedNothing(emptying, view) else {
            commands += self.cancelEmptying(name, view)
            return false
        }
        self.history.succeeded()
        return true
    }

    /// The nodes of the pods that replace the evicted ones.
    private func placesOfReturned(_ awaited: AwaitedReturn, _ view: ClusterView) -> [NodeName] {
        awaited.arrived.compactMap { view.pods[$0] }.filter { pod in
            !pod.state.isTerminating && AwaitedReturn.Kind(pod.state) == awaited.kind
        }.compactMap(view.place)
    }

    /// Whether a replacement pod was placed on a node that was idle. Replacements are created one by one, so they may
    /// not go where the plan put them. Then nothing is saved: the idle node would have been scaled down, or must be
    /// bought again as a warm node.
    private func hasSavedNothing(_ emptying: Emptying, _ view: ClusterView) -> Bool {
        emptying.returns.flatMap { self.placesOfReturned($0, view) }.contains(where: emptying.idle.contains)
    }

    // MARK: Surveys

    /// Chooses a node to empty, or moves the pods of the node chosen earlier. Both happen only while no launch and no
    /// eviction is in progress.
    ///
    /// - Parameters:
    ///   - reserved: Nodes that pods of interrupted nodes will need. They are not emptied, and no pod is moved there.
    ///   - isBuying: Whether this survey buys nodes.
    mutating func survey(
        _ plan: Plan, _ snapshot: ClusterSnapshot, besides reserved: Set<NodeName>, isBuying: Bool, _ view: ClusterView
    ) throws(RefusedPlan) -> [Proposal] {
        self.noteOccupancy(view)
        self.history.lookAgain(atMillis: nil)
        let emptying = self.scaleDowns.emptying
        let isCalm = !isBuying && Self.isCalm(view) && plan.preemptions.isEmpty
        guard let due = emptying.first(where: { $0.value.isDue && $0.value.evictedMillis == nil })?.key else {
            return emptying.isEmpty && isCalm ? try self.choose(plan, snapshot, besides: reserved, view) : []
        }
        guard isCalm, emptying.allSatisfy({ $0.value.evictedMillis == nil }), !reserved.contains(due),
            let move = try MoveTrials(plan, snapshot, closing: reserved, view).move(off: due)
        else { return [.cancelEmptying(due)] }
        return [.move(move)]
    }

    /// Sets `nextSurvey`. Called at the end of a survey.
    mutating func scheduleSurvey(_ view: ClusterView) {
        // Launches delay consolidation, and replacements wait for their pods, only until their join deadline.
        let awaited = view.launches.all.filter { $0.isUnderWay || $0.claim.replaces != nil }
        let times =
            self.scaleDowns.idleSince.map { $0.value + view.idleMillis(of: $0.key) }
            + awaited.map(view.launches.joinDeadline) + [self.history.lookMillis].compactMap(\.self)
        self.nextSurvey = times.earliest(after: view.now)
    }

    /// Takes over what a survey has seen and tried.
    ///
    /// - Parameter isStale: Whether a part of the survey was dropped.
    mutating func adopt(_ surveyed: Consolidation, isStale: Bool, _ now: Instant) {
        self.history.adopt(surveyed.history, forgetsTrials: isStale, now)
        self.nextSurvey = surveyed.nextSurvey
    }

    /// Whether the pools have been listed, and no eviction or launch is in progress. Launches past their join deadline
    /// do not count, because a launch may wait in a cloud's queue for days.
    private static func isCalm(_ view: ClusterView) -> Bool {
        view.launches.areListed(view.templates.pools) && !view.decisions.isEvicting
            && view.launches.busy.allSatisfy { !$0.isUnderWay || view.now >= view.launches.joinDeadline($0) }
    }

    private mutating func noteOccupancy(_ view: ClusterView) {
        let bought = view.boughtNodes
        var pods: [NodeName: Set<String>] = [:]
        for pod in view.pods.values where !pod.state.isDaemonOrStaticPod {
            guard let node = pod.state.node, bought.contains(node) else { continue }
            pods[node, default: []].insert(pod.uid)
        }
        self.history.noteOccupancy(pods, view.now)
    }

    private mutating func choose(
        _ plan: Plan, _ snapshot: ClusterSnapshot, besides reserved: Set<NodeName>, _ view: ClusterView
    ) throws(RefusedPlan) -> [Proposal] {
        let resting = self.history.restingKinds(view.now)
        let candidates = self.candidates(resting: resting, view).filter { !reserved.contains($0.name) }
        let movableTimes = self.movableTimes(candidates, view)
        let quiet = zip(candidates, movableTimes).filter { $0.1 <= view.now }.map(\.0)
        let next = self.nextLook(movableTimes, view)
        let earliest = self.history.notBeforeMillis
        guard !quiet.isEmpty, earliest <= view.now else {
            self.history.lookAgain(atMillis: quiet.isEmpty ? next : min(next ?? earliest, earliest))
            return []
        }
        let hopeful = quiet.filter(FreeDevices(snapshot, besides: reserved).mayTakePods)
        let untried =
            hopeful.isEmpty
            ? [] : self.history.untried(of: hopeful, asking: self.question(snapshot, candidates, reserved, view))
        guard !untried.isEmpty else {
            self.history.lookAgain(atMillis: next)
            return []
        }
        let trials = MoveTrials(plan, snapshot, closing: reserved, view)
        self.history.beginTrials(nextMillis: view.now + view.configuration.settleMillis)
        for node in untried.prefix(Self.trialsPerSurvey) {
            self.history.noteTrial(of: node.name)
            if try trials.canEmpty(node) { return [.beginEmptying(node.name)] }
        }
        return []
    }
}
