import CapacityPlanner
import SchedulingCycle
import SchedulingModel

/// The budget of a service that has no PodDisruptionBudget: a move may take a quarter of its replicas, at least one, and
/// never the last ready one.
struct ImpliedBudget {
    var replicaCount: Int = 0
    /// `replicaCount` without the successors that do not exist yet.
    var presentCount: Int = 0
    var readyCount: Int = 0
    /// The replicas without a probe that are Ready, but too young to count in `readyCount`.
    var loadingCount: Int = 0
    /// The pods of one replica that counts in `readyCount`.
    var readyPods: [PodKey] = []

    func isLastReady(_ replica: Replica) -> Bool { replica.isReady && self.readyCount < 2 }

    /// For a service of several replicas.
    func allows(_ replica: Replica) -> Bool {
        guard replica.isReady else { return self.readyCount > 0 }
        return self.replicaCount - self.readyCount < max(1, self.replicaCount / 4)
    }
}

extension ClusterView {
    /// The pods of one replica.
    typealias ReplicaPods = (replica: Replica, pods: [PodState])

    /// Separates the replicas of services from the pods of jobs.
    func replicas(among pods: [PodState]) -> (replicas: [ReplicaPods], others: [PodState]) {
        var (replicas, others, indexByGang) = ([ReplicaPods](), [PodState](), [PodGroupKey: Int]())
        for pod in pods {
            guard let replica = self.pods[pod.key]?.replica else {
                others.append(pod)
                continue
            }
            let gang = self.gangs.gang(of: pod)
            guard let index = gang.flatMap({ indexByGang[$0] }) else {
                if let gang { indexByGang[gang] = replicas.count }
                replicas.append((replica, [pod]))
                continue
            }
            replicas[index].pods.append(pod)
            if !replica.isReady { replicas[index].replica.isReady = false }
            if !replica.lacksProbe { replicas[index].replica.lacksProbe = false }
            if !replica.isSafeToEvict { replicas[index].replica.isSafeToEvict = false }
        }
        return (replicas, others)
    }

    /// - Parameters:
    ///   - staying: Pods whose eviction is not counted.
    ///   - going: Pods whose eviction the view does not show yet.
    /// - Complexity: Linear in the service's pods.
    func impliedBudget(of service: ServiceKey, staying: Set<PodKey> = [], going: Set<PodKey> = []) -> ImpliedBudget {
        func serves(_ pod: PodState) -> Bool {
            guard let node = pod.node, !pod.isTerminating, self.nodes[node]?.isDown == false, !going.contains(pod.key),
                !self.isTaken(node)
            else { return false }
            return self.decisions.evictions[pod.key] == nil || self.disruptions.waitingPods.contains(pod.key)
                || staying.contains(pod.key)
        }
        func isWhole(_ pods: [PodState]) -> Bool {
            guard let gang = self.gangs.gang(of: pods[0]) else { return true }
            return GangState(self.gangs.groups(of: gang), running: pods.compactMap(\.group), coming: []) == .whole
        }
        // Only a ReplicaSet creates a successor while the old pod is still terminating.
        let overlaps = service.name.hasPrefix("Deployment/") || service.name.hasPrefix("ReplicaSet/")
        let pods: [ObservedPod] = self.cluster.pods(of: service).filter { !($0.state.isTerminating && overlaps) }
        let all = self.replicas(among: pods.map(\.state)).replicas
        // Other owners also count pods that are no replicas, or only parts of one.
        let hasPlainOwner: Bool = (overlaps || service.name.hasPrefix("StatefulSet/")) && all.count == pods.count
        let wantedCount: Int = hasPlainOwner ? self.cluster.owners.wantedPods(byOwnersOf: pods) : 0
        let ready = all.filter { $0.replica.isReady && $0.pods.allSatisfy(serves) && isWhole($0.pods) }
        let loadingCount = ready.count { self.loadEnd(of: $0) > self.now }
        let first: ReplicaPods? = ready.filter { self.loadEnd(of: $0) <= self.now }.min {
            $0.pods[0].key < $1.pods[0].key
        }
        return ImpliedBudget(
            replicaCount: max(all.count, wantedCount, self.disruptions.services.replicaCount(of: service)),
            presentCount: all.count,
            readyCount: ready.count - loadingCount, loadingCount: loadingCount, readyPods: first?.pods.map(\.key) ?? [])
    }

    /// From when the replica's Ready condition can be trusted.
    func loadEnd(of replica: ReplicaPods) -> Instant {
        guard replica.replica.lacksProbe, let start = replica.pods.map(\.runningSinceSeconds).max() else { return .min }
        return self.configuration.instant(at: WallTime(seconds: min(start, self.wallSeconds) + Replica.loadSeconds))
    }

