import ControlLoop
import SchedulingModel
import Testing

@testable import Controller

@Suite("A plan that the verifier refuses")
struct RefusedPlanTests {
    @Test("is not published: the last accepted plan stays, and without one the controller is not ready")
    func refused() async throws {
        let cluster = Cluster()
        let controller = Controller(cluster.client)
        var loop = ControlLoop()
        _ = loop.step([.observed(ObservedCluster())], atMillis: 0)
        _ = loop.step([.tick], atMillis: 1000)
        let accepted = try #require(loop.published)
        var refused = accepted
        refused.cycle = accepted.cycle + 1
        refused.verdict = .refused([])
        await controller.note(refused)
        #expect(await controller.isReady == false)
        await controller.note(accepted)
        #expect(await controller.isReady)
        await controller.note(refused)
        #expect(await controller.published?.cycle == accepted.cycle)
        #expect(controller.metrics.text().contains(#"berth_cycles_total{result="refused"} 2.0"#))
    }
}
