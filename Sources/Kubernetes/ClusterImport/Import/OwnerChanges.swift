package import KubernetesAPI
package import SchedulingModel

/// Reads how many pods a running owner wants; nil if that is unknown.
typealias PodCountRule = @Sendable (_ owner: JSONValue) -> Int64?

/// What has happened to the owners of pods, and to their pods.
package struct OwnerChanges: Sendable {
    package fileprivate(set) var update: OwnerUpdate = OwnerUpdate()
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
                    guard isGone || phase == "Succeeded" || phase == "Failed", !object.wasStoppedByKueue else {
                        continue
                    }
                    changes.update.podEnds[PodKey(namespace: object.key.namespace, name: object.key.name)] =
                        object.hasEvictionCondition ? .evicted : phase == "Succeeded" && !isDeleted ? .succeeded : .lost
                } else if let key = RunTimeIndex.key(
                    kind: object.kind, apiVersion: object.apiVersion, object.key.namespace, object.key.name),
                    !object.uid.isEmpty
                {
                    let owner: OwnerKey = OwnerKey(namespace: key.namespace, name: "\(object.kind)/\(key.name)")
                    if isGone {
                        changes.update.removed.append(owner)
                    } else {
                        changes.update.states[owner] = OwnerState(
                            uid: object.uid, wantedPods: Self.wantedPods(of: object, key))
                    }
                    changes.noteIfCompleted(object, key)
                }
            }
        }
        return changes
    }

    private func owner(of pod: ManifestObject) -> (object: ManifestObject, key: ObjectKey)? {
        guard let owner = pod.decidingOwner,
            let key = RunTimeIndex.key(kind: owner.kind, apiVersion: owner.apiVersion, pod.key.namespace, owner.name)
        else { return nil }
        return self.objects.entry(key.kind, key.namespace, key.name).map { ($0.object, key) }
    }

    private static let podCountRules: [ObjectKind: PodCountRule] = Dictionary(
        Integration.all.flatMap { Array($0.wantedPods) }
    ) { first, _ in first }

    private static func wantedPods(of owner: ManifestObject, _ key: ObjectKey) -> Int? {
        let spec: JSONValue? = owner.value["spec"]
        guard owner.value["metadata"]?["deletionTimestamp"]?.string == nil, spec?["replicas"]?.integer != 0,
            (spec?["suspend"] ?? spec?["runPolicy"]?["suspend"])?.boolean != true,
            RunTimeIndex.end(of: owner.value, key) == nil
        else { return 0 }
        return Self.podCountRules[key.kind]?(owner.value).map { Int(max(0, Int32(clamping: $0))) }
    }
}

extension ManifestObject {
    /// Whether a pod was evicted through the Eviction API.
    package var hasEvictionCondition: Bool {
        self.value["status"]?["conditions"]?.elements.contains { $0["reason"]?.string == "EvictionByEvictionAPI" }
            ?? false
    }

    /// Kueue stops the pods of some owners without suspending the owner. That is no crash.
    fileprivate var wasStoppedByKueue: Bool {
        self.value["status"]?["conditions"]?.elements.contains { $0["type"]?.string == "TerminationTarget" } ?? false
    }

    /// The owner of a pod with this state. That of a replica is its service, which outlasts a rollout.
    package func owner(ofPodWith state: PodState) -> OwnerKey? {
        guard !state.isDaemonOrStaticPod else { return nil }
        return (state.replica?.service.name ?? self.decidingOwner.map { "\($0.kind)/\($0.name)" }).map {
            OwnerKey(namespace: state.key.namespace, name: $0)
        }
    }

    /// A JobSet or LeaderWorkerSet restarts its pods by deleting their direct controller, so it counts as the owner.
    fileprivate var decidingOwner: (apiVersion: String, kind: String, name: String)? {
        let metadata: JSONValue? = self.value["metadata"]
        for (kind, label) in [(ObjectKind.leaderWorkerSet, LeaderWorkerSetKeys.name), (.jobSet, JobSetKeys.jobSetName)]
        {
            if let name = metadata?["labels"]?[label]?.string { return ("\(kind.group)/", kind.name, name) }
        }
        return metadata?["ownerReferences"]?.elements.first { $0["controller"]?.boolean == true }.map {
            ($0["apiVersion"]?.string ?? "", $0["kind"]?.string ?? "", $0["name"]?.string ?? "")
        }
    }
}
