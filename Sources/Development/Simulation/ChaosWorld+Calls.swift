import ControlLoop
import SchedulingModel

/// Delivers the calls of the replicas, with faults.
extension ChaosWorld {
    struct Call {
        var replica: Int
        var generation: Int
        var action: Action
        /// The delay of the reply. Nil if the reply is lost, or if the replica already received `unknown`.
        var replyAfterMillis: Int64?
    }

    enum Fate: CaseIterable {
        case done, delayed, lostAfter, lostBefore, late, unavailable, conflict, rejected, crash

        /// Whether the call certainly has no effect. False for a crash, because the call may still arrive.
        var isLost: Bool {
            switch self {
            case .done, .delayed, .lostAfter, .late, .crash: false
            case .lostBefore, .unavailable, .conflict, .rejected: true
            }
        }
    }

    /// Sends the replica's actions in order. Stops if an injected fault crashes the replica.
    mutating func send(_ actions: [Action], from index: Int) {
        for action in actions {
            guard self.replicas[index].isAlive else { return }
            self.send(action, from: index)
        }
    }

    mutating func fate() -> Fate {
        if self.isHealing { return self.isRush ? self.fateInRush() : .done }
        if self.now < self.turnedAwayUntilMillis { return .unavailable }
        if self.now < self.startingUntilMillis { return self.generator.pick([.unavailable, .rejected]) }
        guard self.generator.once(in: self.options.callFaultOdds) else { return .done }
        let fates = Fate.allCases.filter { $0 != .done }
        let fate = self.generator.pick(fates)
        // Make refusals by a policy rarer than the other faults.
        return fate == .rejected && !self.generator.once(in: 3) ? .delayed : fate
    }

    private mutating func send(_ action: Action, from index: Int) {
        let generation = self.replicas[index].generation
        self.auditor.checkRate(
            of: action.kind.subject, from: "\(index).\(generation)",
            atMillis: self.now + self.replicas[index].clockOffset)
        var call = Call(replica: index, generation: generation, action: action, replyAfterMillis: nil)
        let quick = 1...40
        let fate = self.fate()
        switch fate {
        case .done:
            call.replyAfterMillis = Int64(self.generator.int(in: 1...20))
            self.after(quick, .land(call))
            return
        case .delayed:
            call.replyAfterMillis = Int64(self.generator.int(in: 1...1000))
            self.after(100...2000, .land(call))
        case .lostAfter:
            self.after(quick, .land(call))
            self.after(100...1000, .reply(index, generation: generation, action.id, .unknown))
        case .lostBefore:
            self.after(100...1000, .reply(index, generation: generation, action.id, .unknown))
        case .late:
            self.after(1000...2500, .land(call))
            self.after(100...1000, .reply(index, generation: generation, action.id, .unknown))
        case .unavailable: self.after(quick, .reply(index, generation: generation, action.id, .unavailable))
        case .conflict: self.after(quick, .reply(index, generation: generation, action.id, .conflict))
        case .rejected:
            self.after(quick, .reply(index, generation: generation, action.id, .rejected("denied by a policy")))
        case .crash:
            if self.generator.once(in: 2) { self.after(quick, .land(call)) }
            self.crash(index)
        }
        self.count("call \(fate)")
        self.note("\(action.id) of replica \(index) is \(fate)")
    }

    mutating func land(_ call: Call) {
        let result = self.performed(call.action, by: call.replica)
        self.note("\(call.action.id) of replica \(call.replica) lands: \(result.brief)")
        guard let wait = call.replyAfterMillis else { return }
        self.queue.schedule(
            .reply(call.replica, generation: call.generation, call.action.id, result), atMillis: self.now + wait)
    }

    private mutating func checkPlacement(_ assignment: Assignment, by index: Int) {
        self.auditor.checkRoom(
            for: assignment, self.store, jumps: self.replicas[index].clockJumps, atMillis: self.now)
        self.auditor.checkDrain(placing: assignment, self)
    }

    private mutating func performed(_ action: Action, by index: Int) -> ActionResult {
        let target = action.target
        switch action.kind {
        case .release(_, let assignment):
            let result = self.store.release(target, to: assignment.node, loanEnd: assignment.borrowedUntilSeconds)
            if result == .succeeded { self.notePlacement(assignment, by: index) }
            return result
        case .bind(_, let assignment):
            if let pod = self.store.pod(target.key, uid: target.uid)?.observed, pod.state.node == nil,
                let result = self.allocate(for: assignment, pod, by: index)
            {
                return result
            }
            let result = self.store.bind(
                target.key, uid: target.uid, to: assignment.node, isPlacedByBerth: true,
                loanEnd: assignment.borrowedUntilSeconds)
            if result == .succeeded { self.notePlacement(assignment, by: index) }
            return result
        case .evict where action.isDryRun:
            var copy = self.store
            return copy.evict(target.key, uid: target.uid)
        case .evict(_, let reason):
            let pod = self.store.pod(target.key, uid: target.uid)
            var result = self.store.evict(target.key, uid: target.uid)
            if action.passesBudget, result != .succeeded, self.store.guards[target.key] != .policy, let pod {
                self.auditor.checkDeletion(of: pod.observed, reason, self)
                result = self.store.evictPastBudgets(target.key, uid: target.uid)
            }
            if result == .succeeded, let pod, !pod.state.isTerminating {
                self.auditor.checkEviction(of: pod.observed, reason, self)
            }
            return result
        case .nominate(_, let node): return self.store.nominate(target, node)
        case .read:
            return self.store.pods[target.key].map { .found(self.store.devices.imported($0.observed)) } ?? .notFound
        }
    }

    /// The controller records the terms after it has placed the pod.
    private mutating func notePlacement(_ assignment: Assignment, by index: Int) {
        self.checkPlacement(assignment, by: index)
        guard assignment.startTerms != .unrecorded else { return }
        let isMarked: Bool = self.workloads.contains { $0.marksRunningPods && $0.owns(assignment.pod) }
        if isMarked { self.count("mark after the start") }
        self.store.update(assignment.pod) {
            $0.observed.state.stopCost.startTerms = assignment.startTerms
            if isMarked { $0.observed.state.refusesDisruption = true }
        }
    }
}

extension Action.Kind {
    /// A short description for traces.
    var brief: String {
        switch self {
        case .release(let target, let assignment): "release \(target.key) \(target.uid) to \(assignment.node)"
        case .bind(let target, let assignment): "bind \(target.key) \(target.uid) to \(assignment.node)"
        case .evict(let target, let reason): "evict \(target.key) \(target.uid) \(reason)"
        case .nominate(let target, let node): "nominate \(target.key) to \(node.map(\.rawValue) ?? "nowhere")"
        case .read(let target): "read \(target.key)"
        }
    }
}

extension ActionResult {
    var brief: String {
        guard case .found(let pod) = self else { return "\(self)" }
        return
            "found \(pod.uid) \(pod.mechanism) \(pod.state.schedulingPhase) pinned \(pod.pinnedNode.map(\.rawValue) ?? "nowhere")"
    }
}
