import PlacementSolver
import SchedulingModel
import TestSupport
import Testing

@testable import SchedulingCycle

@Suite("Verifying the reservations of a round")
struct RoundVerificationTests {
    private var cluster = QueuedCluster(nodes: 1)
    private var keeper = ReservationKeeper()

    /// The pod `large` has a verified reservation of `n0`.
    init() throws {
        self.cluster.run("job", 4, on: "n0")
        self.cluster.wait("large", 8, hours: 100)
        let round = try self.round { self.cluster.snapshot }
        try #require(round.plan.reservedNodes == [["n0"]])
        self.keeper.settle(round, triesOthers: false)
    }

    private func round(verifiedOn snapshot: () -> ClusterSnapshot) throws -> PlacementRound {
        var configuration = PlannerConfiguration()
        (configuration.queue, configuration.detail) = (self.cluster.policy, .decisions)
        var state = SolverState(self.cluster.snapshot)
        return try PlacementRound(&state, configuration, self.keeper.memory, atSeconds: QueuedCluster.now) { _, _ in
            snapshot()
        }
    }

    @Test("an undisturbed reservation is kept without a second check")
    func undisturbed() throws {
        var checkCount = 0
        let round = try self.round {
            checkCount += 1
            return self.cluster.snapshot
        }
        #expect(round.plan.reservedNodes == [["n0"]])
        #expect(checkCount == 0)
    }

    @Test("a reservation is refused if the solver overlooks a new pod on its node")
    mutating func overlookedPod() throws {
        var actual = self.cluster
        actual.run("overlooked", 4, on: "n0")
        self.keeper.noteDisturbances(self.cluster.snapshot.changes(to: actual.snapshot))
        let round = try self.round { actual.snapshot }
        #expect(round.plan.reservations.isEmpty)
        #expect(round.plan.setAside.flatMap(\.pods).map(\.name) == ["large"])
    }
}
