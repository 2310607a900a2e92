import ClusterImport
import KubernetesAPI
import SchedulingModel
import ServingAdvisor

/// Reads the needs of one replica from a Deployment, StatefulSet, Knative Service or InferenceService.
struct ServiceManifest {
    /// The object's name as the report shows it, with a remark if the number of GPUs is assumed.
    private(set) var title: String
    private(set) var values: [(value: Workload.Value, amount: Double)] = []
    private(set) var machine: String?
    private(set) var needsCustomDrivers = false

    static let kinds = ["Deployment", "StatefulSet", "InferenceService", "Service"]

    /// The shortest `initialDelaySeconds` that counts as the startup time. Shorter delays are usually boilerplate.
    private static let shortestTellingDelay: Int64 = 60

    /// The objects that describe a service. A Knative Service has a pod template; a Kubernetes Service does not.
    static func services(in objects: [ManifestObject]) -> [ManifestObject] {
        objects.filter { Self.kinds.contains($0.kind) && ($0.kind != "Service" || $0.group == "serving.knative.dev") }
    }

    /// - Parameter others: Further objects, which may contain the object's HorizontalPodAutoscaler and claim templates.
    init(_ object: ManifestObject, besides others: [ManifestObject] = []) {
        self.title = object.title
        let spec = object.value["spec"]
        let predictor = spec?["predictor"]
        let template = spec?["template"]
        let pod = predictor.map(Self.podSpec(ofPredictor:)) ?? template?["spec"].map { JSONTree($0) } ?? [:]
        let claims = (pod["resourceClaims"]?.elements ?? []).map { Self.claimedGPUs(of: $0, others) }
        if claims.contains(nil) { self.title += " (a claim whose template is not in the same file counts as 1 GPU)" }
        self.readPod(pod, claimedGPUs: claims.reduce(0) { $0 + ($1 ?? 1) })
        let annotations = template?["metadata"]?["annotations"]
        if let least = Self.leastReplicas(object, annotations, others), least >= 0 {
            self.values.append((.minReplicas, Double(least)))
        }
        let concurrency =
            predictor?["containerConcurrency"]?.integer ?? template?["spec"]?["containerConcurrency"]?.integer
            ?? Self.batchSize(in: pod)
        if let concurrency, concurrency > 0 { self.values.append((.concurrency, Double(concurrency))) }
        // A replica gets no request before its first probe, so the probe's initial delay counts as startup time.
        let delays = template?["spec"]?["containers"]?.elements.flatMap { container in
            ["startupProbe", "readinessProbe"].compactMap { container[$0]?["initialDelaySeconds"]?.integer }
        }
        if let delay = delays?.max(), delay >= Self.shortestTellingDelay {
            self.values.append((.startSeconds, Double(delay)))
        }
    }

    /// The options of vLLM, Text Generation Inference and SGLang that limit the requests in progress.
    private static let batchOptions = ["--max-num-seqs", "--max-batch-size", "--max-running-requests"]

    private static func batchSize(in pod: JSONTree) -> Int64? {
        let words = (pod["containers"]?.elements ?? [])
            .flatMap { ($0["command"]?.elements ?? []) + ($0["args"]?.elements ?? []) }
            .flatMap { ($0.string ?? "").split { $0.isWhitespace || $0 == "=" } }
        return zip(words, words.dropFirst()).first { Self.batchOptions.contains(String($0.0)) }.flatMap { Int64($0.1) }
    }

    /// The minimum number of replicas according to an autoscaler in the same files, KServe or Knative; 0 if the service
    /// scales to zero.
    private static func leastReplicas(
        _ object: ManifestObject, _ annotations: JSONValue?, _ others: [ManifestObject]
    ) -> Int64? {
        let scaler = others.first { other in
            let target = other.value["spec"]?["scaleTargetRef"]
            return ["HorizontalPodAutoscaler", "ScaledObject"].contains(other.kind)
                && target?["kind"]?.string ?? "Deployment" == object.kind
                && target?["name"]?.string == object.value["metadata"]?["name"]?.string
        }
        if let spec = scaler?.value["spec"] {
            return scaler?.kind == "ScaledObject" ? spec["minReplicaCount"]?.integer ?? 0 : spec["minReplicas"]?.integer
        }
        if let predictor = object.value["spec"]?["predictor"] { return predictor["minReplicas"]?.integer }
        guard object.kind == "Service" else { return nil }
        return annotations?["autoscaling.knative.dev/min-scale"]?.string.flatMap(Int64.init) ?? 0
    }

