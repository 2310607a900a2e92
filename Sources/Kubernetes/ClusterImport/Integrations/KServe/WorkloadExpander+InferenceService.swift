import KubernetesAPI
import SchedulingModel

extension WorkloadExpander {
    /// Adds the pods of the predictor, transformer and explainer. A component that may scale to zero starts with one pod.
    mutating func expandInferenceService(_ workload: WorkloadObject) {
        guard self.startsService(workload),
            let service = workload.object.read(InferenceService.self, into: &self.findings)
        else { return }
        for component in service.components {
            let runtime = component.model.flatMap { self.runtime(for: $0, of: workload) }
            var deployments = [
                (name: component.name, replicas: max(1, component.minReplicas), pod: component.podSpec(runtime?.spec))
            ]
            var labels: JSONTree = [KServeKeys.service: .string(workload.name), "component": .string(component.name)]
            if let workers = component.spec["workerSpec"] {
                let backend = (runtime?.metadata.annotations ?? [:])
                    .merging(service.metadata.annotations) { own, _ in own }[KServeKeys.executor]
                let layout = MultiNodeLayout(
                    head: deployments[0].pod, workers: workers, defaults: runtime?.spec["workerSpec"],
                    usesProcesses: backend == "mp")
                deployments[0].pod = layout.head
                deployments.append(("\(component.name)-worker", layout.workerCount, layout.worker))
                labels[KServeKeys.generation] = "1"
            }
            for (role, replicas, pod) in deployments {
                let name = "\(workload.name)-\(role)"
                var metadata = service.podMetadata.mergedByName(component.spec).mergedByName(["labels": labels])
                metadata[path: ["labels", "app"]] = .string("isvc.\(name)")
                let template: JSONTree = [
                    "metadata": ["labels": metadata["labels"] ?? [:], "annotations": metadata["annotations"] ?? [:]],
                    "spec": pod,
                ]
                self.expand(
                    .deployment, version: "v1", named: name,
                    spec: ["replicas": JSONTree(count: replicas), "template": template], createdBy: workload)
            }
        }
    }

    /// The runtime that the model names, or else the one that KServe selects for its format: one of the namespace before
    /// one of the cluster, then the highest priority.
    private mutating func runtime(for model: InferenceService.Model, of workload: WorkloadObject) -> TemplateObject? {
        let own: [TemplateObject] = self.objects.all(.servingRuntime)
        let levels = [
            own.filter { $0.metadata.planNamespace == workload.namespace }, self.objects.all(.clusterServingRuntime),
        ]
        for runtimes in levels {
            if let name = model.runtime {
                if let named = runtimes.first(where: { $0.metadata.name == name }) { return named }
            } else if let best = runtimes.compactMap(model.rated).max(by: { $0.priority < $1.priority }) {
                return best.runtime
            }
        }
        self.reportMissing(
            model.runtime.map { "ServingRuntime \($0)" } ?? "ServingRuntime for the format \(model.format)",
            field: "spec.predictor.model", of: workload, mayHoldGPUs: model.runtime != nil)
        return nil
    }
}

/// `serving.kserve.io/v1beta1` `InferenceService`.
private struct InferenceService: ObjectReadable {
    /// A model that a runtime serves.
    struct Model {
        let format: String
        let runtime: String?
        let isMultiNode: Bool

        /// Nil unless KServe may select the runtime for this model.
        func rated(_ runtime: TemplateObject) -> (runtime: TemplateObject, priority: Int64)? {
            let spec = runtime.spec
            guard spec["disabled"] != .boolean(true), spec["multiModel"] != .boolean(true),
                (spec["workerSpec"] != nil) == self.isMultiNode,
                let format = spec["supportedModelFormats"]?.elements.first(where: {
                    $0["name"]?.string == self.format && $0["autoSelect"] == .boolean(true)
                })
            else { return nil }
            return (runtime, format["priority"]?.integer ?? 0)
        }
    }

    /// A component has the fields of a pod spec, and may describe its main container by a model or a framework.
    struct Component {
        let name: String
        let minReplicas: Int
        let spec: JSONTree

        private static let containerFields = [
            "model", "sklearn", "xgboost", "tensorflow", "pytorch", "triton", "onnx", "huggingface", "pmml", "lightgbm",
            "paddle", "art", "alibi",
        ]

        private var mainField: String? { Self.containerFields.first { self.spec[$0] != nil } }

        var model: Model? {
            guard self.name == "predictor", let field = self.mainField, let model = self.spec[field] else { return nil }
            return Model(
                format: model[path: ["modelFormat", "name"]]?.string ?? field, runtime: model["runtime"]?.string,
                isMultiNode: self.spec["workerSpec"] != nil)
        }

