import ClusterImport
import ClusterReading
import ControlLoop
import KubernetesAPI
import KubernetesClient
import LoopImport
import SchedulingModel
import Testing

@testable import Controller

/// The controller can read back after a restart what it wrote on pods about their devices.
@Suite("Chosen devices are written on pods")
struct DeviceChoiceTests {
    /// Adds a node with two GPUs of 16 GiB that HAMi shares by memory, so that the planner chooses the device.
    private static func addNode(_ cluster: Cluster) async throws {
        let register = "A,10,16384,100,T,0,true:B,10,16384,100,T,0,true:"
        try await cluster.client.create(
            [
                "metadata": ["name": "n1", "annotations": ["hami.io/node-nvidia-register": .string(register)]],
                "status": [
                    "allocatable": ["cpu": "96", "memory": "1000Gi", "pods": "110", "nvidia.com/gpu": "20"],
                    "conditions": [["type": "Ready", "status": "True"]],
                ],
            ], in: .nodes)
    }

    /// The pod as a newly started controller reads it.
    private static func observed(_ cluster: Cluster, _ pod: String) async throws -> ControlledPod {
        let (objects, findings) = try await ClusterReader(cluster.client).read(progress: { _ in })
        let imported = ClusterImporter().importCluster(objects)
        let state = try #require(imported.snapshot.pods.first { $0.key.name == pod })
        let text = try await cluster.pod(pod)[path: ["metadata", "annotations", DeviceAnnotation.key]]?.string
        return ControlledPod(state: state, annotation: text, findings: (findings + imported.findings).count)
    }

    private struct ControlledPod {
        var state: PodState
        var annotation: String?
        var findings: Int
    }

    @Test("when they are released, also in HAMi's words")
    func roundTrip() async throws {
        let cluster = Cluster()
        try await Self.addNode(cluster)
        // The two pods do not fit on one GPU together.
        for pod in ["a", "b"] {
            try await cluster.addPod(
                pod, gpus: 1, gated: true,
                further: ["nvidia.com/gpumem": "10000"])
        }
        try await cluster.withController(cluster.controller()) {
            try await eventually("both have their place") {
                for pod in ["a", "b"] {
                    let place = try await cluster.pin(of: pod)
                    if place == nil { return false }
                }
                return true
            }
        }
        var indices: Set<Int> = []
        for name in ["a", "b"] {
            let pod = try await Self.observed(cluster, name)
            #expect(pod.findings == 0)
            let device = try #require(pod.state.knownDevices.first, "\(pod.annotation ?? "no annotation")")
            #expect(pod.annotation == "nvidia.com/gpu=\(device.index)")
            #expect(!device.isAssumed)
            let list = try await cluster.pod(name)[path: ["metadata", "annotations", "nvidia.com/use-gpuuuid"]]
            #expect(list?.string == ["A", "B"][device.index])
            #expect(pod.state.constraints.deviceChoices.isEmpty, "the pin would pass to a successor")
            indices.insert(device.index)
        }
        #expect(indices.count == 2)
    }

    @Test("a release replaces devices of an earlier decision, and removes them if none are chosen now")
    func release() throws {
        let pod = try ControllerTests.pod(
            """
            {"metadata":{"name":"p","uid":"u","resourceVersion":"7","annotations":{"berth.dev/devices":"nvidia.com/gpu=9"}},\
            "spec":{"schedulingGates":[{"name":"berth.dev/placement"}]}}
            """)
        let device = DeviceAssignment(resource: .nvidiaGPU, index: 1, kind: .fraction, isAssumed: false)
        let key = PodKey(namespace: "default", name: "p")
        for (devices, operation) in [([device], "add"), ([], "remove")] {
            let assignment = Assignment(pod: key, node: NodeName("n1"), devices: devices)
            let patch = try #require(ReleasePatch(pod, gate: "berth.dev/placement", assignment: assignment))
            let last = try #require(patch.operations.elements.last)
            #expect(last["op"]?.string == operation)
            #expect(last["path"] == "/metadata/annotations/berth.dev~1devices")
            #expect(last["value"]?.string == (devices.isEmpty ? nil : "nvidia.com/gpu=1"))
        }
    }

    @Test(
        "a user's list of cards is only narrowed, and a copied pin is replaced",
        arguments: [
            (#""nvidia.com/use-gpuuuid":"A, B""#, ["B", "B", "A, B"]),
            (#""nvidia.com/use-gpuuuid":"A""#, nil),
            (#""nvidia.com/use-gpuuuid":"A","berth.dev/pinned-cards":"A""#, ["B", "B", nil]),
            (#""nvidia.com/use-gpuuuid":"A","berth.dev/pinned-cards":"B""#, nil),
            (
                #""nvidia.com/use-gpuuuid":"A","berth.dev/pinned-cards":"A","berth.dev/allowed-cards":"A,B""#,
                ["B", "B", "A,B"]
            ),
        ] as [(String, [String?]?)])
    func lists(annotations: String, expected: [String?]?) throws {
        let pod = try ControllerTests.pod(#"{"metadata":{"name":"p","annotations":{\#(annotations)}}}"#)
        let register = "A,10,16384,100,T,0,true:BROKEN,10,16384,100,T,0,false:B,10,16384,100,T,0,true:"
        let node = try ControllerTests.pod(
            #"{"metadata":{"name":"n","annotations":{"hami.io/node-nvidia-register":"\#(register)"}}}"#)
        let device = DeviceAssignment(resource: .nvidiaGPU, index: 1, kind: .fraction, isAssumed: false)
        #expect(CardPin.annotations(of: pod.value, on: node.value, devices: [device])?.map(\.text) == expected)
    }

    @Test(
        "a wait for HAMi's lock is no refusal",
        arguments: [("node n1 has been locked within 5m0s", false), ("denied", true)])
    func lock(message: String, isRefused: Bool) throws {
        let condition = #"{"type":"PodScheduled","status":"False","reason":"SchedulerError","message":"\#(message)"}"#
        let pod = try ControllerTests.pod(#"{"metadata":{"name":"p"},"status":{"conditions":[\#(condition)]}}"#)
        #expect((ObservedPodReader.schedulerVerdict(on: pod) != nil) == isRefused)
    }
}
