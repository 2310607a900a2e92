import KubernetesAPI
import SchedulingModel

/// What a pod's manifest says about the TPU slice that it needs.
struct TPURequest: Equatable {
    private static let topologyAnnotation = "cloud.google.com/gke-tpu-slice-topology"

    let chipCount: Int
    /// The topology that the pod selects by node labels.
    let selectedTopology: String?
    /// The workload's own topology, if the pod states one. It may be a part of a node pool, or several node pools.
    let ownTopology: String?

    /// Nil if the pod requests no TPU.
    init?(_ pod: Pod) {
        let chips = pod.spec.containers.reduce(Int64(0)) { sum, container in
            sum.addingSaturated(container.resources.limits[ResourceName.googleTPU.rawValue]?.units(rounding: .up) ?? 0)
        }
        guard chips > 0 else { return nil }
        self.chipCount = Int(clamping: chips)
        self.selectedTopology = Self.topology(selectedBy: pod)
        let annotations = pod.metadata.annotations
        let levels = TopologyWish(annotations).levels.required + pod.spec.nodeSelector.keys.sorted()
        let stated = [annotations[Self.topologyAnnotation]?.lowercased()] + levels.map(Self.topology(ofPartLabel:))
        self.ownTopology = stated.compactMap(\.self).first { TPUSlice.chipCount(of: $0) != nil }
    }

    /// A warning if the pod states a topology that is not valid.
    static func note(onAnnotationOf pod: Pod) -> GangNote? {
        guard let text = pod.metadata.annotations[Self.topologyAnnotation],
            TPUSlice.chipCount(of: text.lowercased()) == nil
        else {
            return nil
        }
        return GangNote(
            pod: pod, found: "\(Self.topologyAnnotation) \"\(text.prefix(80))\", which is ignored",
            expected: "a topology such as 4x4 or 4x4x8")
    }

    /// The keys of the node labels by which GKE names the parts of a node pool that have this topology.
    static func partLabels(of topology: String) -> [String] {
        ["slice", "partition"].map { "cloud.google.com/gke-tpu-\($0)-\(topology)-id" }
    }

    private static func topology(ofPartLabel key: String) -> String? {
        guard let topology = key.split(separator: "-").dropLast().last.map({ String($0) }) else { return nil }
        return Self.partLabels(of: topology).contains(key) ? topology : nil
    }

    /// The value in the node selector, else the one value that every term of the required node affinity allows.
    private static func topology(selectedBy pod: Pod) -> String? {
        if let topology = pod.spec.nodeSelector[TPUSlice.topologyLabel] { return topology }
        let allowed = (pod.spec.affinity?.requiredNodes?.terms ?? []).map { term in
            term.matchExpressions.first { $0.key == TPUSlice.topologyLabel && $0.operator == .in }?.values ?? []
        }
        guard let first = allowed.first, first.count == 1, allowed.allSatisfy({ $0 == first }) else { return nil }
        return first[0]
    }
}
