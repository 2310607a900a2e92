import ControlLoop
import SchedulingModel
import Testing

@Suite("Nodes of a node group that Berth has not bought")
struct UnownedNodeTests {
    @Test("only the empty ones are reported", arguments: [false, true])
    func reported(isNodeGroup: Bool) {
        var pool = CapacityWorld.pool(minNodes: 1)
        pool.replacesLostMachines = isNodeGroup
        let claim = LaunchClaim(
            token: "t", pool: "gpus", offering: CapacityWorld.spot, count: 1, sinceMillis: 999_990_000,
            phase: .launched, machines: [.init(id: MachineID("bought"), phase: .joined)], version: 5)
        var world = CapacityWorld(
            nodes: ["bought", "empty", "used"].map { CapacityWorld.node($0) },
            pods: [ConsolidationTests.pod("a", 8, on: "used")], pool: pool, claims: [claim],
            machines: ["bought", "empty", "used"].map {
                ListedMachine(id: MachineID($0), offering: CapacityWorld.spot, token: $0 == "bought" ? "t" : nil)
            })
        world.pass(1000)
        #expect(world.loop.published?.unownedEmptyNodes == (isNodeGroup ? [NodeName("empty")] : []))
    }
}
