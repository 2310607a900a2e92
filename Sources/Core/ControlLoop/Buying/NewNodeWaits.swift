import SchedulingCycle
import SchedulingModel

/// The pending pods that could reserve nodes or evict borrowers, but for which nodes are being bought. Plans do neither for
/// them. A pod whose node is late may take back its guarantee after all.
///
/// A pod's own reservation can decide whether it is given a new node. So that it does not reserve and release nodes in
/// turns, a pod that lost a new node keeps waiting for `graceMillis` while any node is on its way. If none is, it may
/// reserve at once, but only once in that time.
struct NewNodeWaits: Sendable {
    /// When an analysis last found a new node for each pod.
    private var pods: [PodKey: Instant] = [:]
    /// For the pods of owners with guarantees: when the first node that was bought for each is late.
    private var lateTimes: [PodKey: Instant] = [:]
    /// When the pods last stopped waiting because no node was on its way.
    private var lastGraceEnd: Instant = .min
    /// When the first pod stops waiting although no event may come.
    private(set) var deadline: Instant?

    private static let graceMillis: Int64 = 30_000
    /// `graceMillis` for a replica that does not lead. It buys nothing, so two pods could take turns for ever. Its analyses
    /// can be 30 s apart, and a pod must outlast the one in which the other pod has its turn.
    private static let previewGraceMillis: Int64 = 100_000

    func contains(_ pod: PodKey) -> Bool { self.pods[pod] != nil }

    /// Until a new leader's first analysis, the pods of the launch claims wait too. Guaranteed work would otherwise take the nodes of others.
    /// The wait for each node begins again. Before it led, this replica also waited for nodes that nobody had ordered.
    ///
    /// - Returns: The pods that wait.
    mutating func recall(_ view: ClusterView) -> [PodKey] {
        guard !view.configuration.planner.queue.guarantees.isEmpty else { return [] }
        self.lateTimes = [:]
        let work: [PlannedWork] = view.launches.busy.filter(\.isUnderWay).flatMap(\.claim.work)
        for workload in Set(work.flatMap(\.podCounts.keys).map(\.workload)) {
            let own: [ObservedPod] =
                switch workload {
                case .gang(let gang): view.stayingMembers(of: gang)
                case .controller(let controller): view.cluster.waitingPods(of: controller)
                }
            for pod in own where pod.state.node == nil { self.pods[pod.state.key] = view.now }
        }
        return self.pods.keys.sorted()
    }

    /// - Parameter resuming: The gangs that run in part or were restarted, and so reserve nodes at once.
    /// - Returns: The pods that have begun or ceased to wait.
    mutating func note(
        _ decision: CapacityDecision, resuming: Set<PodGroupKey>, isPreview: Bool, _ view: ClusterView
    ) -> Set<PodKey> {
        let now: Instant = view.now
        let rules: QueueRules = QueueRules(view.configuration.planner, atSeconds: view.wallSeconds)
        let policy: QueuePolicy = view.configuration.planner.queue
        let served: Set<PodKey> = Set(decision.newNodes.keys).union(decision.startingNodes.keys)
        let mayEnd: Bool = served.isEmpty && now >= self.lastGraceEnd + Self.graceMillis
        if mayEnd, !self.pods.isEmpty { self.lastGraceEnd = now }
        let grace: Int64 = isPreview && !served.isEmpty ? Self.previewGraceMillis : Self.graceMillis
        var pods: [PodKey: Instant] = mayEnd ? [:] : self.pods.filter { now < $0.value + grace }
        for pod in served { pods[pod] = now }
        var lateTimes: [PodKey: Instant] = self.lateTimes.filter {
            view.pods[$0.key].map { $0.state.node == nil } ?? false
        }
        for pod in view.stayingPods(policy.guarantees.isEmpty ? [] : served)
        where pod.usesDevices && lateTimes[pod.key] == nil && policy.guarantees[policy.owner(of: pod)] != nil {
            lateTimes[pod.key] = now + view.configuration.joinMillis
        }
        self.lateTimes = lateTimes
        pods = pods.filter { key, _ in
            guard let pod = view.pods[key]?.state, pod.node == nil else { return false }
            if let late = lateTimes[key] { return now < late }
            return rules.mayReserve(pod) || view.gangs.gang(of: pod).map(resuming.contains) == true
        }
        self.deadline =
            served.isEmpty
            ? pods.values.min().map { $0 + Self.graceMillis } : Array(lateTimes.values).earliest(after: now)
        return Set(pods.keys).symmetricDifference(exchange(&self.pods, with: pods).keys)
    }
}
