import KubernetesAPI
import SchedulingModel

/// Applies the manifests of running workloads to the other objects of an input, as their controllers would.
///
/// The result is the state after all rollouts. A change whose effect Berth does not know gets a warning.
struct AppliedChanges {
    /// All objects except those that are deleted.
    private(set) var objects: [ManifestObject]
    private(set) var doubts: [InputDoubt] = []
    /// The workloads that had pods before the change.
    private(set) var running: Set<WorkloadID> = []
    private(set) var rollouts: [(change: WorkloadChange, effect: ChangeEffect)] = []

    /// - Parameter declared: The workloads that have a manifest, each with its exported object if there is one.
    init(_ objects: [ManifestObject], declared: [ObjectKey: ManifestObject?]) {
        self.objects = objects
        guard !declared.isEmpty else { return }
        let owned = OwnedObjects(objects)
        var gone: Set<ObjectKey> = []
        var edited: [ObjectKey: ManifestObject] = [:]
        for workload in objects.compactMap(WorkloadObject.init).sorted(by: <) {
            guard let key = ObjectKey(workload.object), let before = declared[key],
                let change = owned.change(to: workload, before: before)
            else { continue }
            if !change.pods.isEmpty { self.running.insert(workload.id) }
            guard var effect = change.effect(by: workload.rule) else {
                self.doubts.append(Self.unplanned(change))
                edited[key] = before
                continue
            }
            edited[key] = effect.workload
            // A pod may belong to two changed workloads.
            effect.replaced.removeAll { ObjectKey($0).map(gone.contains) ?? false }
            let pods = (effect.removed + effect.replaced).filter { ObjectKind.of($0) == .pod }
            // A pod takes its claims with it, and a leader the StatefulSet of its workers.
            gone.formUnion(
                (effect.removed + effect.replaced + owned.objects(controlledBy: pods)).compactMap(ObjectKey.init))
            if !pods.isEmpty { self.doubts.append(Self.replaced(pods, by: workload.object)) }
            if effect.rollout != nil, effect.replaced.contains(where: \.hasNode) {
                self.rollouts.append((change, effect))
            }
        }
        guard !(gone.isEmpty && edited.isEmpty) else { return }
        self.objects = objects.compactMap { object in
            guard let key = ObjectKey(object) else { return object }
            return gone.contains(key) ? nil : edited[key] ?? object
        }
    }

    private static func replaced(_ pods: [ManifestObject], by workload: ManifestObject) -> InputDoubt {
        let names = pods.map(\.title).sorted()
        var doubt = InputDoubt(
            .replacedPods, "the changed \(workload.title) replaces or removes \(InputDoubt.list(names))", objects: names
        )
        doubt.workload = workload.planTitle
        return doubt
    }

    private static func unplanned(_ change: WorkloadChange) -> InputDoubt {
        InputDoubt(
            .unplannedChanges,
            "the change to the running \(change.workload.title) is not planned, and its pods count as they are; to plan "
                + "it as a new workload, remove it and its pods from the export",
            objects: [change.workload.title], isLoss: true)
    }
}

extension WorkloadChange {
    /// Nil if the effect is unknown.
    fileprivate func effect(by rule: WorkloadRule) -> ChangeEffect? {
        // Kueue resumes the jobs that it has admitted, whatever their manifests say.
        if self.workload.isSuspended, self.workload.label(KueueKeys.queue) == nil {
            return ChangeEffect(removed: self.pods + self.children)
        }
        if let effect = rule.change?(self) { return effect }
        if self.keeps() { return ChangeEffect() }
        // Nothing runs, so the workload is planned as a new one.
        if self.pods.isEmpty { return ChangeEffect(removed: self.children) }
        guard let before = self.before else { return self.createsItsPods ? ChangeEffect() : nil }
        let onlyGrows = TemplateComparison.isSame(self.spec, as: before.value["spec"], allowingMoreReplicas: true)
        return onlyGrows && self.children.isEmpty ? ChangeEffect() : nil
    }

    /// Whether the manifest would create pods like the running ones, and no fewer.
    var createsItsPods: Bool {
        let directory = ObjectDirectory()
        if let key = ObjectKey(self.workload) { _ = directory.put(self.workload, key) }
        let wanted = WorkloadExpansion(
            of: self.workload.planNamespace, in: directory, existingPods: [],
            podLimit: WorkloadExpansion.maximumPodsPerObject
        ).pods
        let living = self.pods.filter { !$0.isBeingDeleted }
        return wanted.count >= living.count && self.podsMatch(Set(wanted.map(PodNeeds.init)))
    }

    /// Whether each running pod has the needs of one of the templates.
    func podsMatch(_ templates: Set<PodNeeds>) -> Bool {
        var findings: [Finding] = []
        let running = Set(self.pods.compactMap { $0.read(Pod.self, into: &findings).map(PodNeeds.init) })
        return running.allSatisfy { pod in templates.contains { $0.isStated(in: pod) } }
    }
}

/// The resources and node selector of a pod. Unlike its command or environment, no operator rewrites them.
struct PodNeeds: Hashable {
    private let amounts: [[String]: Quantity]
    private let nodeSelector: [String: String]

    init(_ pod: Pod) { self.init(pod.spec) }

    init(_ spec: PodSpec) {
        var amounts: [[String]: Quantity] = [:]
        for container in spec.containers {
            let resources = container.resources
            for (name, amount) in resources.limits.merging(resources.requests, uniquingKeysWith: { $1 }) {
                amounts[[container.name, name]] = amount
            }
        }
        self.amounts = amounts
        self.nodeSelector = spec.nodeSelector
    }

    /// Whether the pod has these needs. It may have more, which admission has added, but no other accelerators.
    func isStated(in pod: PodNeeds) -> Bool {
        self.amounts.allSatisfy { key, amount in pod.amounts[key].map { !($0 < amount || amount < $0) } ?? false }
            && pod.amounts.keys.allSatisfy { self.amounts[$0] != nil || !ResourceName($0[1]).isAccelerator }
            && self.nodeSelector.allSatisfy { pod.nodeSelector[$0.key] == $0.value }
    }
}
