import SchedulingModel

/// The one owner of evictions. Parts propose them, and this type decides whether and when the calls are made.
///
/// 1. `begin` checks the protections. From then on, plans count the pods as leaving.
/// 2. Replicas that are moved wait for their turn.
/// 3. Several pods are tried as dry runs, and so is one whose Job is suspended, because that passes its budgets. One refusal ends the eviction of all. So does the refusal for a
///    member of their gang that is being evicted for another reason, because that member would be left behind.
/// 4. A job that is moved gets a checkpoint notice, and a service that a take-back would stop gets an hour's warning.
///    The dry runs are repeated after it.
/// 5. If a service must stay up, a replica that stays is read from the API server, because the watch may lag. The protections
///    are checked once more, and all calls are made at once. A member that still waits for an earlier eviction goes too, if its
///    gang cannot go on.
/// 6. If a call fails after other members have gone, it is repeated, so that no half of a gang is left.
///
/// Pods of a node that the cloud takes skip these steps. A blind leader makes no call, and a paused one
/// begins no other eviction.
struct Evictions: Sendable {
    /// What the loop does for an eviction.
    enum Step {
        /// Lets plans count the pod as leaving.
        case assume(ObservedPod, EvictionReason)
        case notify(ObservedPod, EvictionReason, by: Instant, stopsService: Bool)
        case call(ObservedPod, EvictionReason)
        /// Reports that a proposed eviction does not begin.
        case decline(EvictionReason)
        /// Undoes `assume`.
        case drop(PodKey, EvictionReason)
        /// Notes that the eviction is not tried again for a while.
        case leaveAlone(PodKey, message: String)
        /// Reports that a replica stays, because its service has not recovered.
        case reportStall(ObservedPod)
    }

    /// What follows a failed call.
    enum Retry {
        case now
        case later
        /// Ends the eviction of these pods.
        case never([PodKey])
    }

    /// An eviction whose calls have not been made.
    private struct Prepared {
        var pods: Eviction
        /// The dry runs that have not passed, also those of other leaving members of the pods' gangs.
        var dryRuns: [PodKey: RetryState] = [:]
        /// The pods in `dryRuns` that are read, not tried. See `ClusterView.stayingReplicaPods`.
        var reads: Set<PodKey> = []
        /// The pods that a read has found serving.
        var confirmed: Set<PodKey> = []
        var needsNotice: Bool
        /// The end of the notice.
        var waitEnd: Instant?
        var hasWarnedService: Bool = false
    }

    /// The members of one gang whose calls have been made, and have not succeeded yet.
    private struct Called {
        var pods: Eviction
        var hasLostMember: Bool = false
        /// Until when a refused call is repeated.
        let end: Instant
    }

    /// The time for a checkpoint. It is what a spot interruption leaves.
    static let noticeMillis: Int64 = 90_000
    /// The time for a team to find other GPUs, before a take-back evicts the last ready replica of its service.
    private static let serviceWarningMillis: Int64 = 3_600_000

    private var prepared: [Int: Prepared] = [:]
    private var called: [Int: Called] = [:]
    private var numberByPod: [PodKey: Int] = [:]
    private var lastNumber: Int = 0

    private(set) var turns: ServiceTurns = ServiceTurns()

    var isPreparing: Bool { !self.prepared.isEmpty || self.turns.nextLook != nil }

    var deadlines: [Instant] {
        self.prepared.values.flatMap { $0.dryRuns.values.compactMap(\.deadline) + [$0.waitEnd].compactMap(\.self) }
            + [self.turns.nextLook].compactMap(\.self)
    }

    /// Whether the pod's eviction waits for its dry runs or its notice.
    func awaitsCall(_ key: PodKey) -> Bool {
        self.numberByPod[key].flatMap { self.prepared[$0] } != nil
    }

    /// How long these pods get for a checkpoint before a move. Services need no time.
    static func noticeMillis(for pods: [PodState]) -> Int64 {
        pods.contains { $0.stopCost.kind != .serves && $0.stopCost.cause != .unstated } ? Self.noticeMillis : 0
    }

    // MARK: Before the calls