        func podSpec(_ runtime: JSONTree?) -> JSONTree {
            var pod = runtime ?? [:]
            if var container = self.mainField.flatMap({ self.spec[$0] }) {
                container["name"] = "kserve-container"
                pod.mergeByName(["containers": [container]])
                if let uri = container["storageUri"]?.string, uri.hasPrefix("pvc://") {
                    let claim = JSONTree.string(String(uri.dropFirst("pvc://".count).prefix { $0 != "/" }))
                    pod.mergeByName([
                        "volumes": [["name": "kserve-pvc-source", "persistentVolumeClaim": ["claimName": claim]]]
                    ])
                }
            }
            var own = self.spec
            // KServe names a first container that has no name. Without the name it would replace the others.
            if var containers = own["containers"]?.elements, !containers.isEmpty, containers[0]["name"] == nil {
                containers[0]["name"] = "kserve-container"
                own["containers"] = .array(containers)
            }
            return pod.mergedByName(own)
        }
    }

    let metadata: ObjectMeta
    let components: [Component]
    /// The service's labels and annotations, which KServe copies to its pods.
    let podMetadata: JSONTree

    init?(reading fields: ObjectReader) {
        let errorsBefore = fields.errorCount
        guard let metadata = fields.namedMetadata(), let spec = fields.requiredObject("spec"),
            spec.requiredObject("predictor") != nil
        else { return nil }
        self.metadata = metadata
        self.podMetadata = fields.object("metadata").map { JSONTree($0.value) } ?? [:]
        self.components = ["predictor", "transformer", "explainer"].compactMap { name in
            spec.object(name).map { component in
                for size in ["pipelineParallelSize", "tensorParallelSize"] {
                    _ = component.object("workerSpec")?.count(size)
                }
                return Component(
                    name: name, minReplicas: component.count("minReplicas") ?? 1, spec: JSONTree(component.value))
            }
        }
        guard fields.errorCount == errorsBefore else { return nil }
    }
}

/// How KServe divides the GPUs of a multi-node predictor between its head and its workers.
private struct MultiNodeLayout {
    private(set) var head: JSONTree
    private(set) var worker: JSONTree
    let workerCount: Int

    /// - Parameters:
    ///   - defaults: The runtime's `workerSpec`.
    ///   - usesProcesses: Whether each pipeline stage is one pod. Otherwise Ray spreads all GPUs over pods of the requested
    ///     sizes.
    init(head: JSONTree, workers: JSONTree, defaults: JSONTree?, usesProcesses: Bool) {
        self.head = head
        self.worker = (defaults ?? [:]).mergedByName(workers)
        // The service's first container overrides the runtime's, whatever its name.
        let containers = [defaults, workers].map { $0?["containers"]?.elements.first }
        self.worker["containers"] = [(containers[0] ?? ["name": "worker-container"]).mergedByName(containers[1])]
        let stages = max(1, self.worker["pipelineParallelSize"]?.countValue ?? 1)
        let width = max(1, self.worker["tensorParallelSize"]?.countValue ?? 1)
        let total = stages * width
        var (headGPUs, workerGPUs) = (Self.gpus(of: head)?.count ?? 0, Self.gpus(of: self.worker)?.count ?? 0)
        if usesProcesses {
            (self.workerCount, headGPUs, workerGPUs) = (stages - 1, width, width)
        } else if workerGPUs > 0 {
            self.workerCount = headGPUs >= total ? 0 : (total - 1) / workerGPUs
            if headGPUs == 0 || self.workerCount == 0 { headGPUs = total - self.workerCount * workerGPUs }
        } else {
            (headGPUs, workerGPUs) = (max(1, headGPUs), 1)
            self.workerCount = max(0, total - headGPUs)
        }
        Self.setGPUs(headGPUs, of: &self.head)
        Self.setGPUs(workerGPUs, of: &self.worker)
    }

    /// The accelerators of the pod's first container.
    private static func gpus(of pod: JSONTree) -> (resource: String, count: Int)? {
        let resources = pod["containers"]?.elements.first?["resources"]
        let amounts = ["requests", "limits"].flatMap { resources?[$0]?.members ?? [] }
        return amounts.first { ResourceName($0.key).isAccelerator }.map { amount in
            (amount.key, amount.value.countValue ?? amount.value.string.flatMap(Int.init(index:)) ?? 0)
        }
    }

    private static func setGPUs(_ count: Int, of pod: inout JSONTree) {
        let resource = self.gpus(of: pod)?.resource ?? ResourceName.nvidiaGPU.rawValue
        var containers = pod["containers"]?.elements ?? []
        if containers.isEmpty { containers = [["name": "kserve-container"]] }
        for part in ["requests", "limits"] {
            containers[0][path: ["resources", part, resource]] = JSONTree(count: count)
        }
        pod["containers"] = .array(containers)
    }
}
