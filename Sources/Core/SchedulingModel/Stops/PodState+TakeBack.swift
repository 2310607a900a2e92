/// The facts about one pod on which `TakeBackRule` rests.
extension PodState {
    /// The priority of `system-cluster-critical`. Users cannot create a higher class than half of it.
    private static let systemPriority: Int32 = 2_000_000_000

    /// What keeps a take-back from ever stopping the pod, apart from budgets and the number of retries.
    var obstacleToTakeBack: Protection? {
        let cost: StopCost = self.stopCost
        if self.isDaemonOrStaticPod { return .notPreemptible }
        if cost.hasConsent { return nil }
        if self.refusesDisruption { return .doNotDisrupt }
        if cost.ownCause.hasNoSuccessor { return .noSuccessor }
        let shared: StopCost.Cause? =
            cost.sharedCause == .noRetries && self.isSuspendedToStop ? nil : cost.sharedCause
        if (shared ?? cost.ownCause).kind == .ends { return .endsWork }
        return cost.hasJobDeadline ? .deadline : nil
    }

    /// Whether Berth may stop the pod for another owner's guarantee. Other pods borrow no guarantee.
    package var yieldsToGuarantees: Bool { self.obstacleToTakeBack == nil }

    /// Whether the pod started as one that Berth can stop. Later marks and edits protect it only within its guarantee.
    package var mustReturnLoan: Bool {
        self.stopCost.startTerms == .stoppable || self.stopCost.startTerms == .brief && !self.isBriefJob
    }

    /// What protects the pod even above its team's guarantee, apart from budgets and the number of retries.
    ///
    /// Failures and successes are no edits, so a job that they have left without successors may finish.
    package var obstacleToReturn: Protection? {
        guard self.mustReturnLoan else { return self.obstacleToTakeBack }
        let cause: StopCost.Cause = self.stopCost.ownCause
        let isEnding: Bool = cause == .endingWorkQueue || cause.hasNoSuccessor && self.hasSpentRetries
        return isEnding && !self.stopCost.hasConsent ? .noSuccessor : nil
    }

    /// Whether a take-back passes the pod's disruption budget after an hour's warning. Only a replica may start on such terms.
    package var budgetYields: Bool {
        self.stopCost.mayBeDeleted && (self.node == nil ? self.replica != nil : self.mustReturnLoan)
    }

    /// Whether a take-back must leave the pod's Job enough retries.
    var keepsRetriesInTakeBack: Bool { self.needsRetriesForTakeBack && (!self.mustReturnLoan || self.hasSpentRetries) }

    private var hasSpentRetries: Bool { self.jobRetries?.spentCount ?? 0 > 0 }

    /// Whether a take-back or a failed start suspends the pod's Job and evicts nothing, which uses no retry.
    package var isSuspendedToStop: Bool {
        self.isSuspendedForPreemptor || self.stopCost.suspension == .ofShards && self.group != nil
    }

    package var isSuspendedForPreemptor: Bool {
        self.stopCost.suspension == .ofOnePod || self.stopCost.suspension == .ofGang && self.group != nil
    }

    var needsRetriesForTakeBack: Bool { !self.stopCost.hasConsent && !self.isSuspendedToStop }

    /// Whether a take-back must spare the pod, because its Job would not survive the eviction of so many pods.
    ///
    /// - Parameter countsLost: Whether the retries that the Job has used count as unused.
    package func lacksRetries(amongPodCount count: Int, countsLost: Bool = false) -> Bool {
        guard let retries = self.jobRetries, self.needsRetriesForTakeBack else { return false }
        return retries.areTooFew(toEvict: count, ofGang: self.group != nil, countsLost: countsLost)
    }

    /// Whether only its priority counts for the pod. It belongs to a DaemonSet or to `kube-system`.
    package var isOutsideGuarantees: Bool {
        self.standIn == nil && (self.isDaemonOrStaticPod || self.key.namespace == "kube-system")
    }

    /// Whether the pod is a replica or a notebook.
    package var servesUsers: Bool {
        guard self.standIn == nil else { return false }
        let cost: StopCost = self.stopCost
        // A StatefulSet or a RayCluster may also run a job.
        return self.replica != nil || cost.ownCause.kind == .serves
            || self.runTime.isService && cost.ownCause != .noCheckpoints && cost.checkpointSeconds == nil
    }

    /// Whether a take-back for a lower priority spares the running pod, which never agreed to a loan.
    ///
    /// A service that started without guarantees keeps its place. kube-scheduler would preempt for a successor that it places.
    package var isSparedByLowerPriorities: Bool {
        self.stopCost.startTerms == .unrecorded
            && (self.servesUsers || self.priority >= Self.systemPriority || self.succession == .placedByOthers)
    }
}

extension JobRetries {
    /// Whether the Job would not survive the eviction of so many pods, and one crash after it.
    ///
    /// - Parameter countsLost: Whether the retries that the Job has used count as unused.
    package func areTooFew(toEvict count: Int, ofGang isGang: Bool, countsLost: Bool = false) -> Bool {
        let lost: Int = countsLost ? self.spentCount : 0
        let needed: Int = count + (isGang || self.index != nil ? count : 1)
        let (left, leftInJob): (Int, Int) = (self.evictionsLeft ?? .max, self.evictionsLeftInJob ?? .max)
        guard self.index != nil else { return left < needed - lost }
        return left < 2 - lost || leftInJob < needed - lost * count
    }
}
