import KubernetesAPI
import Primitives
import SchedulingModel

/// When Karpenter begins to drain the node of a NodeClaim for its age.
struct NodeClaimExpiry: Hashable, Sendable, ObjectReadable {
    let nodeName: String?
    /// Seconds since 1970; nil for `Never`.
    let seconds: Int64?

    init?(reading fields: ObjectReader) {
        guard let metadata = fields.namedMetadata() else { return nil }
        let life: Int64? = fields.object("spec")?.string("expireAfter").flatMap(DurationText.wholeSeconds)
        self.nodeName = fields.object("status")?.string("nodeName")
        self.seconds = life.flatMap { metadata.creationSeconds?.addingSaturated($0) }
    }
}
