import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

@Suite("The order of waiting workloads")
struct QueueOrderTests {
    @Test("one team's many jobs do not precede another team's first")
    func fewestGPUsFirst() throws {
        var cluster = QueuedCluster(nodes: 2)
        cluster.run("runs", 8, on: "n0", of: "a")
        cluster.run("ends", 8, on: "n1", of: "c")
        for number in 0..<300 { cluster.wait("a\(number)", 8, hours: 5, of: "a") }
        cluster.wait("first", 8, hours: 1, of: "b")
        var placer = try cluster.placer().cluster
        #expect(try placer.change { $0.removedPods = [PodKey(namespace: "c", name: "ends")] } == ["first"])
        #expect(placer.placer.trialCount <= 301 + 2)
        cluster.pods.remove(at: 1)
        #expect(try cluster.plan().placedNames == ["first"])
    }

    @Test("owners take turns by weight, and the owner can be a label")
    func weights() throws {
        var cluster = QueuedCluster(nodes: 1)
        (cluster.policy.ownerLabel, cluster.policy.weights) = ("team", ["a": 3])
        for team in ["a", "b"] {
            for number in 0..<8 { cluster.wait("\(team)\(number)", 1, hours: 1) { $0.labels["team"] = team } }
        }
        #expect(try cluster.plan().placedNames.map(\.first) == Array("aaaaaabb"))
    }

    @Test("free devices of another kind do not hide that two owners compete")
    func otherHardware() throws {
        var cluster = QueuedCluster(nodes: 4)
        cluster.nodes[0].labels["kind"] = "fast"
        cluster.run("runs", 1, on: "n1", of: "a")
        cluster.wait("old", 8, hours: 5, of: "a") { $0.constraints.nodeSelector = ["kind": "fast"] }
        cluster.wait("new", 8, hours: 1, of: "b") { $0.constraints.nodeSelector = ["kind": "fast"] }
        #expect(try cluster.plan().placedNames == ["new"])
    }

    @Test(
        "each order picks its own workload",
        arguments: [(QueuePolicy.Order.fair, "small"), (.age, "oldest"), (.size, "large")])
    func orders(order: QueuePolicy.Order, expected: String) throws {
        var cluster = QueuedCluster(nodes: 1)
        cluster.policy.order = order
        cluster.wait("oldest", 6, hours: 3)
        cluster.wait("small", 5, hours: 2) { $0.runTime.estimateSeconds = QueuedCluster.hour }
        cluster.wait("large", 8, hours: 1)
        #expect(try cluster.plan().placedNames == [expected])
        #expect(try cluster.placer().placed == [expected])
    }

    @Test("an owner's short job precedes its older job of unknown length")
    func shortFirst() throws {
        var cluster = QueuedCluster(nodes: 1)
        cluster.wait("unknown", 8, hours: 2)
        cluster.wait("short", 8, hours: 1) { $0.runTime.estimateSeconds = 600 }
        #expect(try cluster.plan().placedNames == ["short"])
    }

    @Test("a batch of several owners is packed whole, although taking turns would leave a pod out")
    func packsBatch() throws {
        var cluster = QueuedCluster(nodes: 2)
        for (number, gpus) in [3, 3, 5, 5].enumerated() {
            cluster.wait("p\(number)", gpus, hours: 9 - Int64(number), of: "team\(number)")
        }
        #expect(try cluster.plan().pending.isEmpty)
    }

    @Test("a young pod is not preempted, and the plan says when to look again")
    func minimumRunTime() throws {
        var cluster = QueuedCluster(nodes: 1)
        cluster.run("young", 8, on: "n0")
        cluster.wait("urgent", 8, hours: 0) { $0.priority = 9 }
        cluster.policy.minRunSeconds = QueuedCluster.hour + 1
        let plan = try cluster.plan()
        #expect(plan.preemptions.isEmpty && plan.reviewSeconds == QueuedCluster.now + 1)
        cluster.policy.minRunSeconds = QueuedCluster.hour
        #expect(try cluster.plan().preemptions.flatMap(\.victims).map(\.name) == ["young"])
    }

    @Test("of equal victims, those that lose the least work are preempted")
    func leastLostWork() throws {
        var cluster = QueuedCluster(nodes: 2)
        for (name, node, minutes) in [("a", "n0", 50), ("b", "n0", 50), ("c", "n1", 55), ("d", "n1", 1)] {
            cluster.run(name, 4, on: node) { $0.runTime.startSeconds = QueuedCluster.now - 60 * Int64(minutes) }
        }
        cluster.wait("urgent", 8, hours: 0) { $0.priority = 9 }
        #expect(try cluster.plan().preemptions.flatMap(\.victims).map(\.name) == ["c", "d"])
    }

    @Test("a position counts only the workloads that can use the same nodes")
    func positions() throws {
        var cluster = QueuedCluster(nodes: 2)
        for node in 0..<2 {
            cluster.nodes[node].labels["kind"] = "k\(node)"
            cluster.run("runs\(node)", 8, on: "n\(node)", of: "a")
        }
        cluster.wait("second", 8, hours: 3, of: "a") { $0.constraints.nodeSelector = ["kind": "k0"] }
        cluster.wait("first", 8, hours: 1, of: "b") { $0.constraints.nodeSelector = ["kind": "k0"] }
        cluster.wait("apart", 8, hours: 1, of: "a") { $0.constraints.nodeSelector = ["kind": "k1"] }
        cluster.wait("huge", 9, hours: 9, of: "c")
        let plan = try cluster.plan()
        #expect(["first", "second", "apart", "huge"].map { plan.entry($0)?.position } == [1, 2, 1, nil])
        #expect(plan.entry("second")?.ahead.map { plan.queue[$0].name } == ["b/first"])
        #expect(plan.entry("huge")?.start == .unknown(.doesNotFit))
        guard case .estimate(_, let first)? = plan.entry("first")?.start,
            case .estimate(_, let second)? = plan.entry("second")?.start
        else { return #expect(Bool(false), "both have an estimate") }
        #expect(QueuedCluster.now < first && first < second)
    }
}
