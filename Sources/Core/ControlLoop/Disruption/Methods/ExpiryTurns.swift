import SchedulingCycle
import SchedulingModel

/// Lets the replicas of a service leave expiring nodes one at a time, as soon as other nodes are ready for them.
///
/// Nodes that were bought together expire together, and would stop all their replicas in one second.
enum ExpiryTurns {
    /// How often a survey is needed meanwhile, because a pod that gets ready starts no cycle.
    static let lookMillis: Int64 = 15_000

    /// Proposes at most one replica of each service.
    ///
    /// - Parameter ready: The places that the pods would get on nodes that are ready.
    static func survey(_ ready: @autoclosure () -> [PodKey: Assignment], _ view: ClusterView) -> [Proposal] {
        let leaving: [PodState] = view.replicasBeforeExpiry
        guard !leaving.isEmpty else { return [] }
        let places: [PodKey: Assignment] = ready()
        let ledger: EvictionLedger = view.ledger()
        return Set(leaving.compactMap(\.replica?.service)).sorted().compactMap { service in
            let pods: [PodState] = view.cluster.pods(of: service).map(\.state).sorted { $0.key < $1.key }
            let next: [PodState]? = view.replicas(among: pods).replicas.map(\.pods).first { members in
                members.allSatisfy { places[$0.key] != nil && view.isBeforeExpiry($0) }
                    && view.mayEvict(members, for: .retiredNode, ledger)
            }
            let eviction: Eviction? = next?.reduce(into: [:]) { $0[$1.key] = $1.node.map(EvictionReason.interrupted) }
            return eviction.map { .evict($0, groups: [], waiting: []) }
        }
    }
}

extension ClusterView {
    var replicasBeforeExpiry: [PodState] {
        self.interrupted.notices.filter(\.value.isExpiry).keys.flatMap(self.workPods).map(\.state)
            .filter { $0.replica != nil && self.isBeforeExpiry($0) }
    }

    /// Whether the pods are a replica that could still stay on its expiring node, and that its service cannot spare now.
    func awaitsExpiryTurn(_ pods: [PodState]) -> Bool {
        guard let service = pods.first?.replica?.service, pods.allSatisfy(self.isBeforeExpiry) else { return false }
        let own: Set<PodKey> = Set(pods.map(\.key))
        let others: [ObservedPod] = self.cluster.pods(of: service).filter { !own.contains($0.state.key) }
        func serves(_ pod: ObservedPod) -> Bool {
            guard let node = pod.state.node, self.nodes[node]?.isDown == false, !self.isLeaving(pod) else {
                return false
            }
            return !self.isTaken(node) || self.isBeforeExpiry(pod.state)
        }
        return others.isEmpty || !others.allSatisfy(serves)
            || self.replicas(among: others.map(\.state)).replicas.contains {
                !$0.replica.isReady || self.loadEnd(of: $0) > self.now
                    || self.gangs.gang(of: $0.pods[0]).map { self.state(of: $0) } == .broken
            }
    }

    fileprivate func isBeforeExpiry(_ pod: PodState) -> Bool {
        guard let notice = pod.node.flatMap({ self.fate(of: $0).notice }), notice.isExpiry,
            let observed = self.pods[pod.key]
        else { return false }
        return self.now < self.evictionTime(of: observed, by: notice)
    }
}
