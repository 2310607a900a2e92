import KubernetesAPI

extension WorkloadExpander {
    /// Adds the pods for decoding, for prefill and of the router's scheduler. A role with a `worker` template is a
    /// LeaderWorkerSet, any other a Deployment.
    mutating func expandLLMInferenceService(_ workload: WorkloadObject) {
        guard self.startsService(workload),
            let service = workload.object.read(TemplateObject.self, into: &self.findings)
        else { return }
        var spec: JSONTree = [:]
        for name in service.spec["baseRefs"]?.elements.compactMap({ $0["name"]?.string }) ?? [] {
            let config = self.config(named: name, in: workload.namespace)
            if config == nil {
                self.reportMissing(
                    "LLMInferenceServiceConfig \(name)", field: "spec.baseRefs", of: workload, mayHoldGPUs: true)
            }
            spec.mergeByName(config?.spec)
        }
        spec.mergeByName(service.spec)
        self.expand(role: spec, suffix: "", of: workload)
        if let prefill = spec["prefill"] { self.expand(role: prefill, suffix: "-prefill", of: workload) }
        if let scheduler = spec[path: ["router", "scheduler"]], scheduler["template"] != nil {
            self.expand(role: scheduler, suffix: "-router-scheduler", of: workload)
        }
    }

    /// KServe looks in the service's namespace, then in its own, whose name depends on the installation.
    private func config(named name: String, in namespace: String) -> TemplateObject? {
        let all: [TemplateObject] = self.objects.all(.llmInferenceServiceConfig)
        let named = all.filter { $0.metadata.name == name }
        return named.first { $0.metadata.planNamespace == namespace } ?? named.first
    }

    private mutating func expand(role: JSONTree, suffix: String, of workload: WorkloadObject) {
        func template(_ pod: JSONTree?) -> JSONTree {
            let labels: JSONTree = [
                KServeKeys.llmName: .string(workload.name), KServeKeys.llmPart: .string(KServeKeys.llm),
            ]
            return ["metadata": ["labels": labels], "spec": pod ?? ["containers": [["name": "main"]]]]
        }
        // An invalid number is passed on, so that the created workload reports it.
        let replicas = role["replicas"] ?? role[path: ["scaling", "minReplicas"]] ?? 1
        guard replicas != 0 else {
            return self.report(
                .warning, workload, field: "spec.replicas", found: "0 for \(workload.name)-kserve\(suffix)",
                expected: "more replicas, for which pods are planned")
        }
        guard let worker = role["worker"] else {
            return self.expand(
                .deployment, version: "v1", named: "\(workload.name)-kserve\(suffix)",
                spec: ["replicas": replicas, "template": template(role["template"])], createdBy: workload)
        }
        let parallelism = role["parallelism"]
        let (data, local) = (parallelism?["data"], parallelism?["dataLocal"])
        var size = parallelism?["pipeline"] ?? 1
        if data != nil || local != nil {
            size =
                [data, local].compactMap(\.self).first { $0.countValue == nil }
                ?? JSONTree(count: max(1, (data?.countValue ?? 1) / max(1, local?.countValue ?? 1)))
        }
        var group: JSONTree = ["size": size, "workerTemplate": template(worker)]
        group["leaderTemplate"] = role["template"].map(template)
        self.expand(
            .leaderWorkerSet, version: "v1", named: "\(workload.name)-kserve-mn\(suffix)",
            spec: ["replicas": replicas, "leaderWorkerTemplate": group], createdBy: workload)
    }
}
