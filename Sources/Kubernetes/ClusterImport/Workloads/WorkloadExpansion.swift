import KubernetesAPI
import SchedulingModel

/// The pods that controllers would create now for the workloads of one namespace.
///
/// Existing pods are not added again, and a workload that another one creates (a ReplicaSet of a Deployment, a Job of a
/// JobSet) is counted once. Suspended and finished workloads add no pods. If a controller would append random letters
/// to a name, the pod gets the first free number instead: `chat-0`, `chat-1`.
///
/// Only two kinds of workloads are expanded again: those whose dependencies have changed, and those that lack pods. The
/// latter compete for names and quota. A workload that has all its pods affects no other.
final class WorkloadExpansion {
    /// A workload, and what its last expansion looked up.
    final class Entry {
        let key: ObjectKey
        let workload: WorkloadObject
        var dependencies: [Dependency] = []

        init(_ workload: WorkloadObject, at key: ObjectKey) { (self.workload, self.key) = (workload, key) }
    }

    /// A workload with more pods is left out: it is probably a mistake, and the pods would take too much memory.
    static let maximumPodsPerObject = 200_000

    private let namespace: String
    private let objects: ObjectDirectory
    private var entries: [ObjectKey: Entry] = [:]
    private var workloads: ExistingWorkloads
    /// Nil until the first expansion.
    private var existing: ExistingPods?
    /// The workloads that the next expansion takes.
    private var open: Set<ObjectKey> = []
    private(set) var findings: [ObjectKey: [Finding]] = [:]
    /// Whether a workload was left out only because other workloads have used up the limit of pods.
    private(set) var isCut = false
    /// How many workloads all expansions so far have taken.
    private(set) var expandedCount = 0
    /// The pods that the importer has taken from the last expansion.
    var podNames: Set<String> = []

    init(of namespace: String, in objects: ObjectDirectory) {
        self.namespace = namespace
        self.objects = objects
        self.workloads = ExistingWorkloads(objects)
    }

    var isEmpty: Bool { self.entries.isEmpty }

    // MARK: Changes

    /// - Returns: The dependencies that have changed.
    func put(_ workload: WorkloadObject?, at key: ObjectKey, _ tracker: inout DependencyTracker<Entry>) -> [Dependency]
    {
        let old = self.entries[key]
        if let old { tracker.record([], of: old, before: old.dependencies) }
        (self.entries[key], self.findings[key]) = (workload.map { Entry($0, at: key) }, nil)
        self.open.insert(key)
        if workload?.rule.podOwners != nil, self.existing?.knowsOwners == false { self.existing = nil }
        return self.workloads.replace(old?.workload, by: workload)
    }

    /// - Returns: The dependencies that have changed.
    func replace(_ old: Pod?, by new: Pod?, at key: PodKey) -> [Dependency] {
        self.existing?.replace(old, by: new, at: key) ?? []
    }

    func markStale(_ key: ObjectKey) { self.open.insert(key) }

    func markAllStale() { self.open.formUnion(self.entries.keys) }

    // MARK: Expanding

    /// - Parameters:
    ///   - all: The existing pods, including finished ones. Read only for the first expansion.
    ///   - pod: Finds an existing pod. It is kept for later expansions.
    ///   - podLimit: The largest number of pods to add.
    /// - Returns: All pods that the workloads lack, each once.
    func expand(
        besides all: () -> [Pod], pod: @escaping (String) -> Pod?, podLimit: Int,
        _ tracker: inout DependencyTracker<Entry>
    ) -> [Pod] {
        if self.existing == nil {
            let knowsOwners = self.entries.values.contains { $0.workload.rule.podOwners != nil }
            self.existing = ExistingPods(all(), knowsOwners: knowsOwners, self.objects, pod: pod)
            self.markAllStale()
        }
        let entries = exchange(&self.open, with: []).compactMap { self.entries[$0] }.sorted {
            $0.workload < $1.workload
        }
        self.isCut = false
        self.expandedCount += entries.count
        guard let existing, !entries.isEmpty else { return [] }
        var expander = WorkloadExpander(
            objects: self.objects, existing: existing, workloads: self.workloads,
            minimums: Self.minimums(self.objects.declarations(of: .autoscaler, in: self.namespace)),
            quotas: self.quotas, podLimit: podLimit)
        for entry in entries {
            let count = expander.pods.count
            let dependencies = self.objects.recordingDependencies { expander.expand(entry.workload) }.dependencies
            tracker.record(dependencies, of: entry, before: entry.dependencies)
            entry.dependencies = dependencies
            self.findings[entry.key] = expander.findings.isEmpty ? nil : exchange(&expander.findings, with: [])
            if expander.pods.count > count || expander.isCut { self.open.insert(entry.key) }
        }
        self.isCut = expander.isCut
        return expander.pods
    }

    /// The pods that one workload lacks.
    static func pods(of object: ManifestObject, besides existing: [Pod]) -> [Pod] {
        guard let key = ObjectKey(object) else { return [] }
        var tracker = DependencyTracker<Entry>()
        let expansion = WorkloadExpansion(of: key.namespace, in: ObjectDirectory())
        _ = expansion.objects.put(object, key)
        _ = expansion.put(WorkloadObject(object), at: key, &tracker)
        let byName = Dictionary(existing.map { ($0.metadata.name, $0) }) { $1 }
        return expansion.expand(
            besides: { existing }, pod: { byName[$0] }, podLimit: self.maximumPodsPerObject, &tracker)
    }

    private var quotas: [ResourceQuota] {
        // Findings about quotas are discarded here, because the importer reports them when it stores the quotas.
        var findings: [Finding] = []
        return self.objects.declarations(of: .resourceQuota, in: self.namespace).compactMap {
            $0.read(ResourceQuota.self, into: &findings)
        }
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
}

extension ObjectMeta {
    /// `default` if the manifest does not name a namespace.
    var planNamespace: String { self.namespace ?? "default" }
}
