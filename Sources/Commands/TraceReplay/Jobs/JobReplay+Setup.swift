package import ControlLoop
import SchedulingCycle
package import SchedulingModel

extension JobReplay {
    /// How a job on bought nodes saves its work.
    struct Checkpoints: Sendable {
        /// 0 for none.
        var intervalSeconds: Int64 = 1800
        /// The time that a job needs to go on from a checkpoint.
        var loadSeconds: Int64 = 300
        /// The work that is lost if the job has been told of its end. Nil if jobs ignore that.
        var noticeLossSeconds: Int64?

        /// The part of a run's work that the next run need not repeat.
        func saved(of seconds: Int64, afterNotice: Bool) -> Int64 {
            guard self.intervalSeconds > 0 else { return 0 }
            let regular = seconds / self.intervalSeconds * self.intervalSeconds
            guard afterNotice, let loss = self.noticeLossSeconds else { return regular }
            return max(regular, seconds - loss)
        }
    }

    /// What is replayed, and how.
    package struct Setup: Sendable {
        /// In the order of submission. The cluster can run each of them.
        package var jobs: [Job]
        package var cluster: JobCluster
        package var configuration: ControlLoopConfiguration
        /// Whether the pods tell the loop how long they will run.
        package var declaresRunTimes = false
        /// Whether the loop is told that jobs resume even if they have no checkpoints.
        package var jobsResume = false
        /// How long each gang waits for one rack or block.
        package var topologyWait = TopologyWait.none
        /// A gang in more racks than it needs runs longer by this share.
        package var spreadSlowdown = 0.0
        /// Whether each large gang asks for one spare node.
        package var asksForSpares = false
        /// In any order. Those of one node do not overlap.
        package var outages: [NodeOutage] = []
        /// By zone. Spot never runs out in other zones.
        package var spotCapacities: [String: SpotCapacity] = [:]
        /// How long before its end a spot machine gets a notice; 0 for none.
        var noticeSeconds: Int64 = 120
        var checkpoints = Checkpoints()
        /// For a cluster without nodes of its own. Its pools are built for the topology of the script.
        package var script: ReplayScript?
        /// The time between analyses unless a node has just failed or returned.
        package var calmSecondsBetweenAnalyses = JobReplay.secondsBetweenAnalyses

        package init(_ jobs: [Job], on cluster: JobCluster, configuration: ControlLoopConfiguration) {
            self.jobs = jobs
            self.cluster = cluster
            self.configuration = configuration
            if configuration.planner.queue.moves == .withCheckpoints,
                !jobs.contains(where: { $0.isRestartable == true })
            {
                self.configuration.planner.queue.moves = .never
            }
        }
    }
}