    mutating func begin(_ evictions: [Eviction], _ view: ClusterView) -> [Step] {
        lazy var ledger = view.ledger()
        var leaving = view.decisions.evictions
        return evictions.flatMap { proposed -> [Step] in
            // A pinned pod that Berth is binding is no longer stuck.
            let eviction = proposed.filter { key, reason in
                view.pods[key].map(view.isLeaving) == false
                    && !(reason.isOfStuckPod && view.decisions.assignment(of: key) != nil)
            }
            for key in eviction.keys { self.forget(key) }
            if !view.isBlind, eviction.values.allSatisfy({ view.cause(of: $0) == .reclaimedNode }) {
                return Self.steps(eviction, view, Step.call)
            }
            guard !view.isBlind, !view.isPaused, Self.admit(eviction, &ledger, view) else {
                return Self.steps(eviction, view) { .decline($1) }
            }
            let queued = self.turns.add(from: eviction, view)
            leaving.merge(eviction) { $1 }
            return Self.steps(queued, view, Step.assume)
                + self.prepare(eviction.filter { queued[$0.key] == nil }, besides: leaving, view)
        }
    }

    /// - Parameter wanted: See `ServiceTurns.advance`.
    mutating func advanceTurns(wanted: Set<Eviction>, _ view: ClusterView) -> [Step] {
        self.turns.advance(wanted: wanted, view).flatMap { pods, outcome -> [Step] in
            switch outcome {
            case .goes: self.prepare(pods, besides: view.decisions.evictions, view)
            case .stays: Self.drops(pods)
            case .timesOut, .neverReady:
                Self.drops(outcome == .timesOut ? pods : [:]) + Self.steps(pods, view) { pod, _ in .reportStall(pod) }
                    + pods.keys.sorted().map { .leaveAlone($0, message: "its service has not recovered from a move") }
            }
        }
    }

    private mutating func prepare(
        _ eviction: Eviction, besides leaving: Eviction, _ view: ClusterView
    ) -> [Step] {
        let needsNotice =
            eviction.values.contains(where: \.needsNotice) && !view.isPreemptionForService(eviction)
            && view.stayingPods(eviction.keys).contains { pod in
                Self.noticeMillis(for: [pod]) > 0
                    || pod.stopCost.kind != .serves && pod.node.map(view.scaleDowns.isReplaced) == true
            }
        let tried = view.extend(eviction, byGangMembersIn: leaving)
        let dryRuns = Self.needsDryRuns(tried, view) || needsNotice ? Self.dryRuns(of: tried, view) : [:]
        guard
            needsNotice || !dryRuns.isEmpty || !view.lastReplicas(takenBackBy: eviction, besides: leaving).isEmpty
                || !view.stayingReplicaPods(after: eviction).isEmpty
        else { return self.call(eviction, view) }
        self.prepared[self.number(eviction)] = Prepared(pods: eviction, dryRuns: dryRuns, needsNotice: needsNotice)
        return Self.steps(eviction, view, Step.assume)
    }

    /// The evictions whose dry runs have passed or whose wait has ended, oldest first. Pass each to `advance`.
    func due(_ now: Instant) -> [(number: Int, pods: Eviction)] {
        self.prepared.filter { $1.dryRuns.isEmpty && $1.waitEnd ?? now <= now }.sorted { $0.key < $1.key }.map {
            ($0, $1.pods)
        }
    }

    /// The evictions that can be dropped at once, oldest first. A job may exit during its checkpoint notice, and then needs
    /// its destination.
    var revocable: [(number: Int, pods: Eviction)] {
        self.prepared.filter { $1.waitEnd == nil || $1.hasWarnedService }.sorted { $0.key < $1.key }.map {
            ($0, $1.pods)
        }
    }

    /// The evictions whose services have been warned, oldest first. Each is dropped as soon as it is no longer wanted.
    var warned: [(number: Int, pods: Eviction)] {
        self.prepared.filter(\.value.hasWarnedService).sorted { $0.key < $1.key }.map { ($0, $1.pods) }
    }

