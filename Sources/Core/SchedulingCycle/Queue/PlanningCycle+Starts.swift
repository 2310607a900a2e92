import PlacementSolver
import SchedulingModel

/// Says when the waiting workloads are expected to start.
extension PlanningCycle {
    /// The most nodes for which a rare selection of nodes gets an estimate of its own.
    private static let ownEstimateNodeLimit = 64

    /// Fills in the position and the start of the workloads that wait for their turn.
    func addStarts(of waiting: [Waiting], to queue: inout [QueueEntry]) {
        func devices(_ position: Int) -> Double { Double(waiting[position].unit.ticket.thousandths) / 1000 }
        let inLine = waiting.indices.filter { [nil, .awaitsTermination].contains(waiting[$0].obstacle) }
        let places = QueuePlaces(inLine.map { ($0, waiting[$0].nodes, devices($0)) })
        let (holderStarts, reserved) = self.addStartsOfHolders(among: waiting, to: &queue)
        for (position, ahead) in places.ahead {
            (queue[position].position, queue[position].ahead) = (ahead.count + 1, ahead.last)
        }
        guard self.configuration.detail >= .starts else { return }
        let held = reserved + self.standIns(aheadOf: waiting)
        let nodeCount = self.state.nodeCount
        var idle = IdlePlaces()
        var ofCluster: StartEstimate??
        for (line, (nodes, workloads)) in places.lines.enumerated() {
            // Rare lines with many nodes share the estimate for the whole cluster, in proportion to their nodes.
            let isShared = line >= QueuePlaces.commonLineLimit && nodes.count > Self.ownEstimateNodeLimit
            if isShared, ofCluster == nil {
                ofCluster = .some(self.estimate(on: NodeBitset(capacity: nodeCount) { _ in true }))
            }
            let estimate = isShared ? ofCluster ?? nil : self.estimate(on: nodes)
            let scale = isShared ? Double(nodeCount) / Double(nodes.count) : 1
            var schedule =
                isShared ? nil : StatedSchedule(on: nodes, of: self.state, held: held, atSeconds: self.rules.now)
            var onNodes = isShared ? nil : NodeEstimate(on: nodes, of: self.state, atSeconds: self.rules.now)
            var smallDevices = 0.0
            for position in workloads {
                guard let ahead = places.ahead[position] else { continue }
                let (unit, (count, size)) = (waiting[position].unit, self.neededPods(of: waiting[position].unit))
                var start = holderStarts[position] ?? Delay()
                if holderStarts[position] == nil, waiting[position].obstacle == nil {
                    let passesOthers = unit.ticket.smallKind != nil && !self.rules.isOverdue(unit.ticket)
                    let last = schedule?.start(
                        ofPodCount: count, thousandths: size, within: self.lastingAxis(of: unit), at: position,
                        passes: passesOthers)
                    let waitEnd = self.topologyWait(of: waiting[position], behind: ahead.devices, in: self.state, &idle)
                    start = (last?.delay ?? start).notBefore(waitEnd ?? Delay())
                    let fit =
                        onNodes?.start(ofPodCount: count, thousandths: size, within: self.lastingAxis(of: unit))
                        ?? Delay()
                    if var guess = waitEnd
                        ?? estimate?.start(needing: scale * (ahead.devices + devices(position)), notBefore: fit)
                    {
                        if passesOthers, waitEnd == nil {
                            // Small workloads pass the others most of the time.
                            smallDevices += devices(position)
                            guess.likely =
                                estimate?.start(needing: scale * smallDevices, notBefore: fit).likely ?? guess.likely
                        }
                        self.report(guess, after: last, of: unit, to: &queue[position])
                    }
                } else if holderStarts[position] != nil, schedule?.isFullyStated == true {
                    let last = schedule?.start(
                        ofPodCount: count, thousandths: size, within: self.lastingAxis(of: unit), at: position,
                        passes: false)
                    if let last { self.advance(&start, to: last, in: &queue[position]) }
                }
                schedule?.admit(until: self.end(of: unit.pods[0], after: start, thousandths: count * size))
            }
        }
    }

    /// A holder starts before its reserved nodes are free if a workload ahead of it has started and ended by then.
    private func advance(_ start: inout Delay, to last: StatedSchedule.Release, in entry: inout QueueEntry) {
        guard let pod = last.pod.map({ self.snapshot.pods[$0] }), pod.node == nil, pod.runTime.isStated,
            last.delay.likely < start.likely, case .estimate = entry.start
        else { return }
        (start.earliest, start.likely) = (min(start.earliest, last.delay.earliest), last.delay.likely)
        entry.awaitedPod = pod.key
        self.report(start, to: &entry)
    }

