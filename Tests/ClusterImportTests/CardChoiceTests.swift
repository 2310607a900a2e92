import ClusterImport
import SchedulingModel
import Testing

@Suite("Cards selected by HAMi's annotations")
struct CardChoiceTests {
    private static func node(_ name: String, _ cards: [(id: String, type: String)]) -> String {
        let register = cards.map { "\($0.id),10,16000,100,\($0.type),0,true:" }.joined()
        return """
            {apiVersion: v1, kind: Node, metadata: {name: \(name), annotations: {hami.io/node-nvidia-register: "\(register)"}},
              status: {allocatable: {cpu: 64, memory: 512Gi, pods: 110, nvidia.com/gpu: \(cards.count * 10)}}}
            """
    }

    private static let nodes = [
        node("a", [("GPU-1", "NVIDIA-Tesla V100"), ("GPU-2", "NVIDIA-Tesla V100")]),
        node("b", [("GPU-3", "NVIDIA-A100")]),
    ].joined(separator: "\n---\n")

    @Test(
        "the pod gets a node with enough such cards",
        arguments: [
            ("nvidia.com/use-gputype: 'a100,H100'", 1, ["b"]), ("nvidia.com/nouse-gputype: A100", 1, ["a"]),
            ("nvidia.com/use-gpuuuid: GPU-2", 1, ["a"]), ("nvidia.com/nouse-gpuuuid: GPU-3", 1, ["a"]),
            ("nvidia.com/nouse-gpuuuid: GPU-1", 1, ["a", "b"]), ("nvidia.com/use-gputype: Tesla", 2, ["a"]),
            ("nvidia.com/use-gputype: T4", 1, nil), ("nvidia.com/use-gpuuuid: GPU-2", 2, nil),
            ("unrelated: T4", 1, ["a", "b"]),
        ] as [(String, Int, [String]?)])
    func choice(annotation: String, count: Int, expected: [String]?) throws {
        let cluster = ManifestImport.cluster(
            Self.nodes, ManifestImport.pod(limits: "nvidia.com/gpu: \(count)", annotations: annotation))
        let pod = try #require(cluster.pod("p"))
        guard let expected else {
            if case .invalid(let why) = pod.schedulingPhase {
                #expect(why.contains("NVIDIA-A100, NVIDIA-Tesla V100"))
            } else {
                Issue.record("the pod can be planned")
            }
            return
        }
        #expect(cluster.snapshot.nodes.filter(pod.constraints.selects).map(\.name.rawValue) == expected)
    }
}
