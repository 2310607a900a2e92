import ControlLoop
import SchedulingModel
import Testing

@testable import CloudProviders
@testable import Controller
@testable import KubernetesClient

@Suite("A refused launch that has machines")
struct RefusedLaunchTests {
    private struct OverLimit: NodePoolProvider {
        func grow(_ request: LaunchRequest) async throws(NodePoolError) -> [LaunchedMachine] {
            throw NodePoolError(.quota).leaving([MachineID("m1")])
        }
        func delete(_ machines: [MachineID], of pool: String) async throws(NodePoolError) {}
        func machines(of pool: String) async throws(NodePoolError) -> [LaunchedMachine] { [] }
    }

    @Test("the loop never takes it for a success", arguments: [1, 2])
    func overLimit(count: Int) async {
        let fence = LeadershipFence()
        fence.keepOpen(until: .now + .seconds(3600))
        let performer = PoolActionPerformer(
            client: Cluster().client, fence: fence, provider: OverLimit(), namespace: "default",
            journal: Journal { _ in })
        var claim = LaunchClaim(
            token: "t", pool: "gpus", offering: BuyingWorld.offering("a"), count: count, sinceMillis: 1)
        claim.minCount = count
        let result = await performer.perform(PoolAction(id: ActionID(rawValue: 1), kind: .launch(claim))).result
        #expect(result == (count == 1 ? .refused(.quota) : .launched([MachineID("m1")])))
    }
}