    /// - Parameter last: The last stated end that the workload waits for.
    private func report(
        _ guess: Delay, after last: StatedSchedule.Release?, of unit: DemandUnit, to entry: inout QueueEntry
    ) {
        var delay = guess.notBefore(last?.delay ?? Delay())
        if let pod = last?.pod, last?.delay.likely ?? 0 >= guess.likely {
            entry.awaitedPod = self.snapshot.pods[pod].key
        }
        if let last { delay.latest = max(delay.latest, last.delay.latest + last.assumedSeconds) }
        // Borrowers get a notice of 90 seconds, and need some time to stop.
        let reclaimed = self.guarantees.reclaimSeconds[unit.subject].map { Double($0 - self.rules.now + 120) }
        if let seconds = reclaimed ?? self.endOfProbation(thatStarts: unit), seconds < delay.latest {
            (delay, entry.awaitedPod) = (Delay(likely: min(delay.likely, seconds), latest: seconds), nil)
        }
        self.report(delay, to: &entry)
    }

    private func report(_ delay: Delay, to entry: inout QueueEntry) {
        func time(_ seconds: Double) -> Int64 {
            self.rules.now.addingSaturated(Int64(min(seconds, 100 * 365 * 86_400)))
        }
        entry.start = .estimate(earliestSeconds: time(delay.earliest), latestSeconds: time(delay.latest))
        entry.likelySeconds = time(delay.likely)
    }

    /// - Returns: The start of each workload with a reservation by its position, and when its capacity is free again.
    private func addStartsOfHolders(
        among waiting: [Waiting], to queue: inout [QueueEntry]
    ) -> (starts: [Int: Delay], held: [StatedSchedule.Held]) {
        let holds = Dictionary(self.holds.all.map { ($0.unit.subject, $0) }) { first, _ in first }
        var (starts, held): ([Int: Delay], [StatedSchedule.Held]) = ([:], [])
        for position in waiting.indices where waiting[position].obstacle == nil {
            guard let hold = holds[waiting[position].unit.subject] else { continue }
            let start = self.addStart(of: hold, to: &queue[position])
            starts[position] = start
            held += zip(hold.pods, hold.nodes).map { pod, node in
                let end = self.end(of: pod, after: start, thousandths: self.snapshot.pods[pod].deviceThousandths)
                return StatedSchedule.Held(position: position, node: node, release: end)
            }
        }
        return (starts, held)
    }

    private func addStart(of hold: NodeHolds.Hold, to entry: inout QueueEntry) -> Delay {
        let now = self.rules.now
        let pods = (hold.awaited + hold.borrowers).map { index in
            var pod = self.snapshot.pods[index]
            if let until = self.holds.borrowedUntilSeconds[index] { pod.runTime.borrowedUntilSeconds = until }
            return pod
        }
        let awaited = pods.compactMap(self.waitRule(for: hold.unit).blocker)
        func end(_ pod: PodState) -> Int64 {
            pod.runTime.expectedEnd(atSeconds: now)
                ?? now.addingSaturated(self.rules.assumedSeconds(of: pod))
        }
        entry.awaitedPod = awaited.max { (end($0), $1.key) < (end($1), $0.key) }?.key
        guard !awaited.isEmpty, var delay = StartEstimate(awaited, atSeconds: now)?.startAfterAll else {
            entry.start = .unknown(awaited.isEmpty ? .awaitsTermination : .noRunTimes)
            return Delay()
        }
        self.report(delay, to: &entry)
        let limits = awaited.compactMap { $0.runTime.latestEnd(atSeconds: now) }
        // Workloads of its own priority may still pass one that reserves only against lower priorities.
        if hold.cause != .priority, !hold.mayBeDisplaced, self.rules.policy.guarantees.isEmpty,
            limits.count == awaited.count, let last = limits.max()
        {
            (entry.start, entry.likelySeconds) = (.latest(seconds: last), entry.likelySeconds.map { min($0, last) })
            delay.latest = Double(last - now)
        }
        return delay
    }

    /// The capacity of a spare or a lost member is free when its gang has ended. Higher priorities may take it before.
    private func standIns(aheadOf waiting: [Waiting]) -> [StatedSchedule.Held] {
        let (pods, now) = (self.snapshot.pods, self.rules.now)
        var afterAll: Delay?
        return self.holds.all.filter { [.spare, .lostMember].contains($0.standIn?.cause) }.flatMap {
            hold -> [StatedSchedule.Held] in
            let members: [Int] = self.runningMembers(beside: hold).filter { !pods[$0].isTerminating }
            var ends: [(pod: Int?, delay: Delay)] = members.compactMap { pod in
                pods[pod].runTime.delayUntilEnd(atSeconds: now).map { (pod: pod, delay: $0) }
            }
            if members.isEmpty, hold.standIn?.cause == .lostMember {
                let delay: Delay = afterAll ?? self.endOfRestartingGang
                (afterAll, ends) = (delay, [(pod: nil, delay: delay)])
            }
            guard let last = ends.max(by: { $0.delay.likely < $1.delay.likely }) else { return [] }
            let position = waiting.partitionPoint { $0.unit.priority > hold.unit.priority } - 1
            return zip(hold.pods, hold.nodes).map { pod, node in
                let end = StatedSchedule.Release(
                    delay: last.delay, pod: last.pod, thousandths: pods[pod].deviceThousandths)
                return StatedSchedule.Held(position: position, node: node, release: end)
            }
        }
    }

