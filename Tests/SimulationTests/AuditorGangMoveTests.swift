import SchedulingModel
import TestSupport
import Testing

@testable import Simulation

@Suite("The auditor's check of moves for gangs")
struct AuditorGangMoveTests {
    @Test(
        "a move must help the gang, and its job must have room",
        arguments: [
            ("a", "b", nil), ("c", "b", "does not help"), ("a", "a", "finds no room"), ("a", "c", "finds no room"),
        ] as [(String, String, String?)])
    func finds(gangNode: String, jobNode: String, words: String?) throws {
        var (job, member) = (PodState.gpu("job", count: 4, on: "a"), PodState.gpu("g-0", count: 8, group: "g"))
        let successor = job.standingIn(
            StandIn(for: .controller(job.controller), because: .moved), number: 0, on: NodeName(jobNode), .standard)
        (job.isTerminating, member.nominatedNode) = (true, NodeName(gangNode))
        let snapshot = ClusterSnapshot(
            nodes: ["a", "b", "c"].map { .gpu($0, count: 8) },
            pods: [job, member, successor, .gpu("other", count: 6, on: "c")])
        let fault = Auditor.fault(ofMoving: [job], for: try #require(member.group), in: snapshot)
        #expect(words.map { fault?.contains($0) == true } ?? (fault == nil), "\(fault ?? "no fault")")
    }
}
