package import ControlLoop
import SchedulingModel

/// The time of one replica on its machine.
package struct ReplicaRun: Hashable, Sendable {
    /// The position of its service.
    package let service: Int
    package let machine: Int
    package let startSeconds: Int64
    /// May be after its end.
    let readySeconds: Int64
    package fileprivate(set) var endSeconds: Int64 = .max
    /// Whether Berth has ended it by choice.
    fileprivate(set) var isMoved: Bool = false
}

/// Replays services through the controller's loop. This type plays the API server, the kubelets and the ReplicaSets.
/// `ReplayCloud` plays the provider of the pools.
package struct ServiceReplay: LoopReplay {
    private struct Pod {
        let service: Int
        var observed: ObservedPod
        /// Its position in `runs`; nil until it is bound.
        var run: Int?
    }

    package var loop: ControlLoop
    package var events: [Event]
    package var records: RecordsInMemory = RecordsInMemory()
    package var nextAnalysisSeconds: Int64 = .min
    package private(set) var now: Int64 = 0
    /// In the order of their starts.
    package private(set) var runs: [ReplicaRun] = []

    private let services: [ReplayedService]
    private let cluster: JobCluster
    private var cloud: ReplayCloud
    private var pods: [PodKey: Pod] = [:]
    /// When each replica that is loading will be ready.
    private var loading: [PodKey: Int64] = [:]
    /// By machine and service: when the image is there.
    private var pullEnds: [Int: [Int: Int64]] = [:]
    /// Those that are still to come, earliest first.
    private var resizes: ArraySlice<(seconds: Int64, service: Int, count: Int)>
    private var version: UInt64 = 0

    /// - Parameters:
    ///   - cluster: Only its pools count.
    ///   - spot: By zone. Spot never runs out in other zones.
    package init(
        _ services: [ReplayedService], on cluster: JobCluster, spot: [String: SpotCapacity],
        configuration: ControlLoopConfiguration
    ) {
        (self.services, self.cluster, self.loop) = (services, cluster, Self.loop(configuration))
        self.cloud = ReplayCloud(pools: cluster.pools, capacities: spot, noticeSeconds: 120, firstNumber: 0)
        self.events = [
            .leadershipGained, .observed(ObservedCluster(nodes: [], topology: cluster.topology, pools: cluster.pools)),
        ]
        let resizes = services.indices.flatMap { service in
            services[service].demand.map { (seconds: $0.fromSeconds, service: service, count: $0.wanted) }
        }
        self.resizes = resizes.sorted { $0 < $1 }[...]
    }

    /// In the order of their numbers.
    package var machines: [BoughtMachine] { self.cloud.machines }

    /// - Parameter onProgress: Called again and again with the time of the replay.
    package mutating func run(onProgress: (Int64) -> Void = { _ in }) throws(JobReplayFault) {
        while true {
            self.show(self.cloud.advance(toSeconds: self.now))
            for key in self.loading.filter({ $0.value <= self.now }).keys.sorted() {
                self.loading[key] = nil
                self.update(key) { $0.state.replica?.isReady = true }
            }
            while let (seconds, service, count) = self.resizes.first, seconds <= self.now {
                self.resizes.removeFirst()
                self.resize(service, to: count)
            }
            guard let resize = self.resizes.first?.seconds else { return self.cloud.close(atSeconds: self.now) }
            try self.settle()
            onProgress(self.now)
            let others = [
                self.nextLoopSeconds, self.cloud.nextChange(afterSeconds: self.now), self.loading.values.min(),
            ]
            self.now = max(self.now, others.compactMap(\.self).reduce(resize, min))
        }
    }

    // MARK: The loop

    package var needsAnalysis: Bool { self.loop.wantsAnalysis }
    package var analysisPauseSeconds: Int64 { 1 }

    package mutating func perform(_ action: Action) throws(JobReplayFault) {
        let key = action.target.key
        guard let pod = self.pods[key] else { return self.events.append(.finished(action.id, .notFound)) }
        if case .read = action.kind { return self.events.append(.finished(action.id, .found(pod.observed))) }
        self.events.append(.finished(action.id, .succeeded))
        switch action.kind {
        case .read: break
        case .evict(_, .interrupted): self.replace(key, isMoved: false)
        case .evict: self.replace(key, isMoved: true)
        case .nominate(_, let node): self.update(key) { $0.state.nominatedNode = node }
        case .bind(_, let assignment), .release(_, let assignment): try self.start(pod, by: assignment)
        }
    }

    package mutating func perform(_ action: PoolAction) { self.show(self.cloud.perform(action, atSeconds: self.now)) }

    package mutating func perform(_ cleanup: Cleanup) {
        guard case .setDeletionCost(let cost) = cleanup.kind else { return }
        self.update(cleanup.target.key) { $0.deletionCost = .written(cost) }
    }

    private mutating func show(_ events: [Event]) {
        for event in events {
            if case .nodeRemoved(let name) = event {
                for key in self.pods.filter({ $1.observed.state.node == name }).keys.sorted() {
                    self.replace(key, isMoved: false)
                }
            }
            self.events.append(event)
        }
    }

    private mutating func update(_ key: PodKey, _ change: (inout ObservedPod) -> Void) {
        guard var pod = self.pods[key]?.observed else { return }
        change(&pod)
        self.version += 1
        pod.version = self.version
        self.pods[key]?.observed = pod
        self.events.append(.podChanged(pod))
    }

    // MARK: The life of a replica

    /// As a ReplicaSet does, deletes first the pods without a node, then those that are not ready, then by deletion cost,
    /// then those with the most replicas on their node, and then the newest.
    private mutating func resize(_ service: Int, to count: Int) {
        let owner: OwnerKey = Self.owner(of: service)
        self.loop.receive(
            OwnerUpdate([owner: OwnerState(uid: owner.name, wantedPods: count)]), atMillis: self.nowMillis)
        let own = self.pods.values.filter { $0.service == service }.map(\.observed).sorted {
            $0.state.key > $1.state.key
        }
        for _ in 0..<max(0, count - own.count) { self.create(service) }
        let neighbours = Dictionary(grouping: own, by: \.state.node).mapValues(\.count)
        func rank(_ pod: ObservedPod) -> (Int, Int32, Int) {
            let cost: Int32 = if case .written(let cost) = pod.deletionCost { cost } else { 0 }
            return (
                pod.state.node == nil ? 0 : pod.state.replica?.isReady == true ? 2 : 1, cost,
                -neighbours[pod.state.node, default: 0]
            )
        }
        for pod in own.sorted(by: { rank($0) < rank($1) }).dropLast(count) {
            self.delete(pod.state.key, isMoved: false)
        }
    }

    private mutating func create(_ service: Int) {
        let (name, gpus, resource) = (
            "service-\(JobCluster.padded(service))", self.services[service].gpus, self.cluster.resource
        )
        var state = PodState(
            key: PodKey(namespace: "serving", name: "\(name)-\(JobCluster.padded(Int(self.version)))"),
            labels: ["app": name],
            creationSeconds: Self.epochSeconds + self.now, requests: ResourceAmounts([resource: Int64(gpus)]),
            deviceRequests: [DeviceRequest(resource: resource, kind: .whole, count: gpus)])
        (state.controllerName, state.stopCost, state.runTime.isService) = (name, StopCost(.replica), true)
        state.replica = Replica(service: ServiceKey(namespace: "serving", name: "Deployment/\(name)"), isReady: false)
        state.constraints.tolerations = self.cluster.tolerations
        self.pods[state.key] = Pod(
            service: service, observed: ObservedPod(state: state, uid: state.key.name, version: 0, mechanism: .binding))
        self.update(state.key) { ($0.deletionCost, $0.owner) = (.unwritten, Self.owner(of: service)) }
    }

    private static func owner(of service: Int) -> OwnerKey {
        OwnerKey(namespace: "serving", name: "Deployment/service-\(JobCluster.padded(service))")
    }

    private mutating func start(_ pod: Pod, by assignment: Assignment) throws(JobReplayFault) {
        let (service, now) = (self.services[pod.service], self.now)
        let used = self.pods.values.reduce(0) {
            $1.observed.state.node == assignment.node ? $0 + self.services[$1.service].gpus : $0
        }
        guard pod.run == nil, let machine = self.cloud.machine(of: assignment.node),
            used + service.gpus <= machine.gpuCount
        else {
            throw .overcommitted(node: assignment.node.rawValue, job: service.name)
        }
        let pulled = self.pullEnds[machine.number]?[pod.service] ?? now + service.pullSeconds
        let ready = max(now, pulled) + service.loadSeconds
        self.pullEnds[machine.number, default: [:]][pod.service] = pulled
        self.loading[assignment.pod] = ready
        self.pods[assignment.pod]?.run = self.runs.count
        self.runs.append(
            ReplicaRun(service: pod.service, machine: machine.number, startSeconds: now, readySeconds: ready))
        self.update(assignment.pod) {
            ($0.state.schedulingPhase, $0.state.nominatedNode) = (.bound(assignment.node), nil)
            $0.state.runTime.startSeconds = Self.epochSeconds + now
            $0.state.holdDevices(of: assignment)
        }
    }

    private mutating func replace(_ key: PodKey, isMoved: Bool) {
        guard let service = self.pods[key]?.service else { return }
        self.delete(key, isMoved: isMoved)
        self.create(service)
    }

    private mutating func delete(_ key: PodKey, isMoved: Bool) {
        guard let pod = self.pods.removeValue(forKey: key) else { return }
        if let run = pod.run { (self.runs[run].endSeconds, self.runs[run].isMoved) = (self.now, isMoved) }
        self.loading[key] = nil
        self.events.append(.podRemoved(key, uid: pod.observed.uid))
    }
}
