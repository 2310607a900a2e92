import SchedulingModel

/// The replicas that a move evicts one after another, each when its service's budget allows that.
struct ServiceTurns: Sendable {
    enum Outcome {
        case goes
        /// The move is no longer wanted or allowed.
        case stays
        /// The service has not recovered from the turns before.
        case timesOut
        /// The last turn has come, and these replicas are still not ready.
        case neverReady
    }

    private struct Turn {
        let service: ServiceKey
        var pods: Eviction
    }

    /// A service from the start of a move until all its replicas are ready again.
    private struct Progress {
        /// Before the move. A successor that does not exist yet must count as missing.
        var replicaCount: Int
        var end: Instant
        let reason: EvictionReason?
        let owner: String?
    }

    /// How long a successor may take to get ready. A large model loads for ten minutes.
    static let patienceMillis: Int64 = 1_800_000

    private var waiting: [Turn] = []
    private var progress: [ServiceKey: Progress] = [:]
    /// The pods that wait for their turn. Plans count them as leaving, but they still serve.
    private(set) var pods: Set<PodKey> = []
    /// When `advance` is due. The readiness of most pods starts no cycle, so it is polled.
    private(set) var nextLook: Instant?

    var evictions: [Eviction] { self.waiting.map(\.pods) }

    func isWaiting(_ service: ServiceKey) -> Bool { self.waiting.contains { $0.service == service } }

    /// 0 unless the service is being moved.
    func replicaCount(of service: ServiceKey) -> Int { self.progress[service]?.replicaCount ?? 0 }

    /// Queues the replicas that the eviction moves, and returns their part of it.
    mutating func add(from eviction: Eviction, _ view: ClusterView) -> Eviction {
        let moved = view.stayingPods(eviction.filter { view.cause(of: $1) == .move }.keys.sorted())
        for (replica, members) in view.replicas(among: moved).replicas {
            let keys = Set(members.map(\.key))
            self.waiting.append(Turn(service: replica.service, pods: eviction.filter { keys.contains($0.key) }))
            self.pods.formUnion(keys)
            self.progress[replica.service] = Progress(
                replicaCount: view.impliedBudget(of: replica.service).replicaCount, end: view.now + Self.patienceMillis,
                reason: eviction[members[0].key], owner: view.pods[members[0].key].flatMap(view.cluster.owners.uid))
            self.nextLook = view.now
        }
        return eviction.filter { self.pods.contains($0.key) }
    }

    /// Removes and returns the turns that have come, or never will.
    ///
    /// - Parameter wanted: Those of `evictions` whose reasons still hold.
    mutating func advance(wanted: Set<Eviction>, _ view: ClusterView) -> [(Eviction, Outcome)] {
        var (ledger, going, ended) = (view.ledger(), Set<PodKey>(), [(Eviction, Outcome)]())
        // A service that has all the pods it wants may have scaled in.
        for (service, progress) in self.progress where view.cluster.owners.missingPods(of: progress.owner) == 0 {
            self.progress[service]?.replicaCount = min(
                progress.replicaCount, view.impliedBudget(of: service).presentCount)
        }
        for (service, progress) in self.progress.sorted(by: { $0.key < $1.key })
        where progress.end <= view.now && !self.isWaiting(service) {
            let unready = view.cluster.pods(of: service).filter {
                $0.replica?.isReady == false && $0.state.node != nil && !view.isLeaving($0)
            }
            ended.append((unready.reduce(into: [:]) { $0[$1.state.key] = progress.reason }, .neverReady))
        }
        // If a budget refuses one ready replica, it refuses the others.
        var exhausted: Set<ServiceKey> = []
        for turn in exchange(&self.waiting, with: []) {
            let pods = turn.pods.keys.sorted().compactMap { view.pods[$0]?.state }
            let isReady = pods.allSatisfy { $0.replica?.isReady == true }
            let isInterrupted = pods.compactMap(\.node).contains {
                view.isTaken($0)
            }
            if !wanted.contains(turn.pods) || isInterrupted
                || !ledger.allowsLater(pods, for: .move)
            {
                ended.append((turn.pods, .stays))
            } else if self.progress[turn.service]?.end ?? .min <= view.now {
                ended.append((turn.pods, .timesOut))
            } else if !view.isBlind, !(isReady && exhausted.contains(turn.service)),
                view.mayEvict(pods, for: .move, ledger, going: going)
            {
                ledger.spend(pods)
                going.formUnion(turn.pods.keys)
                self.progress[turn.service]?.end = view.now + Self.patienceMillis
                ended.append((turn.pods, .goes))
            } else {
                self.waiting.append(turn)
                if isReady { exhausted.insert(turn.service) }
            }
        }
        self.pods.subtract(ended.flatMap(\.0.keys))
        self.progress = self.progress.filter { service, progress in
            self.isWaiting(service)
                || view.now < progress.end
                    && view.impliedBudget(of: service, going: going).readyCount < progress.replicaCount
        }
        self.nextLook = self.progress.isEmpty ? nil : view.now + max(1000, view.configuration.settleMillis)
        return ended
    }

    mutating func forget(_ pod: PodKey) {
        guard !self.pods.isEmpty, self.pods.remove(pod) != nil else { return }
        for index in self.waiting.indices { self.waiting[index].pods[pod] = nil }
        self.waiting.removeAll(where: \.pods.isEmpty)
    }
}
