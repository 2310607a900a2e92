import KubernetesAPI
import SchedulingModel

/// Adds the pods that workloads have not created yet, so that they count as members of their gangs.
extension IncrementalImporter {
    /// The pods and findings of one namespace.
    struct Expansion {
        var pods: Set<String> = []
        var findings: [Finding] = []
        var isCut = false
    }

    var expansionFindings: [Finding] { self.expansions.values.flatMap(\.findings) }

    func expandWorkloads() {
        guard !self.staleNamespaces.isEmpty else { return }
        self.expandWorkloads(in: self.staleNamespaces)
        self.staleNamespaces = []
        // If the pod limit for all workloads is exceeded, expand all namespaces again, so that the result does not
        // depend on which namespace changed first.
        if self.expansions.values.contains(where: \.isCut) { self.expandWorkloads(in: Set(self.expansions.keys)) }
    }

    private func expandWorkloads(in namespaces: Set<String>) {
        let others = self.expansions.filter { !namespaces.contains($0.key) }
        var podLimit = others.values.reduce(self.maximumExpandedPods) { $0 - $1.pods.count }
        for namespace in namespaces.sorted() {
            let existing = self.pods[namespace] ?? [:]
            let (made, dependencies) = self.objects.recordingDependencies {
                WorkloadExpansion(
                    of: namespace, in: self.objects,
                    existingPods: existing.values.filter { $0.object != nil }.compactMap(\.wire), podLimit: podLimit)
            }
            self.expansionDependencies[namespace] = dependencies.isEmpty ? nil : dependencies
            podLimit -= made.pods.count
            self.take(made, in: namespace)
        }
    }

    private func take(_ made: WorkloadExpansion, in namespace: String) {
        var names: Set<String> = []
        for wire in made.pods {
            let pod = self.pod(wire.key)
            guard pod.object == nil else { continue }
            names.insert(pod.key.name)
            if pod.wire != wire {
                pod.wire = wire
                self.markStale(pod)
            }
        }
        for name in self.expansions[namespace]?.pods ?? [] where !names.contains(name) {
            guard let pod = self.pods[namespace]?[name], pod.object == nil else { continue }
            pod.wire = nil
            self.markStale(pod)
        }
        let isNothing = names.isEmpty && made.findings.isEmpty
        self.expansions[namespace] =
            isNothing ? nil : Expansion(pods: names, findings: made.findings, isCut: made.isCut)
    }
}
