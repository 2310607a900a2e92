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
        let minimums = WorkloadExpansion.minimums(objects)
        var gone: Set<ObjectKey> = []
        var edited: [ObjectKey: ManifestObject] = [:]
        for workload in objects.compactMap(WorkloadObject.init).sorted(by: <) {
            guard let key = ObjectKey(workload.object), let before = declared[key],
                let change = owned.change(to: workload, before: before, minReplicas: minimums[workload.id] ?? 0)
            else { continue }
            if !change.pods.isEmpty { self.running.insert(workload.id) }
            guard var effect = change.effect(by: workload.rule) else {
                self.doubts.append(.unplannedChange(to: workload.object))
                edited[key] = before
                continue
            }
            edited[key] = effect.workload
            if workload.rule.change != nil, effect.replaced.isEmpty, let label = change.unexplainedSelector {
                self.doubts.append(.unclearSelector(label, of: workload.object))
            }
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
        let onlyGrows =
            self.removedFields.isEmpty && self.children.isEmpty
            && TemplateComparison.isSame(self.spec, as: before.value["spec"], allowingMoreReplicas: true)
        return onlyGrows && self.addsPods ? ChangeEffect() : nil
    }

    /// Whether the manifest would create pods like the running ones, and the plan gets those that are missing.
    var createsItsPods: Bool {
        let wanted = self.createdPods(besides: [])
        let living = self.pods.count { !$0.isBeingDeleted }
        return (wanted.count == living || wanted.count > living && self.addsPods)
            && self.podsMatch(Set(wanted.map(PodNeeds.init)))
    }

    /// Whether the plan has pods of the workload besides the running ones. It has none for kinds such as an
    /// InferenceService, which are planned only before they start.
    private var addsPods: Bool { !self.createdPods(besides: self.decodedPods).isEmpty }

    private func createdPods(besides existing: [Pod]) -> [Pod] {
        WorkloadExpansion.pods(of: self.workload, besides: existing)
    }

    private var decodedPods: [Pod] {
        var findings: [Finding] = []
        return self.pods.compactMap { $0.read(Pod.self, into: &findings) }
    }

    /// A key in a pod's node selector that the manifest lacks, if only the exported workload could show whether the
    /// manifest removes it. RuntimeClasses, Kueue and Berth are known to add keys.
    fileprivate var unexplainedSelector: String? {
        guard self.before == nil, let spec = self.spec, self.workload.label(KueueKeys.queue) == nil,
            spec["replicas"]?.integer != 0, !self.workload.isSuspended,
            spec.hasMember(where: { key, _ in key == "containers" })
        else { return nil }
        let pods = self.pods.filter { $0.value["spec"]?["runtimeClassName"] == nil && $0.label(KueueKeys.queue) == nil }
        let keys = Set(pods.flatMap { $0.value["spec"]?["nodeSelector"]?.members.map(\.key) ?? [] })
        return keys.subtracting([ProvisionedNode.label]).sorted().first { key in
            !spec.hasMember { $0 == "nodeSelector" && $1[key] != nil }
        }
    }

    /// Whether each running pod has the needs of one of the templates.
    func podsMatch(_ templates: Set<PodNeeds>) -> Bool {
        Set(self.decodedPods.map(PodNeeds.init)).allSatisfy { pod in templates.contains { $0.isStated(in: pod) } }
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
