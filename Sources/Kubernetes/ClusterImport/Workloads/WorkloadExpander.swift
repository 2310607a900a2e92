import KubernetesAPI
import SchedulingModel

/// Collects the pods that the workloads of one namespace still lack.
struct WorkloadExpander {
    let existing: ExistingPods
    /// All workload objects of the input.
    let present: Set<WorkloadID>
    /// The workload objects of the input, by the controller that they name.
    let children: [WorkloadID: [WorkloadID]]
    /// Volume claims of the input. A StatefulSet's pods use existing claims and create missing ones.
    let claims: Set<PodKey>
    /// The `minReplicas` of each HorizontalPodAutoscaler, by the workload that it scales.
    let minimums: [WorkloadID: Int]
    /// The maximum number of pods to add for all workloads of this namespace.
    private let podLimit: Int
    private let security: PodSecurity?
    private var quota: ObjectQuota
    private(set) var pods: [Pod] = []
    /// Whether a workload was left out only because other workloads have used up `podLimit`.
    private(set) var isCut = false
    var findings: [Finding] = []
    private var taken: Set<PodKey>

    init(
        existing: ExistingPods, workloads: [WorkloadObject], claims: Set<PodKey>, minimums: [WorkloadID: Int],
        security: PodSecurity?, quotas: [ResourceQuota], podLimit: Int
    ) {
        self.security = security
        self.quota = ObjectQuota(quotas)
        self.minimums = minimums
        self.existing = existing
        self.podLimit = podLimit
        self.claims = claims
        self.taken = existing.keys
        self.present = Set(workloads.map(\.id))
        var children: [WorkloadID: [WorkloadID]] = [:]
        for workload in workloads {
            if let controller = workload.controller { children[controller, default: []].append(workload.id) }
        }
        self.children = children
    }

    mutating func expand(_ workload: WorkloadObject) {
        guard !workload.object.isBeingDeleted, workload.object.foreignManager == nil else { return }
        let first = self.pods.count
        self.makePods(of: workload)
        guard first < self.pods.count else { return }
        let refusal =
            workload.object.refusal ?? self.security?.refusal(of: workload.object) ?? workload.object.replicaFailure
            ?? self.quota.admit(workload)
        for index in first..<self.pods.count {
            self.pods[index].refusal = refusal ?? self.quota.admit(claimsOf: self.pods[index])
        }
    }

    private mutating func makePods(of workload: WorkloadObject) {
        switch workload.kind {
        case .job: self.expandJob(workload)
        case .jobSet: self.expandJobSet(workload)
        case .replicaSet: self.expandReplicaSet(workload)
        case .deployment: self.expandDeployment(workload)
        case .statefulSet: self.expandStatefulSet(workload)
        case .leaderWorkerSet: self.expandLeaderWorkerSet(workload)
        case .trainingJob: self.expandTrainingJob(workload)
        case .trainJob: self.reportUnlessResolved(trainJob: workload)
        case .rayCluster: self.expandRayCluster(workload)
        case .rayClusterOwner: self.expandRayClusterOwner(workload)
        case .volcanoJob: self.expandVolcanoJob(workload)
        }
    }

    /// Whether the controller of this workload is in the input and creates the pods itself.
    func isMade(_ workload: WorkloadObject, byA kind: String) -> Bool {
        workload.controller.map { $0.kind == kind && self.present.contains($0) } ?? false
    }

    // MARK: Adding pods

    /// Whether `count` more pods are within the limits. Adds a finding if not.
    mutating func admits(_ count: Int, of workload: WorkloadObject, field: String) -> Bool {
        let limit = WorkloadExpansion.maximumPodsPerObject
        let left = self.podLimit - self.pods.count
        guard count > min(limit, left) else { return true }
        if count <= limit { self.isCut = true }
        let expected =
            count > limit
            ? "at most \(limit) pods of one object" : "at most \(left), because other objects use up the limit"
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
        guard !self.existing.keys.contains(PodKey(namespace: namespace, name: pod.metadata.name)) else { return }
        var pod = pod
        if self.taken.contains(PodKey(namespace: namespace, name: pod.metadata.name)) {
            var next = 0
            pod.metadata.name = self.freeName(pod.metadata.name, in: namespace, next: &next)
        }
        self.taken.insert(PodKey(namespace: namespace, name: pod.metadata.name))
        self.pods.append(pod)
    }

    /// The first unused name `<prefix>-<n>` with `n` at least `next`. Sets `next` to `n + 1`.
    func freeName(_ prefix: String, in namespace: String, next: inout Int) -> String {
        while true {
            let name = "\(prefix)-\(next)"
            next += 1
            if !self.taken.contains(PodKey(namespace: namespace, name: name)) { return name }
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