    /// A gang that restarts as a whole has no pod that could state its run time. It is taken to outlast the running
    /// pods, so that its nodes do not promise other work an early start meanwhile.
    private var endOfRestartingGang: Delay {
        let now: Int64 = self.rules.now
        return self.snapshot.pods.reduce(Delay(stated: Double(self.rules.leastAssumedSeconds))) { latest, pod in
            guard pod.node != nil, pod.usesDevices, !pod.isLeaving else { return latest }
            return latest.notBefore(pod.runTime.delayUntilEnd(atSeconds: now) ?? Delay())
        }
    }

    /// The axis on which a gang requires one domain, unless it does so only during a stated wait.
    private func lastingAxis(of unit: DemandUnit) -> TopologyAxis? {
        guard case .group(let top) = unit.subject else { return nil }
        let gang = self.state.groups.groups[top]
        return gang.topologyWaitEndSeconds == nil ? gang.topology.first(where: \.isRequired)?.axis : nil
    }

    /// The time left in a gang's wait for its preferred domain. Nil if it has no such wait, or if the idle devices are
    /// too few for it and those ahead of it.
    func topologyWait(
        of waiting: Waiting, behind devices: Double = 0, in state: SolverState, _ idle: inout IdlePlaces
    ) -> Delay? {
        guard case .group(let top) = waiting.unit.subject, let end = state.groups.groups[top].topologyWaitEndSeconds
        else { return nil }
        let (count, size) = self.neededPods(of: waiting.unit)
        let placesLeft = idle.count(ofSize: size, on: waiting.nodes, in: state) - count
        let seconds = Double(max(0, end - self.rules.now))
        return Double(placesLeft * size) >= devices * 1000 ? Delay(likely: seconds, latest: seconds) : nil
    }

    /// When a waiting pod frees its devices again, at the earliest.
    private func end(of pod: Int, after start: Delay, thousandths: Int) -> StatedSchedule.Release {
        let runTime = self.snapshot.pods[pod].runTime
        var end = start + (runTime.statedSeconds.map { Delay(stated: Double($0)) } ?? Delay())
        end.earliest = start.earliest
        guard end.likely > 0 else { return StatedSchedule.Release(delay: end, thousandths: thousandths) }
        let assumed = runTime.isStated ? 0 : Double(self.rules.assumedSeconds(of: self.snapshot.pods[pod]))
        return StatedSchedule.Release(delay: end, pod: pod, thousandths: thousandths, assumedSeconds: assumed)
    }

    /// The fewest pods with devices with which the unit starts, and the size of the smallest.
    private func neededPods(of unit: DemandUnit) -> (count: Int, thousandths: Int) {
        let sizes = unit.pods.map { self.snapshot.pods[$0].deviceThousandths }.filter { $0 > 0 }
        var count = sizes.count
        if case .group(let top) = unit.subject { count = min(count, self.state.groups.podMinimum(of: top)) }
        return (max(1, count), sizes.min() ?? 0)
    }

    /// The seconds until the last probation ends, if the idle devices are then enough for a gang that avoids them now.
    private func endOfProbation(thatStarts unit: DemandUnit) -> Double? {
        let constraints = self.snapshot.pods[unit.pods[0]].boxedConstraints?.value
        guard let constraints, constraints.avoidsProbation else { return nil }
        let nodes = self.snapshot.nodes.indices.filter {
            !self.snapshot.nodes[$0].isClosed && constraints.selects(self.snapshot.nodes[$0])
        }
        let (count, size) = self.neededPods(of: unit)
        guard nodes.reduce(0, { $0 + self.state.deviceCounts(on: $1).idle * 1000 / max(1, size) }) >= count else {
            return nil
        }
        return nodes.compactMap { self.snapshot.nodes[$0].healthFacts.probationEndSeconds }.max()
            .map { Double(max(0, $0 - self.rules.now)) }
    }

    private func estimate(on nodes: NodeBitset) -> StartEstimate? {
        var running: [PodState] = []
        var idleCount = 0
        nodes.forEach { node in
            running += self.state.pods(on: node).map { self.snapshot.pods[$0] }
            idleCount += self.state.deviceCounts(on: node).idle
        }
        return StartEstimate(
            running.filter { $0.deviceCount > 0 && !$0.runsForGood }, idleDeviceCount: idleCount,
            atSeconds: self.rules.now)
    }
}