    /// In KServe, the container of a model server is in the field `model`, or in a field named after a framework.
    private static func podSpec(ofPredictor predictor: JSONValue) -> JSONTree {
        var containers: [JSONTree] = predictor["containers"].map { JSONTree($0).elements } ?? []
        for (key, member) in predictor.members where member.isObject {
            guard member["resources"] != nil || member["modelFormat"] != nil || member["storageUri"] != nil else {
                continue
            }
            containers.append([
                "name": .string(key), "resources": member["resources"].map { JSONTree($0) } ?? [:],
                "args": member["args"].map { JSONTree($0) } ?? .array([]),
            ])
        }
        var pod: JSONTree = ["containers": .array(containers)]
        for key in ["nodeSelector", "resourceClaims"] { pod[key] = predictor[key].map { JSONTree($0) } }
        return pod
    }

    /// Reads the replica's resource requests with the importer that reads the pods of a cluster.
    private mutating func readPod(_ spec: JSONTree, claimedGPUs: Double) {
        let manifest: JSONTree = [
            "apiVersion": "v1", "kind": "Pod", "metadata": ["name": "replica", "namespace": "advise"], "spec": spec,
        ]
        let objects = ManifestReader.read(manifest.text, file: self.title).objects
        guard let pod = ClusterImporter().importCluster(objects).snapshot.pods.first else { return }
        let (cpu, memory) = (pod.requests[.cpu], pod.requests[.memory])
        if cpu > 0 { self.values.append((.cpu, Double(cpu) / 1000)) }
        if memory > 0 { self.values.append((.memory, (Double(memory) / 1_048_576).rounded(.up))) }
        let selector = spec["nodeSelector"]
        self.machine = selector?["node.kubernetes.io/instance-type"]?.string
        self.readDevices(pod, selector, claimedGPUs: claimedGPUs)
        self.needsCustomDrivers = (spec["containers"]?.elements ?? []).contains {
            $0[path: ["securityContext", "privileged"]] == .boolean(true)
        }
    }

    /// The GPUs that an entry of a pod's `resourceClaims` requests; nil if its template is not among `others`.
    /// The input has no devices to match against, so the name of the DeviceClass decides what counts as a GPU.
    private static func claimedGPUs(of reference: JSONTree, _ others: [ManifestObject]) -> Double? {
        let template = others.first {
            $0.kind == "ResourceClaimTemplate" && $0.key.name == reference["resourceClaimTemplateName"]?.string
        }
        guard let requests = template?.value["spec"]?["spec"]?["devices"]?["requests"] else { return nil }
        return requests.elements.reduce(0.0) { sum, request in
            let wanted = request["exactly"] ?? request["firstAvailable"]?.elements.first { _ in true } ?? request
            let isGPU = ["gpu", "mig"].contains { wanted["deviceClassName"]?.string?.contains($0) ?? false }
            return isGPU ? sum + Double(max(1, wanted["count"]?.integer ?? 1)) : sum
        }
    }

    private mutating func readDevices(_ pod: PodState, _ selector: JSONTree?, claimedGPUs: Double) {
        let count = pod.deviceRequests.reduce(claimedGPUs) { $0 + Double($1.count) }
        self.values.append((.gpus, count))
        guard count > 0 else { return }
        let product =
            selector?["nvidia.com/gpu.product"]?.string ?? selector?["cloud.google.com/gke-accelerator"]?.string
        let slices = pod.deviceRequests.compactMap { request -> Int64? in
            if case .mig(let profile) = request.kind { GPUProduct.memoryMiB(migProfile: profile) } else { nil }
        }
        let memory =
            slices.max() ?? pod.deviceRequests.compactMap(\.memoryMiBPerDevice).max()
            ?? product.flatMap { GPUProduct.memoryMiB($0) }
        if let memory { self.values.append((.gpuMemory, Double(memory))) }
    }
}
