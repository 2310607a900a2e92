import ControlLoop
import SchedulingModel

/// A kube-scheduler with its own cache, which may be outdated.
///
/// It copies two behaviours of the real kube-scheduler. A pod that fits nowhere stays in the unschedulable queue until
/// the pod itself, a node or a bound pod changes. If no node has capacity, pods of lower priority are deleted, even if
/// that violates their disruption budgets.
struct SimulatedScheduler {
    private(set) var view = SimulatedReplica.View()
    /// The node that the scheduler has chosen for each pod, until its watch shows the binding.
    var assumed: [PodKey: (uid: String, node: NodeName)] = [:]
    var lastDelivery = Array(repeating: Int64(0), count: 7)
    var isDue = false
    /// When the scheduler retries after an error, even if no event arrives.
    var retryMillis: Int64 = 0
    /// UIDs of the pods in the unschedulable queue.
    var aside: Set<String> = []
    /// When all unschedulable pods are retried, even if no event arrives.
    var flushMillis: Int64?
    /// Nominations that the scheduler has written itself, by pod UID.
    var nominated: [String: NodeName] = [:]
    /// UIDs of gated pods that have not changed since the scheduler restarted. The scheduler ignores their nominations.
    private(set) var unknownNominees: Set<String> = []

    /// Simulates a restart: everything in memory is lost.
    mutating func restart() {
        self.assumed = [:]
        self.aside = []
        self.nominated = [:]
        self.unknownNominees = Set(self.view.pods.values.filter { $0.mechanism == .gate }.map(\.uid))
    }

    mutating func take(_ change: SimulatedStore.Change) {
        // If another client has replaced the scheduler's nomination, the new nomination counts.
        if case .pod(let pod) = change, let known = self.view.pods[pod.state.key]?.state.nominatedNode,
            pod.state.nominatedNode != known, pod.state.nominatedNode != self.nominated[pod.uid]
        {
            self.nominated[pod.uid] = nil
        }
        self.view.take(change)
        if case .pod(let pod) = change { self.unknownNominees.remove(pod.uid) }
        switch change {
        case .pod(let pod) where pod.state.node == nil: self.aside.remove(pod.uid)
        case .pod(let pod):
            self.assumed[pod.state.key] = nil
            self.aside = []
        case .podGone(let key, _):
            self.assumed[key] = nil
            self.aside = []
        case .node, .nodeGone, .deviceClaim, .deviceClaimGone: self.aside = []
        case .group, .groupGone, .budgets, .claim, .claimGone, .pools, .podRefused: break
        }
    }

    /// The pods to schedule now, highest priority first.
    var waiting: [ObservedPod] {
        self.view.pods.values.filter { pod in
            pod.mechanism == .scheduler && pod.state.node == nil && !pod.state.isTerminating
                && self.assumed[pod.state.key] == nil && !self.aside.contains(pod.uid)
        }.sorted { ($1.state.priority, $0.state.key) < ($0.state.priority, $1.state.key) }
    }

    func fittingNodes(_ pod: ObservedPod) -> [NodeName] {
        self.nodes(for: pod).filter { node in
            node.takes(pod.state, beside: self.holders(of: node.name, besides: pod))
                && self.view.hasDevices(node, for: pod)
        }.map(\.name)
    }

    /// The pods that would have to be evicted for this pod, by node: as few as possible, and those of the lowest
    /// priority.
    func victims(for pod: ObservedPod) -> [NodeName: [ObservedPod]] {
        var victims: [NodeName: [ObservedPod]] = [:]
        // Claimed devices count as occupied, even if their pods leave.
        for node in self.nodes(for: pod) where self.view.hasDevices(node, for: pod) {
            let placed = self.view.pods.values.filter {
                $0.state.node == node.name && $0.state.priority < pod.state.priority
            }
            let lower = Set(placed.map(\.state.key))
            var kept = self.holders(of: node.name, besides: pod).filter { !lower.contains($0.key) }
            guard node.takes(pod.state, beside: kept) else { continue }
            for other in placed.sorted(by: { ($1.state.priority, $0.state.key) < ($0.state.priority, $1.state.key) }) {
                if node.takes(pod.state, beside: kept + [other.state]) {
                    kept.append(other.state)
                } else {
                    victims[node.name, default: []].append(other)
                }
            }
        }
        return victims
    }

    /// Nodes that the pod may run on, ignoring capacity.
    private func nodes(for pod: ObservedPod) -> [NodeState] {
        let names = pod.pinnedNode.map { [$0] } ?? self.view.nodes.keys.sorted()
        return names.compactMap { self.view.nodes[$0] }.filter { node in
            !node.taints.contains(where: \.isHard) && pod.state.constraints.selects(node)
        }
    }

    /// The pods that use capacity on the node: pods that are bound or assumed there, and nominated pods whose priority
    /// is at least that of `pod`.
    private func holders(of node: NodeName, besides pod: ObservedPod) -> [PodState] {
        self.view.pods.values.map(\.state).filter { other in
            if let place = other.node ?? self.assumed[other.key]?.node { return place == node }
            // The scheduler counts its own nominations before they are written. A pod that already has a node returned
            // above, so a late nomination of that pod reserves nothing.
            let uid = self.view.pods[other.key]?.uid ?? ""
            if self.unknownNominees.contains(uid) { return false }
            let nominated = self.nominated[uid] ?? other.nominatedNode
            return nominated == node && other.key != pod.state.key && other.priority >= pod.state.priority
        }
    }
}