    /// - Parameter isWanted: Whether the reasons still hold.
    mutating func advance(_ number: Int, isWanted: Bool, _ view: ClusterView) -> [Step] {
        guard var eviction = self.prepared[number] else { return [] }
        guard isWanted, !view.isBlind, Self.isStillAllowed(eviction.pods, view) else { return self.drop(number) }
        // A later eviction counts this one. If each counted the other, both would take a service's last replica.
        let later: Set<PodKey> = Set(
            self.prepared.filter { $0 > number && ($1.waitEnd == nil || $1.hasWarnedService) }.flatMap(
                \.value.pods.keys))
        let last =
            eviction.hasWarnedService
            ? [] : view.lastReplicas(takenBackBy: eviction.pods, besides: view.decisions.evictions, staying: later)
        if eviction.needsNotice || !last.isEmpty {
            let end = view.now + (last.isEmpty ? Self.noticeMillis : Self.serviceWarningMillis)
            eviction.hasWarnedService = !last.isEmpty
            (eviction.needsNotice, eviction.waitEnd) = (false, end)
            self.prepared[number] = eviction
            return Self.steps(eviction.pods, view) {
                .notify($0, $1, by: end, stopsService: last.contains($0.state.key))
            }
        }
        if eviction.waitEnd.take() != nil {
            let tried = view.extend(eviction.pods, byGangMembersIn: view.decisions.evictions)
            if Self.needsDryRuns(tried, view) { eviction.dryRuns = Self.dryRuns(of: tried, view) }
        }
        if eviction.dryRuns.isEmpty {
            eviction.reads = view.stayingReplicaPods(after: eviction.pods, staying: later).subtracting(
                eviction.confirmed)
            for key in eviction.reads { eviction.dryRuns[key] = RetryState() }
        }
        self.prepared[number] = eviction
        return eviction.dryRuns.isEmpty ? self.finish(number, eviction.pods, view) : []
    }

    /// Makes the calls, also for the members that would be left behind if an earlier eviction were dropped. Those of later
    /// evictions have had no dry run with these pods.
    private mutating func finish(_ number: Int, _ pods: Eviction, _ view: ClusterView) -> [Step] {
        self.prepared[number] = nil
        let waiting: Eviction = Eviction(self.prepared.values.flatMap(\.pods)) { $1 }
        let stranded: Eviction = view.members(in: waiting, strandedBy: pods).filter {
            self.numberByPod[$0.key] ?? number < number
        }
        let all: Eviction = pods.merging(stranded) { $1 }
        guard !stranded.isEmpty, Self.isStillAllowed(all, view) else { return self.call(pods, view) }
        for key in stranded.keys { self.forget(key) }
        return self.call(all, view)
    }

    mutating func requestDryRuns(_ pods: PodTable, _ outbox: inout Outbox, _ now: Instant) {
        for (number, eviction) in self.prepared.sorted(by: { $0.key < $1.key }) {
            for key in eviction.dryRuns.filter({ $1.isFree(now) }).keys.sorted() {
                guard let pod = pods[key],
                    let reason = eviction.pods[key] ?? eviction.pods.min(by: { $0.key < $1.key })?.value
                else { continue }
                let kind: Action.Kind =
                    eviction.reads.contains(key) ? .read(pod.target) : .evict(pod.target, reason)
                self.prepared[number]?.dryRuns[key]?.begin(outbox.ask(dryRunOf: kind, now))
            }
        }
    }

    /// - Parameter known: The action's pod, as the watch shows it.
    mutating func finishDryRun(
        _ action: Action, _ result: ActionResult, known: ObservedPod?, retryLimit: Int, _ outbox: inout Outbox,
        _ now: Instant
    ) -> [Step] {
        let key = action.target.key
        guard let (number, eviction) = self.prepared.first(where: { $1.dryRuns[key]?.busy == action.id }),
            let call = eviction.dryRuns[key]
        else { return [] }
        let isRead: Bool = eviction.reads.contains(key)
        let refused: [PodKey] = isRead ? eviction.pods.keys.sorted() : [key]
        switch result {
        case .found(let pod) where pod.uid == action.target.uid && pod.isServing: self.confirm(key, for: number)
        case .succeeded: self.confirm(key, for: number)
        case .found, .notFound:
            // The usual checks decide once the watch shows the loss.
            guard isRead, known?.isServing == true else {
                self.prepared[number]?.dryRuns[key] = nil
                break
            }
            self.prepared[number]?.dryRuns[key]?.fail(retryAtMillis: now + outbox.waitMillis(after: call.failures))
        case .rejected(let message): return self.drop(number) + refused.map { .leaveAlone($0, message: message) }
        case .conflict, .unavailable, .unknown:
            guard call.failures < retryLimit else {
                let message: String = isRead ? "\(key) could not be read" : "the dry runs of its eviction failed"
                return self.drop(number) + refused.map { .leaveAlone($0, message: message) }
            }
            self.prepared[number]?.dryRuns[key]?.fail(retryAtMillis: now + outbox.waitMillis(after: call.failures))
        }
        return []
    }

