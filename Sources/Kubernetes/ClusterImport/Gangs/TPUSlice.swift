import KubernetesAPI
import SchedulingModel

/// TPU hosts on GKE that are connected to each other. A job needs all hosts of a slice.
///
/// GKE creates one node pool for each slice with several hosts.
struct TPUSlice: Equatable {
    static let topologyLabel = "cloud.google.com/gke-tpu-topology"
    static let nodePoolLabel = "cloud.google.com/gke-nodepool"
    private static let resource = "google.com/tpu"
    /// The numbers of chips that a host can have if its slice has several hosts.
    private static let hostSizes = [4, 8]

    /// Chips in each dimension, for example `4x4`.
    let topology: String
    let hostCount: Int
    let chipsPerHost: Int

    /// Nil if the slice has only one host, if `topology` is invalid, or if its chip count is not a multiple of
    /// `chipsPerHost`.
    init?(topology: String, chipsPerHost: Int) {
        let sides = topology.split(separator: "x", omittingEmptySubsequences: false).map { Int($0) ?? 0 }
        guard (2...3).contains(sides.count), sides.allSatisfy({ (1...1024).contains($0) }), chipsPerHost > 0 else {
            return nil
        }
        let chips = sides.reduce(1, *)
        guard chips > chipsPerHost, chips % chipsPerHost == 0 else { return nil }
        self.topology = topology
        self.hostCount = chips / chipsPerHost
        self.chipsPerHost = chipsPerHost
    }

    /// The slice that nodes with these labels are hosts of.
    init?(labels: [String: String], chipsPerHost: Int) {
        guard let topology = labels[Self.topologyLabel] else { return nil }
        self.init(topology: topology, chipsPerHost: chipsPerHost)
    }

    /// The slice that the pod selects by node labels. The pod needs a whole host of it.
    init?(selectedBy pod: Pod) {
        guard let topology = Self.topology(selectedBy: pod) else { return nil }
        let chips = pod.spec.containers.reduce(Int64(0)) { sum, container in
            sum.addingSaturated(container.resources.limits[Self.resource]?.units(rounding: .up) ?? 0)
        }
        self.init(topology: topology, chipsPerHost: Int(clamping: chips))
    }

    /// The value in the node selector, else the one value that every term of the required node affinity allows.
    private static func topology(selectedBy pod: Pod) -> String? {
        if let topology = pod.spec.nodeSelector[Self.topologyLabel] { return topology }
        let allowed = (pod.spec.affinity?.requiredNodes?.terms ?? []).map { term in
            term.matchExpressions.first { $0.key == Self.topologyLabel && $0.operator == .in }?.values ?? []
        }
        guard let first = allowed.first, first.count == 1, allowed.allSatisfy({ $0 == first }) else { return nil }
        return first[0]
    }

    /// Returns the node's labels, with `NodeState.sliceLabel` added if the node is a host of a multi-host TPU slice.
    static func naming(_ labels: [String: String], _ amounts: ResourceAmounts) -> [String: String] {
        guard let topology = labels[Self.topologyLabel], let pool = labels[Self.nodePoolLabel] else { return labels }
        // A host that is still starting has no chips yet.
        let chips = Int(clamping: amounts[ResourceName(Self.resource)])
        if chips > 0, TPUSlice(topology: topology, chipsPerHost: chips) == nil { return labels }
        return labels.merging([NodeState.sliceLabel: pool]) { $1 }
    }

    /// Keeps the group's pods in one slice. If there are more pods than hosts in a slice, divides them among several
    /// slices.
    func bind(_ group: inout GangNode, _ topology: Topology) {
        let total = max(group.desiredMembers ?? group.members.count, group.minMember)
        if let problem = self.problem(podCount: total) {
            group.problem = group.problem ?? problem
            return
        }
        let constraint = TopologyConstraint(axis: topology.axis(ofLabel: NodeState.sliceLabel), isRequired: true)
        group.minMember = total
        if total > self.hostCount {
            group.divide([GangChunks(size: self.hostCount, name: "slice", topology: [constraint])])
        } else {
            group.topology.add([constraint])
        }
    }

    private func problem(podCount: Int) -> String? {
        guard Self.hostSizes.contains(self.chipsPerHost) else {
            return "found \(self.chipsPerHost) \(Self.resource) for each pod of TPU slice \(self.topology), "
                + "expected all chips of a host, 4 or 8"
        }
        guard podCount % self.hostCount != 0 else { return nil }
        return "found \(podCount) pods for TPU slices of \(self.topology), "
            + "expected a multiple of \(self.hostCount), the number of hosts in a slice"
    }
}
