package import ControlLoop

extension JobReplay {
    /// What is replayed, and how.
    package struct Setup: Sendable {
        /// In the order of submission. The cluster can run each of them.
        package var jobs: [Job]
        package var cluster: JobCluster
        package var configuration: ControlLoopConfiguration
        /// Whether the pods tell the loop how long they will run.
        package var declaresRunTimes = false
        /// Whether each large gang asks for one spare node.
        package var asksForSpares = false
        /// In any order. Those of one node do not overlap.
        package var outages: [NodeOutage] = []
        /// By zone. Spot never runs out in other zones.
        package var spotCapacities: [String: SpotCapacity] = [:]
        /// The time between analyses unless a node has just failed or returned.
        package var calmSecondsBetweenAnalyses = JobReplay.secondsBetweenAnalyses

        package init(_ jobs: [Job], on cluster: JobCluster, configuration: ControlLoopConfiguration) {
            self.jobs = jobs
            self.cluster = cluster
            self.configuration = configuration
        }
    }
}
