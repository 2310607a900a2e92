import PlacementVerifier
import SchedulingModel
import TestSupport
import Testing

@Suite("The verifier and the kubelet's admission")
struct KubeletRuleTests {
    private static func violations(on node: NodeState, gpus: Int) -> [Violation.Kind] {
        let pod = PodState.gpu("p", count: gpus)
        let devices = DeviceLedger(pool: node.devicePools[0], loads: [])
            .assignments(pod.deviceRequests[0], at: Array(0..<gpus))
        return PlacementVerifier(snapshot: ClusterSnapshot(nodes: [node], pods: [pod]))
            .violations(of: [Assignment(pod: pod.key, node: node.name, devices: devices)]).map(\.kind)
    }

    @Test("a pod that needs two NUMA nodes breaks the policy single-numa-node")
    func numa() {
        var node = NodeState.gpu("n", count: 8)
        node.numa = NUMALayout(
            .singleNUMANode, alignsWholePods: true,
            devices: [.init(.nvidiaGPU, capacity: [4, 4], allocatable: [4, 4], available: [4, 4])])
        #expect(Self.violations(on: node, gpus: 4).isEmpty)
        #expect(
            Self.violations(on: node, gpus: 5).map { if case .numaMisaligned = $0 { true } else { false } } == [true])
    }

    @Test("a pod like a refused one breaks the node's pause")
    func pause() {
        var node = NodeState.gpu("n", count: 8)
        let refusal = KubeletRefusal(
            uid: "u", controller: ControllerKey(namespace: "ml", name: "c"), requests: ResourceAmounts([.nvidiaGPU: 2]),
            node: node.name, reason: "TopologyAffinityError", message: "", atSeconds: 0)
        node.healthFacts.pauses = [
            RefusalPause(scope: .devices, last: refusal, count: 1, endSeconds: 60, isActive: true)
        ]
        #expect(Self.violations(on: node, gpus: 1).isEmpty)
        #expect(Self.violations(on: node, gpus: 2) == [.kubeletRefused(quote: "TopologyAffinityError")])
    }
}
