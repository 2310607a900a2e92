import ControlLoop
import ExtenderDecisions
import SchedulingCycle
import SchedulingModel

/// Two replicas with the controller's settings, an API server, and a kube-scheduler that is quicker than Berth's watch.
struct PromiseWorld: LoopWorld {
    enum Mechanism: CaseIterable { case gate, binding, extenderOfLeader, extenderOfStandby }

    private let mechanism: Mechanism
    private let nodes: [NodeState]
    private(set) var loops: [ControlLoop]
    private var pods: [PodKey: ObservedPod] = [:]
    private var bookings = UnconfirmedBookings()
    var events: [Event] = []
    var records = RecordsInMemory()
    private var now: Int64 = 1000
    private(set) var nominationCount = 0
    /// The pods that kube-scheduler asks about and never binds.
    var unbindable: Set<String> = []

    private var answering: Int? { [.extenderOfLeader, .extenderOfStandby].firstIndex(of: self.mechanism) }

    init(_ mechanism: Mechanism, nodes: [NodeState], topology: Topology = Topology()) {
        var configuration = ControlLoopConfiguration.controllerDefaults
        // Only reservations are then nominated.
        configuration.nominatesReleases = false
        configuration.planner.queue.reserveAfterSeconds = 5
        (self.mechanism, self.nodes) = (mechanism, nodes)
        self.loops = Array(
            repeating: ControlLoop(configuration: configuration), count: mechanism == .extenderOfStandby ? 2 : 1)
        _ = self.loops[0].step([.leadershipGained], atMillis: 0)
        self.events = [.observed(ObservedCluster(nodes: nodes, topology: topology))]
        self.settle()
    }

    /// The nodes of the bound pods whose names begin like this, in the order of their ranks.
    func nodes(of prefix: String) -> [String] {
        self.pods.values.map(\.state).filter { $0.key.name.hasPrefix(prefix) }.sorted {
            ($0.rank ?? 0, $0.key) < ($1.rank ?? 0, $1.key)
        }
        .compactMap(\.node?.rawValue)
    }

    mutating func add(_ states: [PodState], gang: PodGroup? = nil, gated: Bool = false) {
        if let gang { self.events.append(.groupChanged(gang)) }
        for state in states {
            let mechanism: ObservedPod.PlacementMechanism =
                gated || self.mechanism == .gate ? .gate : self.mechanism == .binding ? .binding : .scheduler
            self.pods[state.key] = ObservedPod(state: state, uid: state.key.name, version: 0, mechanism: mechanism)
            self.update(state.key) { [now] in
                ($0.asksExtender, $0.state.creationSeconds) = (mechanism == .scheduler, now / 1000)
            }
        }
        self.schedule(states.map(\.key))
        self.pass(seconds: 2)
    }

    mutating func remove(_ name: String) {
        guard let pod = self.pods.removeValue(forKey: PodKey(namespace: "ml", name: name)) else { return }
        self.events.append(.podRemoved(pod.state.key, uid: pod.uid))
    }

    mutating func pass(seconds: Int, schedules: Bool = true) {
        for _ in 0..<seconds {
            self.now += 1000
            self.settle()
            // Backwards, and with a new plan after each binding.
            for key in self.pods.filter({ $1.state.node == nil }).keys.sorted(by: >) where schedules {
                self.schedule([key])
                self.settle()
            }
        }
    }

    private mutating func update(_ key: PodKey, _ change: (inout ObservedPod) -> Void) {
        guard var pod = self.pods[key] else { return }
        change(&pod)
        pod.version += 1
        self.pods[key] = pod
        self.events.append(.podChanged(pod))
    }

    private mutating func bind(_ key: PodKey, to node: NodeName) {
        self.update(key) {
            ($0.state.schedulingPhase, $0.state.nominatedNode) = (.bound(node), nil)
            $0.isPinnedByUs = $0.mechanism == .gate
        }
    }

    var nowMillis: Int64 { self.now }

    var loop: ControlLoop {
        get { self.loops[0] }
        set { self.loops[0] = newValue }
    }

    mutating func note(_ output: Output, after events: [Event]) {
        if self.loops.count > 1 { _ = self.loops[1].step(events, atMillis: self.now) }
    }

    mutating func perform(_ action: Action) {
        self.events.append(.finished(action.id, .succeeded))
        switch action.kind {
        case .bind(let pod, let place), .release(let pod, let place): self.bind(pod.key, to: place.node)
        case .evict(let pod, _): self.remove(pod.key.name)
        case .nominate(let pod, let node):
            self.nominationCount += 1
            self.update(pod.key) { $0.state.nominatedNode = node }
        case .read: break
        }
    }

    /// Asks about these pods without a new plan in between.
    mutating func pause() {
        for index in self.loops.indices { self.loops[index].use(isPaused: true, atMillis: self.now) }
    }

    private mutating func schedule(_ keys: [PodKey]) {
        guard let answering, let plan = self.loops[answering].placements else { return }
        var view = ExtenderView(plan, uids: self.loops[answering].podUIDs, keeping: self.bookings)
        for pod in keys.compactMap({ self.pods[$0] }) where pod.state.node == nil && pod.asksExtender {
            guard case .pod(let subject) = view.subject(uid: pod.uid, pod.state) else { continue }
            let offered = self.nodes.filter { node in
                self.residents(of: node).reduce(pod.state.requests[.nvidiaGPU]) { $0 + $1.state.requests[.nvidiaGPU] }
                    <= node.allocatable[.nvidiaGPU]
            }.map(\.name)
            let passing = zip(offered, view.decide(subject, uid: pod.uid, on: offered.map(view.position))).filter {
                $1 == .fits
            }.map(\.0)
            let scores = view.scores(of: subject, on: passing.map(view.position))
            if let best = zip(passing, scores).max(by: { $0.1 < $1.1 }) {
                if !self.unbindable.contains(pod.uid) { self.bind(pod.state.key, to: best.0) }
                continue
            }
            if pod.state.nominatedNode != nil { self.update(pod.state.key) { $0.state.nominatedNode = nil } }
            for node in view.preempts ? [] : self.nodes {
                let victims = self.residents(of: node).filter { $0.state.priority < pod.state.priority }.map(\.uid)
                guard view.fits(subject, on: node.name, without: victims) else { continue }
                for victim in victims { self.remove(victim) }
                break
            }
        }
        self.bookings = view.unconfirmed
        _ = self.loops[answering].receive(self.bookings.all, atMillis: self.now)
    }

    private func residents(of node: NodeState) -> [ObservedPod] {
        self.pods.values.filter { $0.state.node == node.name }
    }
}
