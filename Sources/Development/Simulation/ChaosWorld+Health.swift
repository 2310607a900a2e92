import ControlLoop
import SchedulingModel

/// Broken hardware, and the agents that report it.
extension ChaosWorld {
    struct HealthState {
        /// Whether Berth moves pods off faulty nodes.
        var repairs: Bool
        /// Whether gangs ask for spares, until the last fault.
        let hasSpares: Bool
        /// The nodes that have ever reported a fault.
        var reportedNodes: Set<NodeName> = []
        /// The reports of faults that last until a repair has run its course. Other recoveries of the node keep them.
        var lastingReports: [NodeName: [HealthReport]] = [:]

        init(seed: UInt64, hasBrokenHardware: Bool) {
            self.repairs = hasBrokenHardware && seed % 2 == 0
            self.hasSpares = hasBrokenHardware && seed % 5 < 2
        }
    }

    enum HealthStep {
        case endLastingFault(NodeName)
        /// A flapping condition changes, and then changes this many more times.
        case flap(NodeName, left: Int)
        /// Kubernetes deletes the pods of a node that is still unreachable.
        case evictUnreachable(NodeName)
    }

    private static let unreachable = Taint(key: Taint.unreachableKey, effect: .noExecute)

    static var healthDisturbances: [(inout ChaosWorld) -> Void] {
        [
            { $0.breakHardware() }, { $0.breakHardware() }, { $0.startFlapping() }, { $0.killKubelet() },
            { $0.killKubelet() }, { $0.breakAgent() },
        ]
    }

    mutating func perform(_ step: HealthStep) {
        switch step {
        case .endLastingFault(let name):
            self.health.lastingReports[name] = nil
            self.heal(name)
        case .flap(let name, let left):
            guard !self.isHealing else { return }
            self.report(left % 2 == 1 ? "IBLinkFlapping" : nil, on: name)
            if left > 0 { self.after(50...3000, .health(.flap(name, left: left - 1))) }
        case .evictUnreachable(let name):
            guard self.store.nodes[name]?.taints.contains(Self.unreachable) == true else { return }
            for pod in self.store.pods(on: name) where !pod.state.isDaemonOrStaticPod {
                _ = self.store.delete(pod.key, uid: nil)
            }
        }
    }

    // MARK: Faults

    private mutating func report(_ signal: String?, on name: NodeName) {
        guard var node = self.store.nodes[name], self.health.lastingReports[name] == nil else { return }
        self.note("\(name) reports \(signal ?? "no fault")")
        self.health.reportedNodes.insert(name)
        node.healthFacts.reports = signal.map { [HealthReport(.fault, signal: $0, text: "\($0)=True")] } ?? []
        self.store.put(node)
    }

    private mutating func breakHardware() {
        guard let node = self.anyNode() else { return }
        self.count("hardware fault")
        self.report("XIDErrors", on: node.name)
        self.endFault(of: node.name, after: 5000...120_000)
    }

    mutating func breakHardware(of name: NodeName, forMillis millis: Int) {
        self.count("hardware fault")
        self.report("XIDErrors", on: name)
        self.health.lastingReports[name] = self.store.nodes[name]?.healthFacts.reports
        self.after(millis...millis, .health(.endLastingFault(name)))
    }

    /// Where Berth repairs, half of the faults last longer. A repair begins after 60 s, and evicts after 330 s.
    private mutating func endFault(of name: NodeName, after millis: ClosedRange<Int>) {
        guard self.health.repairs, self.generator.once(in: 2) else { return self.after(millis, .healNode(name)) }
        self.health.lastingReports[name] = self.store.nodes[name]?.healthFacts.reports
        self.after(250_000...500_000, .health(.endLastingFault(name)))
    }

    private mutating func startFlapping() {
        guard let node = self.anyNode() else { return }
        self.count("flapping condition")
        self.perform(HealthStep.flap(node.name, left: 9))
    }

    private mutating func killKubelet() {
        guard var node = self.anyNode(), !node.isDown else { return }
        self.count("dead kubelet")
        self.note("the kubelet of \(node.name) dies")
        // The simulated kubelets stop at the first taint.
        node.taints += [.notReady, Self.unreachable]
        self.store.put(node)
        self.after(1000...20_000, .health(.evictUnreachable(node.name)))
        self.after(30_000...150_000, .healNode(node.name))
    }

    private mutating func breakAgent() {
        self.count("agent that reports a fault on every node")
        for name in self.store.nodes.keys.sorted() {
            self.report("GPUMissing", on: name)
            self.endFault(of: name, after: 20_000...40_000)
        }
    }

    // MARK: Spares

    /// Lets the gangs give up their spares, so that the steady state is that of any other world.
    mutating func releaseSpares() {
        for index in self.workloads.indices where self.workloads[index].spareNodes > 0 {
            self.workloads[index].spareNodes = 0
            if !self.workloads[index].isDeleted, let group = self.workloads[index].podGroup { self.store.put(group) }
        }
    }

    // MARK: Berth

    /// The replica's next deadline. A run does not wait for the day on which the risk of a node or a market falls.
    func deadline(of index: Int) -> Int64? {
        let horizon = self.now + self.replicas[index].clockOffset + 12 * 3_600_000
        return self.replicas[index].loop.nextDeadlineMillis.flatMap { $0 > horizon ? nil : $0 }
    }
}
