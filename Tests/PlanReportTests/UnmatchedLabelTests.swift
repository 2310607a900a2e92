import SchedulingModel
import Testing

@testable import PlanReport

@Suite("Labels that no node has")
struct UnmatchedLabelTests {
    private static func node(_ name: String, _ labels: [String: String]) -> NodeState {
        var node = NodeState(name: NodeName(name), labels: labels)
        node.allocatable = ResourceAmounts([.cpu: 8000, .nvidiaGPU: 4])
        return node
    }

    private static let nodes = [
        Self.node("a", ["gpu": "a100", "nvidia.com/gpu.memory": "24576"]), Self.node("b", ["gpu": "t4"]),
    ]

    private func message(gpus: Int64 = 1, _ change: (inout SchedulingConstraints) -> Void) -> String {
        var pod = PodState(key: PodKey(namespace: "ml", name: "p"), requests: ResourceAmounts([.nvidiaGPU: gpus]))
        change(&pod.constraints)
        let pending = PendingPod(pod: pod.key, reason: .nodeAffinityMismatch)
        let text = ReasonText(snapshot: ClusterSnapshot(nodes: Self.nodes, pods: [pod]), pending: [pending])
        return text.message(for: pending, in: nil)
    }

    @Test("existing values are named, starting with one that differs only in letter case")
    func values() {
        #expect(
            self.message { $0.nodeSelector = ["gpu": "T4"] }
                == "none of 2 nodes matches nodeSelector gpu=T4; nodes have gpu=t4, a100")
        #expect(
            self.message { $0.nodeSelector = ["GPU": "t4"] }
                == "none of 2 nodes matches nodeSelector GPU=t4; no node has this label (did you mean gpu?)")
    }

    @Test("node affinity is named with its labels")
    func affinity() {
        let memory = LabelRequirement(key: "nvidia.com/gpu.memory", .isGreater(than: 50000))
        #expect(
            self.message { $0.requiredNodeAffinity = NodeSelector([NodeSelectorTerm(labels: [memory])]) }
                == "none of 2 nodes matches its node affinity (nvidia.com/gpu.memory above 50000); nodes have nvidia.com/gpu.memory=24576"
        )
    }

    @Test("a request that is larger than any node is named too")
    func hopeless() {
        #expect(
            self.message(gpus: 8) { $0.nodeSelector = ["gpu": "h100"] }
                == "none of 2 nodes matches nodeSelector gpu=h100; nodes have gpu=a100, t4; besides, insufficient nvidia.com/gpu: "
                + "requested 8, no node allocates more than 4")
    }

    @Test("labels that no single node has together are both named")
    func together() {
        let onB = LabelRequirement(key: "gpu", .isIn(["t4"]))
        #expect(
            self.message {
                $0.nodeSelector = ["gpu": "a100"]
                $0.requiredNodeAffinity = NodeSelector([NodeSelectorTerm(labels: [onB])])
            } == "none of 2 nodes matches nodeSelector gpu=a100 and its node affinity (gpu=t4)")
    }
}
