import KubernetesAPI
import SchedulingModel

/// Collects the pods that the workloads of one namespace still lack.
struct WorkloadExpander {
    let existing: ExistingPods
    let workloads: ExistingWorkloads
    /// For objects that workloads refer to. A workload is expanded again if an object that it looked up changes.
    let objects: ObjectDirectory
    /// The `minReplicas` of each HorizontalPodAutoscaler, by the workload that it scales.
    let minimums: [WorkloadID: Int]
    /// If set, a workload may leave out pods that are in no gang by these conventions.
    var gangFilter: GangConventions?
    /// The maximum number of pods to add for all workloads of this namespace.
    private let podLimit: Int
    private var quota: ObjectQuota
    private(set) var pods: [Pod] = []
    /// Whether a workload was left out only because other workloads have used up `podLimit`.
    private(set) var isCut = false
    var findings: [Finding] = []
    /// Whether a workload wanted a name that another one had taken.
    private(set) var hasSharedNames = false
    /// The position of each added pod in `pods`.
    private var taken: [PodKey: Int] = [:]
    /// The position of the present workload's first pod.
    private var first = 0

    init(
        objects: ObjectDirectory, existing: ExistingPods, workloads: ExistingWorkloads, minimums: [WorkloadID: Int],
        quotas: [ResourceQuota], podLimit: Int
    ) {
        self.objects = objects
        self.quota = ObjectQuota(quotas)
        self.minimums = minimums
        self.existing = existing
        self.workloads = workloads
        self.podLimit = podLimit
    }

    mutating func expand(_ workload: WorkloadObject) {
        guard !workload.object.isBeingDeleted, workload.object.foreignManager == nil,
            !self.isPlannedByController(workload)
        else { return }
        let first = self.pods.count
        self.first = first
        workload.rule.expand(&self, workload)
        guard first < self.pods.count else { return }
        self.reportUnusedAccelerators(of: workload, self.pods[first...])
        for amend in Integration.podAmendments { amend(&self.pods[first...], workload, self.existing) }
        if let mark = workload.object.queueMark {
            for index in first..<self.pods.count {
                self.pods[index].setAnnotations([QueuedJobs.mark: "\(mark) \(index - first)"])
            }
        }
        let security = PodSecurity(self.objects.read(.namespace, "", workload.namespace))
        let refusal =
            workload.object.refusal ?? security?.refusal(of: workload.object) ?? workload.object.replicaFailure
            ?? self.quota.admit(workload)
        for index in first..<self.pods.count {
            self.pods[index].refusal = refusal ?? self.quota.admit(claimsOf: self.pods[index])
        }
    }

    /// Warns of a new workload that requests accelerators for none of the pods that it starts with.
    private mutating func reportUnusedAccelerators(of workload: WorkloadObject, _ pods: ArraySlice<Pod>) {
        guard workload.object.uid.isEmpty, !pods.contains(where: { $0.requestsAccelerator || $0.hasErrors }),
            self.existing.pods(madeBy: workload.id).isEmpty, self.existing.pods(labelledFor: workload.id).isEmpty,
            UnplannedWorkloads.hasAcceleratorResources(workload.object.value)
        else { return }
        self.report(
            .warning, workload, field: "spec", found: "a GPU request that none of its pods has",
            expected: "the request in a container of a role with replicas; only the first pods are planned")
    }

    /// Whether the controller of this workload is in the input, and its rule plans this workload's pods.
    private func isPlannedByController(_ workload: WorkloadObject) -> Bool {
        // The workers' StatefulSet belongs to a leader pod.
        let set: WorkloadID? = workload.object.label(LeaderWorkerSetKeys.name).map {
            WorkloadID(namespace: workload.namespace, kind: ObjectKind.leaderWorkerSet.name, name: $0)
        }
        guard let controller = workload.controller?.kind == "Pod" ? set : workload.controller,
            self.workloads.contains(controller)
        else { return false }
        let kinds = WorkloadObject.kindsByName[controller.kind] ?? []
        return kinds.contains { $0.workload?.plansPodsOf.contains(workload.kind) ?? false }
    }

    // MARK: Adding pods

