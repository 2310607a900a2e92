import Primitives
import SchedulingCycle
package import SchedulingModel

/// The pods that wait for a purchase. Each has one `Supply` and one time at which its node is late. From these follows
/// what it may do meanwhile:
///
/// - It reserves no nodes and evicts no borrowers while its node is coming, unless that is late for guaranteed work.
/// - It preempts work that would lose more than itself only if nothing can be bought, or its node is late.
/// - It lowers its demands if nothing can be bought: see `SpotAvoidance` and `EmptyMachines`. It never raises them again,
///   so that no pod causes one purchase after another.
package struct PurchaseWaits: Sendable {
    private struct Entry {
        /// Nil until a survey has decided.
        var supply: Supply?
        var lateTime: Instant?
        /// When a survey last found a node for the pod.
        var lastComing: Instant?
        var takesSpot: Bool = false
        /// Whether it does so because nothing else is for sale.
        var lacksChoice: Bool = false
        /// See `EmptyMachines`.
        var ownPrice: Int64 = 0
    }

    private var entries: [PodKey: Entry] = [:]
    /// See `PurchaseTerms.podsDoneWaiting`.
    private(set) var podsDoneWaiting: Set<PodKey> = []
    /// See `QueueStanding.awaitsNewNode`.
    private(set) var podsAwaitingNodes: Set<PodKey> = []
    /// The waits that only the last survey could see. They change no placement.
    var surveyed: [PodKey: Wait] = [:]
    /// When the pods last stopped waiting because no node was on its way.
    private var lastGraceEnd: Instant = .min
    private var graceEnd: Instant?
    private var nextLateTime: Instant?

    /// A pod's own reservation can decide whether it is given a new node. So that it does not reserve and release nodes in
    /// turns, a pod that lost its new node waits this long while any node is on its way. If none is, it may reserve at once,
    /// but only once in this time.
    private static let graceMillis: Int64 = 30_000
    /// The same for a replica that does not lead. It buys nothing, so two pods could take turns for ever. Its analyses
    /// can be 30 s apart, and a pod must outlast the one in which the other pod has its turn.
    private static let previewGraceMillis: Int64 = 100_000

    /// - Parameter pods: Those that take free spot capacity from the start.
    package init(allowingSpotTo pods: some Sequence<PodKey> = []) {
        for pod in pods { self.entries[pod] = Entry(takesSpot: true) }
    }

    /// When a wait ends although no event may come.
    var deadlines: [Instant] { [self.graceEnd, self.nextLateTime].compactMap(\.self) }

    /// What the first cycle of another loop is to know. That loop has ordered nothing yet. No time passes in between,
    /// so a pod for which nothing is for sale is done waiting even if it has not asked to preempt so far.
    var findings: PurchaseWaits {
        var findings: PurchaseWaits = self
        (findings.podsAwaitingNodes, findings.graceEnd) = ([], nil)
        for (pod, entry) in self.entries {
            findings.entries[pod]?.lastComing = nil
            guard case .unavailable(let unserved)? = entry.supply,
                ![.waitsForSpot, .leftToAutoscaler].contains(unserved.reason)
            else { continue }
            findings.entries[pod]?.lateTime = entry.lateTime ?? .max
            findings.podsDoneWaiting.insert(pod)
        }
        return findings
    }

    mutating func forget(_ pod: PodKey) {
        (self.entries[pod], self.surveyed[pod]) = (nil, nil)
        if self.podsDoneWaiting.contains(pod) { self.podsDoneWaiting.remove(pod) }
    }

    // MARK: Lowered demands

    func takesSpot(_ pod: PodKey) -> Bool { self.entries[pod]?.takesSpot ?? false }

    func lacksChoice(_ pod: PodKey) -> Bool { self.entries[pod]?.lacksChoice ?? false }

    func ownPrice(of pod: PodKey) -> Int64 { self.entries[pod]?.ownPrice ?? 0 }

    mutating func allowSpot(to pods: [PodKey]) {
        for pod in pods {
            self.entries[pod, default: Entry()].takesSpot = true
            self.entries[pod]?.lacksChoice = true
        }
    }

    mutating func raisePrices(to prices: [PodKey: Int64]) {
        for (pod, price) in prices where price > self.ownPrice(of: pod) {
            self.entries[pod, default: Entry()].ownPrice = price
        }
    }

    // MARK: Surveys

    /// - Parameter deferred: See `Plan.deferredPreemptors`. Their wait begins even if the survey has decided nothing.
    /// - Returns: Those of them that may now preempt.
    mutating func note(_ supplies: [PodKey: Supply], deferred: [PodKey], _ view: ClusterView) -> [PodKey] {
        let late: Instant = view.now + view.configuration.joinMillis
        for pod in deferred where self.entries[pod]?.lateTime == nil {
            self.entries[pod, default: Entry()].lateTime = late
        }
        for (pod, supply) in supplies {
            var entry: Entry = self.entries[pod] ?? Entry()
            entry.supply = supply
            switch supply {
            case .coming: (entry.lateTime, entry.lastComing) = (entry.lateTime ?? late, view.now)
            // A pod that waits for spot by choice is not late.
            case .unavailable(let unserved) where unserved.reason == .waitsForSpot: entry.lateTime = nil
            case .buyable, .unavailable: break
            }
            self.entries[pod] = entry
        }
        self.entries = self.entries.filter { view.pods[$0.key].map { $0.state.node == nil } ?? false }
        self.reviewEndings(view.now)
        return deferred.filter(self.podsDoneWaiting.contains)
    }

    /// Call it before a plan, so that Berth does not both preempt and buy another node for a pod.
    ///
    /// - Returns: The pods that may now preempt, because no node has come in time.
    mutating func takeLatePods(_ now: Instant) -> [PodKey] {
        guard self.nextLateTime ?? .max <= now, case let before = self.podsDoneWaiting else { return [] }
        self.reviewEndings(now)
        return self.podsDoneWaiting.subtracting(before).sorted()
    }

    private mutating func reviewEndings(_ now: Instant) {
        let hopeless: [PodKey: Entry] = self.entries.filter { _, entry in
            if entry.lateTime ?? .max <= now { return true }
            guard case .unavailable(let unserved)? = entry.supply else { return false }
            // Without a late time, the pod has not asked to preempt yet. By then a machine may be for sale.
            return entry.lateTime != nil && unserved.reason != .leftToAutoscaler
        }
        self.podsDoneWaiting = Set(hopeless.keys)
        self.nextLateTime = self.entries.values.compactMap(\.lateTime).earliest(after: now)
    }

    /// Updates `podsAwaitingNodes`. It has only the pods that would otherwise reserve nodes or evict borrowers.
    ///
    /// - Parameter resuming: The gangs that run in part or were restarted, and so reserve nodes at once.
    /// - Returns: The pods that have joined it or left it.
    mutating func reviewAwaitedNodes(
        isAnyComing: Bool, resuming: Set<PodGroupKey>, isPreview: Bool, _ view: ClusterView
    ) -> Set<PodKey> {
        let (now, policy): (Instant, QueuePolicy) = (view.now, view.configuration.planner.queue)
        let rules: QueueRules = QueueRules(view.configuration.planner, atSeconds: view.wallSeconds)
        let endsGrace: Bool = !isAnyComing && now >= self.lastGraceEnd + Self.graceMillis
        if endsGrace, !self.podsAwaitingNodes.isEmpty { self.lastGraceEnd = now }
        let grace: Int64 = endsGrace ? 0 : isPreview && isAnyComing ? Self.previewGraceMillis : Self.graceMillis
        var times: [PodKey: Instant] = [:]
        for (key, entry) in self.entries {
            guard let time = entry.lastComing, now < time + grace, let pod = view.pods[key]?.state,
                time == now || self.podsAwaitingNodes.contains(key)
            else { continue }
            let waits: Bool =
                pod.usesDevices && policy.guarantees[policy.owner(of: pod)] != nil
                ? now < entry.lateTime ?? .max
                : rules.mayReserve(pod) || view.gangs.gang(of: pod).map(resuming.contains) == true
            if waits { times[key] = time }
        }
        self.graceEnd = isAnyComing ? nil : times.values.min().map { $0 + Self.graceMillis }
        return Set(times.keys).symmetricDifference(exchange(&self.podsAwaitingNodes, with: Set(times.keys)))
    }

    // MARK: Leadership

    /// Begins all waits again, because what was late or sold out in a preview is no reason to stop work.
    mutating func takeOver(_ now: Instant) {
        for pod in self.entries.keys {
            self.entries[pod]?.supply = nil
            self.entries[pod]?.lateTime = nil
        }
        self.reviewEndings(now)
    }

    /// Until a new leader's first survey, the pods of the launch claims await their nodes. Guaranteed work would otherwise
    /// take the nodes of others.
    ///
    /// - Returns: The pods that await nodes.
    mutating func recall(_ view: ClusterView) -> Set<PodKey> {
        guard !view.configuration.planner.queue.guarantees.isEmpty else { return [] }
        let work: [PlannedWork] = view.launches.busy.filter(\.isUnderWay).flatMap(\.claim.work)
        for workload in Set(work.flatMap(\.podCounts.keys).map(\.workload)) {
            let own: [ObservedPod] =
                switch workload {
                case .gang(let gang): view.stayingMembers(of: gang)
                case .controller(let controller): view.cluster.waitingPods(of: controller)
                }
            for pod in own.map(\.state) where pod.node == nil {
                self.entries[pod.key, default: Entry()].lastComing = view.now
                self.podsAwaitingNodes.insert(pod.key)
            }
        }
        return self.podsAwaitingNodes
    }
}
