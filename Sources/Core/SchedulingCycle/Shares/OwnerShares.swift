import SchedulingModel

/// The devices that each owner holds, and the fair order that follows from them.
struct OwnerShares: Sendable {
    let policy: QueuePolicy
    /// The GPU model whose pods are counted; nil for all.
    let model: String?
    let guaranteeByOwner: [String: Int]
    private(set) var thousandthsByOwner: [String: Int] = [:]
    /// The part that Berth cannot take back. Only counted if there are guarantees.
    private(set) var firmThousandthsByOwner: [String: Int] = [:]
    /// The part that services hold and Berth could take back. Only counted if there are guarantees.
    private(set) var servingThousandthsByOwner: [String: Int] = [:]
    /// The part that is not firm. Only counted if there are guarantees.
    private(set) var thousandthsByRank: [String: [FillRank: Int]] = [:]
    /// The placed pods of the Jobs with limited retries. Only counted if there are guarantees.
    private(set) var podCountByJob: [ControllerKey: Int] = [:]
    /// The number of each owner's pods that wait for devices.
    private(set) var waitingCountByOwner: [String: Int] = [:]
    /// What will count in `heldFirst` once its new nodes have come. Empty without guarantees.
    private(set) var awaitedThousandthsByOwner: [String: Int] = [:]
    /// The pods that `countAsFirm` has added.
    private(set) var firmPods: [PodKey: PodState] = [:]
    private var small = SmallShares()
    private var spares: [PodState] = []

    init(_ policy: QueuePolicy, of pods: [PodState] = [], model: String? = nil) {
        (self.policy, self.model, self.guaranteeByOwner) = (policy, model, policy.guarantees(of: model))
        for pod in pods { self.count(pod, sign: 1) }
    }

    /// Adds or removes a pod. Only a spare counts, and a pod that has a node and is not terminating.
    mutating func count(_ pod: PodState, sign: Int) {
        if pod.standIn?.cause == .spare {
            if sign > 0 {
                self.spares.append(pod)
            } else if let index = self.spares.firstIndex(where: { $0.key == pod.key }) {
                self.spares.remove(at: index)
            }
        }
        if pod.node != nil && !pod.isTerminating || pod.standIn?.cause == .spare {
            self.count(placed: pod, sign: sign)
        } else if pod.node == nil, pod.schedulingPhase == .pending, pod.usesDevices {
            self.waitingCountByOwner.add(sign, to: self.policy.owner(of: pod))
            self.countIfAwaited(pod, sign: sign)
        }
    }

    private mutating func countIfAwaited(_ pod: PodState, sign: Int) {
        guard !self.policy.guarantees.isEmpty, pod.schedulingPhase == .pending, pod.queueStanding == .awaitsNewNode,
            pod.yieldsAfterJobs || !pod.yieldsToGuarantees && !pod.isBriefJob
        else { return }
        self.awaitedThousandthsByOwner.add(sign * pod.cardThousandths, to: self.policy.owner(of: pod))
    }

    /// Adds or removes a pod, whether or not it has a node yet.
    mutating func count(placed pod: PodState, sign: Int) {
        guard self.policy.order == .fair else { return }
        let (size, owner) = (sign * pod.cardThousandths, self.policy.owner(of: pod))
        self.small.count(pod, sign: sign)
        guard !self.policy.guarantees.isEmpty else { return self.add(size, to: owner) }
        let rank: FillRank = pod.fillRank
        self.add(size, to: owner, at: rank)
        self.countIfAwaited(pod, sign: -sign)
        if rank != .firm, pod.yieldsAfterJobs { self.servingThousandthsByOwner.add(size, to: owner) }
        if pod.lacksRetries(amongPodCount: .max / 2) { self.podCountByJob.add(sign, to: pod.controller) }
    }

    /// Moves the devices of these counted pods to the firm part. Call it at most once.
    mutating func countAsFirm(_ firm: FirmPods) {
        self.firmPods = firm.pods
        for (owner, ranks) in firm.thousandthsByRank {
            for (rank, size) in ranks where size != 0 {
                self.thousandthsByRank[owner, default: [:]].add(-size, to: rank)
                self.firmThousandthsByOwner.add(size, to: owner)
            }
        }
        for (owner, size) in firm.servingThousandthsByOwner { self.servingThousandthsByOwner.add(-size, to: owner) }
    }

    mutating func add(_ thousandths: Int, to owner: String, at rank: FillRank? = nil) {
        guard thousandths != 0 else { return }
        self.thousandthsByOwner.add(thousandths, to: owner)
        if rank == .firm {
            self.firmThousandthsByOwner.add(thousandths, to: owner)
        } else if let rank {
            self.thousandthsByRank[owner, default: [:]].add(thousandths, to: rank)
        }
    }

