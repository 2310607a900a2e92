import SchedulingModel

/// Racks, cliques, and the segments of gangs.
extension JobCluster {
    func rack(of node: Int) -> Int { self.nodeList?.domainByNode[node] ?? node / Self.nodesPerRack }

    /// Whether a gang without segments is in more racks than its size needs.
    func isSpread(_ job: Job, on nodes: [Int]) -> Bool {
        guard nodes.count > 1, self.segmentSize(of: job) == nil else { return false }
        return (Set(nodes.map(self.rack(of:))).count - 1) * (self.nodeList?.sizeByDomain.max() ?? Self.nodesPerRack)
            >= nodes.count
    }

    /// Whether the job's segments fit in the empty cluster.
    package func hasDomains(for job: Job) -> Bool {
        guard let size = self.segmentSize(of: job), let domains = self.nodeList?.sizeByDomain else { return true }
        let (count, rest) = self.podCount(of: job).quotientAndRemainder(dividingBy: size)
        let fitting = domains.reduce(0) { $0 + $1 / size }
        return fitting > count || fitting == count && domains.contains { $0 % size >= rest }
    }

    private func segmentSize(of job: Job) -> Int? {
        self.nodeList != nil && job.segmentSize > 0 ? min(job.segmentSize, self.podCount(of: job)) : nil
    }

    /// Makes each segment of a gang require one clique.
    ///
    /// - Returns: The subgroups; none if the gang is one segment.
    func divide(_ group: inout PodGroup?, _ pods: inout [PodState], of job: Job) -> [PodGroup] {
        guard let gang = group?.key, let size = self.segmentSize(of: job) else { return [] }
        let oneClique = [TopologyConstraint(axis: .nvlink, isRequired: true)]
        guard size < pods.count else {
            group?.topology = oneClique
            return []
        }
        let segments = stride(from: 0, to: pods.count, by: size).map { first in
            PodGroup(
                key: PodGroupKey(namespace: gang.namespace, name: "\(gang.name)-\(Self.padded(first))"), parent: gang,
                minMember: min(size, pods.count - first), topology: oneClique)
        }
        for rank in pods.indices { pods[rank].group = segments[rank / size].key }
        group = PodGroup(key: gang, minMember: segments.count)
        return segments
    }
}
