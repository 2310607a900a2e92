import ControlLoop
import SchedulingModel
import Testing

@testable import Simulation

@Suite("The simulation's auditor and unused machines")
struct MachineUseTests {
    @Test(
        "a denied call explains an unused machine, and a call that only fails does not",
        arguments: [
            ("pool call rejected", true), ("pool call denied between its writes", true),
            ("pool call ends between its writes", false),
        ])
    func denial(fault: String, isExcused: Bool) throws {
        var world = ChaosWorld(calmWith: .cloud, breaking: nil)
        world.add("gang", members: 2)
        while world.cloud.living.isEmpty, world.now < 60_000 { world.pass(seconds: 1) }
        world.count(fault)
        world.endMachine(try #require(world.cloud.living.first).id)
        #expect(isExcused ? world.auditor.finding == nil : world.auditor.finding?.hasPrefix("no pod has used") == true)
    }

    @Test("a cancelled repair explains the machine of a member that must stay in its gang's rack")
    func cancelledRepair() throws {
        var world = ChaosWorld(calmWith: .cloud, breaking: nil)
        world.health.repairs = true
        world.replicas[0].isAlive = false
        world.restart(0)
        world.leaseHolder = nil
        world.elect()
        world.hardware[NodeName("n0")] = Hardware(devices: 8)
        world.heal(NodeName("n0"))
        world.add("gang", members: 1) { $0.requiredLevel = 0 }
        world.pass(seconds: 30)
        world.breakHardware(of: NodeName("n0"), forMillis: 250_000)
        world.pass(seconds: 150)
        world.workloads[0].podCount = 2
        world.reconcile(0)
        world.pass(seconds: 80)
        #expect(world.cloud.living.count == 2)
        world.pass(seconds: 600)
        #expect(world.cloud.living.isEmpty)
        #expect(world.auditor.finding == nil)
    }

    @Test("the auditor forgets a refusal once Berth has repeated the launch")
    func repeatedLaunch() throws {
        var world = ChaosWorld(calmWith: .cloud, breaking: nil)
        world.add("gang", members: 2)
        while world.store.claims.isEmpty, world.now < 60_000 { world.pass(seconds: 1) }
        let claim = try #require(world.store.claims.values.first)
        let launch = PoolAction(id: ActionID(rawValue: 1), kind: .launch(claim))
        var record = RefusalRecord()
        record.noteAsked(launch, by: "leader")
        record.noteAnswer(launch.id, .refused(.noCapacity), by: "leader", atMillis: 5, worldMillis: 5)
        #expect(record.refusedMillis == [claim.token: 5])
        record.noteAsked(launch, by: "leader")
        #expect(record.refusedMillis.isEmpty)
    }
}