    var withoutSpares: OwnerShares { self.spares.reduce(into: self) { $0.count($1, sign: -1) } }

    func held(by owner: String) -> Int { self.thousandthsByOwner[owner] ?? 0 }

    /// One owner's remaining workloads.
    private struct Line<Item> {
        var items: ArraySlice<Item>
        var head: QueueTicket
        var thousandths: Int
        let weight: Double

        func follows(_ other: Line) -> Bool {
            let (own, others) = (Double(self.thousandths) / self.weight, Double(other.thousandths) / other.weight)
            return (own, self.head.sinceSeconds, self.head.owner) > (others, other.head.sinceSeconds, other.head.owner)
        }
    }

    /// Offers workloads to `starts`, always the first one of the owner with the smallest share. Between equal shares the
    /// older workload wins, then the owner's name. A workload that starts adds to its owner's share for this call.
    ///
    /// - Parameters:
    ///   - lines: Each owner's workloads, in their order.
    ///   - limit: The call ends when this many have started.
    /// - Complexity: O(*o* log *o*) for *o* owners, and O(log *o*) comparisons for each offered workload.
    func takeTurns<Item>(
        _ lines: some Sequence<[Item]>, limit: Int = .max, ticket: (Item) -> QueueTicket, starts: (Item) -> Bool
    ) {
        // The next owner is last.
        var waiting = lines.compactMap { items -> Line<Item>? in
            guard let head = items.first.map(ticket) else { return nil }
            return Line(
                items: items[...], head: head, thousandths: self.thousandthsByOwner[head.owner] ?? 0,
                weight: self.policy.weights[head.owner] ?? 1)
        }.sorted { $0.follows($1) }
        var startCount = 0
        while startCount < limit, var line = waiting.popLast(), let item = line.items.popFirst() {
            if starts(item) {
                line.thousandths += line.head.thousandths
                startCount += 1
            }
            guard let next = line.items.first else { continue }
            line.head = ticket(next)
            waiting.insert(line, at: waiting.partitionPoint { $0.follows(line) })
        }
    }

    /// Offers each unit to `starts` once: first the brief ones within their share, then all others in their turns.
    func takeTurns(_ units: [DemandUnit], starts: (DemandUnit) -> Bool) {
        var shares = self
        let offered = shares.offerSmall(units.filter { $0.ticket.smallKind == .brief }, starts: starts)
        shares.offer(offered.isEmpty ? units : units.filter { !offered.contains($0.subject) }, starts: starts)
    }

    /// Offers small units in their turns while their kind is within its share, and counts those that start.
    ///
    /// - Returns: The units that were offered.
    @discardableResult
    mutating func offerSmall(_ units: [DemandUnit], starts: (DemandUnit) -> Bool) -> Set<DemandUnit.Subject> {
        var offered: Set<DemandUnit.Subject> = []
        let before = self
        before.offer(units) { unit in
            guard self.small.admits(unit.ticket) else { return false }
            offered.insert(unit.subject)
            guard starts(unit) else { return false }
            self.add(unit.ticket.thousandths, to: unit.ticket.owner)
            self.small.add(unit.ticket.thousandths, of: unit.ticket.smallKind)
            return true
        }
        return offered
    }

    /// A `Placer` plans the nominated units beside changing parts of its backlog. If those could go first, a unit would
    /// lose and regain its nomination in turns.
    func offerNominatedFirst(_ units: [DemandUnit], starts: (DemandUnit) -> Bool) {
        self.offer(units.filter(\.isNominated), starts: starts)
        self.offer(units.filter { !$0.isNominated }, starts: starts)
    }

    /// `takeTurns` for units in any order. Units with equal tickets keep their order.
    func offer(_ units: [DemandUnit], starts: (DemandUnit) -> Bool) {
        guard units.count > 1 else { return units.forEach { _ = starts($0) } }
        let lines = Dictionary(grouping: units, by: \.ticket.owner).values
        self.takeTurns(lines.map { $0.sorted { $0.ticket.precedes($1.ticket) } }, ticket: \.ticket, starts: starts)
    }
}

extension Dictionary where Value == Int {
    fileprivate mutating func add(_ amount: Int, to key: Key) {
        // One lookup both reads and writes.
        func add(to value: inout Int?) {
            let sum: Int = (value ?? 0) + amount
            value = sum == 0 ? nil : sum
        }
        add(to: &self[key])
    }
}

extension Array {
    /// The number of leading elements that satisfy `isBefore`, which no later element does. Found by binary search.
    func partitionPoint(_ isBefore: (Element) -> Bool) -> Int {
        var (low, high) = (0, self.count)
        while low < high {
            let middle = (low + high) / 2
            if isBefore(self[middle]) { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
