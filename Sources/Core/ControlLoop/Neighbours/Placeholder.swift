import Primitives
package import SchedulingModel

/// A pod in Berth's namespace that shows another autoscaler what a waiting pod needs.
///
/// It names a scheduler that does not exist, so it never runs and preempts nothing. The autoscaler fits it onto the free and
/// the coming nodes, and buys only for those that are left.
package struct Placeholder: Hashable, Sendable {
    /// Identifies a gang or a single pod. It is a valid label value.
    package struct Work: Hashable, Sendable {
        package let id: String

        package init(id: String) { self.id = id }

        init(of pod: PodKey, in group: PodGroupKey?) {
            self.id = String(FNV1a.hash((group.map { "group \($0)" } ?? "pod \(pod)").utf8), radix: 36)
        }
    }

    /// See `ZoneSearch`.
    package enum Zone: Hashable, Sendable {
        case named(String)
        case besides([String])

        fileprivate var words: [String] {
            switch self {
            case .named(let zone): ["in", zone]
            case .besides(let zones): ["besides"] + zones
            }
        }
    }

    package let name: String
    package let work: Work
    package let pod: PodState
    /// Nodes that look free to the autoscaler, but that Berth would not give to the work.
    package let excludedNodes: [NodeName]
    /// Nil if any zone will do.
    package let zone: Zone?
    /// Whether similar pods cannot share its node.
    package var needsOwnNode: Bool = false

    package static let zoneKey: String = "topology.kubernetes.io/zone"

    package init(
        for pod: PodState, uid: String, of work: Work, excluding nodes: [NodeName] = [], zone: Zone? = nil
    ) {
        // A pod's affinity cannot change, so other rules need another pod.
        let words: [String] =
            [work.id, "\(pod.key)", uid, zone?.words.joined(separator: " ") ?? ""] + nodes.map(\.rawValue)
        self.name = "berth-placeholder-" + String(FNV1a.hash(words.joined(separator: " ").utf8), radix: 36)
        (self.pod, self.work, self.excludedNodes, self.zone) = (pod, work, nodes, zone)
    }
}
