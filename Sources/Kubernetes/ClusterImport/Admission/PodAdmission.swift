import KubernetesAPI
import SchedulingModel

/// Changes a new pod as the API server's admission plugins do, before a scheduler sees it.
///
/// Existing pods went through admission already and stay as they are.
struct PodAdmission {
    let objects: ObjectDirectory

    /// The pod after admission, or why it was refused.
    struct Outcome {
        var pod: Pod
        var refusal: Problem?

        mutating func refuse(_ problem: Problem?) { self.refusal = self.refusal ?? problem }
    }

    /// - Parameter pod: The pod as written in its manifest, or as its controller would create it.
    func outcome(of pod: Pod) -> Outcome {
        var outcome = Outcome(pod: pod)
        outcome.refuse(pod.refusal.map { .error($0.field, found: $0.found, expected: $0.expected) })
        let namespace = pod.metadata.planNamespace
        for range in self.limitRanges(in: namespace) {
            let refusal = LimitRangeRule(range).apply(to: &outcome.pod)
            outcome.refuse(refusal)
        }
        if let namespace: Namespace = self.objects.read(.namespace, "", namespace) {
            if namespace.metadata.isTerminating {
                outcome.refuse(
                    .error(
                        "metadata.namespace", found: "\(namespace.metadata.name), which is being deleted",
                        expected: "a namespace that is not being deleted"))
            }
            outcome.refuse(NamespaceSelector(namespace).apply(to: &outcome.pod))
        }
        outcome.refuse(self.missingClass(of: outcome.pod.spec))
        outcome.refuse(Self.excessOfLimit(in: outcome.pod.spec))
        outcome.refuse(self.addRuntimeClass(to: &outcome.pod))
        self.add(Self.resourceTolerations(of: outcome.pod.spec), to: &outcome.pod)
        self.add(Self.classToleration(of: outcome.pod.spec), to: &outcome.pod)
        return outcome
    }

    /// Reports a RuntimeClass or PriorityClass that the pod names and the cluster lacks. If the input has no object of
    /// that kind at all, nothing is reported, because the export may have omitted the kind.
    private func missingClass(of spec: PodSpec) -> Problem? {
        if let name = spec.runtimeClassName, !self.objects.saysNothing(about: .runtimeClass),
            self.objects.entry(.runtimeClass, "", name) == nil
        {
            return .error("spec.runtimeClassName", found: "\"\(name)\"", expected: "a RuntimeClass of the cluster")
        }
        if let name = spec.priorityClassName, spec.priority == nil, !PriorityIndex.isBuiltIn(name),
            !self.objects.saysNothing(about: .priorityClass), self.objects.entry(.priorityClass, "", name) == nil
        {
            return .error("spec.priorityClassName", found: "\"\(name)\"", expected: "a PriorityClass of the cluster")
        }
        return nil
    }

    private static func excessOfLimit(in spec: PodSpec) -> Problem? {
        for container in spec.containers + spec.initContainers {
            let limits = container.resources.limits
            let excess = container.resources.requests.sorted { $0.key < $1.key }.first { name, request in
                limits[name].map { $0 < request } ?? false
            }
            guard let (name, request) = excess, let limit = limits[name] else { continue }
            return .error(
                "requests of the container \(container.name)", found: "\(request.text) \(name)",
                expected: "at most \(limit.text), its limit")
        }
        return nil
    }

    private func limitRanges(in namespace: String) -> [LimitRange] {
        if self.objects.isEmpty(.limitRange) { return [] }
        let ranges: [LimitRange] = self.objects.all(.limitRange)
        return ranges.filter { $0.metadata.planNamespace == namespace }
    }

    /// - Returns: Why the pod is refused; nil if it is admitted.
    private func addRuntimeClass(to pod: inout Pod) -> Problem? {
        guard let name = pod.spec.runtimeClassName,
            let runtime: RuntimeClass = self.objects.read(.runtimeClass, "", name)
        else { return nil }
        if pod.spec.overhead.isEmpty { pod.spec.overhead = runtime.overhead }
        self.add(runtime.tolerations, to: &pod)
        return pod.select(runtime.nodeSelector, requiredBy: "RuntimeClass \(name)")
    }

    private func add(_ tolerations: [PodSpec.Toleration], to pod: inout Pod) {
        pod.spec.tolerations += tolerations.filter { !pod.spec.tolerations.contains($0) }
    }

    /// The toleration that GKE adds to a pod that selects a ComputeClass, because the nodes of the class are tainted.
    private static func classToleration(of spec: PodSpec) -> [PodSpec.Toleration] {
        let key = "cloud.google.com/compute-class"
        return spec.nodeSelector[key].map { [PodSpec.Toleration(key: key, operator: .equal, value: $0)] } ?? []
    }

    /// The tolerations that the ExtendedResourceToleration admission plugin adds: one for each extended resource that
    /// the pod requests. GPU nodes often have a taint with the name of their resource.
    private static func resourceTolerations(of spec: PodSpec) -> [PodSpec.Toleration] {
        let resources = (spec.containers + spec.initContainers).flatMap { container in
            Array(container.resources.requests.keys) + Array(container.resources.limits.keys)
        }
        return Set(resources).filter { ResourceName($0).isExtended }.sorted()
            .map { PodSpec.Toleration(key: $0, effect: .noSchedule) }
    }
}

/// The node selector that a namespace adds to its pods, set by the plugin PodNodeSelector or by an OpenShift project.
private struct NamespaceSelector {
    private static let keys = ["scheduler.alpha.kubernetes.io/node-selector", "openshift.io/node-selector"]

    private let namespace: String
    private let key: String
    private let labels: [String: String]

    init(_ namespace: Namespace) {
        self.namespace = namespace.metadata.name
        let found = Self.keys.first { namespace.metadata.annotations[$0] != nil }
        self.key = found ?? ""
        let text = found.flatMap { namespace.metadata.annotations[$0] } ?? ""
        let pairs = text.split(separator: ",").map { pair in
            let parts = pair.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
                .map { $0.filter { $0 != " " } }
            return (parts[0], parts.count == 2 ? parts[1] : "")
        }
        self.labels = Dictionary(pairs) { $1 }
    }

    /// - Returns: Why the pod is refused; nil if it is admitted.
    func apply(to pod: inout Pod) -> Problem? {
        pod.select(self.labels, requiredBy: "the annotation \(self.key) of namespace \(self.namespace)")
    }
}

extension Pod {
    /// Adds labels to the node selector.
    ///
    /// - Returns: Why the pod is refused: it selects a different value of the same label. Nil if it is admitted.
    fileprivate mutating func select(_ labels: [String: String], requiredBy source: String) -> Problem? {
        let own = self.spec.nodeSelector
        self.spec.nodeSelector.merge(labels) { own, _ in own }
        let conflict = labels.sorted { $0.key < $1.key }.first { label in
            own[label.key].map { $0 != label.value } ?? false
        }
        return conflict.map { label in
            .error(
                "spec.nodeSelector[\(label.key)]", found: own[label.key] ?? "",
                expected: "\(label.value), as required by \(source)")
        }
    }
}
