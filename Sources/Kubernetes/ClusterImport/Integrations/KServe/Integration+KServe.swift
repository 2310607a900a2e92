import KubernetesAPI
import SchedulingModel

extension Integration {
    /// KServe's services. In a running cluster their Deployments and LeaderWorkerSets are enough, so these kinds are only
    /// read from files.
    static let kServe = Integration(
        kinds: [
            .inferenceService, .servingRuntime, .clusterServingRuntime, .llmInferenceService,
            .llmInferenceServiceConfig,
        ],
        gangs: [
            GangRule(
                .inferenceService, isInferred: true, hasFixedSize: true, serves: { _ in true },
                markers: [.label(KServeKeys.generation)], claim: { $1.multiNodeServiceClaim },
                declaration: { $0.multiNodeService($1) })
        ],
        members: MemberRule(
            .fallback,
            rank: { pod in
                guard let name = pod.multiNodeServiceClaim?.identity.name else { return nil }
                return RankHint(role: pod.metadata.labels["app"] == "isvc.\(name)-predictor-worker" ? 1 : 0, index: 0)
            }))
}

extension ObjectKind {
    static let inferenceService = ObjectKind(
        "InferenceService.serving.kserve.io", plural: "inferenceservices", isWatched: false,
        workload: WorkloadRule(podOwners: { [$0[KServeKeys.service]] }) { $0.expandInferenceService($1) })
    static let servingRuntime = ObjectKind(
        "ServingRuntime.serving.kserve.io", plural: "servingruntimes", isWatched: false)
    static let clusterServingRuntime = ObjectKind(
        "ClusterServingRuntime.serving.kserve.io", plural: "clusterservingruntimes", isClusterWide: true,
        isWatched: false)
    static let llmInferenceService = ObjectKind(
        "LLMInferenceService.serving.kserve.io", plural: "llminferenceservices", isWatched: false,
        workload: WorkloadRule(podOwners: { $0[KServeKeys.llmPart] == KServeKeys.llm ? [$0[KServeKeys.llmName]] : [] })
        {
            $0.expandLLMInferenceService($1)
        })
    static let llmInferenceServiceConfig = ObjectKind(
        "LLMInferenceServiceConfig.serving.kserve.io", plural: "llminferenceserviceconfigs", isWatched: false)
}

enum KServeKeys {
    static let service = "serving.kserve.io/inferenceservice"
    /// Only on the head and the workers of a multi-node predictor.
    static let generation = "isvc.generation"
    static let stop = "serving.kserve.io/stop"
    static let executor = "multinode/executor-backend"
    static let llmName = "app.kubernetes.io/name"
    static let llmPart = "app.kubernetes.io/part-of"
    static let llm = "llminferenceservice"
}

extension Pod {
    /// The head and the workers of one generation of a service are a gang.
    fileprivate var multiNodeServiceClaim: GangClaim? {
        guard let generation = self.metadata.labels[KServeKeys.generation],
            let name = self.metadata.labels[KServeKeys.service]?.nonEmpty
        else { return nil }
        return GangClaim(identity: self.identity(.inferenceService, name, generation))
    }
}

extension GangConventions {
    /// The replicas of the head's and the workers' Deployment, if both are known and of the gang's generation.
    fileprivate func multiNodeService(_ group: GangGroup) -> GangDeclaration {
        let counts = ["predictor", "predictor-worker"].compactMap { role -> Int? in
            let entry = self.catalog.objects.entry(.deployment, group.key.namespace, "\(group.key.name)-\(role)")
            let spec = entry?.object.value["spec"]
            let generation = spec?[path: ["template", "metadata", "labels", KServeKeys.generation]]?.string
            return generation == group.identity.discriminator ? spec?["replicas"]?.countValue ?? 1 : nil
        }
        let size = counts.count == 2 ? max(1, counts[0] + counts[1]) : nil
        return GangDeclaration(minMember: size, desiredMembers: size)
    }
}

extension WorkloadExpander {
    /// Whether KServe would create the service's pods now. Reports a manifest that is stopped.
    mutating func startsService(_ workload: WorkloadObject) -> Bool {
        guard workload.object.value["metadata"]?["annotations"]?[KServeKeys.stop]?.string != "true" else {
            if workload.object.uid.isEmpty, !self.hasPods(workload) {
                self.report(
                    .error, workload, field: "metadata.annotations", found: "\(KServeKeys.stop): true",
                    expected: "a service that is not stopped; no pods are planned for it")
            }
            return false
        }
        return self.workloads.children(of: workload.id).isEmpty && !self.hasPods(workload)
    }

    /// Reports an object that a service takes its defaults from, and that is not in the input. That is an error if the
    /// service's GPUs can only be there.
    mutating func reportMissing(_ object: String, field: String, of workload: WorkloadObject, mayHoldGPUs: Bool) {
        let isLoss = mayHoldGPUs && !UnplannedWorkloads.requestsAccelerator(workload.object.value)
        self.report(
            isLoss ? .error : .warning, workload, field: field, found: "no \(object) in the input",
            expected: "that object too; without it, only the service's own requests count")
    }
}
