import ArgumentParser
import ClusterImport
import Foundation
import ServingAdvisor
import Testing

@testable import Advising
@testable import Berth
@testable import CommandIO

@Suite("Reading a service's needs from manifests")
struct WorkloadReaderTests {
    private static func read(_ text: String) throws -> WorkloadReader {
        var reader = WorkloadReader()
        try reader.read(InputFile(name: "workload.yaml", bytes: Array(text.utf8)))
        return reader
    }

    @Test("a Deployment gives the needs of its containers together, and its autoscaler the replicas")
    func deployment() throws {
        let reader = try Self.read(
            """
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: r, namespace: ml}
            spec:
              replicas: 9
              selector: {matchLabels: {app: r}}
              template:
                metadata: {labels: {app: r}}
                spec:
                  nodeSelector: {nvidia.com/gpu.product: NVIDIA-L4, node.kubernetes.io/instance-type: g6.xlarge}
                  containers:
                  - {name: a, resources: {requests: {cpu: 1500m, memory: 3Gi}, limits: {nvidia.com/gpu: 1}}}
                  - {name: b, resources: {requests: {cpu: 500m, memory: 1Gi}}}
            ---
            apiVersion: autoscaling/v2
            kind: HorizontalPodAutoscaler
            metadata: {name: r, namespace: ml}
            spec: {minReplicas: 2, maxReplicas: 9, scaleTargetRef: {kind: Deployment, name: r}}
            """)
        #expect(reader.workload.given == [.cpu: 2, .memory: 4096, .gpus: 1, .gpuMemory: 23_034, .minReplicas: 2])
        #expect(reader.workload.machine == "g6.xlarge")
        #expect(reader.sources.map(\.title) == ["Deployment ml/r"])
    }

    @Test(
        "claimed GPUs are counted, and a claim without its template counts as one",
        arguments: [("two-gpus", 2), ("elsewhere", 1)])
    func claimedGPUs(template: String, count: Int) throws {
        let reader = try Self.read(
            """
            {apiVersion: apps/v1, kind: Deployment, metadata: {name: r}, spec: {template: {spec: {
              containers: [{name: c, image: i}], resourceClaims: [{name: g, resourceClaimTemplateName: \(template)}]}}}}
            ---
            {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: two-gpus}, spec: {spec: {
              devices: {requests: [{name: g, exactly: {deviceClassName: gpu.nvidia.com, count: 2}},
                {name: n, exactly: {deviceClassName: dra.net}}]}}}}
            """)
        #expect(reader.workload.gpuCount == count)
        #expect(reader.sources[0].title.contains("counts as 1 GPU") == (count == 1))
    }

    @Test("the model server of an InferenceService is read as its container")
    func inferenceService() throws {
        let reader = try Self.read(
            """
            apiVersion: serving.kserve.io/v1beta1
            kind: InferenceService
            metadata: {name: llama, namespace: ml}
            spec:
              predictor:
                minReplicas: 3
                containerConcurrency: 4
                model:
                  modelFormat: {name: huggingface}
                  resources: {requests: {cpu: "4", memory: 20Gi}, limits: {nvidia.com/gpu: "2"}}
            """)
        #expect(reader.workload.given == [.cpu: 4, .memory: 20_480, .gpus: 2, .minReplicas: 3, .concurrency: 4])
        #expect(reader.workload.gpuCount == 2)
    }

    @Test(
        "a manifest or a training job with missing information is named",
        arguments: [
            (
                "{apiVersion: v1, kind: Service, metadata: {name: s, namespace: ml}}",
                "found Service ml/s, expected one Deployment"
            ),
            ("training: [{gpus: 8}]", "found training without gpus or hoursPerWeek"),
            (
                "training: [{gpus: 8, hoursPerWeek: 200}]",
                "found training hoursPerWeek: 200, expected a number from 0.01 to 168.0"
            ),
            ("training: [{gpus: 8, hoursPerWeek: 20, gpu: 1}]", "found training gpu, expected one of name"),
        ])
    func refused(text: String, message: String) throws {
        let error = try #require(throws: InputError.self) { try Self.read(text) }
        #expect("\(error)".contains(message))
    }

    @Test("training alone needs no traffic, and text from a file is shown as text on the page")
    func training() async throws {
        let file = FileManager.default.temporaryDirectory.appendingPathComponent("training-\(UUID().uuidString).yaml")
        defer { try? FileManager.default.removeItem(at: file) }
        let text = "training: [{name: '<script>alert(1)</script>', gpus: 8, hoursPerWeek: 40, machine: p4d.24xlarge}]"
        try Data(text.utf8).write(to: file)
        let table = await AdviseRun(workloadFiles: [file.path]).respond()
        #expect(table.status == .success && table.standardOutput.contains("3,805.99"))
        let page = await AdviseRun(workloadFiles: [file.path], output: .html).respond().standardOutput
        #expect(!page.contains("<script") && page.contains("&lt;script&gt;alert(1)"))
    }

    @Test(
        "long training without checkpoints gets a range on spot, up to the price on demand", arguments: [true, false])
    func trainingRange(checkpoints: Bool) async throws {
        let file = FileManager.default.temporaryDirectory.appendingPathComponent("training-\(UUID().uuidString).yaml")
        defer { try? FileManager.default.removeItem(at: file) }
        let text = "training: [{gpus: 8, hoursPerWeek: 40, machine: p4d.24xlarge, checkpoints: \(checkpoints)}]"
        try Data(text.utf8).write(to: file)
        let table = await AdviseRun(workloadFiles: [file.path]).respond().standardOutput
        #expect(table.contains(" to 3,805.99") == !checkpoints, "\(table)")
    }

    @Test("a model server's batch size is its concurrency, and a long delay of its probe its start time")
    func modelServer() throws {
        let reader = try Self.read(
            """
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: r}
            spec:
              template:
                spec:
                  containers:
                  - {name: a, args: [--max-num-seqs, "32"], readinessProbe: {initialDelaySeconds: 120}}
            """)
        #expect(reader.workload.given[.concurrency] == 32)
        #expect(reader.workload.given[.startSeconds] == 120)
    }
}

@Suite("Prometheus settings")
struct PrometheusSettingsTests {
    @Test("credentials in berth.yaml are only sent to their own server")
    func credentials() throws {
        let text = "prometheus: {url: 'http://prometheus:9090', tokenFile: /secret/token}"
        let read = BerthConfiguration.read(text, file: "berth.yaml")
        #expect(read.findings.isEmpty)
        let configured = try #require(read.configuration.prometheus)
        #expect(try PrometheusOptions.parse([]).settings(besides: configured) == configured)
        let other = try PrometheusOptions.parse(["--prometheus", "http://other:9090"]).settings(besides: configured)
        #expect(other == PrometheusSettings(url: "http://other:9090"))
    }

    @Test(
        "an address with a user name, or not of an HTTP server, is refused",
        arguments: ["http://me:pw@host", "prometheus:9090"])
    func addresses(url: String) {
        #expect(!BerthConfiguration.read("prometheus: {url: '\(url)'}", file: "berth.yaml").findings.isEmpty)
        #expect(throws: InputError.self) { try PrometheusSettings(url: url).client(variables: [:]) }
    }
}
