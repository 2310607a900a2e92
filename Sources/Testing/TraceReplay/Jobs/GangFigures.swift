/// How the jobs that need several nodes started.
package struct GangFigures: Hashable, Sendable {
    /// The number of gangs of which some members held nodes while others waited.
    package let startedInPartCount: Int
    /// The mean number of racks in a gang's last run. Nil without gangs.
    package let meanRackCount: Double?

    package init(_ outcomes: [JobOutcome]) {
        let racks = outcomes.compactMap(\.runs.last?.nodes).filter { $0.count > 1 }.map { nodes in
            Set(nodes.map { $0 / JobCluster.nodesPerRack }).count
        }
        self.startedInPartCount = outcomes.count(where: \.hasStartedInPart)
        self.meanRackCount = racks.isEmpty ? nil : Double(racks.reduce(0, +)) / Double(racks.count)
    }
}