    /// Whether pods like this one are wanted. Ask before reading a workload's pods, so that it does not depend on them.
    func wants(podsLike sample: @autoclosure () -> Pod) -> Bool {
        self.gangFilter.map { $0.claim(of: sample()) != nil } ?? true
    }

    /// Whether `count` more pods are within the limits. Adds a finding if not.
    mutating func admits(_ count: Int, of workload: WorkloadObject, field: String) -> Bool {
        let limit = WorkloadExpansion.maximumPodsPerObject
        let left = self.podLimit - self.pods.count
        guard count > min(limit, left) else { return true }
        if count <= limit { self.isCut = true }
        let expected =
            count > limit
            ? "at most \(limit) pods of one object"
            : "at most \(left), because other objects use up the limit of \(WorkloadExpansion.maximumPods) in all"
        self.findings.append(
            Finding(
                .error, origin: workload.object.origin, object: workload.object.title, field: field,
                found: "\(count) pods", expected: expected))
        return false
    }

    /// Adds a pod, unless the input already has one with this name.
    ///
    /// If two added pods have the same name, the second gets a number appended. In a cluster this does not happen,
    /// because most controllers append random letters.
    mutating func add(_ pod: Pod) {
        let namespace = pod.metadata.planNamespace
        guard !self.existing.contains(PodKey(namespace: namespace, name: pod.metadata.name)) else { return }
        var pod = pod
        if self.isTaken(PodKey(namespace: namespace, name: pod.metadata.name)) {
            var next = 0
            pod.metadata.name = self.freeName(pod.metadata.name, in: namespace, next: &next)
        }
        self.taken[PodKey(namespace: namespace, name: pod.metadata.name)] = self.pods.count
        self.pods.append(pod)
    }

    private mutating func isTaken(_ key: PodKey) -> Bool {
        guard let position = self.taken[key] else { return false }
        if position < self.first { self.hasSharedNames = true }
        return true
    }

    /// The first unused name `<prefix>-<n>` with `n` at least `next`. Sets `next` to `n + 1`.
    mutating func freeName(_ prefix: String, in namespace: String, next: inout Int) -> String {
        while true {
            let name = "\(prefix)-\(next)"
            next += 1
            let key = PodKey(namespace: namespace, name: name)
            if !self.isTaken(key), !self.existing.contains(key) { return name }
        }
    }
}

extension PodTemplateSpec {
    /// A pod with the fields that every kind of controller sets.
    func pod(named name: String, ownedBy owner: OwnerReference, of workload: ObjectMeta) -> Pod {
        var metadata = ObjectMeta(name: name, namespace: workload.namespace)
        metadata.labels = self.metadata.labels
        metadata.annotations = self.metadata.annotations
        metadata.creationSeconds = workload.creationSeconds
        metadata.ownerReferences = [owner]
        var pod = Pod(metadata: metadata, spec: self.spec)
        pod.hasErrors = self.hasErrors
        return pod
    }
}

extension Pod {
    /// Sets labels. They replace those of the template.
    mutating func setLabels(_ labels: [String: String]) {
        self.metadata.labels.merge(labels) { _, ours in ours }
    }

    mutating func setAnnotations(_ annotations: [String: String]) {
        self.metadata.annotations.merge(annotations) { _, ours in ours }
    }

    /// Sets environment variables in every container, as training controllers do.
    mutating func setEnvironment(_ variables: [String: String]) {
        for index in self.spec.containers.indices {
            self.spec.containers[index].environment.merge(variables) { _, ours in ours }
        }
    }
}

extension Int {
    /// Parses an index from a label or annotation; nil unless the text is a whole number from 0 to `Int32.max`.
    init?(index text: String) {
        guard let number = Int32(text), number >= 0 else { return nil }
        self = Int(number)
    }

    /// The product, or the largest number if it overflows.
    func multipliedSaturated(by other: Int) -> Int {
        let (product, overflow) = self.multipliedReportingOverflow(by: other)
        return overflow ? .max : product
    }

    /// The sum, or the largest number if it overflows.
    func addingSaturated(_ other: Int) -> Int {
        let (sum, overflow) = self.addingReportingOverflow(other)
        return overflow ? .max : sum
    }
}
