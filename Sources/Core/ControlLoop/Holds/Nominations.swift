import SchedulingCycle
import SchedulingModel

/// The nodes that are reserved for pods that exist, whatever the cause.
///
/// They are stored here from the moment of the decision, and also in `status.nominatedNodeName`, where kube-scheduler
/// and a restarted process find them.
struct Nominations: Sendable {
    private(set) var nodes: [PodKey: NodeName] = [:]
    /// See `ClusterView.placesOnBoughtNodes`. Berth writes these to the pods, but hides them from the planner.
    private(set) var onBoughtNodes: [PodKey: NodeName] = [:]
    /// The waiting pods that are or were in `onBoughtNodes`. The watch may still show that nomination.
    private(set) var hiddenPods: Set<PodKey> = []
    private var writes: [PodKey: RetryState] = [:]

    /// The nominations that the watch has shown.
    private var shown: [PodKey: NodeName] = [:]

    /// When each pod will have paid off its recent writes, at `paceMillis` each.
    private var paidOff: [PodKey: Instant] = [:]

    /// A reservation may move with each plan. After `burstCount` writes in a row, a pod gets one in this time.
    private static let paceMillis: Int64 = 2000
    private static let burstCount: Int64 = 5

    subscript(pod: PodKey) -> NodeName? { self.nodes[pod] }

    private func wantedNode(of pod: PodKey) -> NodeName? { self.nodes[pod] ?? self.onBoughtNodes[pod] }

    mutating func forget(_ pod: PodKey) {
        self.onBoughtNodes[pod] = nil
        if self.hiddenPods.contains(pod) { self.hiddenPods.remove(pod) }
        (self.nodes[pod], self.writes[pod], self.shown[pod], self.paidOff[pod]) = (nil, nil, nil, nil)
    }

    /// Hides the nominations that an earlier leader has written for the bought nodes of these launches. Such a node may
    /// have failed since.
    mutating func hideEarlier(of claims: [LaunchClaim], _ view: ClusterView) {
        guard !view.cluster.nominees.isEmpty else { return }
        for claim in claims {
            let gangs: Set<PodGroupKey> = Set(claim.work.flatMap(\.podCounts.keys).compactMap(\.workload.gang))
            for pod in gangs.flatMap(view.stayingMembers) where pod.mechanism == .gate {
                guard let name = view.cluster.nominees[pod.state.key], self.nodes[pod.state.key] != name,
                    !self.hiddenPods.contains(pod.state.key),
                    view.nodes[name].map({ node in claim.machines.contains { $0.id == node.machine } }) ?? true
                else { continue }
                self.hiddenPods.insert(pod.state.key)
            }
        }
    }

    /// Replaces `onBoughtNodes`. The next call of `replace` writes them.
    mutating func keepBoughtNodes(_ places: [PodKey: NodeName], _ view: ClusterView) {
        self.onBoughtNodes = places
        let hidden: Set<PodKey> = self.hiddenPods.filter { view.pods[$0]?.state.node == nil }.union(places.keys)
        if hidden != self.hiddenPods { self.hiddenPods = hidden }
    }

    /// Replaces all nominations, and writes those that the pods do not show.
    ///
    /// - Parameter reserved: Those of `places` that are for the queue's reservations.
    mutating func replace(by places: [Assignment], reserved: [Assignment], _ view: ClusterView, _ outbox: inout Outbox)
    {
        let before: [PodKey: NodeName] = self.nodes
        // An unchanged table keeps its storage, so that the next snapshot need not compare its entries.
        if places.count != before.count || places.contains(where: { before[$0.pod] != $0.node }) {
            self.nodes = Dictionary(places.map { ($0.pod, $0.node) }) { $1 }
        }
        var differing: [PodKey] = view.cluster.nominees.keys.filter { self.wantedNode(of: $0) == nil }
        for (key, node) in self.onBoughtNodes where view.cluster.nominees[key] != node { differing.append(key) }
        for (key, node) in self.nodes where view.cluster.nominees[key] != node { differing.append(key) }
        guard !differing.isEmpty else { return }
        // kube-scheduler clears the nomination whenever it tries such a pod. The extender keeps the reservation
        // without it.
        let writtenOnce: Set<PodKey> = Set(reserved.map(\.pod).filter { view.pods[$0]?.mechanism == .scheduler })
        for key in differing.sorted() {
            guard let pod = view.pods[key], pod.state.node == nil, view.decisions.assignment(of: key) == nil,
                self.mayChangeNomination(pod, before: before[key], view)
            else { continue }
            let wanted: NodeName? = self.wantedNode(of: key)
            guard pod.state.nominatedNode != wanted, self.writes[key]?.isFree(view.now) ?? true else { continue }
            if writtenOnce.contains(key), wanted != nil, self.shown[key] == wanted { continue }
            self.write(wanted, to: pod, &outbox, view.now)
        }
    }

