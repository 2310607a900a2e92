import KubernetesAPI
import SchedulingModel

/// Adds the pods that workloads have not created yet, so that they count as members of their gangs.
extension IncrementalImporter {
    var expansionFindings: [Finding] { self.expansions.values.flatMap { $0.findings.values.joined() } }

    /// Takes a change of any object of a namespace.
    func noteDeclaration(_ object: ManifestObject?, _ key: ObjectKey) {
        self.staleNamespaces.insert(key.namespace)
        if key.kind == .autoscaler { self.expansions[key.namespace]?.markAllStale() }
        guard key.kind.workload != nil else { return }
        let expansion = self.expansions[key.namespace] ?? WorkloadExpansion(of: key.namespace, in: self.objects)
        self.expansions[key.namespace] = expansion
        expansion.put(object.flatMap(WorkloadObject.init), at: key, &self.workloadDependencies)
            .forEach(self.markWorkloadsStale)
    }

    func notePod(at key: PodKey, replacing old: Pod?, by new: Pod?) {
        guard let expansion = self.expansions[key.namespace] else { return }
        self.staleNamespaces.insert(key.namespace)
        expansion.replace(old, by: new, at: key).forEach(self.markWorkloadsStale)
    }

    func markWorkloadsStale(dependingOn dependency: Dependency) {
        for entry in self.workloadDependencies.dependents(of: dependency) {
            self.expansions[entry.key.namespace]?.markStale(entry.key)
            self.staleNamespaces.insert(entry.key.namespace)
        }
    }

    func expandWorkloads() {
        guard !self.staleNamespaces.isEmpty else { return }
        self.expandWorkloads(in: exchange(&self.staleNamespaces, with: []))
        // If the pod limit for all workloads is exceeded, expand all namespaces again, so that the result does not
        // depend on which namespace changed first.
        guard self.expansions.values.contains(where: \.isCut) else { return }
        for expansion in self.expansions.values { expansion.noteCompetition() }
        self.expandWorkloads(in: Set(self.expansions.keys))
    }

    private func expandWorkloads(in namespaces: Set<String>) {
        var podLimit = self.expansions.reduce(self.maximumExpandedPods) {
            $0 - (namespaces.contains($1.key) ? 0 : $1.value.podCount)
        }
        for namespace in namespaces.sorted() {
            guard let expansion = self.expansions[namespace] else { continue }
            expansion.gangFilter = self.expandsOnlyGangs ? self.conventions : nil
            let made = expansion.expand(
                besides: { self.pods[namespace]?.values.compactMap { $0.object == nil ? nil : $0.wire } ?? [] },
                pod: { [unowned self] in self.existingPod(namespace, $0) }, podLimit: podLimit,
                &self.workloadDependencies)
            podLimit -= expansion.podCount
            for wire in made.pods { self.setExpanded(wire, at: wire.key) }
            for name in made.dropped { self.setExpanded(nil, at: PodKey(namespace: namespace, name: name)) }
            if expansion.isEmpty { self.expansions[namespace] = nil }
        }
    }

    private func setExpanded(_ wire: Pod?, at key: PodKey) {
        guard let pod = wire == nil ? self.pods[key.namespace]?[key.name] : self.pod(key), pod.object == nil,
            pod.wire != wire
        else { return }
        pod.wire = wire
        self.markStale(pod)
    }
}
