import KubernetesAPI
import SchedulingModel

/// How the TPU pods of a group must lie on hosts: in which slices, and which node labels identify one.
struct TPULayout {
    private static let blockLabel = "cloud.google.com/gce-topology-block"

    /// Nil if the pods must avoid the hosts of multi-host slices.
    private(set) var slice: TPUSlice?
    /// The hosts of one slice have the same value of each of these labels.
    private var labels = [NodeState.sliceLabel]
    /// For a slice that GKE has yet to form: its partitions, and the label that names one.
    private var partition: (hostCount: Int, label: String)?

    /// Takes the topology from the pods or, if they state none, from the hosts that they select.
    ///
    /// Nil if the pods differ in what they request, or need no slice with several hosts and cannot get onto one.
    ///
    /// - Parameters:
    ///   - podCount: The number of pods, including those that do not exist yet.
    ///   - isElastic: Whether fewer pods may run. They then get a slice with several hosts only if there is no other.
    /// - Complexity: O(*h*) for *h* TPU hosts, unless the pods only select a topology.
    init?(of pods: [Pod], podCount: Int, isElastic: Bool, _ objects: ObjectDirectory) {
        guard let first = pods.first, let request = TPURequest(first), pods.allSatisfy({ TPURequest($0) == request })
        else { return nil }
        if let topology = request.ownTopology ?? request.selectedTopology {
            guard let slice = TPUSlice(topology: topology, chipsPerHost: request.chipCount) else { return nil }
            self.slice = slice
            guard topology != request.selectedTopology else { return }
            self.locate(slice, among: objects.tpuHosts(for: first, chipCount: request.chipCount))
            return
        }
        let hosts = objects.tpuHosts(for: first, chipCount: request.chipCount)
        // A gang that runs keeps its topology when other slices appear.
        let bound = Set(pods.compactMap(\.spec.nodeName))
        let used = hosts.filter { bound.contains($0.name.rawValue) }
        let candidates = used.isEmpty ? hosts : used
        let slices = Set(candidates.compactMap { $0.labels[NodeState.sliceLabel] == nil ? nil : $0.topology })
            .compactMap { TPUSlice(topology: $0, chipsPerHost: request.chipCount) }
            .sorted { ($0.hostCount, $0.topology) < ($1.hostCount, $1.topology) }
        guard let smallest = slices.first else { return nil }
        // The largest slice that the pods fill gives them the most links.
        let filled = slices.last { $0.problem(podCount: podCount) == nil }
        if filled == nil || isElastic, candidates.contains(where: { $0.labels[TPUSlice.singleHostLabel] != nil }) {
            self.labels = [TPUSlice.singleHostLabel]
            return
        }
        let slice = filled ?? smallest
        self.slice = slice
        if hosts.contains(where: { $0.topology != slice.topology }) {
            self.labels = [TPUSlice.label(ofSlicesOf: slice.topology)]
        }
    }

    /// Finds the labels for a slice whose topology the pods state but do not select.
    private mutating func locate(_ slice: TPUSlice, among hosts: [TPUHost]) {
        func known(_ keys: [String]) -> [String] { keys.filter { key in hosts.contains { $0.labels[key] != nil } } }
        let whole = TPUSlice.label(ofSlicesOf: slice.topology)
        if let part = known(TPURequest.partLabels(of: slice.topology)).first {
            self.labels = known([NodeState.sliceLabel]) + [part]
        } else if known([whole]).isEmpty,
            let label = known(TPURequest.partLabels(of: TPUSlice.partitionTopology)).first,
            let partition = TPUSlice(topology: TPUSlice.partitionTopology, chipsPerHost: slice.chipsPerHost),
            slice.hostCount % partition.hostCount == 0
        {
            self.labels = known([Self.blockLabel])
            self.partition = (partition.hostCount, label)
        } else {
            self.labels = [whole]
        }
    }

    /// Keeps the group's pods in one slice. If there are more pods than hosts in a slice, divides them among several
    /// slices.
    ///
    /// - Parameter start: The rank of the group's first pod.
    fileprivate func bind(_ group: inout GangNode, podCount: Int, from start: Int, _ topology: Topology) {
        func constraints(_ labels: [String]) -> [TopologyConstraint] {
            labels.map { TopologyConstraint(axis: topology.axis(ofLabel: $0), isRequired: true) }
        }
        guard let slice = self.slice else { return group.topology.add(constraints(self.labels)) }
        if let problem = slice.problem(podCount: podCount) {
            group.problem = group.problem ?? GangProblem(problem, cause: .partialSlices)
            return
        }
        group.minMember = podCount
        var layers: [GangChunks] = []
        if podCount > slice.hostCount {
            layers.append(GangChunks(size: slice.hostCount, name: "slice", topology: constraints(self.labels)))
        } else {
            group.topology.add(constraints(self.labels))
        }
        if let partition = self.partition {
            layers.append(
                GangChunks(size: partition.hostCount, name: "partition", topology: constraints([partition.label])))
        }
        group.divide(layers[...], from: start)
    }
}

extension GangNode {
    /// Makes the members that request TPUs fill whole slices. If the group has other members too, such as a leader,
    /// each of the two kinds becomes a subgroup.
    ///
    /// - Returns: False if the group is unchanged, because its members need no slice, or because it is not yet
    ///   known how many of them do.
    mutating func bindTPUSlices(_ conventions: GangConventions) -> Bool {
        let workers = self.members.filter { TPURequest($0.pod) != nil }
        guard let firstRank = workers.map(\.rank).min() else { return false }
        let others = self.members.filter { TPURequest($0.pod) == nil }
        let podCount = max(max(self.desiredMembers ?? self.members.count, self.minMember) - others.count, 1)
        // Kueue's annotations divide a group with several pod sets in their own way.
        guard others.isEmpty || !self.members.contains(where: { $0.wish.isForEachPodSet }),
            let layout = TPULayout(
                of: workers.map(\.pod), podCount: podCount, isElastic: self.minMember - others.count < podCount,
                conventions.catalog.objects)
        else { return false }
        // The missing members may need no TPUs, like a leader. The gang cannot start before they exist and show that.
        if self.members.count < self.minMember, let slice = layout.slice, slice.problem(podCount: podCount) != nil,
            case let filling = podCount - podCount % slice.hostCount, filling >= workers.count,
            slice.problem(podCount: filling) == nil
        {
            return false
        }
        guard !others.isEmpty else {
            layout.bind(&self, podCount: podCount, from: 0, conventions.topology)
            return true
        }
        var hosts = self.subgroup(named: "workers", workers)
        hosts.desiredMembers = podCount
        layout.bind(&hosts, podCount: podCount, from: others.count { $0.rank < firstRank }, conventions.topology)
        let rest = self.subgroup(named: "others", others)
        self.divide(into: [rest, hosts])
        return true
    }
}
