/// How the jobs that need several nodes started.
package struct GangFigures: Hashable, Sendable {
    /// The number of gangs of which some members held nodes while others waited.
    package let startedInPartCount: Int
    /// The mean number of racks in a gang's last run. Nil without gangs.
    package let meanRackCount: Double?
    /// The share of the gangs' GPU time that ran in as few racks as their sizes allow. Nil without such time.
    package let shareInFewestRacks: Double?
    package let shareInFewestBlocks: Double?

    package init(_ outcomes: [JobOutcome]) {
        let racks = outcomes.compactMap(\.runs.last).filter { $0.nodes.count > 1 }.map {
            $0.domainCount(ofSize: JobCluster.nodesPerRack)
        }
        self.startedInPartCount = outcomes.count(where: \.hasStartedInPart)
        self.meanRackCount = racks.isEmpty ? nil : Double(racks.reduce(0, +)) / Double(racks.count)
        let runs = outcomes.flatMap(\.runs).filter { $0.nodes.count > 1 }
        self.shareInFewestRacks = Self.share(of: runs, inFewestDomainsOfSize: JobCluster.nodesPerRack)
        self.shareInFewestBlocks = Self.share(of: runs, inFewestDomainsOfSize: JobCluster.nodesPerBlock)
    }

    private static func share(of runs: [JobOutcome.Run], inFewestDomainsOfSize size: Int) -> Double? {
        let close = runs.filter { $0.domainCount(ofSize: size) <= ($0.nodes.count + size - 1) / size }
        let all = runs.reduce(0) { $0 + $1.nodeSeconds }
        return all > 0 ? close.reduce(0) { $0 + $1.nodeSeconds } / all : nil
    }
}

extension JobOutcome.Run {
    fileprivate var nodeSeconds: Double { Double(self.endSeconds - self.startSeconds) * Double(self.nodes.count) }

    fileprivate func domainCount(ofSize size: Int) -> Int { Set(self.nodes.map { $0 / size }).count }
}