extension ChaosWorld {
    mutating func watchForScheduler(_ change: SimulatedStore.Change) {
        let lag = self.generator.once(in: 20) ? self.generator.int(in: 100...1500) : self.generator.int(in: 1...100)
        let time = max(self.scheduler.lastDelivery[change.kindIndex], self.now + Int64(lag))
        self.scheduler.lastDelivery[change.kindIndex] = time
        self.queue.schedule(.deliverToScheduler(change), atMillis: time)
    }

    mutating func deliverToScheduler(_ change: SimulatedStore.Change) {
        // In Kubernetes 1.30 the end of a nomination wakes no other pod. Those are tried again after five minutes.
        if case .pod(let pod) = change, pod.pinnedNode != nil, pod.state.node == nil,
            pod.state.nominatedNode == nil, self.scheduler.view.pods[pod.state.key]?.state.nominatedNode != nil
        {
            self.queue.schedule(.flush, atMillis: self.now + 300_000)
        }
        self.scheduler.take(change)
        self.wakeScheduler()
    }

    mutating func restartScheduler() {
        self.count("kube-scheduler restarted")
        self.scheduler.restart()
        self.wakeScheduler()
    }

    private mutating func wakeScheduler() {
        guard !self.scheduler.isDue else { return }
        self.scheduler.isDue = true
        self.after(20...400, .schedule)
    }

    mutating func runScheduler() {
        self.scheduler.isDue = false
        for pod in self.scheduler.waiting {
            let fitting = self.scheduler.fittingNodes(pod)
            guard let passing = self.filtered(pod, fitting) else {
                self.retryLater()
                continue
            }
            guard !passing.isEmpty else {
                self.scheduler.aside.insert(pod.uid)
                self.preempt(for: pod)
                continue
            }
            let node = self.asksExtender(pod) ? passing[0] : self.generator.pick(passing)
            self.scheduler.assumed[pod.state.key] = (pod.uid, node)
            self.after(5...300, .schedulerBinds(pod.state.key, uid: pod.uid, node))
        }
    }

    /// After an error the pending pods are tried again soon.
    private mutating func retryLater() {
        guard self.scheduler.retryMillis <= self.now else { return }
        self.scheduler.retryMillis = self.now + Int64(self.generator.int(in: 1000...10_000))
        self.queue.schedule(.schedule, atMillis: self.scheduler.retryMillis)
    }

    mutating func schedulerBinds(_ key: PodKey, _ uid: String, to node: NodeName) {
        let pod = self.store.pod(key, uid: uid)?.observed
        guard pod.map({ $0.state.node != nil || self.schedulerAllocates(for: $0, on: node) }) ?? true else {
            if self.scheduler.assumed[key]?.uid == uid { self.scheduler.assumed[key] = nil }
            return self.retryLater()
        }
        let result = self.store.bind(key, uid: uid, to: node, isPlacedByBerth: false)
        guard result != .succeeded else { return }
        if self.scheduler.assumed[key]?.uid == uid { self.scheduler.assumed[key] = nil }
        self.wakeScheduler()
    }

    /// Schedules a retry of the unschedulable pods in five minutes, unless one is already scheduled. Does nothing after
    /// the last fault, because the cluster must reach a steady state without this retry.
    mutating func flushLater() {
        guard !self.isHealing, !self.scheduler.aside.isEmpty, self.scheduler.flushMillis ?? 0 <= self.now else {
            return
        }
        self.scheduler.flushMillis = self.now + 300_000
        self.queue.schedule(.flush, atMillis: self.now + 300_000)
    }

    mutating func flush() {
        self.scheduler.aside = []
        self.wakeScheduler()
    }

    /// Evicts the victims of the lowest priority and nominates the pod to their node. If there are no victims, removes
    /// the scheduler's earlier nomination of the pod.
    private mutating func preempt(for pod: ObservedPod) {
        guard self.store.pod(pod.state.key, uid: pod.uid) != nil else { return }
        let target = PodTarget(key: pod.state.key, uid: pod.uid, version: pod.version)
        let nominated = pod.state.nominatedNode
        // Do not preempt again while pods on the nominated node are terminating: their capacity will be free soon.
        if let nominated, self.store.pods(on: nominated).contains(where: \.state.isTerminating) { return }
        let victims = self.allowedVictims(of: self.scheduler.victims(for: pod), for: pod)
        let choice = victims.min { first, second in
            let (cost, other) = (
                first.value.map(\.state.priority).max() ?? 0, second.value.map(\.state.priority).max() ?? 0
            )
            return (cost, Int32(first.value.count), first.key) < (other, Int32(second.value.count), second.key)
        }
        guard let (node, evicted) = choice else {
            // Remove only the scheduler's own nomination, or a nomination to a node that no longer exists.
            let own = self.scheduler.nominated.removeValue(forKey: pod.uid)
            if let nominated, own == nominated || self.store.nodes[nominated] == nil {
                _ = self.store.nominate(target, nil)
            }
            return
        }
        self.count("eviction by kube-scheduler")
        self.note("kube-scheduler evicts \(evicted.map(\.state.key)) of \(node) for \(pod.state.key)")
        self.scheduler.nominated[pod.uid] = node
        _ = self.store.nominate(target, node)
        for victim in evicted { _ = self.store.delete(victim.state.key, uid: victim.uid) }
    }
}
