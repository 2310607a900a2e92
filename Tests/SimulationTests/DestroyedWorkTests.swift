import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@testable import Simulation

/// Each test runs one story twice: with Berth as it is, and with a planted fault that the auditor must find.
@Suite("The simulation's auditor and destroyed work", .longCalculation)
struct DestroyedWorkTests {
    private static func expect(
        _ rule: BrokenRule, isFoundAs words: String, seller: NodeSeller = .cloud,
        sourceLocation: SourceLocation = #_sourceLocation, in story: (inout ChaosWorld) -> Void
    ) {
        for planted in [nil, rule] {
            var world = ChaosWorld(calmWith: seller, breaking: planted)
            story(&world)
            let finding = world.auditor.finding
            #expect(
                planted == nil ? finding == nil : finding?.contains(words) == true,
                "\(finding ?? "no finding")\n\(world.trace.joined(separator: "\n"))", sourceLocation: sourceLocation)
        }
    }

    @Test("a pod with do-not-disrupt stays on a node that Karpenter retires")
    func retiredNode() {
        Self.expect(.takesRetirementForInterruption, isFoundAs: "has do-not-disrupt", seller: .karpenter) { world in
            world.add("kept") { $0.refusesDisruption = true }
            world.pass(seconds: 60)
            world.disruptClaim()
            world.pass(seconds: 150)
            #expect(world.trace.count { $0.contains("mark ml/kept-0") } == 1)
        }
    }

    @Test("a pod with do-not-disrupt stays on an expired node that the provider no longer lists")
    func expiredNode() {
        var world = ChaosWorld(calmWith: .karpenter, breaking: nil)
        world.store.pools[0].nodeLifeSeconds = 100
        world.relist(0)
        world.add("kept") { $0.refusesDisruption = true }
        world.pass(seconds: 100)
        world.count("node expired")
        world.endClaim("r0g0-1-0")
        world.apply([.leadershipLost, .leadershipGained], to: 0)
        world.pass(seconds: 60)
        #expect(world.auditor.finding == nil)
    }

    @Test("the machines of a gang outlast a restart during their launch, and the next launch")
    func restartDuringLaunch() {
        Self.expect(.undoesOpenLaunch, isFoundAs: "is deleted under ml/gang") { world in
            world.add("gang", members: 2)
            while world.openLaunches.isEmpty, world.now < 60_000 { world.pass(seconds: 1) }
            world.crash(0)
            world.leaseEndsMillis += 45_000
            world.pass(seconds: 60)
            world.elect()
            world.pass(seconds: 90)
            world.add("next")
            world.pass(seconds: 60)
            #expect(world.auditor.finding != nil || world.store.pods.values.allSatisfy(\.isRunning))
        }
    }

    @Test("a machine that gets a pod while the watch of pods fails is kept")
    func failingWatch() {
        Self.expect(.trustsFailingWatch, isFoundAs: "is deleted under ml/unseen") { world in
            world.add("first")
            world.pass(seconds: 60)
            world.delete(0)
            world.store.remove(world.workloads[0].podKey(0))
            world.pass(seconds: 2)
            world.failWatch(ofPods: true, of: 0, forMillis: 90_000...90_000)
            world.add("unseen") { $0.mechanism = .scheduler }
            world.pass(seconds: 120)
        }
    }

    @Test("a pod whose owner would give up is not moved to save money", arguments: [true, false])
    func ownerGivesUp(isKnown: Bool) {
        Self.expect(.ignoresStopCosts, isFoundAs: "the work of step ends") { world in
            world.add("step") {
                ($0.devicesPerPod, $0.job) = (1, SimulatedJob(backoffLimit: 0, countsEvictions: true, isKnown: isKnown))
            }
            world.pass(seconds: 60)
            world.store.put(NodeState.simulated("n0", Hardware(devices: 8), rack: "a"))
            world.pass(seconds: 300)
        }
    }

    @Test("a service keeps a ready replica while it is moved to save money")
    func darkService() {
        Self.expect(.ignoresServices, isFoundAs: "service chat is dark") { world in
            world.add("chat") { ($0.devicesPerPod, $0.podCount, $0.work) = (1, 3, .replica) }
            world.pass(seconds: 90)
            world.store.put(NodeState.simulated("n0", Hardware(devices: 8), rack: "a"))
            world.pass(seconds: 300)
            if world.auditor.finding == nil { #expect(world.store.workPods(on: NodeName("n0")).count == 3) }
        }
    }

    @Test("no capacity stays held for a move whose dry run was refused")
    func refusedMove() {
        var world = ChaosWorld(calmWith: .cloud, breaking: nil)
        world.add("pod") { $0.devicesPerPod = 1 }
        world.store.guards[world.workloads[0].podKey(0)] = .policy
        world.pass(seconds: 60)
        world.store.put(NodeState.simulated("n0", Hardware(devices: 8), rack: "a"))
        world.pass(seconds: 60)
        #expect(world.trace.contains { $0.contains("denied by a policy") })
        #expect(world.replicas[0].published?.plan.reservations.count == 0)
    }
}

extension ChaosWorld {
    /// A world without random faults and without nodes. Its one replica leads, and may buy three machines of 8 devices.
    init(calmWith seller: NodeSeller, breaking rule: BrokenRule?, isCompany: Bool = false) {
        var options = ChaosOptions.plain
        (options.brokenRule, options.keepsTrace, options.hasTeams, options.peersExit) = (
            rule, true, isCompany, isCompany
        )
        options.analysisMillis = 0
        self.init(seed: 4, options: options)
        self.isHealing = true
        var pool = AuditorEndTests.pool()
        (pool.maxNodes, pool.offerings[0].pricePerHourMicroUSD) = (3, 8_000_000)
        (pool.replacesLostMachines, pool.launchesFailLate) = (seller == .cloud, seller == .karpenter)
        self.cloud = SimulatedCloud(pools: [pool], seller: seller)
        self.cloud.setCapacity(9, of: AuditorEndTests.spot)
        rule?.apply(to: &pool)
        self.store.pools = [pool]
        self.replicas = [SimulatedReplica(seed: 1, seesWhole: false)]
        self.restart(0)
        self.elect()
    }

    /// Adds a pod or a gang whose pods each need a whole machine.
    mutating func add(_ name: String, members: Int? = nil, _ change: (inout SimulatedWorkload) -> Void = { _ in }) {
        var workload = SimulatedWorkload(
            name: name, podCount: members ?? 1, devicesPerPod: 8, priority: 0, mechanism: .gate, minMember: members)
        workload.work = .safeToEvict
        change(&workload)
        self.workloads.append(workload)
        if let group = workload.podGroup { self.store.put(group) }
        self.reconcile(self.workloads.count - 1)
    }

    mutating func pass(seconds: Int64) {
        let end = self.now + seconds * 1000
        self.spreadChanges()
        if let finding = self.run(untilMillis: end) { self.auditor.report(finding) }
        self.measureWaste(untilMillis: end)
        self.now = end
    }
}
