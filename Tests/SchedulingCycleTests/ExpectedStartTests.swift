import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

@Suite("Positions and expected starts")
struct ExpectedStartTests {
    @Test("an estimate ends no later than the limits that free the devices")
    func limits() throws {
        var cluster = QueuedCluster(nodes: 1)
        cluster.run("runs", 4, on: "n0") { $0.runTime.limitSeconds = 2 * QueuedCluster.hour }
        cluster.wait("first", 8, hours: 2)
        cluster.wait("second", 8, hours: 1)
        let (plan, end) = (try cluster.plan(), QueuedCluster.now + QueuedCluster.hour)
        #expect(plan.entry("first")?.start == .estimate(earliestSeconds: QueuedCluster.now, latestSeconds: end))
        guard case .estimate(_, let latest)? = plan.entry("second")?.start else {
            return #expect(Bool(false), "it has an estimate")
        }
        #expect(latest > end)
    }

    @Test("overdue workloads are listed by age, ahead of an owner that holds less")
    func overdueFirst() throws {
        var cluster = QueuedCluster(nodes: 1)
        cluster.run("runs", 8, on: "n0", of: "a")
        cluster.wait("new", 8, hours: 1, of: "b")
        for hours in Int64(30)...32 { cluster.wait("old\(hours)", 8, hours: hours, of: "a") }
        #expect(try cluster.plan().queue.map(\.name) == ["a/old32", "a/old31", "a/old30", "b/new"])
    }

    @Test("pods that each select a host count the pods that can run anywhere, and these count them")
    func manySelections() throws {
        var cluster = QueuedCluster(nodes: 40)
        cluster.policy.order = .age
        for node in 0..<40 {
            cluster.nodes[node].labels["host"] = "h\(node)"
            cluster.run("runs\(node)", 8, on: "n\(node)")
            cluster.wait("own\(node)", 8, hours: 2) { $0.constraints.nodeSelector = ["host": "h\(node)"] }
        }
        cluster.wait("before", 8, hours: 3)
        cluster.wait("after", 8, hours: 1)
        let plan = try cluster.plan()
        #expect(plan.queue.map(\.position) == [1] + Array(repeating: 2, count: 40) + [42])
        #expect(plan.entry("own39")?.ahead == [0] && plan.entry("after")?.ahead == [38, 39, 40])
    }

    @Test("workloads that can run anywhere delay a pod that selects one host only by that host's part")
    func partOfRivals() throws {
        var cluster = QueuedCluster(nodes: 40)
        cluster.nodes[0].labels["host"] = "h"
        for node in 0..<40 {
            cluster.run("runs\(node)", 8, on: "n\(node)")
            cluster.wait("any\(node)", 8, hours: 2)
        }
        cluster.wait("own", 8, hours: 1) { $0.constraints.nodeSelector = ["host": "h"] }
        guard case .estimate(_, let latest)? = try cluster.plan().entry("own")?.start else {
            return #expect(Bool(false), "it has an estimate")
        }
        #expect(latest < QueuedCluster.now + 24 * QueuedCluster.hour)
    }
}
