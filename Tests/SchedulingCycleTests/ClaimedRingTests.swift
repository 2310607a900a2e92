import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

@Suite("The ring of a gang that claims its GPUs")
struct ClaimedRingTests {
    @Test("leaves out a launcher without GPUs, and the verifier agrees")
    func launcher() throws {
        var nodes: [NodeState] = [.node("cpu"), .claimable("gpu", .gpus(8))]
        (nodes[0].topologyPath, nodes[1].topologyPath) = (["r1"], ["r2"])
        let gang = PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: 3)
        var pods: [PodState] = [.pod("launcher", on: "cpu"), .claiming("w0", 4), .claiming("w1", 4)]
        for index in pods.indices { pods[index].group = gang.key }
        let racks = Topology(levels: [TopologyLevel(name: "rack", labelKey: "rack")])
        let plan = try Planner().strictPlan(ClusterSnapshot(nodes: nodes, pods: pods, groups: [gang], topology: racks))
        #expect(plan.groups.map(\.placedCount) == [3])
        #expect(plan.groups.map(\.crossDomainHops) == [0])
    }
}
