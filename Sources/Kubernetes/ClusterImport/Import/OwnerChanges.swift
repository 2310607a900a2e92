package import KubernetesAPI
package import SchedulingModel

/// The pods that their owners will replace, and the owners that no longer create pods.
package struct OwnerChanges: Sendable {
    /// The pods that have failed or were deleted while their owners run, each with its owner's UID.
    package fileprivate(set) var lostPods: [PodKey: String] = [:]
    /// The UIDs of the workloads that have ended, or were suspended or deleted.
    package fileprivate(set) var endedOwners: Set<String> = []
    /// The pods that have succeeded, each with its owner.
    package fileprivate(set) var succeededPods: [(pod: ManifestObject, owner: ManifestObject)] = []
    /// The UIDs of the workloads that have succeeded, among the changed ones and the owners of `succeededPods`.
    package fileprivate(set) var completedOwners: Set<String> = []

    fileprivate mutating func noteIfCompleted(_ owner: ManifestObject, _ key: ObjectKey) {
        if case .jobEnded? = RunTimeIndex.end(of: owner.value, key)?.cause { self.completedOwners.insert(owner.uid) }
    }
}

extension IncrementalImporter {
    /// Call it after `take`, with the same objects.
    package func ownerChanges(_ changed: [ManifestObject], removed: [ManifestObject]) -> OwnerChanges {
        var changes: OwnerChanges = OwnerChanges()
        for (objects, isGone) in [(changed, false), (removed, true)] {
            for object in objects {
                if object.kind == "Pod" {
                    let phase: String? = object.value["status"]?["phase"]?.string
                    if phase == "Succeeded", let (owner, key) = self.owner(of: object) {
                        changes.succeededPods.append((object, owner))
                        changes.noteIfCompleted(owner, key)
                    }
                    // A deleted pod succeeds if it exits with 0 on SIGTERM.
                    let isDeleted: Bool = object.value["metadata"]?["deletionTimestamp"]?.string != nil
                    guard phase == "Succeeded" ? isDeleted : isGone || phase == "Failed" else { continue }
                    changes.lostPods[PodKey(namespace: object.key.namespace, name: object.key.name)] =
                        self.owner(of: object).flatMap { Self.runs($0.object, $0.key) ? $0.object.uid : nil }
                } else if let key = RunTimeIndex.key(
                    kind: object.kind, apiVersion: object.apiVersion, object.key.namespace, object.key.name),
                    isGone || !Self.runs(object, key)
                {
                    changes.endedOwners.insert(object.uid)
                    changes.noteIfCompleted(object, key)
                }
            }
        }
        return changes
    }

    /// A JobSet or LeaderWorkerSet restarts its pods by deleting their direct controller, so it counts as the owner.
    private func owner(of pod: ManifestObject) -> (object: ManifestObject, key: ObjectKey)? {
        let (metadata, namespace) = (pod.value["metadata"], pod.key.namespace)
        let controller: JSONValue? = metadata?["ownerReferences"]?.elements.first { $0["controller"]?.boolean == true }
        var key: ObjectKey? = RunTimeIndex.key(
            kind: controller?["kind"]?.string ?? "", apiVersion: controller?["apiVersion"]?.string ?? "", namespace,
            controller?["name"]?.string ?? "")
        for (kind, label) in [(ObjectKind.jobSet, JobSetKeys.jobSetName), (.leaderWorkerSet, LeaderWorkerSetKeys.name)]
        {
            if let name = metadata?["labels"]?[label]?.string { key = ObjectKey(kind, namespace, name) }
        }
        guard let key, let owner = self.objects.entry(key.kind, namespace, key.name)?.object else { return nil }
        return (owner, key)
    }

    private static func runs(_ owner: ManifestObject, _ key: ObjectKey) -> Bool {
        let spec: JSONValue? = owner.value["spec"]
        return owner.value["metadata"]?["deletionTimestamp"]?.string == nil && spec?["replicas"]?.integer != 0
            && (spec?["suspend"] ?? spec?["runPolicy"]?["suspend"])?.boolean != true
            && RunTimeIndex.end(of: owner.value, key) == nil
    }
}
