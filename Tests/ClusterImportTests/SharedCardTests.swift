import KubernetesAPI
import SchedulingModel
import Testing

@testable import ClusterImport

/// What `nvidia.com/gpu: 1` means depends on how the nodes share their GPUs.
@Suite("Requests for one GPU, and shared cards")
struct SharedCardTests {
    private static let whole = ManifestImport.node("whole", gpus: 4)
    private static let sliced = ManifestImport.node(
        "sliced", gpus: 16,
        labels:
            "nvidia.com/gpu.count: \"4\", nvidia.com/gpu.replicas: \"4\", nvidia.com/gpu.sharing-strategy: time-slicing"
    )
    private static let single = ManifestImport.node(
        "mig", gpus: 7,
        labels: "nvidia.com/gpu.product: NVIDIA-A100-SXM4-40GB-MIG-1g.5gb, nvidia.com/mig.strategy: single")

    private static func kinds(
        _ limits: [String], annotations: String = "", _ configuration: BerthConfiguration = BerthConfiguration(),
        nodes: String...
    ) -> [String] {
        let containers = limits.enumerated().map { "{name: c\($0), resources: {limits: {nvidia.com/gpu: \($1)}}}" }
        let pod = """
            {apiVersion: v1, kind: Pod, metadata: {name: p, annotations: {\(annotations)}},
             spec: {containers: [\(containers.joined(separator: ", "))]}}
            """
        let cluster = ManifestImport.cluster((nodes + [pod]).joined(separator: "\n---\n"), configuration: configuration)
        return cluster.pod("p")?.deviceRequests.map { "\($0.kind) \($0.count)" } ?? []
    }

    @Test("one GPU is a slot if some node shares or slices its cards, otherwise a whole card")
    func oneGPU() {
        #expect(Self.kinds(["1"], nodes: Self.whole) == ["whole 1"])
        #expect(Self.kinds(["1"], nodes: Self.whole, Self.sliced) == ["slot 1"])
        #expect(Self.kinds(["1"], nodes: Self.single) == ["slot 1"])
    }

    @Test("several GPUs in one container are whole cards; one GPU in each of several containers is a slot each")
    func severalGPUs() {
        #expect(Self.kinds(["2"], nodes: Self.sliced) == ["whole 2"])
        #expect(Self.kinds(["1", "1"], nodes: Self.sliced) == ["slot 1", "slot 1"])
        #expect(Self.kinds(["1", "3"], nodes: Self.sliced) == ["slot 1", "whole 3"])
        #expect(Self.kinds(["1", "1"], nodes: Self.whole) == ["whole 2"])
    }

    @Test("the configuration or the pod can require whole cards")
    func forbidden() {
        let (forbidding, findings) = BerthConfiguration.read("gpuSharing: forbidden", file: "berth.yaml")
        #expect(findings.isEmpty)
        #expect(Self.kinds(["1"], forbidding, nodes: Self.sliced) == ["whole 1"])
        let allowed = "berth.dev/gpu-sharing: allowed"
        #expect(Self.kinds(["1"], annotations: allowed, forbidding, nodes: Self.sliced) == ["slot 1"])
        let forbidden = "berth.dev/gpu-sharing: forbidden"
        #expect(Self.kinds(["1"], annotations: forbidden, nodes: Self.sliced) == ["whole 1"])
    }

    @Test("a pending pod is imported again when the first node with shared cards joins")
    func firstSharingNode() {
        func objects(_ text: String) -> [ManifestObject] { ManifestReader.read(text, file: "world.yaml").objects }
        let importer = IncrementalImporter()
        _ = importer.take(
            objects([Self.whole, ManifestImport.pod(limits: "nvidia.com/gpu: 1")].joined(separator: "\n---\n")))
        let changes = importer.take(objects(Self.sliced))
        #expect(changes.pods.flatMap(\.state.deviceRequests).map(\.kind) == [.slot])
    }

    @Test(
        "a machine with fewer cards than allocatable units shares them, even without labels",
        arguments: [
            ("karpenter.k8s.aws/instance-gpu-count: \"2\"", 2), ("node.kubernetes.io/instance-type: g6e.xlarge", 1),
            ("node.kubernetes.io/instance-type: VM.GPU.A10.2", 2),
            ("cloud.google.com/gke-accelerator: nvidia-l4, cloud.google.com/gke-accelerator-count: \"4\"", 4),
        ])
    func cardCount(labels: String, cards: Int) throws {
        let node = ManifestImport.cluster(ManifestImport.node(gpus: 8, labels: labels)).snapshot.nodes[0]
        let pool = try #require(node.pool(for: .nvidiaGPU))
        #expect(pool.deviceCount == cards)
        #expect(pool.kind == .shared(slotsPerDevice: 8 / cards, isolation: .timeSlicing))
    }

    @Test("a machine with as many cards as allocatable units does not share them, and an unknown type is trusted")
    func wholeCards() {
        for labels in [
            "node.kubernetes.io/instance-type: p5.48xlarge", "node.kubernetes.io/instance-type: BM.GPU.A100-v2.8",
            "node.kubernetes.io/instance-type: new.8xlarge",
        ] {
            let node = ManifestImport.cluster(ManifestImport.node(gpus: 8, labels: labels)).snapshot.nodes[0]
            #expect(node.pool(for: .nvidiaGPU)?.kind == .exclusive)
        }
    }

    @Test("a GPU machine that allocates no GPU is recognized")
    func unreported() {
        let labels = "node.kubernetes.io/instance-type: Standard_NC6s_v3"
        func unreported(_ gpus: Int, _ labels: String) -> ResourceName? {
            ManifestImport.cluster(ManifestImport.node(gpus: gpus, labels: labels)).snapshot.nodes[0].unreportedDevices
        }
        #expect(unreported(0, labels) == .nvidiaGPU)
        #expect(unreported(1, labels) == nil)
        #expect(unreported(0, "node.kubernetes.io/instance-type: m5.large") == nil)
    }
}
