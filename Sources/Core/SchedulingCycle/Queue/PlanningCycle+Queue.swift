import PlacementSolver
import SchedulingModel

/// Lists the waiting workloads in their order. `PlanningCycle+Starts.swift` says when each is expected to start.
extension PlanningCycle {
    struct Waiting {
        let unit: DemandUnit
        let nodes: NodeBitset
        var obstacle: ExpectedStart.Obstacle?
    }

    /// The most different workloads that are tried on emptied nodes. The others are assumed to fit there.
    private static let emptiedTrialLimit = 256

    /// Lists the gangs and the pods with devices that this plan leaves waiting.
    ///
    /// Call it after the reserved pods have been withdrawn, and after `plan.pending` is filled in.
    mutating func addQueue(to plan: inout Plan) {
        guard self.rules.now > 0, self.configuration.trial == nil, !plan.pending.isEmpty else { return }
        let units: [DemandUnit] = self.demand.filter { unit in
            (unit.singlePod == nil || unit.ticket.thousandths != 0)
                && unit.pods.contains { self.state.node(of: $0) == nil }
        }
        plan.reviewSeconds = self.reviewSeconds(for: units)
        guard self.configuration.detail >= .queue else { return }
        var waiting = self.inOrder(units, preempting: Set(plan.preemptions.flatMap(\.reservations).map(\.pod)))
        self.findObstacles(&waiting)
        plan.queue = self.entries(of: waiting)
        self.addStarts(of: waiting, to: &plan.queue)
        // Only a reservation knows which pods are in the way. The other estimates count devices.
        let blocked: Set<PodKey> = Set(plan.pending.lazy.filter { Self.otherShortages.contains($0.reason) }.map(\.pod))
        let holders: Set<DemandUnit.Subject> = Set(self.holds.all.map(\.unit.subject))
        for position in waiting.indices
        where waiting[position].obstacle == nil && !holders.contains(waiting[position].unit.subject)
            && plan.queue[position].pods.contains(where: blocked.contains)
        {
            plan.queue[position].start = .unknown(.notShortOfDevices)
            (plan.queue[position].likelySeconds, plan.queue[position].awaitedPod) = (nil, nil)
        }
    }

    private static let otherShortages: Set<ReasonCode> = [
        .podAffinityUnsatisfied, .podAntiAffinityViolated, .topologySpreadViolated, .hostPortConflict, .volumeInUse,
        .tooManyVolumes, .tooManyPods, .insufficientCPU, .insufficientMemory,
    ]

    /// See `Plan.reviewSeconds`.
    private func reviewSeconds(for waiting: [DemandUnit]) -> Int64? {
        var times = waiting.compactMap { self.rules.nextReviewSeconds(of: $0.ticket) }
        if self.rules.policy.minRunSeconds > 0, let top = waiting.first?.priority {
            let isShared = !self.rules.policy.guarantees.isEmpty
            times += self.snapshot.pods.filter { $0.isEvictable && ($0.priority < top || isShared) }.compactMap(
                self.rules.endOfProtection)
        }
        times += self.holds.all.flatMap(\.awaited).compactMap { self.snapshot.pods[$0].runTime.borrowedUntilSeconds }
        return times.filter { $0 > self.rules.now }.min()
    }

    /// The workloads by their turns. Among equal turns, those that have got victims or reserved nodes lead.
    private mutating func inOrder(_ waiting: [DemandUnit], preempting: Set<PodKey>) -> [Waiting] {
        let holders: Set<DemandUnit.Subject> = Set(self.holds.all.map(\.unit.subject))
        let pods: [PodState] = self.snapshot.pods
        func preempts(_ unit: DemandUnit) -> Bool {
            !preempting.isEmpty && unit.pods.contains { preempting.contains(pods[$0].key) }
        }
        var rest: ArraySlice<(turn: Turn, unit: DemandUnit)> = waiting.map { (self.turn(of: $0), $0) }.sorted {
            $0.turn < $1.turn
        }[...]
        var ordered: [DemandUnit] = []
        while let turn = rest.first?.turn {
            var units: [DemandUnit] = rest.prefix { $0.turn == turn }.map(\.unit)
            rest = rest.dropFirst(units.count)
            if units.count > 1, case let order = self.order(of: units) {
                units = order.turns(
                    self.rules.policy.order == .size ? nil : self.shares(for: order.owed + order.others))
            }
            let others: [DemandUnit] = units.filter { !preempts($0) }
            ordered += units.filter(preempts) + others.filter { holders.contains($0.subject) }
            ordered += others.filter { !holders.contains($0.subject) }
        }
        return ordered.map { unit in
            let obstacle: ExpectedStart.Obstacle? =
                preempts(unit)
                ? .awaitsTermination
                : unit.ticket.standing == .awaitsNewNode ? .awaitsNewNode : self.guarantees.refused[unit.subject]
            return Waiting(unit: unit, nodes: self.holds.suitableNodes(of: unit, in: &self.state), obstacle: obstacle)
        }
    }

