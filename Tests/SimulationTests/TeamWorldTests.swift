import SchedulingModel
import TestSupport
import Testing

@testable import Simulation

@Suite("Simulation with guarantees", .longCalculation)
struct TeamWorldTests {
    @Test("every rule holds", arguments: Sample.first(1, of: UInt64(1)...60))
    func holds(seed: UInt64) {
        var options = ChaosOptions()
        (options.hasTeams, options.hasModels) = (true, seed % 2 == 1)
        #expect(ChaosRun.run(seed: seed, options: options).finding == nil)
    }

    @Test("the auditor finds an eviction within a guarantee")
    func finds() {
        var policy = QueuePolicy.standard
        var (a, b) = (PodState.gpu("a", count: 8), PodState.gpu("b", count: 8))
        (a.labels, b.labels, policy.ownerLabel, policy.guarantees) = (
            ["app": "a"], ["app": "b"], "app", ["a": 8, "b": 8]
        )
        let faults = [[a], [a, a]].map {
            Auditor.fault(ofTakingBack: a, for: b, TeamShares(holders: $0, policy: policy))
        }
        #expect(faults == ["ml/a is evicted within the guarantee of a", nil])
    }

    @Test("the auditor finds a replica that is evicted in place of a borrowing job")
    func replicaFirst() {
        var policy = QueuePolicy.standard
        policy.guarantees = ["ml": 8]
        let (replica, job) = (PodState.replica("chat", gpus: 4, on: "n1"), PodState.gpu("job", count: 8, on: "n2"))
        let finding = Auditor.fault(
            ofTakingBack: replica, for: job, TeamShares(holders: [replica, job], policy: policy))
        #expect(finding == "ml/chat is evicted, although only later work of ml borrows")
    }

