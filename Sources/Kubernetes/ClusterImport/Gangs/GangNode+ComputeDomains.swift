import KubernetesAPI
import SchedulingModel

/// Pods of one ComputeDomain share GPU memory, which only works within one NVLink domain. NVIDIA's driver does not
/// choose nodes: it connects those that the pods run on.
extension GangNode {
    /// Keeps the members of each ComputeDomain in one NVLink domain. If only some pods of a group claim a
    /// ComputeDomain, these pods become a subgroup.
    ///
    /// An NVLink requirement that the pods state themselves takes precedence.
    ///
    /// The NVLink domain is required if the cluster has or can buy one that is large enough, because the gang is much
    /// faster there. Otherwise it is only preferred: the driver connects the nodes of each domain separately, and also
    /// works without NVLink.
    ///
    /// - Parameter areIndependent: Whether the members start one by one. None of them then waits for a domain.
    mutating func bindComputeDomains(_ conventions: GangConventions, areIndependent: Bool) {
        guard !self.namesNVLink else { return }
        let domains = Set(self.allMembers.map(\.computeDomain?.id))
        if domains == [nil] { return }
        guard domains.count > 1 else {
            // A node has one channel, so each pod needs its own node.
            let largest = conventions.catalog.objects.largestNVLinkNodeCount
            let fits = largest > 0 && (self.podMinimum <= largest || conventions.buysNVLinkDomains)
            self.isNVLinkInferred = fits && !areIndependent
            return self.topology.add([TopologyConstraint(axis: .nvlink, isRequired: self.isNVLinkInferred)])
        }
        if self.children.isEmpty {
            let parts = Dictionary(grouping: self.members, by: \.computeDomain?.id).values
            let subgroups = parts.map { self.subgroup(named: $0[0].computeDomain?.name ?? "others", $0) }
            self.divide(into: subgroups.sorted { ($0.name, $0.members[0].rank) < ($1.name, $1.members[0].rank) })
        }
        for index in self.children.indices {
            self.children[index].bindComputeDomains(conventions, areIndependent: areIndependent)
        }
    }

    private var namesNVLink: Bool {
        self.topology.contains { $0.axis == .nvlink } || self.children.contains(where: \.namesNVLink)
    }

    /// The number of nodes that the gang brings into each ComputeDomain. A node has one channel, so each pod that
    /// claims one needs its own node.
    var nodeCountsByDomain: [ObjectKey: Int] {
        var counts: [ObjectKey: Int] = [:]
        for child in self.children { counts.merge(child.nodeCountsByDomain, uniquingKeysWith: +) }
        for member in self.members {
            if let object = member.computeDomain?.object { counts[object, default: 0] += 1 }
        }
        // Some members may not exist yet.
        if counts.count == 1, let (object, count) = counts.first, count == self.members.count {
            counts[object] = max(count, self.desiredMembers ?? 0)
        }
        return counts
    }
}

extension IncrementalImporter {
    /// Findings for ComputeDomains whose `numNodes` differs from the size of their gangs.
    ///
    /// NVIDIA's driver before 25.8 does not start the containers until that many nodes have joined; later versions only
    /// report the difference.
    var computeDomainFindings: [Finding] {
        let counts = self.computeDomainUse.nodeCounts
        return self.computeDomainUse.waitingGangCounts.keys.compactMap { key in
            guard let entry = self.objects.entry(key.kind, key.namespace, key.name),
                let domain: ComputeDomain = entry.read(), domain.nodeCount > 0, domain.nodeCount != counts[key]
            else { return nil }
            let count = (counts[key] ?? 0) + self.loosePodCount(in: key)
            if domain.nodeCount == count { return nil }
            return Problem.warning(
                "spec.numNodes", found: "\(domain.nodeCount)",
                expected: "0 or \(count): one node for each pod that claims its channels"
            ).finding(at: (entry.object.origin, entry.object.title))
        }
    }

    /// The number of pods that claim a channel of the ComputeDomain and are in no gang.
    private func loosePodCount(in domain: ObjectKey) -> Int {
        (self.pods[domain.namespace] ?? [:]).values.count { pod in
            guard let wire = pod.wire, !wire.isTerminal, pod.gang?.nodeCountsByDomain.isEmpty ?? true else {
                return false
            }
            return self.objects.computeDomain(claimedBy: wire)?.object == domain
        }
    }
}
