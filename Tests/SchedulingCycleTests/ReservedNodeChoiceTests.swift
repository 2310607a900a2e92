import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

@Suite("Which nodes a workload reserves")
struct ReservedNodeChoiceTests {
    /// Each node is full for this many more hours, or empty for 0. Two nodes make a rack.
    private static func cluster(busyHours: [Int64]) -> QueuedCluster {
        var cluster = QueuedCluster(nodes: 0)
        cluster.topology = Topology(levels: [TopologyLevel(name: "rack", labelKey: "rack")])
        cluster.nodes = busyHours.indices.map { .gpu("n\($0)", count: 8, rack: "r\($0 / 2)") }
        for (node, hours) in busyHours.enumerated() where hours > 0 {
            cluster.run("runs\(node)", 8, on: "n\(node)") { $0.runTime.limitSeconds = (hours + 1) * QueuedCluster.hour }
        }
        return cluster
    }

    @Test("a gang reserves one rack if that costs no time, and leaves the idle node to others", arguments: [2, 3])
    func oneRack(hours: Int64) throws {
        var cluster = Self.cluster(busyHours: [0, 9, 2, hours])
        cluster.gang("g", nodes: 2, hours: 48)
        cluster.wait("other", 8, hours: 1)
        let plan = try cluster.plan()
        #expect(plan.reservedNodes == [hours == 2 ? ["n2", "n3"] : ["n0", "n2"]])
        #expect(plan.placedNames == (hours == 2 ? ["other"] : []))
    }

    @Test("a narrower level with one node in each domain does not hide the racks")
    func hostLevel() throws {
        var cluster = Self.cluster(busyHours: [0, 9, 2, 2])
        cluster.topology = Topology(levels: cluster.topology.levels + [TopologyLevel(name: "box", labelKey: "box")])
        for node in cluster.nodes.indices { cluster.nodes[node].topologyPath.append("box\(node)") }
        cluster.gang("g", nodes: 2, hours: 48)
        #expect(try cluster.plan().reservedNodes == [["n2", "n3"]])
    }

    @Test("a large rack that the gang cannot use does not change how many racks it needs")
    func unusableRack() throws {
        var cluster = Self.cluster(busyHours: [0, 9, 2, 2, 2, 2])
        cluster.nodes += (0..<8).map { .gpu("small\($0)", count: 1, rack: "large") }
        cluster.gang("g", nodes: 4, hours: 48)
        #expect(try cluster.plan().reservedNodes == [["n2", "n3", "n4", "n5"]])
    }

    @Test("a reservation moves only if that saves a quarter of the stated wait", arguments: [5, 7])
    func clearGain(hours: Int64) throws {
        var cluster = Self.cluster(busyHours: [8, hours])
        cluster.gang("g", nodes: 1, hours: 48) { $0.nominatedNode = NodeName("n0") }
        #expect(try cluster.plan().reservedNodes == [[hours == 5 ? "n1" : "n0"]])
    }

    @Test("a workload that loses its node reserves the best one at once, not one that has just changed")
    func displaced() throws {
        var cluster = Self.cluster(busyHours: [1, 9, 2])
        cluster.gang("g", nodes: 1, hours: 48)
        var placer = try cluster.placer().cluster
        #expect(placer.reservations.flatMap(\.nodes) == [NodeName("n0")])
        cluster.nodes[0].taints = [Taint(key: "repair", effect: .noSchedule)]
        cluster.nodes[1].labels["changed"] = "true"
        try placer.change { $0.nodes = Array(cluster.nodes[...1]) }
        #expect(placer.reservations.flatMap(\.nodes) == [NodeName("n2")])
    }

    @Test("a gang whose rack goes to an older gang reserves the rack that this one has left")
    func exchanged() throws {
        var cluster = Self.cluster(busyHours: [0, 1, 4, 4])
        cluster.wait("young", 8, hours: 1)
        for (name, hours) in [("old", Int64(48)), ("next", 47)] {
            cluster.gang(name, nodes: 2, hours: hours) { $0.runTime.limitSeconds = 24 * QueuedCluster.hour }
        }
        for group in cluster.groups.indices {
            cluster.groups[group].topology = [TopologyConstraint(axis: .level(0), isRequired: true)]
        }
        var placer = try cluster.placer().cluster
        try placer.change { $0.removedPods = cluster.pods[1...2].map(\.key) }
        #expect(placer.reservations.flatMap(\.awaitedPods).map(\.name) == ["runs1"])
    }

    @Test("an exclusive gang waits for all members of the gang that has its rack, and the next one waits behind it")
    func exclusive() throws {
        var cluster = Self.cluster(busyHours: [1, 2])
        let owner = PodGroupKey(namespace: "ml", name: "owner")
        cluster.groups = [PodGroup(key: owner, minMember: 2)]
        for pod in cluster.pods.indices { cluster.pods[pod].group = owner }
        cluster.gang("old", nodes: 1, hours: 48)
        cluster.gang("next", nodes: 1, hours: 47)
        for group in cluster.groups.indices { cluster.groups[group].exclusiveAxis = .level(0) }
        let plan = try cluster.plan()
        #expect(plan.reservations.map(\.name) == ["ml/old"])
        #expect(plan.reservations.first?.awaitedPods.map(\.name) == ["runs0", "runs1"])
        #expect(plan.queue.map(\.position) == [1, 2])
    }

    @Test("an exclusive gang waits for a launcher on a node that it cannot use, and the owner does not grow meanwhile")
    func exclusiveBesideLauncher() throws {
        var cluster = Self.cluster(busyHours: [0, 2])
        cluster.nodes.append(.gpu("small", count: 2, rack: "r0"))
        cluster.run("launcher", 1, on: "small")
        cluster.wait("extra", 1, hours: 0)
        let owner = PodGroupKey(namespace: "ml", name: "owner")
        cluster.groups = [PodGroup(key: owner, minMember: 2)]
        for pod in cluster.pods.indices { cluster.pods[pod].group = owner }
        cluster.gang("old", nodes: 1, hours: 48)
        for group in cluster.groups.indices { cluster.groups[group].exclusiveAxis = .level(0) }
        let plan = try cluster.plan()
        #expect(plan.reservations.flatMap(\.awaitedPods).map(\.name) == ["launcher", "runs1"])
        #expect(plan.placedNames.isEmpty)
    }
}
