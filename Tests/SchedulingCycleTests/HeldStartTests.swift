import SchedulingModel
import TestSupport
import Testing

@Suite("Start times beside idle GPUs that a workload cannot have")
struct HeldStartTests {
    private static let now = QueuedCluster.now
    private static let hour = QueuedCluster.hour

    /// A gang of two waits for one rack. Each letter is the rack of a node.
    private func cluster(racks: String) -> QueuedCluster {
        var cluster = QueuedCluster(nodes: 0)
        cluster.nodes = racks.enumerated().map { .gpu("n\($0)", count: 8, path: [String($1)]) }
        cluster.topology = Topology(levels: [TopologyLevel(name: "rack", labelKey: "rack")])
        cluster.gang("w", nodes: 2, hours: 1)
        cluster.groups[0].topology = [TopologyConstraint(axis: .level(0), isRequired: true)]
        return cluster
    }

    @Test("a gang waits for the job in the only rack that is large enough")
    func requiredRack() throws {
        var cluster = self.cluster(racks: "aab")
        cluster.run("day", 8, on: "n0") { $0.runTime.estimateSeconds = 25 * Self.hour }
        let entry = try #require(try cluster.plan().entry("w"))
        #expect(entry.likelySeconds == Self.now + 24 * Self.hour && entry.awaitedPod?.name == "day")
    }

    @Test("a gang starts when its wait for a preferred rack ends", arguments: ["ab", "aab"])
    func topologyWait(racks: String) throws {
        var cluster = self.cluster(racks: racks)
        cluster.groups[0].topologyWaitEndSeconds = Self.now + 1800
        if racks.count == 3 { cluster.run("day", 8, on: "n0") { $0.runTime.estimateSeconds = 25 * Self.hour } }
        #expect(try cluster.plan().entry("w")?.likelySeconds == Self.now + 1800)
    }

    @Test("the end of that wait promises no GPUs of a service, or of a gang ahead")
    func takenAfterWait() throws {
        var cluster = self.cluster(racks: "ab")
        cluster.gang("younger", nodes: 2, hours: 0)
        cluster.groups[1].topology = cluster.groups[0].topology
        for gang in 0...1 { cluster.groups[gang].topologyWaitEndSeconds = Self.now + 1800 }
        #expect(try cluster.plan().queue.map(\.likelySeconds) == [Self.now + 1800, nil])
        cluster.run("chat", 8, on: "n0") { $0.runTime.isService = true }
        #expect(try cluster.plan().entry("w")?.start == .unknown(.heldForGood))
    }

    @Test(
        "the place of a spare or a lost member is free when its gang ends",
        arguments: [Reservation.Cause.spare, .lostMember])
    func spare(cause: Reservation.Cause) throws {
        var cluster = QueuedCluster(nodes: 2)
        let gang = PodGroupKey(namespace: "ml", name: "day")
        cluster.groups = [PodGroup(key: gang, minMember: 1)]
        cluster.run("day-0", 8, on: "n0") { pod in
            pod.group = gang
            pod.runTime.estimateSeconds = 25 * Self.hour
        }
        let spare = StandIn(for: .gang(gang), because: cause)
        cluster.pods.append(cluster.pods[0].standingIn(spare, number: 0, on: NodeName("n1"), cluster.policy))
        cluster.wait("w", 1, hours: 0)
        let entry = try #require(try cluster.plan().entry("w"))
        #expect(entry.likelySeconds == Self.now + 24 * Self.hour && entry.awaitedPod?.name == "day-0")
    }

    @Test("overdue pods are likely to follow each other on the node that is free first")
    func inOrder() throws {
        var cluster = QueuedCluster(nodes: 2)
        cluster.run("soon", 8, on: "n0") { $0.runTime.limitSeconds = 2 * Self.hour }
        cluster.run("late", 8, on: "n1") { $0.runTime.limitSeconds = 21 * Self.hour }
        for number in Int64(0)..<4 {
            cluster.wait("w\(number)", 8, hours: 30 - number) { $0.runTime.limitSeconds = Self.hour }
        }
        let waits = try cluster.plan().queue.compactMap(\.likelySeconds).map { $0 - Self.now }
        #expect(waits.count == 4 && zip(waits, waits.dropFirst()).allSatisfy(<), "\(waits)")
        #expect(waits[1] == 2 * Self.hour)
    }
}
