import SchedulingModel
import TestSupport
import Testing

@testable import Simulation

@Suite("Simulation with guarantees", .longCalculation)
struct TeamWorldTests {
    @Test("every rule holds", arguments: Sample.first(2, of: UInt64(1)...60))
    func holds(seed: UInt64) {
        var options = ChaosOptions()
        options.hasTeams = true
        #expect(ChaosRun.run(seed: seed, options: options).finding == nil)
    }

    @Test("the auditor finds an eviction within a guarantee, and owners that take turns")
    func finds() {
        var (policy, reclaims) = (QueuePolicy.standard, Reclaims())
        var (a, b) = (PodState.gpu("a", count: 8), PodState.gpu("b", count: 8))
        (a.labels, b.labels, policy.ownerLabel, policy.guarantees) = (
            ["app": "a"], ["app": "b"], "app", ["a": 8, "b": 8]
        )
        let within = reclaims.note(a, for: b, among: [a], policy)
        let turns = [(a, b), (b, a), (a, b)].map { reclaims.note($0, for: $1, among: [$0, $0], policy) }
        #expect(within == "ml/a is evicted within the guarantee of a")
        #expect(turns == [nil, nil, "a and b evict each other in turn"])
    }

    @Test("the auditor finds a replica that is evicted in place of a borrowing job")
    func replicaFirst() {
        var (policy, reclaims) = (QueuePolicy.standard, Reclaims())
        policy.guarantees = ["ml": 8]
        let (replica, job) = (PodState.replica("chat", gpus: 4, on: "n1"), PodState.gpu("job", count: 8, on: "n2"))
        let finding = reclaims.note(replica, for: job, among: [replica, job], policy)
        #expect(finding == "replica ml/chat is evicted, although only the jobs of ml borrow")
    }
}
