import ControlLoop
import SchedulingCycle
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

    @Test("is not repeated to search moves for the workloads that a higher priority outranks")
    func outrankedWorkloads() {
        func analysisCount(lowCount: Int) -> Int {
            let nodes: [NodeState] = [.gpu("a", count: 8), .gpu("b", count: 8)]
            var pods = nodes.map { PodState.gpu("on-\($0.name)", count: 4) }
            for index in pods.indices { pods[index].schedulingPhase = .bound(nodes[index].name) }
            pods += (0...lowCount).map { .gpu("waiting-\($0)", count: 8) }
            for index in pods.indices {
                (pods[index].priority, pods[index].mayPreempt) = (index <= 2 ? 10 : 0, false)
                pods[index].requests[.cpu] = Int64(100 + index)
                pods[index].refusesDisruption = index < 2
            }
            var configuration = ControlLoopConfiguration.releasingAtOnce
            (configuration.planner.queue.moves, configuration.epochMillis) = (.enabled, 1_000_000_000)
            var loop = ControlLoop(configuration: configuration)
            let observed = pods.map { ObservedPod(state: $0, uid: $0.key.name, version: 1, mechanism: .binding) }
            let events: [Event] = [.leadershipGained, .observed(ObservedCluster(nodes: nodes, pods: observed))]
            return loop.drive(events, atMillis: 0) { [$0.step($1, atMillis: 0)] }.count
        }
        #expect(analysisCount(lowCount: 40) == analysisCount(lowCount: 1))
    }
}
