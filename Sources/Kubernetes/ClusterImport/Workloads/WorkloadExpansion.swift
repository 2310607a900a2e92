import KubernetesAPI
import SchedulingModel

/// The pods that controllers would create now for the workloads of one namespace.
///
/// Existing pods are not added again, and a workload that another one creates (a ReplicaSet of a Deployment, a Job of a
/// JobSet) is counted once. Suspended and finished workloads add no pods. If a controller would append random letters
/// to a name, the pod gets the first free number instead: `chat-0`, `chat-1`.
///
/// A workload is expanded again only if something has changed that it looked up. But if the workloads that lack pods
/// compete for names, quota or the limit of pods, they are all expanded together, in their order.
final class WorkloadExpansion {
    /// A workload, and what its last expansion looked up.
    final class Entry {
        let key: ObjectKey
        let workload: WorkloadObject
        var dependencies: [Dependency] = []

        init(_ workload: WorkloadObject, at key: ObjectKey) { (self.workload, self.key) = (workload, key) }
    }

    /// A workload with more pods is left out: it is probably a mistake, and a plan with its pods would take minutes.
    static let maximumPodsPerObject = 50_000
    static let maximumPods: Int = 100_000

    private let namespace: String
    private let objects: ObjectDirectory
    private var entries: [ObjectKey: Entry] = [:]
    private var workloads: ExistingWorkloads
    /// Nil until the first expansion.
    private var existing: ExistingPods?
    /// The workloads that the next expansion takes.
    private var stale: Set<ObjectKey> = []
    /// The names of the pods that each workload lacks, and the reverse. A workload that was cut has an empty list.
    private var podNames: [ObjectKey: [String]] = [:]
    private var makers: [String: ObjectKey] = [:]
    private var hadCompetition = false
    /// See `WorkloadExpander.gangFilter`.
    var gangFilter: GangConventions?
    private(set) var findings: [ObjectKey: [Finding]] = [:]
    /// Whether a workload was left out only because other workloads have used up the limit of pods.
    private(set) var isCut = false
    /// How many workloads all expansions so far have taken.
    private(set) var expandedCount = 0

    init(of namespace: String, in objects: ObjectDirectory) {
        self.namespace = namespace
        self.objects = objects
        self.workloads = ExistingWorkloads(objects)
    }

    var isEmpty: Bool { self.entries.isEmpty }

    var podCount: Int { self.makers.count }

    // MARK: Changes

    /// - Returns: The dependencies that have changed.
    func put(_ workload: WorkloadObject?, at key: ObjectKey, _ tracker: inout DependencyTracker<Entry>) -> [Dependency]
    {
        let old = self.entries[key]
        if let old { tracker.record([], of: old, before: old.dependencies) }
        (self.entries[key], self.findings[key]) = (workload.map { Entry($0, at: key) }, nil)
        self.stale.insert(key)
        if workload?.rule.podOwners != nil, self.existing?.knowsOwners == false { self.existing = nil }
        return self.workloads.replace(old?.workload, by: workload)
    }

    /// - Returns: The dependencies that have changed.
    func replace(_ old: Pod?, by new: Pod?, at key: PodKey) -> [Dependency] {
        if let maker = self.makers[key.name] { self.stale.insert(maker) }
        return self.existing?.replace(old, by: new, at: key) ?? []
    }

    func markStale(_ key: ObjectKey) { self.stale.insert(key) }

    /// Makes the next expansion take all workloads that lack pods.
    func noteCompetition() { self.hadCompetition = true }

    func markAllStale() { self.stale.formUnion(self.entries.keys) }

    // MARK: Expanding

    /// - Parameters:
    ///   - all: The existing pods, including finished ones. Read only for the first expansion.
    ///   - pod: Finds an existing pod. It is kept for later expansions.
    ///   - podLimit: The largest number of pods to add.
    /// - Returns: The pods that the stale workloads lack, and the names of those that they no longer lack.
    func expand(
        besides all: () -> [Pod], pod: @escaping (String) -> Pod?, podLimit: Int,
        _ tracker: inout DependencyTracker<Entry>
    ) -> (pods: [Pod], dropped: [String]) {
        if self.existing == nil {
            let knowsOwners = self.entries.values.contains { $0.workload.rule.podOwners != nil }
            self.existing = ExistingPods(all(), knowsOwners: knowsOwners, self.objects, pod: pod)
            self.markAllStale()
        }
        let (stale, quotas) = (exchange(&self.stale, with: []), self.quotas)
        var before = self.release(stale)
        var made: [Pod] = []
        if !self.hadCompetition, quotas.isEmpty {
            made = self.expand(stale, quotas: [], podLimit: podLimit - self.podCount, &tracker)
        }
        if self.hadCompetition || !quotas.isEmpty {
            let all = stale.union(self.podNames.keys)
            before += self.release(all)
            made = self.expand(all, quotas: quotas, podLimit: podLimit, &tracker)
        }
        return (made, before.filter { self.makers[$0] == nil })
    }

    /// Forgets the pods of these workloads, and returns their names.
    private func release(_ keys: Set<ObjectKey>) -> [String] {
        let names = keys.flatMap { self.podNames.removeValue(forKey: $0) ?? [] }
        for name in names { self.makers[name] = nil }
        return names
    }

    private func expand(
        _ keys: Set<ObjectKey>, quotas: [ResourceQuota], podLimit: Int, _ tracker: inout DependencyTracker<Entry>
    ) -> [Pod] {
        (self.isCut, self.hadCompetition) = (false, false)
        guard let existing else { return [] }
        var expander = WorkloadExpander(
            objects: self.objects, existing: existing, workloads: self.workloads,
            minimums: Self.minimums(self.objects.declarations(of: .autoscaler, in: self.namespace)), quotas: quotas,
            podLimit: podLimit)
        expander.gangFilter = self.gangFilter
        for entry in keys.compactMap({ self.entries[$0] }).sorted(by: { $0.workload < $1.workload }) {
            let first = expander.pods.count
            let dependencies = self.objects.recordingDependencies { expander.expand(entry.workload) }.dependencies
            tracker.record(dependencies, of: entry, before: entry.dependencies)
            entry.dependencies = dependencies
            self.findings[entry.key] = expander.findings.isEmpty ? nil : exchange(&expander.findings, with: [])
            let names = expander.pods[first...].map(\.metadata.name)
            if !names.isEmpty || expander.isCut { self.podNames[entry.key] = names }
            for name in names where self.makers.updateValue(entry.key, forKey: name) != nil {
                self.hadCompetition = true
            }
            self.expandedCount += 1
        }
        self.isCut = expander.isCut
        if expander.isCut || expander.hasSharedNames || !quotas.isEmpty { self.hadCompetition = true }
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
            besides: { existing }, pod: { byName[$0] }, podLimit: self.maximumPodsPerObject, &tracker
        ).pods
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
        // The importer has reported these.
        var findings: [Finding] = []
        for object in objects where ObjectKind.of(object) == .autoscaler {
            let target: JSONValue? = object.value["spec"]?["scaleTargetRef"]
            guard let kind = target?["kind"]?.string, let name = target?["name"]?.string else { continue }
            let namespace = object.key.namespace.nonEmpty ?? "default"
            minimums[WorkloadID(namespace: namespace, kind: kind, name: name)] =
                object.read(Autoscaler.self, into: &findings)?.minReplicas
        }
        return minimums
    }
}

extension ObjectMeta {
    /// `default` if the manifest does not name a namespace.
    var planNamespace: String { self.namespace ?? "default" }
}
