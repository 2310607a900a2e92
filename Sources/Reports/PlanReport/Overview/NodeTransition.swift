/// How a node is joining or leaving the cluster.
package struct NodeTransition: Hashable, Sendable {
    package enum Kind: String, Sendable {
        case starting, reclaimed, drained, repaired, replaced, emptied, removed
    }

    package let kind: Kind
    /// When the node's pods must be gone, in seconds since 1970; nil if there is no known time.
    package let deadlineSeconds: Int64?

    package init(_ kind: Kind, deadlineSeconds: Int64? = nil) {
        self.kind = kind
        self.deadlineSeconds = deadlineSeconds
    }

    /// Continues "The node is".
    var state: String {
        switch self.kind {
        case .starting: "starting"
        case .reclaimed: "being reclaimed"
        case .drained, .repaired, .replaced, .emptied: "being emptied"
        case .removed: "being removed"
        }
    }

    package var cause: String {
        switch self.kind {
        case .starting: "Berth has bought the node, which is not usable yet"
        case .reclaimed: "the cloud takes the machine back"
        case .drained: "Karpenter drains the node"
        case .repaired: "the node reports a fault"
        case .replaced: "a new node is ready for its pods"
        case .emptied: "its pods fit on other nodes at a lower price"
        case .removed: "no pod needs the node"
        }
    }

    var text: String {
        "\(self.state): \(self.cause)" + (self.deadlineSeconds.map { "; pods must end by \(WaitText.time($0))" } ?? "")
    }

    var members: [ReportValue.Member] {
        [
            .init("kind", .string(self.kind.rawValue)), .init("state", .string(self.state)),
            .init("cause", .string(self.cause)), .init("deadline", .optional(self.deadlineSeconds)),
        ]
    }
}