    /// Whether the budgets allow a move to begin. The pods of jobs go together; each replica only needs a turn of its own.
    func budgetsAllowMove(
        of pods: [PodState], _ ledger: EvictionLedger, going: Set<PodKey>, for purpose: MovePurpose?
    ) -> Bool {
        let (replicas, others) = self.replicas(among: pods)
        lazy var own = Set(pods.map(\.key))
        var budgets: [ServiceKey: ImpliedBudget] = [:]
        return ledger.budgetsAllow(others)
            && replicas.allSatisfy { replica, pods in
                let isNew = self.decisions.evictions[pods[0].key] == nil
                guard !(isNew && self.disruptions.hasQueue(of: replica.service, by: self.now)),
                    ledger.budgetsAllow(pods)
                else { return false }
                let budget =
                    budgets[replica.service] ?? self.impliedBudget(of: replica.service, staying: own, going: going)
                budgets[replica.service] = budget
                guard budget.replicaCount > 1 else {
                    return self.mayRestart(onlyReplica: (replica, pods), for: purpose)
                }
                // A PodDisruptionBudget does not know that the cloud is about to reclaim the other replicas, or that one still loads.
                return pods.contains(where: ledger.hasBudget)
                    ? !budget.isLastReady(replica) && budget.loadingCount == 0 : budget.allows(replica)
            }
    }

    /// Whether the pods are a service's only replica, and stay for that reason.
    func isOnlyReplicaThatStays(_ pods: [PodState], for purpose: MovePurpose) -> Bool {
        self.replicas(among: pods).replicas.contains {
            self.impliedBudget(of: $0.replica.service).replicaCount <= 1
                && !self.mayRestart(onlyReplica: $0, for: purpose)
        }
    }

    /// It may say that it can go. Otherwise it moves only to empty a bought node with accelerators that no pod needs.
    private func mayRestart(onlyReplica only: ReplicaPods, for purpose: MovePurpose?) -> Bool {
        only.replica.isSafeToEvict
            || purpose ?? .emptying == .emptying
                && only.pods.allSatisfy { pod in
                    guard let node = pod.node.flatMap({ self.nodes[$0] }), self.claim(of: node) != nil else {
                        return false
                    }
                    return (!node.devicePools.isEmpty || node.claimableDevices != nil)
                        && !self.workPods(on: node.name).contains(where: \.state.justifiesAccelerators)
                }
    }

    /// The ready replicas without consent whose services have no ready replica left after this take-back.
    ///
    /// - Parameter staying: Pods whose eviction is not counted.
    func lastReplicas(takenBackBy eviction: Eviction, staying: Set<PodKey>) -> Set<PodKey> {
        let taken = eviction.compactMap { key, reason -> PodState? in
            guard case .aboveGuarantee = reason, let pod = self.pods[key]?.state else { return nil }
            return self.mustKeepService(of: pod, reason) ? pod : nil
        }
        var last: Set<PodKey> = []
        for case (let service?, let pods) in Dictionary(grouping: taken, by: \.replica?.service)
        where self.impliedBudget(
            of: service, staying: staying, going: Set(self.decisions.evictions.keys).subtracting(staying)
        )
        .readyCount == 0 {
            last.formUnion(pods.map(\.key))
        }
        return last
    }

    /// For each service that the eviction must leave up, the pods of one replica on which it counts.
    func stayingReplicaPods(after eviction: Eviction, staying: Set<PodKey> = []) -> Set<PodKey> {
        guard self.configuration.triesEvictions else { return [] }
        let services: Set<ServiceKey> = Set(
            eviction.compactMap { key, reason in
                guard let pod = self.pods[key]?.state, self.mustKeepService(of: pod, reason) else { return nil }
                return pod.replica?.service
            })
        return Set(
            services.flatMap { self.impliedBudget(of: $0, staying: staying, going: Set(eviction.keys)).readyPods })
    }

    /// Whether the pod is a ready replica that is moved, or taken back without its consent.
    func mustKeepService(of pod: PodState, _ reason: EvictionReason) -> Bool {
        guard pod.replica?.isReady == true else { return false }
        guard case .aboveGuarantee(let key) = reason else { return reason.needsNotice && !reason.isPreemption }
        // Within a team, a higher priority could preempt the pod at once.
        let policy: QueuePolicy = self.configuration.planner.queue
        if let holder = self.pods[key]?.state, holder.priority > pod.priority,
            policy.owner(of: holder) == policy.owner(of: pod)
        {
            return false
        }
        return !pod.stopCost.hasConsent
    }
}