    private mutating func write(_ node: NodeName?, to pod: ObservedPod, _ outbox: inout Outbox, _ now: Instant) {
        let (key, paidOff) = (pod.state.key, max(now, self.paidOff[pod.state.key] ?? now))
        let earliest: Instant = paidOff - (Self.burstCount - 1) * Self.paceMillis
        guard earliest <= now else { return self.writes[key, default: RetryState()].retryMillis = earliest }
        self.paidOff[key] = paidOff + Self.paceMillis
        if let owner = pod.standInOwner { return outbox.pass(.nominate(node), on: pod, to: owner) }
        self.writes[key, default: RetryState()].begin(outbox.ask(.nominate(pod.target, node), now))
    }

    /// Whether Berth may write or remove the pod's nomination (`status.nominatedNodeName`).
    ///
    /// - Pods that Berth places: always.
    /// - Pods pinned to a node: only to remove a nomination that would block capacity in vain, because it is to
    ///   another node, the pod's scheduler refuses the pod, or the pod has long been stuck.
    /// - Pods placed by a kube-scheduler that asks the extender: if Berth preempts. Without a nomination pods of lower
    ///   priority would take the capacity.
    /// - Other single pods placed by kube-scheduler: only if `nominations: planned` is configured, and only nominations that
    ///   Berth wrote.
    ///
    /// - Parameter before: The node that Berth had nominated for the pod.
    private func mayChangeNomination(_ pod: ObservedPod, before: NodeName?, _ view: ClusterView) -> Bool {
        guard pod.mechanism == .scheduler else { return true }
        if pod.pinnedNode != nil {
            let isStuck: Bool =
                view.pinned.holds[pod.state.key].map {
                    $0.isRefused || $0.isFutile && view.now - $0.sinceMillis >= view.configuration.leavingMillis
                } ?? false
            return isStuck && !view.holdsPinnedNode(pod, view.now) || pod.state.nominatedNode != pod.pinnedNode
        }
        // If Berth does not preempt, the nominations that kube-scheduler wrote stay. In a pause, kube-scheduler preempts for single pods.
        if view.configuration.planner.preempts, pod.isPreemptedForByBerth, pod.state.group != nil || !view.isPaused {
            return true
        }
        return view.configuration.nominatesPlannedPods && pod.state.group == nil
            && (self[pod.state.key] != nil
                || before != nil && before == pod.state.nominatedNode)
    }

    /// Ends a write. Whether or not it succeeded, it is repeated unless the watch shows the nomination soon.
    mutating func finishWrite(_ id: ActionID, of pod: PodState, _ outbox: inout Outbox, _ now: Instant) {
        guard let write = self.writes[pod.key], write.busy == id else { return }
        let retry: Instant = now + outbox.waitMillis(after: write.failures)
        if pod.nominatedNode == self.wantedNode(of: pod.key) {
            self.writes[pod.key] = nil
        } else {
            self.writes[pod.key]?.fail(retryAtMillis: retry)
        }
    }

    /// Cancels the retry of a write if the watch now shows the intended nomination.
    mutating func noteShown(_ node: NodeName?, of pod: PodKey) {
        guard node == self.wantedNode(of: pod) else { return }
        self.writes[pod]?.retryMillis = .min
        self.shown[pod] = node
    }

    /// - Returns: Whether any writes are due; the next cycle repeats them.
    mutating func takeDueWrites(_ now: Instant) -> Bool {
        let due = self.writes.filter { $0.value.isDue(now) }.keys
        for pod in due { self.writes[pod]?.retryMillis = .min }
        return !due.isEmpty
    }

    var writeDeadlines: [Instant] { self.writes.values.compactMap(\.deadline) }
}
