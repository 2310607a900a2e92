/// The life of a pod that requests GPUs, or that runs on a GPU node.
package struct RecordedPod: Codable, Equatable, Sendable {
    var uid: String
    /// The position in `History.shapes`.
    package var shapeIndex: Int
    /// The name of its top-level group.
    package var gang: String?
    /// By the API server's clock. Only for the age of a pod that was already waiting when the history began.
    package var creationSeconds: Int64
    /// Since when a scheduler could place the pod. The time behind a scheduling gate comes before.
    package var submitSeconds: Int64
    /// How long the pod's job was suspended, or the pod was gated, before that. Nil if it was not.
    package var suspendedSeconds: Int64?
    package var boundSeconds: Int64?
    package var node: String?
    /// When the pod finished or was deleted.
    package var endSeconds: Int64?
}