    private mutating func confirm(_ key: PodKey, for number: Int) {
        self.prepared[number]?.dryRuns[key] = nil
        if self.prepared[number]?.reads.contains(key) == true { self.prepared[number]?.confirmed.insert(key) }
    }

    /// Drops the evictions whose notice would end too late for a node that the cloud reclaims.
    mutating func yieldToInterruptions(_ view: ClusterView) -> [Step] {
        guard !view.interrupted.notices.isEmpty else { return [] }
        let late = self.prepared.filter { _, eviction in
            eviction.pods.keys.compactMap { view.pods[$0] }.contains { pod in
                guard let node = pod.state.node, let notice = view.fate(of: node).notice,
                    let end = eviction.waitEnd
                else { return false }
                return view.evictionTime(of: pod, by: notice) < end
                    && view.cause(of: notice, on: node) == .reclaimedNode
            }
        }
        return late.keys.sorted().flatMap { self.drop($0) }
    }

    /// Drops the evictions whose calls have not been made.
    mutating func stepDown() -> [Step] {
        self.prepared.keys.sorted().flatMap { self.drop($0) }
            + exchange(&self.turns, with: ServiceTurns()).evictions.flatMap(Self.drops)
    }

    private mutating func drop(_ number: Int) -> [Step] {
        let pods = self.prepared.removeValue(forKey: number)?.pods ?? [:]
        for key in pods.keys { self.numberByPod[key] = nil }
        return Self.drops(pods)
    }

    private static func drops(_ pods: Eviction) -> [Step] { pods.sorted { $0.key < $1.key }.map { .drop($0, $1) } }

    private mutating func call(_ eviction: Eviction, _ view: ClusterView) -> [Step] {
        let gangs = Dictionary(grouping: eviction) { view.pods[$0.key].flatMap { view.gangs.gang(of: $0.state) } }
        for key in eviction.keys { self.numberByPod[key] = nil }
        for case (let gang?, let members) in gangs {
            var pods = Eviction(uniqueKeysWithValues: members.map { ($0.key, $0.value) })
            // This eviction counts on the members that are being evicted for other reasons.
            for key in view.gangs.groups(of: gang).flatMap({ view.cluster.members(of: $0.key) }).map(\.state.key)
            where pods[key] == nil && self.numberByPod[key].flatMap({ self.prepared[$0] }) == nil {
                guard case .evict(let reason)? = view.decisions[key]?.kind else { continue }
                self.forget(key)
                pods[key] = reason
            }
            guard pods.count > 1 else { continue }

            self.called[self.number(pods)] = Called(pods: pods, end: view.now + view.configuration.leavingMillis)
        }
        return Self.steps(eviction, view, Step.call)
    }

    private mutating func number(_ eviction: Eviction) -> Int {
        self.lastNumber += 1
        for key in eviction.keys { self.numberByPod[key] = self.lastNumber }
        return self.lastNumber
    }

    // MARK: After the calls

    /// Notes that the pod was evicted, or has ended in another way.
    mutating func podLeft(_ key: PodKey) {
        self.turns.forget(key)
        for (number, eviction) in self.prepared where eviction.dryRuns[key] != nil {
            self.prepared[number]?.dryRuns[key] = nil
        }
        guard !self.numberByPod.isEmpty, let number = self.numberByPod[key] else { return }
        self.called[number]?.hasLostMember = true
        self.forget(key)
    }

    private mutating func forget(_ key: PodKey) {
        guard let number = self.numberByPod.removeValue(forKey: key) else { return }
        self.prepared[number]?.pods[key] = nil
        self.prepared[number]?.dryRuns[key] = nil
        self.called[number]?.pods[key] = nil
        if self.prepared[number]?.pods.isEmpty == true { self.prepared[number] = nil }
        if self.called[number]?.pods.isEmpty == true { self.called[number] = nil }
    }

