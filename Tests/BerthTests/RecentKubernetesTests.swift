import Testing

private typealias Plan = SmallPlan

@Suite("Features of recent Kubernetes and Kueue")
struct RecentKubernetesTests {
    @Test("a Kueue pod group that an annotation names starts whole", arguments: [(2, 0), (3, 3)])
    func podGroup(gpus: Int, placed: Int) {
        let group = "annotations: {kueue.x-k8s.io/pod-group-name: g, kueue.x-k8s.io/pod-group-total-count: '3'}"
        let pods = (0..<3).map { Plan.consumer("p\($0)", "nvidia.com/gpu: 1", metadata: group) }
        let plan = Plan([Plan.node("a", gpus: gpus)] + pods)
        #expect(plan.placed.count == placed && plan.pending.count == 3 - placed)
    }
}
