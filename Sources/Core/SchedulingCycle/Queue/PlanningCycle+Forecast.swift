import PlacementSolver
import SchedulingModel

/// Lists the waiting workloads in their order, and says when each is expected to start.
extension PlanningCycle {
    private struct Waiting {
        let unit: DemandUnit
        let nodes: NodeBitset
        var obstacle: ExpectedStart.Obstacle?
    }

    /// The most different workloads that are tried on emptied nodes. The others are assumed to fit there.
    private static let emptiedTrialLimit = 256

    /// Call it after the reserved pods have been withdrawn, and after `plan.pending` is filled in.
    mutating func addQueue(to plan: inout Plan) {
        guard self.rules.now > 0, !plan.pending.isEmpty else { return }
        var waiting = self.waitingInOrder(preempting: Set(plan.preemptions.flatMap(\.reservations).map(\.pod)))
        self.findObstacles(&waiting)
        plan.queue = waiting.map(self.entry)
        let devices = waiting.indices.filter {
            waiting[$0].obstacle == nil || waiting[$0].obstacle == .awaitsTermination
        }
        for (nodes, _) in Dictionary(grouping: devices, by: { waiting[$0].nodes }) {
            let rivals = devices.filter { !waiting[$0].nodes.isDisjoint(with: nodes) }
            self.forecast(rivals, of: waiting, on: nodes, in: &plan.queue)
        }
        var times = waiting.compactMap { self.rules.overdueSeconds(of: $0.unit.ticket) }
        if self.rules.policy.minRunSeconds > 0, let top = waiting.first?.unit.priority {
            times += self.snapshot.pods.filter { $0.isEvictable && $0.priority < top }.compactMap(
                self.rules.endOfProtection)
        }
        plan.reviewSeconds = times.filter { $0 > self.rules.now }.min()
    }

    /// The workloads with devices and the gangs that this plan leaves waiting, as they would start if capacity came.
    private mutating func waitingInOrder(preempting: Set<PodKey>) -> [Waiting] {
        let holders = Set(self.holds.all.map(\.unit.subject))
        var queue = DemandQueue(&self.state, self.rules) { _ in true }
        var ordered: [Waiting] = []
        for (_, tier) in queue.takeRound() {
            let units = tier.compactMap { unit -> DemandUnit? in
                if case .pod = unit.subject, unit.ticket.thousandths == 0 { return nil }
                return unit.pods.contains { self.state.node(of: $0) == nil } ? unit : nil
            }
            func preempts(_ unit: DemandUnit) -> Bool {
                unit.pods.contains { preempting.contains(self.snapshot.pods[$0].key) }
            }
            func isFirst(_ unit: DemandUnit) -> Bool {
                unit.isBegun || holders.contains(unit.subject) || preempts(unit)
            }
            var turns = units.filter(preempts) + units.filter { isFirst($0) && !preempts($0) }
            let others = units.filter { !isFirst($0) }
            if self.rules.policy.order == .size {
                turns += others
            } else {
                self.shares(for: others).takeTurns(others) { unit in
                    turns.append(unit)
                    return true
                }
            }
            let obstacles = turns.map { unit -> ExpectedStart.Obstacle? in
                preempts(unit) ? .awaitsTermination : unit.ticket.standing == .awaitsNewNode ? .awaitsNewNode : nil
            }
            for (unit, obstacle) in zip(turns, obstacles) {
                ordered.append(
                    Waiting(unit: unit, nodes: self.holds.suitableNodes(of: unit, in: &self.state), obstacle: obstacle))
            }
        }
        return ordered
    }

