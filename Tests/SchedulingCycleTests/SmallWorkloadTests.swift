import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

@Suite("Small workloads in an overloaded queue")
struct SmallWorkloadTests {
    private static func key(_ name: String) -> PodKey { PodKey(namespace: "ml", name: name) }

    /// Four nodes with two pods each. The oldest workload reserves `n0`, and a second one is overdue too.
    private static func overloaded(_ edit: (inout PodState) -> Void = { _ in }) -> QueuedCluster {
        var cluster = QueuedCluster(nodes: 4)
        for number in 0..<8 { cluster.run("runs\(number)", 4, on: "n\(number / 2)") }
        cluster.wait("oldest", 8, hours: 30) { $0.nominatedNode = NodeName("n0") }
        cluster.wait("overdue", 8, hours: 20)
        for number in 0..<8 { cluster.wait("small\(number)", 1, hours: 9 - Int64(number), edit) }
        return cluster
    }

    @Test("pods with one GPU take their share of a freed node ahead of overdue workloads")
    func passOverdue() throws {
        var cluster = Self.overloaded()
        var placer = try cluster.placer().cluster
        let placed = try placer.change { $0.removedPods = [Self.key("runs6"), Self.key("runs7")] }
        #expect(placed.count >= 4 && placed.allSatisfy { $0.hasPrefix("small") })
        #expect(placer.reservations.map(\.places.first?.pod.name) == ["oldest", "overdue"])
        cluster.pods.removeSubrange(6...7)
        #expect(try cluster.plan().placedNames.starts(with: ["small0", "small1", "small2", "small3"]))
    }

    @Test("they still pass when the workloads with a reservation have waited twice too long")
    func longOverdue() throws {
        var cluster = Self.overloaded()
        cluster.pods.removeSubrange(6...7)
        cluster.policy.reserveAfterSeconds = 10 * QueuedCluster.hour
        #expect(try cluster.plan().placedNames.starts(with: ["small0", "small1", "small2", "small3"]))
    }

    @Test("they never take a reserved node")
    func spareReservation() throws {
        var placer = try Self.overloaded().placer().cluster
        #expect(try placer.change { $0.removedPods = [Self.key("runs0")] }.isEmpty)
        #expect(try placer.change { $0.removedPods = [Self.key("runs1")] } == ["oldest"])
    }

    @Test("they wait once their kind holds its share, and in the plain order of age", arguments: [true, false])
    func limited(byShare: Bool) throws {
        var cluster = Self.overloaded()
        cluster.pods.removeSubrange(6...7)
        if byShare {
            cluster.pods.remove(at: 5)
            for number in 0..<4 { cluster.run("held\(number)", 1, on: "n2") }
        } else {
            cluster.policy.order = .age
        }
        #expect(try cluster.plan().placedNames == ["oldest"])
    }

    @Test("running gangs and services with one GPU a pod do not use up the share", arguments: [true, false])
    func notSmall(isGang: Bool) throws {
        var cluster = Self.overloaded()
        cluster.pods.removeSubrange(5...7)
        let gang = PodGroupKey(namespace: "ml", name: "g")
        if isGang { cluster.groups = [PodGroup(key: gang, minMember: 4)] }
        for number in 0..<4 {
            cluster.run("held\(number)", 1, on: "n2") {
                if isGang { $0.group = gang } else { $0.runTime.isService = true }
            }
        }
        #expect(try cluster.plan().placedNames.contains("small0"))
    }

    @Test("a brief workload precedes other owners while brief ones hold a small share", arguments: [false, true])
    func brief(shareIsUsed: Bool) throws {
        var cluster = QueuedCluster(nodes: 8)
        for node in 1..<8 {
            cluster.run("runs\(node)", 8, on: "n\(node)", of: "a") {
                $0.runTime.estimateSeconds = shareIsUsed && node == 1 ? QueuedCluster.hour : nil
            }
        }
        cluster.wait("brief", 8, hours: 1, of: "a") { $0.runTime.estimateSeconds = 600 }
        cluster.wait("long", 8, hours: 2, of: "b")
        #expect(try cluster.plan().placedNames == [shareIsUsed ? "long" : "brief"])
        #expect(try cluster.placer().placed == [shareIsUsed ? "long" : "brief"])
    }
}
