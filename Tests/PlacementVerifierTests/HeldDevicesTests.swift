import SchedulingModel
import TestSupport
import Testing

@testable import PlacementVerifier

@Suite("Devices of bound pods")
struct HeldDevicesTests {
    @Test(
        "the verifier and the model assume the same devices, also on a node with too many pods", .longCalculation,
        arguments: SmallWorld.Demand.allCases)
    func agreement(demand: SmallWorld.Demand) {
        var deviceCount = 0
        for seed in UInt64(0)..<500 {
            let world = SmallWorld(seed: seed, demand: demand).snapshot
            var pods = world.pods
            for pod in pods.indices where pods[pod].node == nil {
                pods[pod].schedulingPhase = .bound(world.nodes[0].name)
            }
            let crowded = ClusterSnapshot(nodes: world.nodes, pods: pods)
            let held = HeldDevices(crowded, on: nil).byPod
            #expect(held == crowded.heldDevices().filter { !$0.value.isEmpty }, "seed \(seed)")
            deviceCount += held.values.joined().count
        }
        #expect(deviceCount > 200)
    }
}
