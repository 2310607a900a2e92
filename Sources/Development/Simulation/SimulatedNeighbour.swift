import ControlLoop
import SchedulingModel

/// What Karpenter or cluster-autoscaler does by itself, besides serving Berth's orders.
///
/// It copies these behaviours, which `e2e/neighbours/neighbours.py` shows on the real programs:
/// - It buys a node for each ordinary pod that kube-scheduler cannot place.
/// - It removes a node of its own whose pods fit on other nodes, also on those that Berth bought.
/// - cluster-autoscaler keeps the taints of a group's last node in the group's template, except status taints.
/// - Karpenter expires nodes. It also repeats a launch that the cloud throttles.
struct SimulatedNeighbour {
    enum Step {
        case scan
        case expire(claim: String)
    }

    /// Its own nodes, with the times at which it bought them.
    var nodes: [NodeName: Int64] = [:]
    var boughtCount = 0
    var templateTaints: [Taint] = []
    var isDue = false

    static let maxNodes = 3
    static let consolidateAfterMillis: Int64 = 30_000
    static let nodeLifeSeconds: Int64 = 100

    /// The pool with the rules that it has if it is discovered from the neighbour's objects.
    static func discovered(_ pool: NodePool, from seller: NodeSeller, _ options: ChaosOptions) -> NodePool {
        var pool = pool
        pool.isBesideAutoscaler = true
        guard seller == .karpenter else { return pool }
        pool.nodeLifeSeconds = Self.nodeLifeSeconds
        // A limit must not keep the pool below its minimum.
        if pool.minNodes + pool.warmNodes == 0 { pool.limits = [.nvidiaGPU: 16] }
        if let most = options.maxPerHourMicroUSD { pool.spendLimits = [SpendLimit(.total, maxPerHourMicroUSD: most)] }
        return pool
    }
}

extension ObservedPod {
    /// Whether the pod waits for a kube-scheduler without a pin, so that an autoscaler would buy a node for it.
    var isOrdinaryAndPending: Bool {
        self.mechanism == .scheduler && self.pinnedNode == nil && self.state.node == nil && !self.state.isTerminating
    }
}

extension ChaosWorld {
    mutating func perform(_ step: SimulatedNeighbour.Step) {
        switch step {
        case .scan:
            self.neighbour?.isDue = false
            let awaited = self.buyForOrdinaryPods()
            self.consolidateOwnNodes(besides: awaited)
        case .expire(let name):
            guard let claim = self.karpenter.claims[name], !claim.isTerminating else { return }
            self.count("node expired")
            self.auditor.checkExpiry(of: claim, self)
            self.endClaim(name)
        }
    }

    /// The neighbour watches the cluster, and scans it some time after a change.
    mutating func showNeighbour(_ change: SimulatedStore.Change) {
        guard self.neighbour != nil else { return }
        if case .node(let node) = change, self.cloud.seller == .autoscaler, node.machine != nil {
            self.neighbour?.templateTaints = node.taints.filter {
                // It also knows the taints of Kubernetes, of starting agents, and its own.
                $0.key.contains("berth") && !$0.key.hasPrefix(Taint.statusPrefix)
            }
        }
        if case .nodeGone = change { self.auditor.checkTemplate(of: self) }
        self.wakeNeighbour()
    }

    private mutating func wakeNeighbour() {
        guard self.neighbour?.isDue == false else { return }
        self.neighbour?.isDue = true
        self.after(2000...10_000, .neighbour(.scan))
    }

    /// Removes the expiry from the NodePool, because a cluster whose nodes expire never comes to rest.
    mutating func endExpiry() {
        guard self.store.pools.contains(where: { $0.nodeLifeSeconds != nil }) else { return }
        for index in self.store.pools.indices { self.store.pools[index].nodeLifeSeconds = nil }
        self.store.put(daemons: self.store.pools[0].daemons)
    }

    private var ordinaryPods: [PodState] { self.store.podsByKey.filter(\.observed.isOrdinaryAndPending).map(\.state) }

    /// Gives each pod the first open node that takes it.
    ///
    /// - Returns: The nodes that got a pod, and the pods that got none.
    private func packed(_ pods: [PodState], besides closed: NodeName?) -> (nodes: Set<NodeName>, rest: [PodState]) {
        let nodes = self.store.nodes.values.filter { $0.name != closed && !$0.taints.contains(where: \.isHard) }
            .sorted { $0.name < $1.name }
        var added: [NodeName: [PodState]] = [:]
        let rest = pods.filter { pod in
            let host = nodes.first { node in
                let others = self.store.pods(on: node.name).map(\.state) + added[node.name, default: []]
                return pod.constraints.selects(node) && node.takes(pod, beside: others)
            }
            if let host { added[host.name, default: []].append(pod) }
            return host == nil
        }
        return (Set(added.keys), rest)
    }

    /// Buys at most one node, and none while the last one boots.
    ///
    /// - Returns: The nodes on which it expects pending pods.
    private mutating func buyForOrdinaryPods() -> Set<NodeName> {
        let (awaited, rest) = self.packed(self.ordinaryPods, besides: nil)
        func hardware(for pod: PodState) -> Hardware { Hardware(devices: pod.deviceRequests.isEmpty ? 0 : 8) }
        let pod = rest.first { pod in
            let node = NodeState.simulated("new", hardware(for: pod), rack: "r0")
            return pod.constraints.selects(node) && self.completed(node).takes(pod, beside: [])
        }
        guard let pod, let neighbour, neighbour.nodes.count < SimulatedNeighbour.maxNodes,
            neighbour.nodes.keys.allSatisfy({ self.store.nodes[$0] != nil })
        else { return awaited }
        guard pod.deviceRequests.isEmpty || neighbour.templateTaints.isEmpty else { return awaited }
        let name = NodeName("k\(neighbour.boughtCount)")
        self.count("node bought by the other autoscaler")
        self.note("the other autoscaler buys \(name) for \(pod.key)")
        self.neighbour?.boughtCount += 1
        self.neighbour?.nodes[name] = self.now
        self.hardware[name] = hardware(for: pod)
        self.after(2000...20_000, .healNode(name))
        return awaited
    }

    /// Removes at most one node.
    private mutating func consolidateOwnNodes(besides awaited: Set<NodeName>) {
        for (name, born) in (self.neighbour?.nodes ?? [:]).sorted(by: { $0.key < $1.key })
        where self.store.nodes[name] != nil && !awaited.contains(name) {
            let pods = self.store.workPods(on: name).map(\.state)
            guard pods.allSatisfy(self.isMovable),
                self.packed(self.ordinaryPods + pods, besides: name).rest.allSatisfy({ $0.node == nil })
            else { continue }
            guard self.now >= born + SimulatedNeighbour.consolidateAfterMillis else { return self.wakeNeighbour() }
            self.count(
                pods.isEmpty ? "empty node removed by the other autoscaler" : "pods moved by the other autoscaler")
            self.note("the other autoscaler removes \(name)")
            self.neighbour?.nodes[name] = nil
            self.hardware[name] = nil
            return self.store.remove(name)
        }
    }

    /// Whether nothing protects the pod from a move.
    func isMovable(_ pod: PodState) -> Bool {
        pod.group == nil && !pod.refusesDisruption && pod.jobRetries == nil && !pod.claimsDevices
            && pod.stopCost.kind == .serves && !self.store.budgets.contains { $0.covers(pod) }
    }
}