    /// Finds the workloads that do not fit after all pods have ended that can, and those that fit on no empty nodes.
    private mutating func findObstacles(_ waiting: inout [Waiting]) {
        let holders = Set(self.holds.all.map(\.unit.subject) + self.guarantees.reclaimSeconds.keys)
        var open = waiting.indices.filter { waiting[$0].obstacle == nil && !holders.contains(waiting[$0].unit.subject) }
        guard !open.isEmpty else { return }
        var state = self.state
        var waits: [Bool] = Array(repeating: false, count: state.groups.groups.count)
        for position in open {
            if case .group(let top) = waiting[position].unit.subject { waits[top] = true }
        }
        let pods = self.snapshot.pods
        var trialsLeft = Self.emptiedTrialLimit
        // Nothing is known about the successors of moved pods until these are gone.
        let successors = self.holds.all.filter { $0.standIn?.cause == .moved }.flatMap { zip($0.pods, $0.nodes) }
        let obstacles: [ExpectedStart.Obstacle] =
            (successors.isEmpty ? [] : [.awaitsTermination]) + [.heldForGood, .doesNotFit]
        for obstacle in obstacles where !open.isEmpty {
            for pod in pods.indices where state.node(of: pod) != nil {
                // The running members of a waiting gang stay, because they count towards its minimum.
                if case let top = state.groups.topGroupByPod[pod], top >= 0, waits[top] { continue }
                if obstacle != .doesNotFit ? !pods[pod].runsForGood : !pods[pod].isDaemonOrStaticPod {
                    state.release(pod)
                }
            }
            state.reclaimExclusiveDomains()
            let emptied = state.checkpoint
            defer { state.rollback(to: emptied) }
            for (pod, node) in successors where obstacle == .awaitsTermination {
                if let place = state.fit(pod, on: node) { state.assume(pod, place) }
            }
            var known: [WorkloadKey: Bool] = [:]
            var idle = IdlePlaces()
            var spares: [NodeHolds.Hold] = obstacle == .heldForGood ? self.lastingSpares : []
            open = open.filter { position in
                while let hold = spares.last, hold.unit.priority >= waiting[position].unit.priority {
                    for (pod, node) in zip(spares.removeLast().pods, hold.nodes) {
                        if let place = state.fit(pod, on: node) { state.assume(pod, place) }
                    }
                    known = [:]
                }
                guard self.topologyWait(of: waiting[position], in: state, &idle) == nil else { return false }
                let unit = waiting[position].unit
                if obstacle == .heldForGood, trialsLeft > 0, let own = self.guarantees.confined[unit.subject] {
                    trialsLeft -= 1
                    if PreemptionSearch.fits(unit.subject, on: &state, among: own.modelNodes) { return false }
                    guard PreemptionSearch.fits(unit.subject, on: &state) else { return true }
                    waiting[position].obstacle = .awaitsOwnShare
                    return false
                }
                let key = unit.key(in: &state)
                if let fits = key.flatMap({ known[$0] }) { return !fits }
                guard trialsLeft > 0 else { return false }
                trialsLeft -= 1
                let fits = PreemptionSearch.fits(unit.subject, on: &state)
                if let key { known[key] = fits }
                return !fits
            }
            for position in open { waiting[position].obstacle = obstacle }
        }
        for position in open {
            if case .ownShare? = pods[waiting[position].unit.pods[0]].wait {
                waiting[position].obstacle = .awaitsOwnShare
            }
        }
    }

    /// The spares of gangs that never end. Lowest priority first.
    private var lastingSpares: [NodeHolds.Hold] {
        self.holds.all.filter { hold in
            hold.cause == .spare && self.runningMembers(beside: hold).contains { self.snapshot.pods[$0].runsForGood }
        }.sorted { $0.unit.priority < $1.unit.priority }
    }

    private func entries(of queue: [Waiting]) -> [QueueEntry] {
        let all: [PodState] = self.snapshot.pods
        return queue.map { waiting in
            let pods: [Int] = self.snapshot.inKeyOrder(waiting.unit.pods.filter { self.state.node(of: $0) == nil })
            let since = waiting.unit.ticket.sinceSeconds
            var entry = QueueEntry(
                group: waiting.unit.group(in: self.state), pods: pods.map { all[$0].key },
                owner: pods.first.map { self.rules.policy.owner(of: all[$0]) } ?? "",
                priority: Int32(clamping: waiting.unit.priority),
                deviceCount: pods.reduce(0) { $0 + all[$1].deviceCount },
                waitingSinceSeconds: since < .max ? since : nil,
                start: .unknown(waiting.obstacle ?? .noRunTimes))
            entry.cannotReserve =
                waiting.obstacle == nil && self.rules.isOverdue(waiting.unit.ticket) && self.isForeign(waiting.unit)
            return entry
        }
    }
}
