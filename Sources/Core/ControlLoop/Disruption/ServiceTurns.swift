import SchedulingModel

/// Follows each service from the start of a move until all its replicas are ready again.
struct ServiceTurns: Sendable {
    private struct Progress {
        /// Before the move. A successor that does not exist yet must count as missing.
        var replicaCount: Int
        var end: Instant
        let owner: String?
    }

    /// How long a successor may take to get ready. A large model loads for ten minutes.
    static let patienceMillis: Int64 = 1_800_000

    private var progress: [ServiceKey: Progress] = [:]
    /// When `look` is due. The readiness of most pods starts no cycle, so it is polled.
    private(set) var nextLook: Instant?

    static func lookMillis(_ configuration: ControlLoopConfiguration) -> Int64 { max(1000, configuration.settleMillis) }

    /// 0 unless the service is being moved.
    func replicaCount(of service: ServiceKey) -> Int { self.progress[service]?.replicaCount ?? 0 }

    /// Whether the service has not recovered from its last turn in time.
    func isLate(_ service: ServiceKey?, _ now: Instant) -> Bool {
        service.flatMap { self.progress[$0]?.end } ?? .min <= now
    }

    mutating func begin(_ service: ServiceKey, moving replica: Eviction, _ view: ClusterView) {
        let end: Instant = view.now + Self.patienceMillis
        guard self.progress[service]?.end != end else { return }
        self.progress[service] = Progress(
            replicaCount: view.impliedBudget(of: service).replicaCount, end: end,
            owner: replica.keys.min().flatMap { view.pods[$0] }.flatMap(view.cluster.owners.uid))
        self.nextLook = view.now
    }

    mutating func noteTurn(of service: ServiceKey?, _ now: Instant) {
        if let service { self.progress[service]?.end = now + Self.patienceMillis }
    }

    /// Forgets the services that have recovered, and reports the replicas that are still not ready after the last turn.
    mutating func look(_ view: ClusterView) -> [Disruptions.Step] {
        var steps: [Disruptions.Step] = []
        for (service, var progress) in self.progress.sorted(by: { $0.key < $1.key }) {
            let budget: ImpliedBudget = view.impliedBudget(of: service)
            // A service that has all the pods it wants may have scaled in.
            if view.cluster.owners.missingPods(of: progress.owner) == 0 {
                progress.replicaCount = min(progress.replicaCount, budget.presentCount)
            }
            let hasQueue: Bool = view.disruptions.hasQueue(of: service, by: .max)
            self.progress[service] =
                hasQueue || view.now < progress.end && budget.readyCount < progress.replicaCount ? progress : nil
            guard !hasQueue, progress.end <= view.now else { continue }
            let unready: [ObservedPod] = view.cluster.pods(of: service).filter {
                $0.replica?.isReady == false && $0.state.node != nil && !view.isLeaving($0)
            }
            steps += Self.stall(unready.map(\.state.key), view)
        }
        self.nextLook = self.progress.isEmpty ? nil : view.now + Self.lookMillis(view.configuration)
        return self.progress.isEmpty ? steps + [.requestCycle] : steps
    }

    /// Reports the pods, and leaves them alone.
    static func stall(_ pods: [PodKey], _ view: ClusterView) -> [Disruptions.Step] {
        pods.sorted().compactMap { view.pods[$0] }.flatMap {
            [.reportStall($0), .leaveAlone($0.state.key, message: "its service has not recovered from a move")]
        }
    }
}
