package import KubernetesAPI
package import SchedulingModel

/// The condition `berth.dev/Placed` of pods and pod groups.
package enum PlacedCondition {
    /// - Parameter timestamp: When the status last changed, in whole seconds.
    static func tree(isPlaced: Bool, reason: String, message: String, since timestamp: String) -> JSONTree {
        [
            "type": .string(ManifestObject.placedCondition), "status": isPlaced ? "True" : "False",
            "reason": .string(reason), "message": .string(message), "lastTransitionTime": .string(timestamp),
        ]
    }

    /// A strategic merge patch for the status of a pod that only waits for its scheduler.
    package static func patch(uid: String, plannedOn node: NodeName) -> JSONTree {
        let condition = self.tree(
            isPlaced: false, reason: "Planned",
            message: "planned on node \(node); waiting for its scheduler to bind it",
            since: Timestamp.wholeSeconds(Timestamp.now()))
        return ["metadata": ["uid": .string(uid)], "status": ["conditions": [condition]]]
    }
}
