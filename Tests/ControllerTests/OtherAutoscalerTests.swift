import ClusterImport
import ControlLoop
import KubernetesAPI
import KubernetesClient
import SchedulingModel
import Synchronization
import Testing

@testable import Controller

@Suite("Beside another autoscaler, without pools")
struct OtherAutoscalerTests {
    @Test("a single pod is left to it and told so; a gang keeps its gate and is told of its placeholders")
    func handsOver() async throws {
        let cluster = Cluster()
        try await cluster.client.create(
            ["metadata": ["name": "cluster-autoscaler-status"]],
            in: ResourcePath(apiVersion: "v1", plural: "configmaps", namespace: "kube-system"))
        try await cluster.addNode("small", gpus: 4)
        try await cluster.addGroup("g", minMember: 1)
        try await cluster.addPod("single", gated: true)
        try await cluster.withController(cluster.controller()) {
            try await eventually("the gate is removed") { try await !cluster.isGated("single") }
            #expect(try await cluster.pin(of: "single") == nil)
            try await cluster.addPod("member", group: "g", gated: true)
            try await eventually("the gang is told") {
                try await cluster.condition("berth.dev/Placed", of: "member")?["message"]?.string?
                    .contains("placeholder pods") == true
            }
            #expect(try await cluster.isGated("member"))
            try await eventually("the pod has an event") {
                try await cluster.client.list(ResourcePath(apiVersion: "events.k8s.io/v1", plural: "events")).objects
                    .contains { $0.value["reason"]?.string == "LeftToAutoscaler" }
            }
        }
    }

    @Test("a pod's condition names the setting that keeps it from the autoscaler", arguments: [nil, "g"])
    func notLeft(group: String?) async throws {
        let cluster = Cluster()
        try await cluster.client.create(
            ["metadata": ["name": "cluster-autoscaler-status"]],
            in: ResourcePath(apiVersion: "v1", plural: "configmaps", namespace: "kube-system"))
        try await cluster.addGroup("g", minMember: 1)
        try await cluster.addPod("p", group: group, gated: true)
        var configuration = BerthConfiguration()
        configuration.capacity.leavesPodsToAutoscaler = false
        try await cluster.withController(cluster.controller(configuration: configuration)) {
            try await eventually("the pod is told") {
                try await cluster.condition("berth.dev/Placed", of: "p")?["message"]?.string?
                    .contains("leavePodsToAutoscaler is false") == true
            }
            #expect(try await cluster.isGated("p"))
            #expect(try await cluster.client.list(.pods).objects.count == 1)
        }
    }

    @Test("a placeholder has the priority of its pod")
    func placeholderPriority() async throws {
        let cluster = Cluster()
        try await cluster.client.create(
            ["metadata": ["name": "cluster-autoscaler-status"]],
            in: ResourcePath(apiVersion: "v1", plural: "configmaps", namespace: "kube-system"))
        try await cluster.client.create(
            ["metadata": ["name": "usual"], "value": 0],
            in: ResourcePath(apiVersion: "scheduling.k8s.io/v1", plural: "priorityclasses"))
        try await cluster.addGroup("g", minMember: 2)
        for name in ["a", "b"] { try await cluster.addPod(name, group: "g", gated: true) }
        try await cluster.withController(cluster.controller()) {
            try await eventually("both name the class") {
                try await cluster.client.list(.pods, ListSelection(labelSelector: "berth.dev/placeholder")).objects
                    .map { $0.value["spec"]?["priorityClassName"]?.string } == ["usual", "usual"]
            }
        }
    }

    @Test("a gang's placeholders outlast a restart, and go with its start or its deletion", arguments: [true, false])
    func placeholders(starts: Bool) async throws {
        let cluster = Cluster()
        @Sendable func marked() async throws -> Set<String> {
            let pods = try await cluster.client.list(.pods, ListSelection(labelSelector: "berth.dev/placeholder"))
                .objects
            return Set(pods.filter { JSONTree($0.value).text.contains("Unschedulable") }.map(\.uid))
        }
        try await cluster.client.create(
            ["metadata": ["name": "cluster-autoscaler-status"]],
            in: ResourcePath(apiVersion: "v1", plural: "configmaps", namespace: "kube-system"))
        try await cluster.addGroup("g", minMember: 2)
        for name in ["a", "b"] { try await cluster.addPod(name, group: "g", gated: true) }
        try await cluster.withController(cluster.controller()) {
            try await eventually("both members have one") { try await marked().count == 2 }
        }
        let (before, second) = (try await marked(), cluster.controller())
        for name in starts ? [] : ["a", "b"] { try await cluster.client.delete(.pod("default", name)) }
        try await cluster.withController(second) {
            guard starts else { return try await eventually("they are deleted") { try await marked().isEmpty } }
            try await eventually("they are adopted") { await second.published?.placeholders.count == 2 }
            #expect(try await marked() == before)
            for name in ["n1", "n2"] { try await cluster.addNode(name, gpus: 8) }
            try await eventually("the gang is released") { try await !cluster.isGated("a") }
            #expect(try await marked().isEmpty)
        }
    }

    @Test(
        "a NodePool may serve a GPU pod unless it is static, or allows only other machines",
        arguments: [("g", "", true), ("c", "", false), ("g", "replicas: 2,", false)])
    func nodePools(category: String, more: String, serves: Bool) {
        let text = """
            {apiVersion: karpenter.sh/v1, kind: NodePool, metadata: {name: p}, spec: {\(more) template: {spec: {
              nodeClassRef: {group: karpenter.k8s.aws, kind: EC2NodeClass, name: c},
              requirements: [{key: karpenter.k8s.aws/instance-category, operator: In, values: [\(category)]}]}}}}
            """
        let autoscaler = OtherAutoscaler(among: ManifestReader.read(Array(text.utf8), file: "p.yaml").objects)
        let pod = PodState(
            key: PodKey(namespace: "ml", name: "p"),
            deviceRequests: [DeviceRequest(resource: .nvidiaGPU, kind: .whole, count: 1)])
        #expect((autoscaler?.mayServe(pod) ?? false) == serves)
    }
}
