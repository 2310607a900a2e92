import KubernetesAPI

extension WorkloadExpander {
    /// Adds the pods of all copies of the set, unless it has pods already.
    mutating func expandPodCliqueSet(_ workload: WorkloadObject) {
        guard !self.hasPods(workload), let set = workload.object.read(PodCliqueSet.self, into: &self.findings) else {
            return
        }
        guard let copies = set.replicas else {
            return self.report(
                .error, workload, field: "spec.replicas", found: "nothing, which Grove reads as 0",
                expected: "the number of copies; no pods are planned for it")
        }
        let perCopy = set.cliques.reduce(0) { sum, clique in
            sum.addingSaturated(clique.replicas.multipliedSaturated(by: set.scalingGroup(of: clique)?.replicas ?? 1))
        }
        guard perCopy > 0, self.admits(perCopy.multipliedSaturated(by: copies), of: workload, field: "spec.replicas")
        else { return }
        for copy in 0..<copies {
            let gang = "\(workload.name)-\(copy)"
            for clique in set.cliques {
                guard let group = set.scalingGroup(of: clique) else {
                    self.add(clique, named: "\(gang)-\(clique.name)", labels: [GroveKeys.gang: gang], of: set)
                    continue
                }
                for index in 0..<group.replicas {
                    let labels = [
                        GroveKeys.gang: gang, GroveKeys.scalingGroup: "\(gang)-\(group.name)",
                        GroveKeys.scalingGroupIndex: "\(index)",
                    ]
                    self.add(clique, named: "\(gang)-\(group.name)-\(index)-\(clique.name)", labels: labels, of: set)
                }
            }
        }
    }

    private mutating func add(
        _ clique: PodCliqueSet.Clique, named name: String, labels: [String: String], of set: PodCliqueSet
    ) {
        var metadata = ObjectMeta(namespace: set.metadata.namespace)
        metadata.labels = clique.labels.merging(labels) { $1 }
        metadata.labels[GroveKeys.set] = set.metadata.name
        metadata.labels[GroveKeys.clique] = name
        metadata.annotations = clique.annotations
        metadata.creationSeconds = set.metadata.creationSeconds
        metadata.ownerReferences = [
            OwnerReference(
                controllerOf: "grove.io/v1alpha1", kind: "PodCliqueSet", name: set.metadata.name, uid: set.metadata.uid)
        ]
        var spec = clique.pod
        spec.priorityClassName = spec.priorityClassName ?? set.priorityClassName
        for index in 0..<clique.replicas {
            metadata.name = "\(name)-\(index)"
            metadata.labels[GroveKeys.podIndex] = "\(index)"
            self.add(Pod(metadata: metadata, spec: spec))
        }
    }
}
