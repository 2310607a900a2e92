import KubernetesAPI
import KubernetesClient

/// A status message for a pod, or for the object that declares a gang.
struct StatusUpdate: Sendable {
    /// The path of the object itself.
    let path: ResourcePath
    let object: ManifestObject
    /// Whether the pod has a node. For a gang, whether at least `minMember` pods have nodes.
    let isPlaced: Bool
    /// The reason code of pending pods, or `Placed`.
    let reason: String
    /// The message: why the pod is pending and the smallest fix, or where it is placed.
    let text: String
    /// Whether the pod fits on no offering of the pools in `berth.yaml`, so that another autoscaler may have to help.
    var isForOtherPools = false
    /// Whether the pod's Job gets the event too.
    var isForJob = false

    /// The reference to the object that controls the pod, if that is a Job of any project.
    var job: JSONValue? {
        guard self.object.kind == "Pod" else { return nil }
        return self.object.value["metadata"]?["ownerReferences"]?.elements.first {
            $0["controller"]?.boolean == true && $0["kind"]?.string?.hasSuffix("Job") == true
        }
    }

    init(_ subject: StatusSubject, isPlaced: Bool = false, reason: String, text: String) {
        self.path = subject.path
        self.object = subject.object
        self.isPlaced = isPlaced
        self.reason = reason
        self.text = text
    }
}

/// An object on which Berth reports the status of its pods.
struct StatusSubject: Sendable {
    let path: ResourcePath
    let object: ManifestObject

    /// Whether the object's own condition says that it is pending. Not every kind has such a condition.
    var isReportedAsPending: Bool { StatusWriter.isReportedAsPending(self.object.value) }
}
