package import ControlLoop
package import KubernetesAPI

extension DeletionCost {
    private static let annotation: String = "controller.kubernetes.io/pod-deletion-cost"
    /// Repeats the value that Berth has written, so that any other is known to be another party's.
    private static let ownAnnotation: String = "berth.dev/deletion-cost"

    package init(of pod: ManifestObject) {
        let metadata = pod.value["metadata"]
        let owner = metadata?["ownerReferences"]?.elements.first { $0["controller"]?.boolean == true }
        let cost = metadata?["annotations"]?[Self.annotation]?.string
        if owner?["kind"]?.string != "ReplicaSet" || cost != metadata?["annotations"]?[Self.ownAnnotation]?.string {
            self = .notOurs
        } else {
            self = cost.map { Int32($0).map(Self.written) ?? .notOurs } ?? .unwritten
        }
    }

    /// A merge patch that fails if the pod has changed. Nil if the value is not Berth's to write.
    package static func patch(of pod: ManifestObject, to cost: Int32) -> JSONTree? {
        guard Self(of: pod) != .notOurs else { return nil }
        let annotations = [Self.annotation, Self.ownAnnotation].map { JSONTree.Member($0, .string(String(cost))) }
        return ["metadata": ["resourceVersion": .string(pod.resourceVersion), "annotations": .object(annotations)]]
    }
}
