import ControlLoop
import SchedulingModel
import Testing

@testable import Controller

@Suite("The controller's published plan")
struct PublishedDecisionsTests {
    @Test("lists the decisions since the previous plan, and each of them once")
    func decisions() async throws {
        let node = NodeState(name: NodeName("n1"), allocatable: ResourceAmounts([.pods: 1]))
        let pod = PodState(key: PodKey(namespace: "default", name: "p"))
        let cluster = ObservedCluster(
            nodes: [node], pods: [ObservedPod(state: pod, uid: "u", version: 1, mechanism: .binding)])
        let controller = Cluster().controller()
        var plan = try #require(await controller.decideWithoutAnalysis(in: cluster))
        await controller.note(plan)
        #expect(await controller.published?.decisions.map(\.action.target.key) == [pod.key])
        plan.cycle += 1
        await controller.note(plan)
        #expect(await controller.published?.decisions == [])
    }
}

extension Controller {
    fileprivate func decideWithoutAnalysis(in cluster: ObservedCluster) -> PublishedPlan? {
        // A controller that stops starts no background work.
        self.isStopping = true
        self.apply([.leadershipGained, .observed(cluster)])
        self.loop.receive(.holds(.read(HoldMemory())), atMillis: self.nowMillis)
        self.apply(.tick)
        return self.loop.placements
    }
}
