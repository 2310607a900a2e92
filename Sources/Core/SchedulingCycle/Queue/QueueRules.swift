package import SchedulingModel

/// A `QueuePolicy` at one moment: which workloads have waited too long, and which may reserve nodes.
package struct QueueRules: Sendable {
    /// Without any rule if the time is unknown.
    let policy: QueuePolicy
    /// Seconds since 1970; 0 if unknown.
    let now: Int64
    let stopPrices: StopPrices
    private let preempts: Bool

    package init(_ configuration: PlannerConfiguration, atSeconds now: Int64) {
        self.policy = now > 0 ? configuration.queue : QueuePolicy()
        self.now = now
        self.stopPrices = configuration.stopPrices
        self.preempts = configuration.preempts
    }

    var reserves: Bool { self.policy.reserveAfterSeconds != nil }

    /// When the workload has waited too long. Nil if it never will: only workloads with devices reserve nodes.
    func overdueSeconds(of ticket: QueueTicket) -> Int64? {
        guard ticket.thousandths > 0, ticket.sinceSeconds < .max else { return nil }
        return self.policy.reserveAfterSeconds.map(ticket.sinceSeconds.addingSaturated)
    }

    /// When the workload may evict borrowers, if it is within its owner's guarantee then. Nil if it never may.
    func reclaimSeconds(of ticket: QueueTicket) -> Int64? {
        guard !self.policy.guarantees.isEmpty, self.preempts, ticket.mayPreempt, ticket.standing != .awaitsNewNode,
            ticket.thousandths > 0, self.policy.guarantees[ticket.owner] != nil
        else { return nil }
        // A service does not wait. A dry run shows what a workload that is not submitted yet would do.
        return ticket.sinceSeconds == .max || ticket.isService
            ? 0
            : ticket.sinceSeconds.addingSaturated(
                min(self.policy.takeBackSeconds, self.policy.reserveAfterSeconds ?? .max))
    }

    /// Whether a guaranteed job leaves another workload of its priority the nodes that this has reserved.
    func waits(_ job: QueueTicket, behind holder: QueueTicket) -> Bool {
        job.owner == holder.owner && holder.sinceSeconds < job.sinceSeconds && self.cause(for: holder) == .longWait
            && !job.isService && job.standing != .resumes
    }

    /// The next time at which the workload gains a right by waiting.
    func nextReviewSeconds(of ticket: QueueTicket) -> Int64? {
        if let time = self.reclaimSeconds(of: ticket), time > self.now { return time }
        return self.overdueSeconds(of: ticket).flatMap { $0 > self.now ? $0 : nil }
    }

    func isOverdue(_ ticket: QueueTicket) -> Bool { self.overdueSeconds(of: ticket).map { $0 <= self.now } ?? false }

    /// Whether the workload goes ahead of the order of its priority.
    func goesFirst(_ ticket: QueueTicket) -> Bool {
        ticket.loss != nil || self.isOverdue(ticket) || self.cause(for: ticket)?.isUrgent == true
    }

    /// Why the workload may reserve nodes if it does not fit. Nil if it may not.
    ///
    /// A workload that can preempt at any time needs no reservation against lower priorities.
    func cause(for ticket: QueueTicket) -> Reservation.Cause? {
        guard self.reserves, ticket.thousandths > 0, ticket.standing != .awaitsNewNode else { return nil }
        if ticket.standing == .awaitsMoves { return .moves }
        if ticket.standing == .resumes || ticket.loss != nil { return .lostMember }
        if self.isOverdue(ticket) { return .longWait }
        return self.preempts && ticket.mayPreempt && self.policy.minRunSeconds == 0 ? nil : .priority
    }

    /// Whether the pending pod could reserve nodes if nothing were bought for it.
    package func mayReserve(_ pod: PodState) -> Bool {
        var pod = pod
        if pod.queueStanding == .awaitsNewNode { pod.queueStanding = .waiting }
        return self.cause(for: QueueTicket([pod], self.policy)) != nil
    }

    /// How much longer a pod without a stated run time is assumed to run: as long as it has so far.
    func assumedSeconds(of pod: PodState) -> Int64 {
        let hasRun = pod.node != nil && pod.runningSinceSeconds > 0
        return max(self.leastAssumedSeconds, hasRun ? self.now - pod.runningSinceSeconds : 0)
    }

    /// 6 hours, or less with a short `reserveAfterSeconds`, which says that the cluster's jobs are short.
    var leastAssumedSeconds: Int64 { max(1, min(6 * 3600, (self.policy.reserveAfterSeconds ?? .max) / 8 * 3)) }

    /// Whether the pod has not had its minimum run time.
    package func isYoung(_ pod: PodState) -> Bool { self.endOfProtection(of: pod) != nil }

    static let preemptionMemorySeconds: Int64 = 4 * 3600

    /// The pod's `preemptionCount`, or 0 once it has run for four hours.
    package func recentPreemptions(of pod: PodState) -> Int {
        guard pod.preemptionCount > 0, pod.node != nil, pod.runningSinceSeconds > 0 else { return pod.preemptionCount }
        return self.now - pod.runningSinceSeconds < Self.preemptionMemorySeconds ? pod.preemptionCount : 0
    }

    /// Whether other pods should give way first. The youngest pod is the cheapest victim, so it would be chosen for ever.
    package func isPreemptedRepeatedly(_ pod: PodState) -> Bool { self.recentPreemptions(of: pod) > 1 }

    /// When the running pod may first be preempted. Nil if its run time no longer protects it.
    func endOfProtection(of pod: PodState) -> Int64? {
        guard self.policy.minRunSeconds > 0 else { return nil }
        let end = pod.runningSinceSeconds.addingSaturated(self.policy.minRunSeconds)
        return end > self.now ? end : nil
    }
}

extension Reservation.Cause {
    /// Whether the workload reserves at once, and however many others have a reservation.
    var isUrgent: Bool { self != .longWait && self != .priority }
}