    /// Finds the workloads that do not fit after all pods have ended that can, and those that fit on no empty nodes.
    private mutating func findObstacles(_ waiting: inout [Waiting]) {
        let holders = Set(self.holds.all.map(\.unit.subject))
        var open = waiting.indices.filter { waiting[$0].obstacle == nil && !holders.contains(waiting[$0].unit.subject) }
        guard !open.isEmpty else { return }
        var state = self.state
        let begun = Set(open.map { waiting[$0].unit.subject })
        let pods = self.snapshot.pods
        var trialsLeft = Self.emptiedTrialLimit
        for obstacle in [ExpectedStart.Obstacle.heldForGood, .doesNotFit] where !open.isEmpty {
            // The running members of a waiting gang stay, because they count towards its minimum.
            for pod in pods.indices where !begun.contains(.group(state.groups.topGroupByPod[pod])) {
                if obstacle == .heldForGood ? !pods[pod].runsForGood : !pods[pod].isDaemonOrStaticPod {
                    state.release(pod)
                }
            }
            var known: [WorkloadKey: Bool] = [:]
            open = open.filter { position in
                let unit = waiting[position].unit
                let key = WorkloadKey(unit, &state)
                if let fits = key.flatMap({ known[$0] }) { return !fits }
                guard trialsLeft > 0 else { return false }
                trialsLeft -= 1
                let start = state.checkpoint
                defer { state.rollback(to: start) }
                let fits = !unit.subject.place(on: &state).isEmpty
                if let key { known[key] = fits }
                return !fits
            }
            for position in open { waiting[position].obstacle = obstacle }
        }
    }

    private func entry(_ waiting: Waiting) -> QueueEntry {
        let pods = waiting.unit.pods.filter { self.state.node(of: $0) == nil }.sorted().map { self.snapshot.pods[$0] }
        let since = waiting.unit.ticket.sinceSeconds
        return QueueEntry(
            group: waiting.unit.group(in: self.state), pods: pods.map(\.key),
            owner: pods.first.map(self.rules.policy.owner(of:)) ?? "", priority: Int32(clamping: waiting.unit.priority),
            deviceCount: pods.reduce(0) { $0 + $1.deviceCount }, waitingSinceSeconds: since < .max ? since : nil,
            start: .unknown(waiting.obstacle ?? .noRunTimes))
    }

    /// Fills in the position and the start of the workloads that can use exactly these nodes.
    ///
    /// - Parameter rivals: The workloads that can use any of the nodes, in order.
    private func forecast(_ rivals: [Int], of waiting: [Waiting], on nodes: NodeBitset, in queue: inout [QueueEntry]) {
        var running: [PodState] = []
        nodes.forEach { running += self.state.pods(on: $0).map { self.snapshot.pods[$0] } }
        let estimate = StartEstimate(
            running.filter { $0.deviceCount > 0 && !$0.runsForGood }, atSeconds: self.rules.now)
        var devices = 0.0
        for (turn, position) in rivals.enumerated() {
            let unit = waiting[position].unit
            devices += Double(unit.ticket.thousandths) / 1000
            guard waiting[position].nodes == nodes else { continue }
            queue[position].position = turn + 1
            queue[position].ahead = rivals[..<turn].suffix(QueueEntry.listedAheadLimit)
            guard waiting[position].obstacle == nil else { continue }
            let hold = self.holds.all.first { $0.unit.subject == unit.subject }
            queue[position].start = hold.map(self.start) ?? estimate?.start(needing: devices) ?? .unknown(.noRunTimes)
        }
    }

    private func start(of hold: NodeHolds.Hold) -> ExpectedStart {
        let canEvict = self.evictionTest(for: hold.unit)
        let awaited = (hold.awaited + hold.borrowers).map { self.snapshot.pods[$0] }.filter {
            !$0.isLeaving && !canEvict($0)
        }
        guard !awaited.isEmpty else { return .unknown(.awaitsTermination) }
        let limits = awaited.compactMap { $0.runTime.latestEnd(atSeconds: self.rules.now) }
        // Workloads of its own priority may still pass one that reserves only against lower priorities.
        if hold.cause != .priority, limits.count == awaited.count, let last = limits.max() {
            return .latest(seconds: last)
        }
        return StartEstimate(awaited, atSeconds: self.rules.now)?.startAfterAll ?? .unknown(.noRunTimes)
    }
}
