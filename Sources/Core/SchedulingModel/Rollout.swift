/// A controller's replacement of a workload's old pods by new ones, a few replicas at a time.
///
/// The controller stops an old replica only while `replicas - maxUnavailable` others are ready, and creates a new one
/// only while there are fewer than `replicas + maxSurge`. So new pods may wait for capacity that old pods hold.
package struct Rollout: Hashable, Sendable {
    /// For example `Deployment ml/chat`.
    package var workload: String
    package var replicas: Int
    package var maxSurge: Int
    package var maxUnavailable: Int
    /// The field of the workload that sets `maxUnavailable`; nil if it has none.
    package var strategyField: String?
    /// Whether a replica is a gang. Otherwise it is one pod.
    package var replacesGangs = false
    /// The pods of earlier versions, and those of the new version, in the workload's namespace.
    package var oldPods = LabelSelector([])
    package var newPods = LabelSelector([])

    package init(workload: String, replicas: Int, maxSurge: Int, maxUnavailable: Int, strategyField: String?) {
        self.workload = workload
        self.replicas = replicas
        self.maxSurge = maxSurge
        self.maxUnavailable = maxUnavailable
        self.strategyField = strategyField
    }
}

/// A rollout that a changed manifest would start.
package struct DeclaredRollout: Sendable {
    package var rollout: Rollout
    /// The running pods that the rollout replaces, in the order in which it stops them, and their groups. They are not
    /// in the snapshot, and their keys differ from all keys there.
    package var oldPods: [PodState]
    package var oldGroups: [PodGroup]
    /// The snapshot's pods of the new version, with or without a node, in the order in which they are created.
    package var newPods: [PodKey]

    package init(rollout: Rollout, oldPods: [PodState], oldGroups: [PodGroup], newPods: [PodKey]) {
        self.rollout = rollout
        self.oldPods = oldPods
        self.oldGroups = oldGroups
        self.newPods = newPods
    }
}

/// Holds a `Rollout` on the heap. Few pods have one, so a reference keeps `PodState` small.
final class RolloutBox: Hashable, Sendable {
    let value: Rollout

    init(_ value: Rollout) { self.value = value }

    static func == (lhs: RolloutBox, rhs: RolloutBox) -> Bool { lhs === rhs || lhs.value == rhs.value }

    func hash(into hasher: inout Hasher) { hasher.combine(self.value) }
}
