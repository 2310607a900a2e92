import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

/// A cluster at a known time, for tests of the queue.
struct QueuedCluster {
    static let now: Int64 = 1_000_000
    static let hour: Int64 = 3600

    var nodes: [NodeState]
    var pods: [PodState] = []
    var groups: [PodGroup] = []
    var topology = Topology()
    var budgets: [DisruptionBudget] = []
    var policy = QueuePolicy.standard
    var foreignPods: Set<PodKey> = []

    /// Nodes `n0`, `n1`, … of 8 GPUs.
    init(nodes count: Int) { self.nodes = (0..<count).map { .gpu("n\($0)", count: 8) } }

    /// Adds a pod that has run for an hour.
    mutating func run(
        _ name: String, _ gpus: Int, on node: String, of owner: String = "ml",
        _ edit: (inout PodState) -> Void = { _ in }
    ) {
        var pod = PodState.gpu(name, count: gpus, on: node, created: Self.now - Self.hour)
        pod.key = PodKey(namespace: owner, name: name)
        pod.runTime.startSeconds = Self.now - Self.hour
        edit(&pod)
        self.pods.append(pod)
    }

    mutating func wait(
        _ name: String, _ gpus: Int, hours: Int64, of owner: String = "ml", _ edit: (inout PodState) -> Void = { _ in }
    ) {
        var pod = PodState.gpu(name, count: gpus, created: Self.now - hours * Self.hour)
        pod.key = PodKey(namespace: owner, name: name)
        edit(&pod)
        self.pods.append(pod)
    }

    /// Adds a waiting gang whose members need a whole node each.
    mutating func gang(_ name: String, nodes: Int, hours: Int64, _ edit: (inout PodState) -> Void = { _ in }) {
        let key = PodGroupKey(namespace: "ml", name: name)
        self.groups.append(PodGroup(key: key, minMember: nodes))
        for rank in 0..<nodes {
            self.wait("\(name)-\(rank)", 8, hours: hours) { pod in
                pod.group = key
                edit(&pod)
            }
        }
    }

    var snapshot: ClusterSnapshot {
        ClusterSnapshot(
            nodes: self.nodes, pods: self.pods, groups: self.groups, topology: self.topology, budgets: self.budgets)
    }

    func plan(detail: PlanDetail = .reasons) throws -> Plan {
        var configuration = PlannerConfiguration()
        (configuration.preempts, configuration.queue) = (true, self.policy)
        configuration.detail = detail
        configuration.foreignPods = self.foreignPods
        let plan = try Planner(configuration: configuration).plan(self.snapshot, atSeconds: Self.now)
        #expect(plan.setAside.isEmpty)
        return plan
    }

    /// A placer that has taken this cluster, and the pods that it has placed.
    func placer() throws -> (cluster: PlacedCluster, placed: [String]) {
        var cluster = PlacedCluster(preempts: true, queue: self.policy)
        cluster.now = Self.now
        let placed = try cluster.change { $0 = ClusterSnapshot(nodes: [], pods: []).changes(to: self.snapshot) }
        return (cluster, placed)
    }
}

extension Plan {
    var placedNames: [String] { self.assignments.map(\.pod.name).sorted() }
    var reservedNodes: [[String]] { self.reservations.map { $0.nodes.map(\.rawValue) } }

    func entry(_ name: String) -> QueueEntry? { self.queue.first { ($0.group?.name ?? $0.pods[0].name) == name } }
}
