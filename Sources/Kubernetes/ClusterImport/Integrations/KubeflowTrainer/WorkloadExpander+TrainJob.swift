import KubernetesAPI

extension WorkloadExpander {
    /// Adds the pods of the JobSet that Kubeflow Trainer builds from the TrainJob and its runtime, unless that JobSet is
    /// in the input.
    mutating func expandTrainJob(_ workload: WorkloadObject) {
        let jobSet = WorkloadID(namespace: workload.namespace, kind: "JobSet", name: workload.name)
        guard !self.workloads.contains(jobSet), !workload.object.isSuspended,
            let job = workload.object.read(TrainJob.self, into: &self.findings), !job.isFinished
        else { return }
        let kind: ObjectKind = job.runtimeKind == "TrainingRuntime" ? .trainingRuntime : .clusterTrainingRuntime
        let namespace = kind.isClusterWide ? "" : workload.namespace
        guard let runtime: TemplateObject = self.objects.read(kind, namespace, job.runtimeName) else {
            return self.report(
                .error, workload, field: "spec.runtimeRef", found: "a TrainJob without its runtime or its JobSet",
                expected: "the \(kind.name) \(job.runtimeName) in the input (kubectl get \(kind.plural) -o yaml)")
        }
        self.expand(
            .jobSet, version: "v1alpha2", named: workload.name, spec: job.jobSetSpec(runtime.spec),
            createdBy: workload)
    }
}

/// `trainer.kubeflow.org/v1alpha1` `TrainJob`.
private struct TrainJob: ObjectReadable {
    let runtimeName: String
    let runtimeKind: String?
    let nodeCount: Int?
    let isFinished: Bool
    private let spec: JSONTree

    init?(reading fields: ObjectReader) {
        let errorsBefore = fields.errorCount
        guard let spec = fields.requiredObject("spec") else { return nil }
        let runtime = spec.requiredObject("runtimeRef")
        self.nodeCount = spec.object("trainer")?.count("numNodes")
        guard let name = runtime?.requiredString("name"), fields.errorCount == errorsBefore else { return nil }
        self.runtimeName = name
        self.runtimeKind = runtime?.string("kind")
        self.isFinished = fields.hasTrueCondition(["Complete", "Failed"])
        self.spec = JSONTree(spec.value)
    }

    private static let podTemplate = ["template", "spec", "template"]

    func jobSetSpec(_ runtime: JSONTree) -> JSONTree {
        var template = runtime["template"] ?? [:]
        for patch in self.spec["runtimePatches"]?.elements ?? [] {
            template.mergeByName(patch[path: ["trainingRuntimeSpec", "template"]])
        }
        var spec = template["spec"] ?? [:]
        let jobs = spec["replicatedJobs"]?.elements ?? []
        spec["replicatedJobs"] = .array(jobs.map { self.sized(self.overridden($0), runtime["mlPolicy"]) })
        return spec
    }

    /// Applies the overrides of releases before `runtimePatches`.
    private func overridden(_ job: JSONTree) -> JSONTree {
        var template = job[path: Self.podTemplate] ?? [:]
        for (field, isTemplate) in [("podSpecOverrides", false), ("podTemplateOverrides", true)] {
            for override in self.spec[field]?.elements ?? []
            where override["targetJobs"]?.elements.contains(where: { $0["name"] == job["name"] }) ?? false {
                template.mergeByName(isTemplate ? override : ["spec": override])
            }
        }
        var job = job
        job[path: Self.podTemplate] = template
        return job
    }

    /// The job with the TrainJob's number of nodes and their resources, if it trains. With MPI, the job that is labelled
    /// as the trainer is the launcher, and the job `node` has the nodes.
    private func sized(_ job: JSONTree, _ policy: JSONTree?) -> JSONTree {
        let step = job[path: ["template", "metadata", "labels", "trainer.kubeflow.org/trainjob-ancestor-step"]]
        var count = self.nodeCount ?? policy?["numNodes"]?.countValue ?? 1
        var job = job
        if let mpi = policy?["mpi"] {
            let launcherIsNode = mpi["runLauncherAsNode"] == .boolean(true)
            guard job["name"] == "node" || step == "trainer" && launcherIsNode else { return job }
            if launcherIsNode {
                count = job["name"] == "node" ? max(count - 1, 1) : 1
            }
        } else if step != "trainer" {
            return job
        }
        // From Trainer 2.4, the nodes are divided among the replicas. Only earlier releases accept a remainder.
        if let replicas = job["replicas"]?.countValue, replicas > 0, count.isMultiple(of: replicas) {
            count /= replicas
        }
        for field in ["parallelism", "completions"] { job[path: ["template", "spec", field]] = JSONTree(count: count) }
        guard let resources = self.spec[path: ["trainer", "resourcesPerNode"]] else { return job }
        let containers = Self.podTemplate + ["spec", "containers"]
        job[path: containers] = (job[path: containers] ?? []).mergedByName([["name": "node", "resources": resources]])
        return job
    }
}
