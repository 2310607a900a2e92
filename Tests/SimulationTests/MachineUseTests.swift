import ControlLoop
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
