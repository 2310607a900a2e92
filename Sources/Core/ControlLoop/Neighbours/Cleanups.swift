import SchedulingModel

/// Decides which pods need a `Cleanup`, and repeats it with growing pauses until the watch shows its effect.
struct Cleanups: Sendable {

    /// Nil if the cluster has none, or if no pod is left to it.
    var autoscaler: OtherAutoscaler?

    private var needs: [PodKey: (need: Cleanup.Need, call: RetryState)] = [:]

    /// Until when the deletion cost of each pod is not written again.
    private var costPauses: [PodKey: Instant] = [:]

    /// A released pod that is not bound within this time waits for the gates of others.
    private static let bindingMillis: Int64 = 5000
    private static let costPauseMillis: Int64 = 300_000
    /// The most deletion costs that one survey writes.
    private static let costLimit: Int = 100

    var isEmpty: Bool { self.needs.isEmpty }

    var handedOver: Set<PodKey> {
        Set(self.needs.filter { if case .handOver = $0.value.need.kind { true } else { false } }.keys)
    }

    var nextStep: Instant? { self.needs.values.lazy.compactMap(\.call.deadline).min() }

    /// - Parameter purchases: Nil if the survey has not decided what to buy.
    func survey(_ plan: Plan, after purchases: PurchasePlan?, _ view: ClusterView) -> [Proposal] {
        let handedOver = self.autoscaler.map { Handovers(to: $0, view).pods(in: plan, after: purchases) } ?? []
        let undecided: Set<PodKey> = Set(plan.leftToScheduler.map(\.pod))
        // From Kubernetes 1.37, kube-scheduler binds no pod of a PodGroup while one of them has a gate.
        lazy var released = Dictionary(
            view.pods.values.filter { $0.schedulingGroup != nil && $0.isPinnedByUs && !view.isLeaving($0) }.map {
                ($0.schedulingGroup, $0.state.key)
            }, uniquingKeysWith: min)
        var needs = plan.pending.compactMap { pending -> Cleanup.Need? in
            guard let pod = view.pods[pending.pod] else { return nil }
            switch pod.mechanism {
            case .binding:
                let holdsDevices =
                    pod.state.claimsDevices && pod.state.constraints.deviceClaims.contains(where: \.isReservedByUs)
                return holdsDevices ? Cleanup.Need(kind: .freeClaims, pod: pod) : nil
            case .gate:
                if undecided.contains(pending.pod) {
                    return Cleanup.Need(kind: .leaveClaims(of: pending.group), pod: pod)
                }
                if let autoscaler = self.autoscaler, handedOver.contains(pending.pod) {
                    return Cleanup.Need(kind: .handOver(to: autoscaler.name), pod: pod)
                }
                return pod.schedulingGroup.flatMap { released[$0] }.map {
                    Cleanup.Need(kind: .ungate, pod: pod, heldUp: $0)
                }
            case .scheduler: return nil
            }
        }
        if plan.summary.foreignScheduler > 0 {
            needs += view.pods.values.filter(\.hasStrayGate).map { Cleanup.Need(kind: .ungate, pod: $0) }
        }
        needs += self.deletionCosts(view)
        needs += view.podsToProtect.map { Cleanup.Need(kind: .setProtection(true), pod: $0) }
        needs += view.podsToUnprotect.map { Cleanup.Need(kind: .setProtection(false), pod: $0) }
        return needs.isEmpty && self.isEmpty ? [] : [.cleanUp(needs)]
    }

    private func deletionCosts(_ view: ClusterView) -> [Cleanup.Need] {
        var costs = DeletionCosts(view)
        let due = view.cluster.services.sorted().flatMap { costs.changes(of: $0) }.filter { pod, _ in
            pod.deletionCost == .unwritten || self.costPauses[pod.state.key] ?? .min <= view.now
        }
        return due.prefix(Self.costLimit).map { Cleanup.Need(kind: .setDeletionCost($1), pod: $0) }
    }

    /// Replaces the needs. A cleanup that is already under way keeps its call and its pause.
    mutating func replace(by needs: [Cleanup.Need], _ now: Instant) {
        self.needs = needs.reduce(into: [:]) { all, need in
            let known = self.needs[need.pod.state.key]
            let isSame =
                known?.need.kind == need.kind && known?.need.pod.uid == need.pod.uid
                && known?.need.heldUp == need.heldUp
            all[need.pod.state.key] = (
                need,
                (isSame ? known?.call : nil)
                    ?? RetryState(retryMillis: need.heldUp == nil ? .min : now + Self.bindingMillis)
            )
        }
    }

    /// Requests the cleanups that are due, sorted by pod.
    mutating func step(_ view: ClusterView, _ outbox: inout Outbox) {
        for key in self.needs.filter({ $0.value.call.isFree(view.now) }).keys.sorted() {
            guard let need = self.needs[key]?.need, Self.holds(need, view) else {
                self.needs[key] = nil
                continue
            }
            self.needs[key]?.call.begin(outbox.ask(need.kind, of: need.pod.target))
        }
    }

    func needs(_ cleanup: Cleanup, _ view: ClusterView) -> Bool {
        guard let (need, call) = self.needs[cleanup.target.key] else { return false }
        return call.busy == cleanup.id && Self.holds(need, view)
    }

    /// Waits even after a success, so that the watch can show the change before the call is repeated.
    mutating func finish(_ cleanup: Cleanup, _ outbox: inout Outbox, _ now: Instant) {
        // The first value is written while a node fills, so it may be corrected at once.
        if case .setDeletionCost = cleanup.kind, self.needs[cleanup.target.key]?.need.pod.deletionCost != .unwritten {
            self.costPauses[cleanup.target.key] = now + Self.costPauseMillis
        }
        guard let call = self.needs[cleanup.target.key]?.call, call.busy == cleanup.id else { return }
        self.needs[cleanup.target.key]?.call.fail(retryAtMillis: now + outbox.waitMillis(after: call.failures))
    }

    mutating func stepDown() { (self.needs, self.costPauses) = ([:], [:]) }

    mutating func forget(_ pod: PodKey) { self.costPauses[pod] = nil }

    private static func holds(_ need: Cleanup.Need, _ view: ClusterView) -> Bool {
        if view.isPaused, case .handOver = need.kind, need.pod.replica == nil { return false }
        let key = need.pod.state.key
        return view.decisions[key] == nil && view.pods[key]?.saysTheSame(as: need.pod) == true
            && need.heldUp.map { view.pods[$0]?.schedulingGroup != nil } != false
    }
}

extension ObservedPod {
    /// Whether the pod has Berth's gate, but a scheduler for which Berth plans nothing. A webhook that runs after Berth's
    /// may have changed the scheduler.
    fileprivate var hasStrayGate: Bool {
        if case .foreignScheduler = self.state.schedulingPhase { self.mechanism == .gate } else { false }
    }
}