    /// Whether a call that the API server has refused is tried again.
    func outlastsRefusal(of key: PodKey, _ reason: EvictionReason, _ view: ClusterView) -> Bool {
        view.cause(of: reason) == .reclaimedNode
            || view.now < self.numberByPod[key].flatMap { self.called[$0]?.end } ?? .min
    }

    /// - Parameter isWanted: Whether the reason still holds.
    func retry(of pod: ObservedPod, _ reason: EvictionReason, isWanted: Bool, _ view: ClusterView) -> Retry {
        guard !view.isBlind else { return .later }
        let (key, cause) = (pod.state.key, view.cause(of: reason))
        let gang = self.numberByPod[key].flatMap { self.called[$0] }
        let rest = gang?.pods.filter { view.decisions.evictions[$0.key] != nil } ?? [key: reason]
        if let gang, gang.hasLostMember, view.now < gang.end, !view.gangRuns(of: pod.state, keeping: rest) {
            return cause.countsRetries(of: pod.state) && self.mayFailJob(pod.state, among: rest, view) ? .later : .now
        }
        if isWanted, cause == .reclaimedNode { return .now }
        if isWanted, Self.isStillAllowed(rest, view) { return .now }
        let isOpen = rest.keys.contains { other in
            other != key && view.decisions[other].map { $0.call.busy != nil || $0.mayArriveUntil > view.now } == true
        }
        return isOpen ? .later : .never(rest.keys.sorted())
    }

    // MARK: Rules

    /// Counts the eviction in the ledger if nothing protects its pods.
    private static func admit(_ eviction: Eviction, _ ledger: inout EvictionLedger, _ view: ClusterView) -> Bool {
        let keysByCause = Dictionary(grouping: eviction) { view.cause(of: $0.value) }
        var after = ledger
        for cause in EvictionCause.allCases {
            guard let pods = keysByCause[cause]?.compactMap({ view.pods[$0.key]?.state }) else { continue }
            guard view.mayEvict(pods, for: cause, after) else { return false }
            after.spend(pods)
        }
        ledger = after
        return true
    }

    /// - Parameter eviction: Its pods already count as leaving.
    private static func isStillAllowed(_ eviction: Eviction, _ view: ClusterView) -> Bool {
        var ledger = view.ledger(besides: eviction)
        let chosen = eviction.filter { [.preemption, .guarantee, .lateBorrower, .move].contains(view.cause(of: $1)) }
        return self.admit(eviction, &ledger, view) && !view.wouldSplitGroup(chosen)
    }

    /// Whether the Job of a partly evicted gang lacks the retries for this pod and the terminating members, or for all
    /// remaining members. The two are not added, because the Job has probably counted the terminating ones.
    private func mayFailJob(_ pod: PodState, among rest: Eviction, _ view: ClusterView) -> Bool {
        let peers: [PodState] = rest.keys.compactMap { view.pods[$0]?.state }.filter {
            $0.jobRetries?.job == pod.jobRetries?.job
        }
        return !view.ledger(besides: rest).jobLosses.endedJobs(byEvicting: [pod]).isEmpty
            || !JobLosses(leaving: []).endedJobs(byEvicting: peers).isEmpty
    }

    private static func needsDryRuns(_ eviction: Eviction, _ view: ClusterView) -> Bool {
        eviction.count > 1
            || eviction.contains { key, reason in view.pods[key].map { reason.suspendsJob(of: $0.state) } ?? false }
    }

    private static func dryRuns(of eviction: Eviction, _ view: ClusterView) -> [PodKey: RetryState] {
        guard view.configuration.triesEvictions else { return [:] }
        return eviction.filter { view.pods[$0.key]?.standInOwner == nil }.mapValues { _ in RetryState() }
    }

    private static func steps(
        _ eviction: Eviction, _ view: ClusterView, _ step: (ObservedPod, EvictionReason) -> Step
    ) -> [Step] {
        eviction.sorted { $0.key < $1.key }.compactMap { key, reason in view.pods[key].map { step($0, reason) } }
    }
}

