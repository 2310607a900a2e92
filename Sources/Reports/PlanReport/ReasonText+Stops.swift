import SchedulingModel

/// What stops cost, in reasons, fixes and preemptions.
extension ReasonText {
    func pods(_ keys: [PodKey]) -> [PodState] { keys.compactMap(self.snapshot.podIndex).map { self.snapshot.pods[$0] } }

    /// The most expensive kind of stop, if Berth preempts these pods and no others.
    func stopKind(of keys: [PodKey]) -> StopCost.Kind {
        let pods: [PodState] = self.pods(keys)
        let evicted: [PodState] = pods.filter { !$0.isSuspendedForPreemptor }
        return pods.reduce(evicted.isEmpty ? .serves : StopCost.cause(ofGang: evicted).kind) {
            max($0, $1.stopCost.ownCause.kind)
        }
    }

    /// A suffix that says what is lost if these pods stop together. Empty if they all serve or resume. It leaves out
    /// the pods that the audience does not see.
    ///
    /// - Parameter byBerth: Whether Berth stops them, and so may suspend their Jobs.
    func stopCost(of keys: [PodKey], byBerth: Bool) -> String {
        let pods = self.pods(keys.compactMap(self.audience.visible)).filter { !$0.isTerminating }
        func names(_ pods: [PodState]) -> String { AmountText.list(NameFolding.fold(pods.map(\.key.description))) }
        let evicted: [PodState] = pods.filter { !byBerth || !$0.isSuspendedForPreemptor }
        let jobs = JobLosses(leaving: []).endedJobs(byEvicting: evicted)
        guard jobs.isEmpty else {
            return "; Job \(AmountText.list(jobs)) will fail, because it has too few retries left"
        }
        let ending = pods.filter { $0.stopCost.ownCause.kind == .ends }
        switch ending.first?.stopCost.ownCause {
        case .ownerFails(let kind, _)?: return "; that ends the work of \(names(ending)), whose \(kind) will fail"
        case .unknownOwner(let kind)?:
            return "; that ends the work of \(names(ending)), whose \(kind.prefix(80)) may fail"
        case .some: return "; that ends the work of \(names(ending))"
        case nil: break
        }
        if let job = evicted.first(where: { $0.stopCost.sharedCause == .noRetries })?.jobRetries?.job {
            return "; Job \(job) will fail if its other pods stop too"
        }
        let (repeating, local) = (
            pods.filter { $0.stopCost.ownCause.kind == .repeats }, pods.filter(\.stopCost.hasLocalData)
        )
        // The start does not change, so a pod's condition need not be written again and again.
        let since =
            repeating.map(\.runningSinceSeconds).filter { $0 > 0 }.min().map { " since \(WaitText.time($0))" } ?? ""
        return (repeating.isEmpty ? "" : "; that repeats all work of \(names(repeating))\(since)")
            + (local.isEmpty ? "" : "; the emptyDir of \(names(local)) is lost")
    }

    /// Replaces the advice to relax a node affinity that the pod does not have.
    func avoidanceAdvice(_ fix: Fix, _ pending: PendingPod) -> String? {
        guard case .relaxConstraint(.nodeAffinityMismatch, _) = fix, let pod = self.pods([pending.pod]).first
        else { return nil }
        if self.waitsForNextMonth(pod) { return "raise capacity.maxUSDPerMonth, or wait for the next month" }
        guard pod.constraints.nodeSelector.isEmpty, pod.constraints.requiredNodeAffinity == nil else { return nil }
        guard self.isKeptOffSpot(pod) else {
            return pod.constraints.leastEndSeconds == .min || pod.replica != nil
                ? nil : "if it ends in time, annotate it with berth.dev/run-time"
        }
        return "select spot nodes with a nodeSelector" + (pod.stopCost.advice.map { ", or \($0)" } ?? "")
    }

    private func isKeptOffSpot(_ pod: PodState) -> Bool {
        pod.constraints.avoidsSpot
            && (pod.constraints.leastEndSeconds == .min || self.snapshot.nodes.contains(where: \.isSpot))
    }

    /// Whether the month's limit keeps the pod off a node that its spec selects.
    func waitsForNextMonth(_ pod: PodState) -> Bool {
        pod.constraints.avoidsPaidNodes
            && self.snapshot.nodes.contains { $0.isBeyondMonthlyLimit && pod.constraints.selectsBySpec($0) }
    }

    /// Why Berth keeps the pod off paid or spot nodes; nil if it does not, or if no node is refused for that.
    func avoidance(_ pending: PendingPod) -> String? {
        guard pending.reason == .nodeAffinityMismatch || pending.evidence.nodesByReason[.nodeAffinityMismatch] != nil,
            let pod = self.pods([pending.pod]).first
        else { return nil }
        if self.waitsForNextMonth(pod) {
            return "bought nodes take no new jobs, because the month's limit is reached (capacity.maxUSDPerMonth)"
        }
        guard self.isKeptOffSpot(pod) else {
            return pod.constraints.leastEndSeconds == .min
                ? nil : "it stays off nodes that end or are drained soon, because a new node would last longer"
        }
        if pod.isAnchor {
            return "one replica of its service stays off spot nodes, because the cloud has reclaimed some lately"
        }
        let why =
            pod.stopCost.kind == .ends
            ? "one interruption would end its work"
            : pod.isUnsaved
                ? "an interruption would have all its work repeated" : "interruptions cost it more than spot saves"
        return "it stays off spot nodes, because \(why): \(pod.stopCost.causeText)"
    }
}
