import KubernetesAPI

/// Reasons why no controller of this cluster creates pods for a workload, whatever its spec says.
extension ManifestObject {
    /// Whether the object is deleted and only kept by a finalizer. Controllers create no pods for it.
    var isBeingDeleted: Bool { self.value["metadata"]?["deletionTimestamp"]?.string != nil }

    /// The controller that `managedBy` names; nil if that is the default controller of the kind. Kueue's MultiKueue
    /// sets this field to run workloads in another cluster.
    var foreignManager: String? {
        let spec = self.value["spec"]
        let manager = spec?["managedBy"]?.string ?? spec?["runPolicy"]?["managedBy"]?.string
        return manager?.nonEmpty.flatMap { Self.ownManagers.contains($0) ? nil : $0 }
    }

    /// Whether the object is a Helm or Argo CD hook that an installation does not apply, such as a hook for tests,
    /// failures, rollbacks or deletion. `helm template` prints such hooks together with all other manifests.
    var isLaterHook: Bool {
        guard let annotations = self.value["metadata"]?["annotations"], self.uid.isEmpty else { return false }
        let texts = ["helm.sh/hook", "argocd.argoproj.io/hook"].compactMap { annotations[$0]?.string }
        let hooks = texts.flatMap { $0.split(separator: ",") }.map { $0.filter { !$0.isWhitespace } }
        return !hooks.isEmpty && hooks.allSatisfy(Self.laterHooks.contains)
    }

    private static let laterHooks: Set = [
        "test", "test-success", "test-failure", "pre-delete", "post-delete", "pre-rollback", "post-rollback",
        "SyncFail",
        "PostDelete", "PreDelete", "Skip",
    ]

    /// The error that the controller reported when the API server refused its pods.
    var replicaFailure: Pod.Refusal? {
        let conditions = self.value["status"]?["conditions"]?.elements
        let failure = conditions?.first { $0["type"]?.string == "ReplicaFailure" && $0["status"]?.string == "True" }
        return failure.map { failure in
            Pod.Refusal(
                "status.conditions", found: "ReplicaFailure: \(failure["message"]?.string ?? "no message")",
                expected: "pods that the API server accepts")
        }
    }

    private static let ownManagers = Set(Integration.all.flatMap(\.controllerNames))
}
