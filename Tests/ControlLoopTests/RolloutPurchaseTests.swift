import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@Suite("Buying during a rollout")
struct RolloutPurchaseTests {
    /// Two old pods and one new pod of a Deployment with two replicas. The old pods fill the node.
    private static func world(maxUnavailable: Int, nodeLabels: [String: String] = [:]) -> CapacityWorld {
        var rollout = Rollout(
            workload: "Deployment ml/chat", replicas: 2, maxSurge: 1, maxUnavailable: maxUnavailable,
            strategyField: "maxUnavailable")
        rollout.oldPods = LabelSelector([LabelRequirement(key: "version", .isIn(["old"]))])
        rollout.newPods = LabelSelector([LabelRequirement(key: "version", .isIn(["new"]))])
        let pods = ["old-0", "old-1", "new-0"].map { name in
            var state = PodState.gpu(name, count: 4, on: name == "new-0" ? nil : "a")
            state.labels["version"] = String(name.prefix(3))
            if state.node == nil { state.rollout = rollout }
            return ObservedPod(state: state, uid: name, version: 1, mechanism: .scheduler)
        }
        return CapacityWorld(nodes: [.gpu("a", count: 8, labels: nodeLabels)], pods: pods)
    }

    @Test("nothing is bought for a pod that fits in place of an old pod", arguments: [0, 1])
    func ownNode(maxUnavailable: Int) {
        let world = Self.world(maxUnavailable: maxUnavailable)
        #expect(world.briefs.isEmpty)
        #expect(world.loop.published?.purchases?.unserved.map(\.reason) == [.notForLackOfNodes])
    }

    @Test("on a pool's node, only a rollout that blocks itself gets a node", arguments: [(0, 1), (1, 0)])
    func poolNode(maxUnavailable: Int, launchCount: Int) {
        let world = Self.world(maxUnavailable: maxUnavailable, nodeLabels: [NodePool.label: "gpus"])
        #expect(world.briefs.count { $0.hasPrefix("record") } == launchCount)
    }
}
