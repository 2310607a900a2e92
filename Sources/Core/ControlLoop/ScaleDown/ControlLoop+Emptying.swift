import CapacityPlanner
import SchedulingCycle
import SchedulingModel

/// Empties the node that was chosen for consolidation: evicts its pods together, and scales the node down when the
/// replacement pods have other nodes.
extension ControlLoop {
    /// Checks again that the node's pods fit elsewhere. Then evicts either all of them or none.
    mutating func empty(_ name: NodeName, _ snapshot: ClusterSnapshot) throws(RefusedPlan) {
        guard let node = self.nodes[name], let claim = self.claim(of: node) else {
            return self.issue(.cancelEmptying(name))
        }
        let owned = self.owned(node, by: claim)
        // The node already counts as being scaled down. Add it back to the pool's count and budget, so that the trial
        // does not count its removal twice.
        var limits = self.moveLimits(snapshot)
        limits.closedNodes.subtract(self.replacements(of: name))
        if let budget = limits.nodeBudgets[claim.pool] { limits.nodeBudgets[claim.pool] = budget + 1 }
        var pools = self.poolsWithoutLeaving
        for index in pools.indices where pools[index].name == claim.pool { pools[index].nodeCount += 1 }
        guard let move = try self.move(off: owned, snapshot, limits, pools) else {
            return self.issue(.cancelEmptying(name))
        }
        let moved = move.moves.compactMap { self.pods[$0.pod]?.state }
        let waitMillis = Int64(JobLosses(snapshot.pods).waitSeconds(afterEvicting: moved)) * 1000
        self.issue(
            .move(.init(node: name, assignments: move.moves, jobWaitMillis: waitMillis, idle: limits.closedNodes)))
    }

    mutating func evict(for move: Command.Move, _ now: Instant) {
        let name = move.node
        guard case .emptying(var emptying)? = self.scaleDowns[name] else { return }
        emptying.isRemembered = false
        emptying.evictedMillis = now
        let moved = move.assignments.compactMap { self.pods[$0.pod] }
        for pod in moved {
            emptying.evicted.insert(pod.uid)
            self.evict(pod, because: .consolidated(name))
        }
        emptying.jobWaitMillis = move.jobWaitMillis
        emptying.idle = move.idle
        emptying.returns = Dictionary(grouping: moved) { AwaitedReturn.Kind($0.state) }
            .map { AwaitedReturn(kind: $0.key, count: $0.value.count) }
        for awaited in emptying.returns {
            self.consolidation.rest(awaited.kind, untilMillis: now + self.configuration.restMillis)
        }
        self.noteRest(on: Set(move.assignments.map(\.node)), now)
        self.scaleDowns.empty(name, emptying)
    }

    /// Stores in the claims of the target nodes until when their pods must not be moved again. A restarted process does
    /// not know which pods were moved.
    private mutating func noteRest(on nodes: Set<NodeName>, _ now: Instant) {
        let tokens = Set(nodes.compactMap { self.nodes[$0]?.machine }.compactMap(self.launches.token))
        let until = self.configuration.wallTime(at: now + self.configuration.restMillis)
        for token in tokens { self.launches.rest(token, until: until) }
    }

    /// The nodes of the pods that replace the evicted ones.
    private func placesOfReturned(_ awaited: AwaitedReturn) -> [NodeName] {
        awaited.arrived.compactMap { self.pods[$0] }.filter { pod in
            !pod.state.isTerminating && AwaitedReturn.Kind(pod.state) == awaited.kind
        }.compactMap(self.place)
    }

    /// Whether a replacement pod was placed on a node that was idle. Replacements are created one by one, so they may
    /// not go where the plan put them. Then nothing is saved: the idle node would have been scaled down, or must be
    /// bought again as a warm node.
    private func hasSavedNothing(_ emptying: Emptying) -> Bool {
        emptying.returns.flatMap(self.placesOfReturned).contains(where: emptying.idle.contains)
    }

    private static let futileRests: Int64 = 7

    /// Continues the emptying of a node as time passes and the watch shows changes.
    ///
    /// - Returns: Whether the node's machine can be deleted.
    mutating func settleEmptying(_ name: NodeName, _ before: Emptying, isTainted: Bool, _ now: Instant) -> Bool {
        var emptying = before
        emptying.taintedMillis = isTainted ? before.taintedMillis ?? now : nil
        self.scaleDowns.empty(name, emptying)
        guard let tainted = emptying.taintedMillis, now >= tainted + self.configuration.settleMillis else {
            return false
        }
        let occupants = self.pods(on: name).filter { !$0.state.isDaemonOrStaticPod }
        guard let evicted = emptying.evictedMillis else {
            if occupants.isEmpty {
                guard emptying.isRemembered else { return true }
                // Pods that were evicted before the restart may have replacements that fit nowhere else.
                emptying.evictedMillis = now
                emptying.emptyMillis = tainted
                self.scaleDowns.empty(name, emptying)
                return false
            }
            if emptying.isRemembered, occupants.allSatisfy({ $0.state.isTerminating }) {
                emptying.evictedMillis = now
                emptying.evicted = Set(occupants.map(\.uid))
                self.scaleDowns.empty(name, emptying)
                return false
            }
            if !emptying.isDue {
                emptying.isDue = true
                self.scaleDowns.empty(name, emptying)
                self.outbox.requestCycle()
            }
            return false
        }
        guard occupants.isEmpty else {
            let isLate = now >= evicted + self.configuration.leavingMillis
            if isLate || !occupants.allSatisfy({ emptying.evicted.contains($0.uid) }) { self.cancelEmptying(name, now) }
            return false
        }
        let since = emptying.emptyMillis ?? now
        emptying.emptyMillis = since
        self.scaleDowns.empty(name, emptying)
        let areBack = emptying.returns.allSatisfy { self.placesOfReturned($0).count >= $0.count }
        let isOver = !emptying.isRemembered && areBack
        guard isOver || now >= since + emptying.jobWaitMillis + self.configuration.returnMillis else { return false }
        guard !self.hasSavedNothing(emptying) else {
            self.cancelEmptying(name, now)
            return false
        }
        self.consolidation.succeeded()
        return true
    }

    /// Stops emptying the node and removes its taint.
    mutating func cancelEmptying(_ name: NodeName, _ now: Instant) {
        guard case .emptying(let emptying)? = self.scaleDowns[name] else { return }
        self.scaleDowns.cancel(name)
        self.consolidation.failed(
            emptying.returns, futileUntilMillis: now + Self.futileRests * self.configuration.restMillis,
            waitMillis: self.configuration.consolidateMillis, now)
        self.outbox.requestCycle()
    }

    /// The times at which `settleEmptying` must run even if no event arrives.
    func deadlines(of emptying: Emptying) -> [Instant] {
        let settled = emptying.taintedMillis.map { $0 + self.configuration.settleMillis }
        let late = emptying.evictedMillis.map { $0 + self.configuration.leavingMillis }
        let returned = emptying.emptyMillis.map { $0 + emptying.jobWaitMillis + self.configuration.returnMillis }
        return [settled, late, returned].compactMap(\.self)
    }
}
