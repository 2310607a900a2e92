import PlacementSolver
import SchedulingModel

/// Which pods a workload with a reservation may wait for, and when they are gone.
struct WaitRule {
    /// Nil if the workload evicts no pod of a lower priority.
    var eviction: EvictionRule?
    private let recallsBorrowers: Bool
    private let priority: Int
    /// Open loans are for pods that came after this time. The largest value if there are no such loans.
    private let lendsFromSeconds: Int64
    private let budgets: [DisruptionBudget]

    init(for unit: DemandUnit, in snapshot: borrowing ClusterSnapshot, _ rules: QueueRules, preempts: Bool) {
        self.eviction = preempts ? EvictionRule(forGang: unit.pods, in: snapshot.pods, rules) : nil
        self.recallsBorrowers = preempts
        self.priority = unit.priority
        self.lendsFromSeconds = rules.policy.moves == .never ? .max : unit.ticket.sinceSeconds
        self.budgets = snapshot.budgets
    }

    /// Whether the workload can evict the pod at any time after that pod has got a node.
    func canEvict(_ pod: PodState) -> Bool { self.eviction?.mayEvictAtAnyTime(pod, under: self.budgets) ?? false }

    /// Whether Berth may evict the pod for the workload if it borrows capacity, and the loan has ended.
    func canRecall(_ pod: PodState) -> Bool {
        self.recallsBorrowers && Int(pod.priority) <= self.priority && pod.stopCost.kind != .ends
            && (!pod.suitsOpenLoan
                || self.lendsFromSeconds < .max && pod.waitingSinceSeconds ?? .max >= self.lendsFromSeconds)
            && EvictionCause.lateBorrower.protection(of: pod, isYoung: false) == nil
            && !self.budgets.contains { $0.covers(pod) }
    }

    /// The pod, with the end of its loan as a limit if the workload can enforce that.
    func limiting(_ pod: PodState) -> PodState {
        guard let until = pod.runTime.borrowedUntilSeconds, self.canRecall(pod) else { return pod }
        var pod = pod
        pod.runTime.add(RunTime(stopSeconds: until))
        return pod
    }

    /// An awaited pod with the limit of `limiting`. Nil if it is leaving, or a possible victim.
    func blocker(_ pod: PodState) -> PodState? { pod.isLeaving || self.canEvict(pod) ? nil : self.limiting(pod) }

    /// See `Reservation.lateBorrowers`.
    func lateBorrowers(among awaited: [Int], in pods: [PodState], atSeconds now: Int64) -> [PodKey] {
        var late: [PodKey] = []
        for index in awaited {
            guard let pod = self.blocker(pods[index]) else { continue }
            guard pod.runTime.borrowedUntilSeconds ?? .max <= now, self.canRecall(pod) else { return [] }
            late.append(pod.key)
        }
        return late.sorted()
    }
}

/// Tells the pods that will end by themselves from the others.
struct EndingTest {
    private let reserved: PodBitset
    private var isBegunByGang: [Int: Bool] = [:]
    private var hasReservedByGang: [Int: Bool] = [:]

    /// - Parameter reserved: The pods that are booked, but do not start yet.
    init(reserved: PodBitset) { self.reserved = reserved }

    /// A service does not end, and neither does a member of a gang that waits for its other members.
    mutating func willEnd(_ pod: Int, in state: SolverState) -> Bool {
        guard !state.snapshot.pods[pod].runsForGood else { return false }
        let top = state.groups.topGroupByPod[pod]
        guard top >= 0 else { return true }
        if let isBegun = self.isBegunByGang[top] { return !isBegun }
        let isBegun: Bool = state.isBegun(top) && !self.becomesWhole(top, in: state)
        self.isBegunByGang[top] = isBegun
        return !isBegun
    }

    /// Whether the pod's gang has reserved nodes for its other members, and so counts on this one.
    mutating func isNeededByReservation(_ pod: Int, in state: SolverState) -> Bool {
        let top: Int = state.groups.topGroupByPod[pod]
        guard top >= 0 else { return false }
        if let known = self.hasReservedByGang[top] { return known }
        let hasReserved: Bool = state.groups.pods(below: top).contains(where: self.reserved.contains)
        self.hasReservedByGang[top] = hasReserved
        return hasReserved
    }

    private func becomesWhole(_ top: Int, in state: SolverState) -> Bool {
        let placed = state.groups.pods(below: top).count { state.node(of: $0) != nil && !self.reserved.contains($0) }
        return placed >= state.groups.podMinimum(of: top)
    }
}
