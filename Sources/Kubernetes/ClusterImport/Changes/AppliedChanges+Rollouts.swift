import KubernetesAPI
package import SchedulingModel

extension AppliedChanges {
    /// The rollouts in the terms of the model.
    ///
    /// - Parameters:
    ///   - after: Has imported `objects`; `target` is its snapshot.
    ///   - before: The cluster with the old pods.
    func declaredRollouts(
        _ after: IncrementalImporter, _ target: ClusterSnapshot, before: ClusterSnapshot
    ) -> [DeclaredRollout] {
        let hierarchy = GroupHierarchy(before.groups)
        var taken: Set<PodKey> = []
        return self.rollouts.compactMap { change, effect in
            guard let rollout = effect.rollout else { return nil }
            let namespace = change.workload.planNamespace
            var old = effect.replaced.filter { !$0.isBeingDeleted }
                .compactMap { before.podIndex(of: PodKey(namespace: namespace, name: $0.key.name)) }
                .map { before.pods[$0] }.filter { $0.node != nil }
            // A new pod may get the name of the pod that it replaces.
            let gangs = Set(old.compactMap(hierarchy.gang(of:)))
            let groups = before.groups.filter { gangs.contains(hierarchy.gang(of: $0.key)) }.map { group in
                var group = group
                (group.key, group.parent) = (group.key.asOld(in: change), group.parent?.asOld(in: change))
                return group
            }
            for index in old.indices {
                old[index].group = old[index].group?.asOld(in: change)
                while target.podIndex(of: old[index].key) != nil
                    || !taken.insert(old[index].key).inserted
                {
                    old[index].key = PodKey(namespace: namespace, name: old[index].key.name + " (old)")
                }
            }
            return DeclaredRollout(
                rollout: rollout, oldPods: old, oldGroups: groups, newPods: Self.newPods(of: change, effect, after))
        }
    }

    /// Pods with a new name come first. The others follow in the order of the pods that they replace.
    private static func newPods(
        of change: WorkloadChange, _ effect: ChangeEffect, _ importer: IncrementalImporter
    ) -> [PodKey] {
        let name = change.workload.key.name
        let label = ObjectKind.of(change.workload)?.workload?.podLabel
        let kept = Set(change.pods.filter { !$0.isBeingDeleted }.map(\.key.name))
        let pods = importer.pods[change.workload.planNamespace]?.values.filter { pod in
            guard pod.state != nil, let metadata = pod.wire?.metadata else { return false }
            if pod.object != nil { return kept.contains(pod.key.name) }
            if let label { return metadata.labels[label] == name }
            return metadata.controller?.kind == effect.podOwnerKind && metadata.controller?.name == name
        }
        let positions = Dictionary(effect.replaced.enumerated().map { ($1.key.name, $0) }) { first, _ in first }
        return (pods ?? []).map(\.key).sorted { lhs, rhs in
            (positions[lhs.name] ?? -1, lhs.name.count, lhs.name) < (
                positions[rhs.name] ?? -1, rhs.name.count, rhs.name
            )
        }
    }
}

extension PodGroupKey {
    /// The key of a group of old pods. Several workloads may have pods in one group, so it names the workload.
    fileprivate func asOld(in change: WorkloadChange) -> PodGroupKey {
        PodGroupKey(
            namespace: self.namespace, name: "\(self.name) (old, \(change.workload.kind) \(change.workload.key.name))")
    }
}

extension ImportedCluster {
    /// Replaces the notice about a workload's replaced pods by one that says where its rollout stalls.
    package mutating func noteStall(of rollout: Rollout, updatedCount: Int, oldPods: [PodKey], uncreatedPodCount: Int) {
        let names = oldPods.map { "Pod \($0)" }.sorted()
        var parts = [
            "the rollout of \(rollout.workload) stalls with \(updatedCount) of "
                + "\(InputDoubt.count(rollout.replicas, "replica")) updated, because a new pod stays pending"
        ]
        if !names.isEmpty {
            parts.append("\(InputDoubt.count(names.count, "old pod")) still \(names.count == 1 ? "runs" : "run")")
        }
        if uncreatedPodCount > 0 {
            parts.append(
                "\(InputDoubt.count(uncreatedPodCount, "new pod")) \(uncreatedPodCount == 1 ? "is" : "are") not created yet"
            )
        }
        self.doubts.removeAll { $0.workload == rollout.workload }
        self.doubts.append(
            InputDoubt(.stalledRollout, parts.joined(separator: "; "), objects: [rollout.workload] + names))
    }
}