    @Test("the auditor wants a protected gang to shrink before a replica is evicted", arguments: [1, 2])
    func extraMemberFirst(minimum: Int) {
        var policy = QueuePolicy.standard
        policy.guarantees = ["ml": 8]
        let replica = PodState.replica("chat", gpus: 4, on: "n1")
        let gang = PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: minimum)
        var members = ["g-0", "g-1"].map { PodState.gpu($0, count: 4, on: "n2", group: "g") }
        members[0].refusesDisruption = true
        let finding = Auditor.fault(
            ofTakingBack: replica, for: .gpu("other", count: 4),
            TeamShares(holders: [replica] + members, policy: policy, groups: [gang.key: gang]))
        #expect((finding != nil) == (minimum == 1))
    }

    /// Three nodes, of which one is guaranteed to team a. Nothing is bought.
    private static func company(breaking rule: BrokenRule?) -> ChaosWorld {
        var world = ChaosWorld(calmWith: .cloud, breaking: rule, isCompany: true)
        (world.store.pools, world.cloud) = ([], SimulatedCloud(pools: [], seller: .cloud))
        for name in ["n0", "n1", "n2"] { world.store.put(NodeState.simulated(name, Hardware(devices: 8), rack: "a")) }
        world.relist(0)
        // A plan at second 0 does not know the time, and so has no guarantees.
        world.pass(seconds: 1)
        return world
    }

    @Test("a notebook that its team's jobs keep from idle GPUs is found", arguments: [nil, BrokenRule.countsJobsFirst])
    func lockedOut(planted: BrokenRule?) {
        var world = Self.company(breaking: planted)
        world.add("job") { $0.team = "a" }
        world.pass(seconds: 30)
        world.add("book") { ($0.team, $0.work) = ("a", .session) }
        world.pass(seconds: 300)
        let finding = world.auditor.finding ?? world.auditor.finalFinding(of: world)
        #expect(finding?.contains("ml/book-0") == planted.map { _ in true }, "\(finding ?? "")")
    }

    @Test(
        "a take-back that spares the jobs and evicts a service is found",
        arguments: [nil, BrokenRule.takesReplicasFirst])
    func darkService(planted: BrokenRule?) {
        var world = Self.company(breaking: planted)
        world.add("chat") { ($0.team, $0.work) = ("a", .replica) }
        world.add("job") { ($0.team, $0.work, $0.podCount) = ("a", .noCheckpoints, 2) }
        world.pass(seconds: 30)
        world.add("owner") { $0.team = "b" }
        world.pass(seconds: 400)
        let finding = world.auditor.finding
        #expect(finding?.contains("ml/chat-0") == planted.map { _ in true }, "\(finding ?? "")")
    }

    @Test(
        "an urgent job that evicts another team's guaranteed work is found",
        arguments: [nil, BrokenRule.ranksJobsAboveGuarantees])
    func urgentBorrower(planted: BrokenRule?) {
        var world = Self.company(breaking: planted)
        world.add("owner") { ($0.team, $0.work, $0.podCount) = ("b", .noCheckpoints, 2) }
        world.pass(seconds: 30)
        world.add("urgent") { ($0.team, $0.work, $0.podCount, $0.priority) = ("a", .noCheckpoints, 3, 10) }
        world.pass(seconds: 400)
        let finding = world.auditor.finding ?? world.auditor.finalFinding(of: world)
        #expect(finding?.contains("within the guarantee of b") == planted.map { _ in true }, "\(finding ?? "")")
    }

    @Test("a tenant that marks its running work keeps its guarantee, and no more")
    func lateMarks() {
        var world = Self.company(breaking: nil)
        world.add("kept") { ($0.team, $0.work, $0.podCount, $0.marksRunningPods) = ("a", .noCheckpoints, 3, true) }
        world.pass(seconds: 30)
        world.add("owner") { ($0.team, $0.work, $0.podCount) = ("b", .noCheckpoints, 3) }
        world.pass(seconds: 400)
        #expect(world.auditor.finding ?? world.auditor.finalFinding(of: world) == nil)
        let running: [PodState] = world.store.podsByKey.map(\.state).filter { $0.node != nil }
        #expect(running.map(\.refusesDisruption) == [true, false, false])
    }

    @Test("a tenant that adds a budget keeps the borrowed GPUs for an hour")
    func lateBudget() {
        var world = Self.company(breaking: nil)
        world.add("kept") { ($0.team, $0.work, $0.podCount, $0.mayBeDeleted) = ("a", .noCheckpoints, 3, true) }
        world.pass(seconds: 30)
        world.store.minAvailable["kept"] = 3
        world.store.updateBudgets()
        world.add("owner") { ($0.team, $0.work) = ("b", .noCheckpoints) }
        world.pass(seconds: 3500)
        #expect(world.store.pods[world.workloads[1].podKey(0)]?.state.node == nil)
        world.pass(seconds: 500)
        #expect(world.store.pods[world.workloads[1].podKey(0)]?.state.node != nil)
        #expect(world.auditor.finding == nil)
    }

    @Test("a team that waits for an urgent borrower is found", arguments: [nil, BrokenRule.ranksJobsAboveGuarantees])
    func urgentHolder(planted: BrokenRule?) {
        var world = Self.company(breaking: planted)
        world.add("urgent") { ($0.team, $0.work, $0.podCount, $0.priority) = ("a", .noCheckpoints, 3, 10) }
        world.pass(seconds: 30)
        world.add("owner") { ($0.team, $0.work) = ("b", .noCheckpoints) }
        world.pass(seconds: 400)
        let finding = world.auditor.finding ?? world.auditor.finalFinding(of: world)
        #expect(finding?.contains("waits within its guarantee") == planted.map { _ in true }, "\(finding ?? "")")
    }

    @Test(
        "a crashed gang that loses its nodes to newer work shows as an overdue wait",
        arguments: [nil, BrokenRule.ignoresCrashes])
    func crashedGang(planted: BrokenRule?) {
        var world = Self.company(breaking: planted)
        world.add("gang", members: 3) { $0.job = SimulatedJob(backoffLimit: 20, countsEvictions: true) }
        world.pass(seconds: 30)
        world.add("rival") { $0.devicesPerPod = 1 }
        world.pass(seconds: 30)
        for rank in 0..<3 { world.store.remove(world.workloads[0].podKey(rank)) }
        world.pass(seconds: 400)
        #expect(world.auditor.finding == nil)
        #expect((world.auditor.meter.waste.overdueSeconds > 200) == (planted != nil), "\(world.auditor.meter.waste)")
    }
}
