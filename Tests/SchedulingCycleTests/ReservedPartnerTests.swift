import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

/// `QueuedCluster.plan` expects that the verifier refuses nothing.
@Suite("Pods whose rules depend on a pod with a reservation")
struct ReservedPartnerTests {
    private static let selector = LabelSelector([LabelRequirement(key: "app", .isIn(["x"]))])

    /// The node `n0` is full and `n1` half empty, each in its own zone. `first` preempts on `n0`.
    private static func cluster() -> QueuedCluster {
        var cluster = QueuedCluster(nodes: 2)
        for index in cluster.nodes.indices { cluster.nodes[index].labels["zone"] = "z\(index)" }
        cluster.run("victim", 8, on: "n0")
        cluster.run("firm", 4, on: "n1") { $0.priority = 100 }
        cluster.wait("first", 8, hours: 0) { ($0.priority, $0.labels) = (10, ["app": "x"]) }
        return cluster
    }

    private static func follow(_ pod: inout PodState) {
        pod.constraints.requiredPodAffinity = [
            PodAffinityTerm(selector: Self.selector, namespaces: nil, topologyKey: "zone")
        ]
    }

    @Test("a pod waits until its partner has started", arguments: [false, true])
    func affinity(isMember: Bool) throws {
        var cluster = Self.cluster()
        let gang = PodGroupKey(namespace: "ml", name: "gang")
        if isMember { cluster.groups = [PodGroup(key: gang, minMember: 1)] }
        cluster.wait("follower", 0, hours: 0) {
            Self.follow(&$0)
            $0.group = isMember ? gang : nil
        }
        let plan = try cluster.plan()
        #expect(plan.assignments.isEmpty && plan.preemptions.flatMap(\.victims).map(\.name) == ["victim"])
        #expect(try cluster.placer().placed.isEmpty)
    }

    @Test("a pod starts beside a partner that runs")
    func runningPartner() throws {
        var cluster = Self.cluster()
        cluster.pods[1].labels = ["app": "x"]
        cluster.wait("follower", 0, hours: 0) { Self.follow(&$0) }
        #expect(try cluster.plan().assignments.map(\.node) == [NodeName("n1")])
    }

    @Test("no pod is evicted for a pod whose partner waits for a running job")
    func distantPartner() throws {
        var cluster = Self.cluster()
        cluster.pods[2].mayPreempt = false
        cluster.nodes[1] = .gpu("n1", count: 4)
        cluster.nodes[1].labels["zone"] = "z0"
        cluster.pods[1].priority = 0
        cluster.wait("follower", 4, hours: 0) {
            Self.follow(&$0)
            $0.priority = 5
        }
        let plan = try cluster.plan()
        #expect(plan.reservedNodes == [["n0"]])
        #expect(plan.preemptions.isEmpty)
    }

    @Test("an overdue pod reserves beside an overdue partner")
    func overduePartner() throws {
        var cluster = QueuedCluster(nodes: 2)
        for index in cluster.nodes.indices {
            cluster.nodes[index].labels["zone"] = "z"
            cluster.run("job-\(index)", 8, on: "n\(index)")
        }
        cluster.wait("first", 8, hours: 21) { $0.labels = ["app": "x"] }
        cluster.wait("follower", 8, hours: 20) { Self.follow(&$0) }
        #expect(try cluster.plan().reservations.count == 2)
    }

    @Test("a spread must hold after a preemptor has started, and before an overdue pod has")
    func spreadBetweenReservations() throws {
        var cluster = Self.cluster()
        cluster.nodes[1] = .gpu("n1", count: 4)
        cluster.nodes.append(.gpu("n2", count: 1))
        (cluster.nodes[1].labels["zone"], cluster.nodes[2].labels["zone"]) = ("z1", "z0")
        cluster.wait("overdue", 4, hours: 20) { ($0.priority, $0.labels) = (5, ["app": "x"]) }
        cluster.wait("small", 1, hours: 0) { $0.labels = ["app": "x"] }
        for index in 2...4 {
            cluster.pods[index].constraints.topologySpread = [
                TopologySpreadConstraint(maxSkew: 1, topologyKey: "zone", selector: Self.selector)
            ]
        }
        let plan = try cluster.plan()
        #expect(plan.assignments.isEmpty && plan.preemptions.count == 1)
    }

    @Test("a spread must hold before the reserved pod starts")
    func spread() throws {
        var cluster = Self.cluster()
        cluster.pods[1].labels = ["app": "x"]
        cluster.wait("second", 4, hours: 0) {
            $0.labels = ["app": "x"]
            $0.constraints.topologySpread = [
                TopologySpreadConstraint(maxSkew: 1, topologyKey: "zone", selector: Self.selector)
            ]
        }
        #expect(try cluster.plan().assignments.isEmpty)
    }
}
