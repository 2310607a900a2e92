/// Something that keeps a pod from being evicted.
package enum Protection: CaseIterable, Sendable {
    /// `karpenter.sh/do-not-disrupt` or `safe-to-evict: "false"`.
    case doNotDisrupt
    /// See `PodState.isProtected`.
    case notPreemptible
    /// The pod has not run for `queue.minRunSeconds`.
    case minimumRun
    /// See `StopCost.Cause.hasNoSuccessor`.
    case noSuccessor
    /// The stop ends the pod's work, or may do so.
    case endsWork
    /// See `StopCost.hasLocalData`.
    case localData
    /// The pod would repeat its work or wait for capacity, and its job's `activeDeadlineSeconds` go on counting.
    case deadline
    /// The evictions together would fail a Job.
    case retries
    case budget
    /// The budget of a service without a PodDisruptionBudget. Only the control loop counts it.
    case impliedBudget
}

/// Why pods are evicted, as far as that decides what protects them.
package enum EvictionCause: CaseIterable, Sendable {
    /// The cloud takes the node anyway.
    case reclaimedNode
    /// The node has a fault, and `health.repair` is on.
    case repair
    /// Karpenter drains the node, and waits for protected pods.
    case retiredNode
    case preemption
    case lateBorrower
    /// An owner takes back its guarantee. A pod that consents is protected only as from preemption. See also
    /// `PodState.mustReturnLoan`.
    case guarantee
    /// Berth saves money, or frees nodes for a gang.
    case move
    /// A gang or a released pod holds capacity and cannot run.
    case restart
    /// A gang holds its nodes and has not started. A Job that can be suspended loses nothing by that.
    case failedStart
    /// A released pod has not run, and its node is gone.
    case lostPin
    /// A gang can never be complete.
    case brokenGang
    /// A fix proposes a move. Berth evicts nothing for it.
    case advice

    /// The table of protections. `docs/reference/evictions.md` has the same, and a test compares them.
    package var respects: [Protection] {
        switch self {
        case .reclaimedNode: []
        case .repair: [.budget]
        case .retiredNode: [.doNotDisrupt, .notPreemptible, .noSuccessor, .endsWork, .retries, .budget]
        case .preemption: [.notPreemptible, .minimumRun, .budget]
        case .lateBorrower: [.doNotDisrupt, .notPreemptible, .noSuccessor, .endsWork, .retries, .budget]
        case .guarantee:
            [.doNotDisrupt, .notPreemptible, .minimumRun, .noSuccessor, .endsWork, .deadline, .retries, .budget]
        case .move: Protection.allCases
        case .restart, .failedStart: [.noSuccessor, .endsWork, .retries, .budget]
        case .lostPin: [.noSuccessor, .retries]
        case .brokenGang: [.budget]
        case .advice: [.doNotDisrupt, .notPreemptible, .minimumRun, .retries, .budget]
        }
    }

    /// Whether a Job must still have the retries for one crash afterwards.
    var leavesRetries: Bool { self == .move || self == .guarantee }

    /// Whether the pod's stop must leave its Job enough retries.
    package func countsRetries(of pod: PodState) -> Bool {
        guard self != .guarantee else { return pod.keepsRetriesInTakeBack }
        return self.applying(to: pod).respects.contains(.retries)
    }

    func applying(to pod: PodState) -> EvictionCause {
        if self == .failedStart, pod.isSuspendedToStop { return .brokenGang }
        return self == .guarantee && pod.stopCost.hasConsent ? .preemption : self
    }

    /// The first protection that holds whichever other pods are evicted. `EvictionLedger` counts the rest.
    ///
    /// - Parameter isYoung: Whether the pod has not had its minimum run time.
    package func protection(of pod: PodState, isYoung: Bool) -> Protection? {
        self.applying(to: pod).respects.first { protection in
            switch protection {
            case .doNotDisrupt where self == .guarantee, .noSuccessor where self == .guarantee,
                .endsWork where self == .guarantee, .deadline where self == .guarantee:
                pod.obstacleToReturn == protection
            case .doNotDisrupt: pod.refusesDisruption
            case .notPreemptible: pod.isProtected || pod.isDaemonOrStaticPod
            case .minimumRun: isYoung
            case .noSuccessor: pod.stopCost.ownCause.hasNoSuccessor
            // A notebook that has not started has nothing to lose.
            case .endsWork:
                pod.stopCost.ownCause.kind == .ends && (pod.node != nil || pod.stopCost.ownCause != .session)
            case .localData: pod.stopCost.hasLocalData
            case .deadline: pod.stopCost.kind == .repeats && pod.runTime.stopSeconds != nil
            case .retries, .budget, .impliedBudget: false
            }
        }
    }
}
