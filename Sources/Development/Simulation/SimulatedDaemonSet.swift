import ControlLoop
import SchedulingModel

/// A DaemonSet: one pod on each node that it selects.
struct SimulatedDaemonSet {
    static let namespace = "kube-system"

    /// Must not contain a hyphen, because `node(of:)` splits the pod name `NAME-NODE` at the first hyphen.
    var name: String
    var cpuMillis: Int64
    var nodeSelector: [String: String] = [:]
    /// The CPU that an admission webhook adds to each pod. The template does not show it.
    var addedCPUMillis: Int64 = 0
    var addedPort: HostPort?

    func podKey(on node: NodeName) -> PodKey { PodKey(namespace: Self.namespace, name: "\(self.name)-\(node)") }

    /// The node of a DaemonSet pod, from the pod's name; nil for other pods.
    static func node(of pod: PodKey) -> NodeName? {
        guard pod.namespace == Self.namespace else { return nil }
        return pod.name.split(separator: "-", maxSplits: 1).last.map { NodeName(String($0)) }
    }

    /// The pod as the template describes it.
    var template: PodState {
        var pod = PodState(
            key: PodKey(namespace: Self.namespace, name: self.name), labels: ["app": self.name],
            priority: 2_000_001_000, requests: ResourceAmounts([.cpu: self.cpuMillis]), isDaemonOrStaticPod: true)
        pod.constraints.tolerations = [Toleration(key: nil)]
        if !self.nodeSelector.isEmpty { pod.constraints.nodeSelector = self.nodeSelector }
        return pod
    }

    /// The pod as it runs on the node, with what admission webhooks added.
    func pod(on node: NodeName) -> PodState {
        var pod = self.template
        pod.key = self.podKey(on: node)
        pod.schedulingPhase = .bound(node)
        pod.requests[.cpu] += self.addedCPUMillis
        if let addedPort { pod.constraints.hostPorts = [addedPort] }
        return pod
    }

    /// A random DaemonSet, named after `number`.
    static func any(number: Int, _ generator: inout SeededGenerator) -> SimulatedDaemonSet {
        var set = SimulatedDaemonSet(name: "d\(number)", cpuMillis: Int64(generator.pick([500, 2000, 4000])))
        if generator.once(in: 3) { set.nodeSelector = ["disk": "fast"] }
        if generator.once(in: 3) { set.addedCPUMillis = 3000 }
        if generator.once(in: 3) { set.addedPort = SimulatedWorkload.port }
        return set
    }
}

/// Simulates the DaemonSet controller, and changes to DaemonSets.
extension ChaosWorld {
    /// The node with capacity and host ports reserved for its DaemonSet pods.
    func completed(_ state: NodeState) -> NodeState {
        var node = state
        for set in self.daemonSets where set.template.constraints.selects(state) {
            let pod = set.pod(on: state.name)
            node.allocatable.subtract(pod.requests)
            node.allocatable[.pods] -= 1
            node.reservedPorts += pod.constraints.hostPorts
        }
        return node
    }

    /// The pools with the real capacity of their new nodes, after subtracting DaemonSet pods.
    var realPools: [NodePool] {
        self.cloud.pools.map { pool in
            var pool = pool
            for index in pool.offerings.indices {
                pool.offerings[index].template = self.completed(pool.offerings[index].template)
            }
            return pool
        }
    }

    mutating func addDaemonSet() {
        self.daemonSets.append(.any(number: self.daemonSets.count, &self.generator))
        self.rollOut(self.daemonSets.count - 1)
    }

    mutating func changeDaemonSets() {
        if self.daemonSets.count < 3, self.generator.once(in: 2) {
            self.count("DaemonSet added")
            return self.addDaemonSet()
        }
        let index = self.generator.int(in: 0...self.daemonSets.count - 1)
        guard self.daemonSets[index].cpuMillis < 8000 else { return }
        self.count("DaemonSet that requests more")
        self.daemonSets[index].cpuMillis += 2000
        self.rollOut(index)
    }

    /// Publishes the DaemonSet templates to Berth, and replaces the pods of this DaemonSet one by one.
    private mutating func rollOut(_ index: Int) {
        let set = self.daemonSets[index]
        self.note("DaemonSet \(set.name) is rolled out with \(set.cpuMillis + set.addedCPUMillis) mCPU")
        self.store.put(daemons: self.daemonSets.map(\.template))
        for node in self.store.nodes.keys.sorted() {
            if let pod = self.store.pods[set.podKey(on: node)] {
                self.after(1000...20_000, .end(pod.key, uid: pod.observed.uid))
            } else {
                self.after(200...4000, .runDaemons(node))
            }
        }
    }

    func lacksDaemons(_ node: NodeState) -> Bool {
        self.daemonSets.contains {
            $0.template.constraints.selects(node) && self.store.pods[$0.podKey(on: node.name)] == nil
        }
    }

    /// Creates the missing DaemonSet pods of a node. If they do not fit, kube-scheduler evicts pods of lower priority
    /// for them.
    mutating func runDaemons(on name: NodeName) {
        guard let node = self.store.nodes[name] else { return }
        for set in self.daemonSets where set.template.constraints.selects(node) {
            let daemon = set.pod(on: name)
            guard self.store.pods[daemon.key] == nil else { continue }
            let pods = self.store.pods(on: name)
            if node.takes(daemon, beside: pods.map(\.state)) {
                self.store.create(daemon, mechanism: .scheduler)
                continue
            }
            // kube-scheduler evicts nothing for a pod that conflicts with another DaemonSet.
            guard node.takes(daemon, beside: pods.map(\.state).filter(\.isDaemonOrStaticPod)) else { continue }
            let staying = pods.filter { !$0.state.isTerminating }
            if !node.takes(daemon, beside: staying.map(\.state)) {
                let lower = staying.filter { !$0.state.isDaemonOrStaticPod }
                let inTheWay = lower.filter { daemon.conflictsOverPorts(with: $0.state) }
                let victim = (inTheWay.isEmpty ? lower : inTheWay).min {
                    ($0.state.priority, $0.key) < ($1.state.priority, $1.key)
                }
                guard let victim else { return }
                self.count("eviction for a DaemonSet pod")
                self.note("\(victim.key) is evicted for \(daemon.key)")
                self.victimsOfDaemons[victim.key] = name
                _ = self.store.delete(victim.key, uid: victim.observed.uid)
            }
            return self.after(500...3000, .runDaemons(name))
        }
    }
}

extension PodState {
    func conflictsOverPorts(with other: PodState) -> Bool {
        self.constraints.hostPorts.contains { port in other.constraints.hostPorts.contains(where: port.conflicts) }
    }
}
