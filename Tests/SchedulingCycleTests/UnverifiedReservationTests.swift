import SchedulingModel
import TestSupport
import Testing

@testable import SchedulingCycle

@Suite("Which reservations are verified again")
struct UnverifiedReservationTests {
    private var cluster = QueuedCluster(nodes: 2)
    private var keeper = ReservationKeeper()
    private var plan = Plan()

    /// The pod `a` waits for two jobs on `n0`, and `b` for two on `n1`.
    init() {
        for (pod, node) in [("a", "n0"), ("b", "n1")] {
            let jobs = ["\(node)-x", "\(node)-y"]
            for job in jobs { self.cluster.run(job, 4, on: node) }
            self.plan.reservations.append(
                Reservation(
                    group: nil, cause: .longWait, places: [Assignment(pod: Self.key(pod), node: NodeName(node))],
                    awaitedPods: jobs.map(Self.key)))
        }
        self.keeper.settle(PlacementRound(keeping: self.plan.reservations), triesOthers: false)
    }

    private static func key(_ name: String) -> PodKey { PodKey(namespace: "ml", name: name) }

    private func unverified(areIsolated: Bool = true) -> [String] {
        self.plan.unverifiedReservations(after: self.keeper.memory, areIsolated: areIsolated, in: self.cluster.snapshot)
            .map { $0.places[0].pod.name }
    }

    @Test("one that no longer waits for a pod, unless that pod is gone")
    mutating func endedPod() {
        self.plan.reservations[0].awaitedPods.removeFirst()
        #expect(self.unverified() == ["a"])
        self.cluster.pods.removeFirst()
        #expect(self.unverified().isEmpty)
        #expect(self.unverified(areIsolated: false) == ["a", "b"])
    }

    @Test("one whose node has changed or got a pod", arguments: [true, false])
    mutating func disturbedNode(getsPod: Bool) {
        var changes = SnapshotChanges()
        if getsPod { changes.pods = [.gpu("new", count: 0, on: "n1")] } else { changes.nodes = [.gpu("n1", count: 7)] }
        self.keeper.noteDisturbances(changes)
        #expect(self.unverified() == ["b"])
    }

    @Test("all after a change of the topology")
    mutating func newTopology() {
        var changes = SnapshotChanges()
        changes.topology = Topology()
        self.keeper.noteDisturbances(changes)
        #expect(self.unverified() == ["a", "b"])
    }

    @Test(
        "all if the plan assigns a reserved node or pod, whatever the solver says",
        arguments: [("new", "n0"), ("a", "n2")])
    mutating func overlap(pod: String, node: String) {
        self.plan.assignments = [Assignment(pod: Self.key(pod), node: NodeName(node))]
        #expect(self.unverified() == ["a", "b"])
    }
}
