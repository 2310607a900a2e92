import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@Suite("An analysis")
struct RoutineAnalysisTests {
    private static func arrival(ofGPUs count: Int) -> Event {
        .podChanged(ObservedPod(state: .gpu("p", count: count), uid: "p", version: 1, mechanism: .binding))
    }

    @Test(
        "can wait after a pod that fits, but not after one that waits or a new node",
        arguments: [
            (Self.arrival(ofGPUs: 8), true), (Self.arrival(ofGPUs: 9), false),
            (.nodeChanged(.gpu("new", count: 8)), false),
        ])
    func canWait(event: Event, isRoutine: Bool) {
        var loop = ControlLoop(configuration: .releasingAtOnce)
        _ = loop.drive(
            [.leadershipGained, .observed(ObservedCluster(nodes: [.gpu("n", count: 8)], pods: []))], atMillis: 0)
        _ = loop.step([event], atMillis: 1000)
        #expect(loop.wantsAnalysis)
        #expect(loop.isAnalysisRoutine == isRoutine)
    }
}
