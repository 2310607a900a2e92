import KubernetesAPI

/// Finds the exported pods and workloads that belong to a workload.
struct OwnedObjects {
    private var byOwner: [WorkloadID: [ManifestObject]] = [:]

    init(_ objects: [ManifestObject]) {
        for object in objects where !object.uid.isEmpty {
            let controller = object.controller
            if let controller { self.byOwner[controller, default: []].append(object) }
            guard ObjectKind.of(object) == .pod else { continue }
            // The export may lack the objects between a workload and its pods.
            var owners = WorkloadRule.podLabels.compactMap { kind, label in
                object.label(label).map { WorkloadID(namespace: object.planNamespace, kind: kind.name, name: $0) }
            }
            owners += WorkloadRule.owners(ofPodWith: object.labels, in: object.planNamespace)
            if let deployment = controller?.deployment(hash: object.label(AppsKeys.templateHash)) {
                owners.append(deployment)
            }
            for owner in owners { self.byOwner[owner, default: []].append(object) }
        }
    }

    /// The objects that name one of these as their controller.
    func objects(controlledBy owners: [ManifestObject]) -> [ManifestObject] {
        owners.flatMap { self.byOwner[$0.workloadID] ?? [] }
    }

    /// Nil if the workload has neither pods nor workloads of its own.
    func change(to workload: WorkloadObject, before: ManifestObject?, minReplicas: Int) -> WorkloadChange? {
        var seen: Set = [workload.id]
        var (children, pods): ([ManifestObject], [ManifestObject]) = ([], [])
        var open = self.byOwner[workload.id] ?? []
        while let object = open.popLast() {
            guard seen.insert(object.workloadID).inserted else { continue }
            if ObjectKind.of(object) == .pod {
                if !["Succeeded", "Failed"].contains(object.value["status"]?["phase"]?.string) { pods.append(object) }
            } else if ObjectKind.of(object)?.workload != nil {
                children.append(object)
                open += self.byOwner[object.workloadID] ?? []
            }
        }
        guard !(pods.isEmpty && children.isEmpty) else { return nil }
        return WorkloadChange(
            workload: workload.object, before: before, children: children.sorted { $0.key < $1.key },
            pods: pods.sorted { ($0.key.name.count, $0.key.name) < ($1.key.name.count, $1.key.name) },
            removedFields: before.map { RemovedFields(from: $0, by: workload.object).paths } ?? [],
            minReplicas: minReplicas)
    }
}

extension WorkloadID {
    /// The Deployment of a ReplicaSet, whose name is `<deployment>-<hash>`; nil for other workloads.
    func deployment(hash: String?) -> WorkloadID? {
        guard self.kind == "ReplicaSet", let hash, self.name.hasSuffix("-\(hash)") else { return nil }
        return WorkloadID(
            namespace: self.namespace, kind: "Deployment", name: String(self.name.dropLast(hash.count + 1)))
    }
}
