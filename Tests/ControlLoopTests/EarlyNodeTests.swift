import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@Suite("Nodes that register before the provider's answer")
struct EarlyNodeTests {
    @Test("no second node is bought while the first lacks a label, also if its clock is ahead", arguments: [0, 4])
    func missingLabel(secondsAhead: Int64) {
        var pool = CapacityWorld.pool()
        for index in pool.offerings.indices { pool.offerings[index].template.labels["disk"] = "fast" }
        let pods = ["a", "b"].map { name in
            ConsolidationTests.pod(name, 4, on: nil, group: "g") { $0.constraints.nodeSelector = ["disk": "fast"] }
        }
        let group = PodGroup(key: PodGroupKey(namespace: pods[0].state.key.namespace, name: "g"), minMember: 2)
        var world = CapacityWorld(pods: pods, groups: [group], pool: pool)
        world.write()
        #expect(world.briefs == ["launch t-1 1 in a launching []"])
        world.pass(2000)
        var node = CapacityWorld.node("m1")
        node.labels["node.kubernetes.io/instance-type"] = CapacityWorld.spot.instanceType
        node.labels["karpenter.sh/capacity-type"] = "spot"
        node.creationSeconds = 1_000_002 + secondsAhead
        world.apply(.nodeChanged(node))
        world.pass(1000)
        #expect(world.briefs == ["launch t-1 1 in a launching []"])
    }
}
