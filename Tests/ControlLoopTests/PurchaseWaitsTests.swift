import SchedulingModel
import TestSupport
import Testing

@testable import ControlLoop

@Suite("Pods that wait for new nodes")
struct PurchaseWaitsTests {
    @Test("in previews that are 30 s apart, two pods that take turns for one node come to rest")
    func previews() {
        let pods = ["a", "b"].map { JoiningWorld.pod($0, age: 100_000) }
        var world = CapacityWorld(
            pods: pods.map { ObservedPod(state: $0, uid: $0.key.name, version: 1, mechanism: .binding) },
            listed: false)
        var waits = PurchaseWaits()
        let changes = (0..<4).map { round in
            world.pass(30_100)
            _ = waits.note([pods[round % 2].key: .coming], deferred: [], world.loop.view)
            return waits.reviewAwaitedNodes(isAnyComing: true, resuming: [], isPreview: true, world.loop.view).count
        }
        #expect(changes == [1, 1, 0, 0])
    }
}
