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

    /// The workloads as they would start if capacity came.
    private mutating func inOrder(_ waiting: [DemandUnit], preempting: Set<PodKey>) -> [Waiting] {
        let holders = Set(self.holds.all.map(\.unit.subject))
        var queue: DemandQueue = DemandQueue(waiting)
        var ordered: [Waiting] = []
        for (_, units) in queue.takeRound() {
            func preempts(_ unit: DemandUnit) -> Bool {
                !preempting.isEmpty && unit.pods.contains { preempting.contains(self.snapshot.pods[$0].key) }
            }
            let order = self.order(of: units)
            let all = order.turns(self.rules.policy.order == .size ? nil : self.shares(for: order.owed + order.others))
            // Preemptors come first, then guaranteed work, then the rest. In each part, holders of reservations lead.
            var shares: [OwnerShares] = self.rules.policy.guarantees.isEmpty ? [] : self.sharesWithPlacedPods()
            let reserving: [DemandUnit] = shares.isEmpty ? [] : all.filter { holders.contains($0.subject) }
            let owed: Set<String> = self.ownersOfGuaranteedHolds(of: reserving, shares)
            var ranks: [Int] = Array(repeating: 0, count: all.count)
            // Services fill a guarantee first, even if they come later. Jobs with reserved nodes follow.
            let stages: [Int] = all.map { $0.ticket.goesBeforeJobs ? 0 : holders.contains($0.subject) ? 1 : 2 }
            for index in (0...2).flatMap({ stage in all.indices.filter { stages[$0] == stage } }) {
                let unit: DemandUnit = all[index]
                let (size, owner) = (unit.ticket.thousandths, unit.ticket.owner)
                // A service that needs its team's jobs to yield cannot pass a holder that starts within the guarantee.
                let isBehind: Bool =
                    reserving.contains { self.rules.waits(unit.ticket, behind: $0.ticket) }
                    || owed.contains(owner) && !holders.contains(unit.subject)
                        && !shares.contains { $0.guarantees(size, to: owner) }
                let model: Int? = isBehind ? nil : shares.firstIndex { self.isGuaranteed(size, for: unit.ticket, $0) }
                if let model { shares[model].add(size, to: owner, isFirm: unit.ticket.goesBeforeJobs) }
                ranks[index] = preempts(unit) ? 0 : (model != nil ? 1 : 3) + (holders.contains(unit.subject) ? 0 : 1)
            }
            let turns = zip(all, ranks).sorted { $0.1 < $1.1 }.map(\.0)
            let obstacles = turns.map { unit -> ExpectedStart.Obstacle? in
                preempts(unit)
                    ? .awaitsTermination
                    : unit.ticket.standing == .awaitsNewNode ? .awaitsNewNode : self.guarantees.refused[unit.subject]
            }
            for (unit, obstacle) in zip(turns, obstacles) {
                ordered.append(
                    Waiting(unit: unit, nodes: self.holds.suitableNodes(of: unit, in: &self.state), obstacle: obstacle))
            }
        }
        return ordered
    }

    /// The owners of those workloads that are within their guarantee once the pods on their reserved nodes have ended.
    private func ownersOfGuaranteedHolds(of units: [DemandUnit], _ shares: [OwnerShares]) -> Set<String> {
        guard !units.isEmpty else { return [] }
        let subjects: Set<DemandUnit.Subject> = Set(units.map(\.subject))
        let holds: [NodeHolds.Hold] = self.holds.all.filter { hold in
            subjects.contains(hold.unit.subject)
                && shares.contains { before in
                    var after: OwnerShares = before
                    for pod in hold.awaited
                    where !self.snapshot.pods[pod].isTerminating && self.runs(pod, on: before.model) {
                        after.count(placed: self.snapshot.pods[pod], sign: -1)
                    }
                    return after.guarantees(hold.unit.ticket.thousandths, to: hold.unit.ticket.owner)
                }
        }
        return Set(holds.map(\.unit.ticket.owner))
    }

    /// `currentShares` for each GPU model.
    private mutating func sharesWithPlacedPods() -> [OwnerShares] {
        self.scopes().map { scope in
            var shares: OwnerShares = self.sharesBeforePlan(in: scope)
            for pod in self.placedPods where self.runs(pod, on: scope.model) {
                shares.count(placed: self.snapshot.pods[pod], sign: 1)
            }
            return shares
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
            var pods: [Int] = waiting.unit.pods
            pods.removeAll { self.state.node(of: $0) != nil }
            pods.sort()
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
