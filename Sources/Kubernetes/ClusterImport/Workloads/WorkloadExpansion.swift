import KubernetesAPI
import SchedulingModel

/// The pods that controllers would create now for the workloads of one namespace.
///
/// Existing pods are not added again, and a workload that another one creates (a ReplicaSet of a Deployment, a Job of a
/// JobSet) is counted once. Suspended and finished workloads add no pods. If a controller would append random letters
/// to a name, the pod gets the first free number instead: `chat-0`, `chat-1`.
struct WorkloadExpansion {
    /// A workload with more pods is left out: it is probably a mistake, and the pods would take too much memory.
    static let maximumPodsPerObject = 200_000

    /// Each pod once.
    private(set) var pods: [Pod] = []
    private(set) var findings: [Finding] = []
    /// Whether a workload was left out only because other workloads have used up `podLimit`.
    private(set) var isCut = false

    /// - Parameters:
    ///   - existingPods: The existing pods, including finished ones. Only metadata and phase are used.
    ///   - podLimit: The largest number of pods to add.
    init(of namespace: String, in directory: ObjectDirectory, existingPods: @autoclosure () -> [Pod], podLimit: Int) {
        let objects = directory.declarations(in: namespace)
        let workloads = objects.compactMap(WorkloadObject.init).sorted(by: <)
        guard !workloads.isEmpty else { return }
        var expander = WorkloadExpander(
            namespace: namespace, objects: directory, existing: ExistingPods(existingPods(), of: workloads),
            workloads: workloads,
            claims: Self.claims(objects),
            minimums: Self.minimums(objects), quotas: Self.quotas(objects),
            podLimit: podLimit)
        for workload in workloads { expander.expand(workload) }
        self.pods = expander.pods
        self.findings = expander.findings
        self.isCut = expander.isCut
    }

    private static func quotas(_ objects: [ManifestObject]) -> [ResourceQuota] {
        // Findings about quotas are discarded here, because the importer reports them when it stores the quotas.
        var findings: [Finding] = []
        return objects.filter { ObjectKind.of($0) == .resourceQuota }
            .compactMap { $0.read(ResourceQuota.self, into: &findings) }
    }

    /// The `minReplicas` of each HorizontalPodAutoscaler, by the workload that it scales.
    static func minimums(_ objects: [ManifestObject]) -> [WorkloadID: Int] {
        var minimums: [WorkloadID: Int] = [:]
        for object in objects where ObjectKind.of(object) == .autoscaler {
            let (spec, target) = (object.value["spec"], object.value["spec"]?["scaleTargetRef"])
            guard let kind = target?["kind"]?.string, let name = target?["name"]?.string else { continue }
            let namespace = object.key.namespace.nonEmpty ?? "default"
            minimums[WorkloadID(namespace: namespace, kind: kind, name: name)] =
                spec?["minReplicas"]?.countValue ?? 1
        }
        return minimums
    }

    private static func claims(_ objects: [ManifestObject]) -> Set<PodKey> {
        var claims: Set<PodKey> = []
        for object in objects where object.kind == "PersistentVolumeClaim" {
            let metadata = object.value["metadata"]
            guard let name = metadata?["name"]?.string else { continue }
            claims.insert(PodKey(namespace: metadata?["namespace"]?.string?.nonEmpty ?? "default", name: name))
        }
        return claims
    }
}

extension ObjectMeta {
    /// `default` if the manifest does not name a namespace.
    var planNamespace: String { self.namespace ?? "default" }
}
