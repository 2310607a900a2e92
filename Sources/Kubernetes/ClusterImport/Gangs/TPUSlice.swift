import KubernetesAPI
import SchedulingModel

/// TPU hosts on GKE that are connected to each other. A job needs all hosts of a slice.
///
/// A slice with several hosts is usually one node pool. With dynamic slicing a node pool is one partition of 4x4x4
/// chips, and GKE labels the hosts that it has joined into a slice.
struct TPUSlice: Equatable {
    static let topologyLabel = "cloud.google.com/gke-tpu-topology"
    static let nodePoolLabel = "cloud.google.com/gke-nodepool"
    /// The name of a dynamic slice, on its hosts.
    static let dynamicLabel = "cloud.google.com/gke-tpu-slice"
    /// The topology of a node pool for dynamic slicing.
    static let partitionTopology = "4x4x4"
    /// A label that exists only in Berth's model. It has the same value on all hosts that are a slice by themselves.
    static let singleHostLabel = "set of single-host TPUs"
    /// The numbers of chips that a host can have if its slice has several hosts.
    private static let hostSizes = [4, 8]

    /// Chips in each dimension, for example `4x4`.
    let topology: String
    let hostCount: Int
    let chipsPerHost: Int

    /// Nil if the slice has only one host, if `topology` is invalid, or if its chip count is not a multiple of
    /// `chipsPerHost`.
    init?(topology: String, chipsPerHost: Int) {
        guard let chips = Self.chipCount(of: topology), chipsPerHost > 0 else { return nil }
        guard chips > chipsPerHost, chips % chipsPerHost == 0 else { return nil }
        self.topology = topology
        self.hostCount = chips / chipsPerHost
        self.chipsPerHost = chipsPerHost
    }

    /// The hosts of the node pool whose nodes have these labels.
    init?(poolLabels labels: [String: String], chipsPerHost: Int) {
        guard let topology = labels[Self.dynamicLabel] == nil ? labels[Self.topologyLabel] : Self.partitionTopology
        else { return nil }
        self.init(topology: topology, chipsPerHost: chipsPerHost)
    }

    /// Nil if the topology is invalid.
    static func chipCount(of topology: String) -> Int? {
        let sides = topology.split(separator: "x", omittingEmptySubsequences: false).map { Int($0) ?? 0 }
        guard (2...3).contains(sides.count), sides.allSatisfy({ (1...1024).contains($0) }) else { return nil }
        return sides.reduce(1, *)
    }

    /// A label like `NodeState.sliceLabel` that only the hosts of slices with this topology have.
    static func label(ofSlicesOf topology: String) -> String { "\(NodeState.sliceLabel) of \(topology)" }

    /// Returns the node's labels. For a TPU host, adds those that name its slice in Berth's model. A host without a
    /// topology is a slice by itself.
    static func naming(_ labels: [String: String], _ amounts: ResourceAmounts) -> [String: String] {
        let topology = labels[Self.topologyLabel]
        // A host that is still starting has no chips yet.
        let chips = Int(clamping: amounts[.googleTPU])
        if chips > 0, topology.flatMap({ TPUSlice(topology: $0, chipsPerHost: chips) }) == nil {
            return labels.merging([Self.singleHostLabel: "all"]) { $1 }
        }
        guard let topology, let name = labels[Self.dynamicLabel]?.nonEmpty ?? labels[Self.nodePoolLabel] else {
            return labels
        }
        return labels.merging([NodeState.sliceLabel: name, Self.label(ofSlicesOf: topology): name]) { $1 }
    }

    /// Why this many pods cannot fill whole slices; nil if they can.
    func problem(podCount: Int) -> String? {
        guard Self.hostSizes.contains(self.chipsPerHost) else {
            return "found \(self.chipsPerHost) \(ResourceName.googleTPU) for each pod of TPU slice \(self.topology), "
                + "expected all chips of a host, 4 or 8"
        }
        guard podCount % self.hostCount != 0 else { return nil }
        return "found \(podCount) pods for TPU slices of \(self.topology), "
            + "expected a multiple of \(self.hostCount), the number of hosts in a slice"
    }
}
