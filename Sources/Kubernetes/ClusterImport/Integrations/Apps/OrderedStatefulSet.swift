import KubernetesAPI
package import SchedulingModel

/// A StatefulSet with the default policy `OrderedReady`, which creates a pod only when all earlier ones are ready.
package struct OrderedStatefulSet: Sendable {
    private let title: String
    /// By ordinal.
    private let pods: [PodKey]
    /// The pods that do not exist yet, and replace no other pod.
    private let newPods: Set<PodKey>

    /// The sets with new pods. Those whose pods are a gang are left out, because a gang is planned as a whole.
    ///
    /// - Parameter exported: The objects before any change was applied.
    static func all(in objects: [ManifestObject], exported: [ManifestObject], _ snapshot: ClusterSnapshot) -> [Self] {
        let sets = objects.filter {
            ObjectKind.of($0) == .statefulSet && $0.value["spec"]?["podManagementPolicy"]?.string != "Parallel"
        }
        guard !sets.isEmpty else { return [] }
        let existing = Set(
            exported.lazy.filter { $0.kind == "Pod" }.map { PodKey(namespace: $0.planNamespace, name: $0.key.name) })
        return sets.sorted { $0.key < $1.key }.compactMap { set in
            let first = set.value["spec"]?["ordinals"]?["start"]?.countValue ?? 0
            var pods: [PodKey] = []
            while let index = snapshot.podIndex(
                of: PodKey(namespace: set.planNamespace, name: "\(set.key.name)-\(first + pods.count)"))
            {
                guard snapshot.pods[index].group == nil else { return nil }
                pods.append(snapshot.pods[index].key)
            }
            let new = Set(pods.filter { !existing.contains($0) })
            return new.isEmpty ? nil : Self(title: set.planTitle, pods: pods, newPods: new)
        }
    }

    /// The new pods behind the first pod that stays pending, with a notice about them. Nil if they all stay pending too,
    /// because the plan then shows how many replicas do not fit.
    ///
    /// - Parameter staying: The pods that get no node, now or later.
    package func uncreatedPods(
        in snapshot: ClusterSnapshot, staying: Set<PodKey>
    ) -> (pods: [PodKey], notice: InputDoubt)? {
        guard let first = self.pods.firstIndex(where: staying.contains) else { return nil }
        let later = self.pods[(first + 1)...].filter { self.newPods.contains($0) && snapshot.podIndex(of: $0) != nil }
        guard !later.allSatisfy(staying.contains) else { return nil }
        let message =
            "\(self.title) does not create \(InputDoubt.list(later.map(\.name))) while \(self.pods[first].name) is "
            + "pending; with podManagementPolicy: Parallel it would"
        return (later, InputDoubt(.uncreatedPods, message, objects: [self.title]))
    }
}