extension EvictionReason {
    func suspendsJob(of pod: PodState) -> Bool {
        if case .aboveGuarantee = self { pod.isSuspendedForTakeBack } else { false }
    }

    fileprivate var isOfStuckPod: Bool {
        switch self {
        case .pinnedToLostNode, .pinnedWithoutRoom: true
        default: false
        }
    }

    /// Whether `Evictions` gives the checkpoint notice.
    var needsNotice: Bool {
        switch self {
        case .consolidated, .moved, .overran, .leavesSpot, .aboveGuarantee, .replaced: true
        case .pinnedToLostNode, .pinnedWithoutRoom, .gangIncomplete, .gangBroken, .preempted, .interrupted, .gangMoves,
            .notStarted:
            false
        }
    }
}

extension ClusterView {
    /// Whether a replica takes back its guarantee from lower priorities. It would get their GPUs at once without
    /// guarantees, so it waits for no checkpoint.
    fileprivate func isPreemptionForService(_ eviction: Eviction) -> Bool {
        eviction.allSatisfy { key, reason in
            guard case .aboveGuarantee(let holder) = reason, let replica = self.pods[holder]?.state else {
                return false
            }
            return replica.replica != nil && self.pods[key]?.state.priority ?? .max < replica.priority
        }
    }

    /// The eviction, and the members of its gangs that it counts on to leave. Pods of reclaimed nodes leave in any case.
    /// A stuck pod counts on none, because it cannot run.
    fileprivate func extend(_ eviction: Eviction, byGangMembersIn leaving: Eviction) -> Eviction {
        var all = eviction
        let gangs = Set(
            eviction.compactMap { $1.isOfStuckPod ? nil : self.pods[$0]?.state }.compactMap(self.gangs.gang))
        for member in gangs.flatMap(self.gangs.groups).flatMap({ self.cluster.members(of: $0.key) }).map(\.state) {
            guard all[member.key] == nil, !member.isTerminating, let reason = leaving[member.key],
                self.cause(of: reason) != .reclaimedNode
            else { continue }
            all[member.key] = reason
        }
        return all
    }

    /// The pods of `others` whose gang lacks its minimum after the eviction, even if they stay. Each gets the reason of its
    /// gang's eviction.
    fileprivate func members(in others: Eviction, strandedBy eviction: Eviction) -> Eviction {
        var stranded: Eviction = [:]
        var gangs: Set<PodGroupKey> = []
        for (key, reason) in eviction.sorted(by: { $0.key < $1.key }) where !others.isEmpty && !reason.isOfStuckPod {
            guard let pod = self.pods[key]?.state, let gang = self.gangs.gang(of: pod), gangs.insert(gang).inserted
            else { continue }
            let members: Eviction = self.extend([key: reason], byGangMembersIn: others).filter { $0.key != key }
            guard !members.isEmpty, !self.gangRuns(of: pod, keeping: members) else { continue }
            for member in members.keys
            where self.pods[member]?.state.group.flatMap({ self.groups[$0] })?.isEvictedSingly == false {
                stranded[member] = reason
            }
        }
        return stranded
    }

    /// Whether the pod's gang is known to have its minimum if these members stay after all.
    fileprivate func gangRuns(of pod: PodState, keeping kept: Eviction) -> Bool {
        guard let gang = self.gangs.gang(of: pod), self.groups[gang]?.isMinimumDeclared == true else { return false }
        return self.state(of: gang, keeping: Set(kept.keys)) == .whole
    }

    /// Whether a leaf group would fall below its minimum and keep members, because it has lost others meanwhile. Members
    /// that are not bound yet do not count, because their binding may fail.
    fileprivate func wouldSplitGroup(_ eviction: Eviction) -> Bool {
        Dictionary(grouping: eviction.keys) { self.pods[$0]?.state.group }.contains { key, leaving in
            guard let key, let group = self.groups[key], !group.isEvictedSingly else { return false }
            let left = self.cluster.members(of: key).count {
                !self.isLeaving($0) && $0.state.node.flatMap { self.nodes[$0] } != nil
            }
            return left > 0 && left < group.minMember && left + leaving.count >= group.minMember
        }
    }
}

extension ObservedPod {
    fileprivate var isServing: Bool { !self.state.isTerminating && self.replica?.isReady == true }
}
