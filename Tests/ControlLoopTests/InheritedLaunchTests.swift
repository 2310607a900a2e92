import ControlLoop
import SchedulingModel
import Testing

@Suite("An earlier leader's launch whose answer was lost")
struct InheritedLaunchTests {
    @Test("it goes on beyond the pool's limit only if its machines exist", arguments: [false, true])
    func overLimit(isListed: Bool) {
        let claim = LaunchClaim(
            token: "t", pool: "gpus", offering: CapacityWorld.spot, count: 2, sinceMillis: 999_990_000, version: 5)
        let machines = ["m1", "m2"].map { ListedMachine(id: MachineID($0), offering: CapacityWorld.spot, token: "t") }
        let world = CapacityWorld(
            pods: ["a", "b"].map { ConsolidationTests.pod($0, 8, on: nil) }, pool: CapacityWorld.pool(maxNodes: 1),
            claims: [claim], machines: isListed ? machines : [])
        #expect(world.asked.contains { $0.kind == .launch(claim) } == isListed)
    }
}
