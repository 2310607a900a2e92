import BerthSettings
import ClusterHistory
import ControlLoop
import SchedulingModel
import TraceReplay

/// What happened in a history, beside what Berth would have done with the same work.
struct Comparison {
    /// The history and the replay count whole seconds, and the replay's calls take no time.
    static let noiseSeconds = 2.0

    /// After the switch, that of the dry run if there was one.
    let history: History
    let warning: String?
    let work: ObservedWork
    let usualRunSeconds: Int64?
    let observed: Side
    /// With the pools as they are.
    let berth: Side
    /// Nil unless the replay buys, from pools that offer machines on demand.
    let onDemand: Side?
    let packing: String?
    /// The mean wait comes first.
    private(set) var figures: [Figure] = []
    /// Nil before the switch.
    private(set) var result: SwitchResult?

    /// - Parameters:
    ///   - settings: Only the pools count.
    ///   - isParallel: Whether the replays run at once. That needs more memory, so the controller runs them one after another.
    init(
        _ recorded: History, configuration: ControlLoopConfiguration,
        settings: BerthConfiguration = BerthConfiguration(), isParallel: Bool = false,
        progress: (String) -> Void = { _ in }
    ) throws(JobReplayFault) {
        let history = recorded.isAfterSwitch ? recorded.dryRun ?? recorded : recorded
        let work = ObservedWork(history, settings: settings)
        let (replay, cluster) = (HistoryReplay(work), JobCluster(nodeCount: 0, pools: work.autoscaling.pools))
        func side(on cluster: JobCluster, _ title: String) throws(JobReplayFault) -> Side {
            var shownTenth = -1
            let schedule = try replay.run(on: cluster, configuration) { ended in
                let tenth = 10 * ended / max(1, work.jobs.count)
                guard exchange(&shownTenth, with: tenth) != tenth else { return }
                progress("replaying the history\(title): \(ended) of \(work.jobs.count) jobs have ended")
            }
            return Side(schedule, work)
        }
        let background: BackgroundReplay<Schedule, JobReplayFault>? = (isParallel ? cluster.withoutSpot : nil).map {
            cluster in
            BackgroundReplay { () throws(JobReplayFault) in try replay.run(on: cluster, configuration) { _ in } }
        }
        self.berth = try side(on: cluster, "")
        if let background {
            self.onDemand = Side(try background.wait(), work)
        } else if let withoutSpot = cluster.withoutSpot {
            self.onDemand = try side(on: withoutSpot, " without spot")
        } else {
            self.onDemand = work.autoscaling.buys && cluster.spotZones.isEmpty ? self.berth : nil
        }
        self.history = history
        self.warning = recorded.warning
        self.work = work
        self.usualRunSeconds = replay.usualRunSeconds
        self.observed = Side(Schedule(observed: work), work)
        self.packing = work.packing(configuration.planner)
        self.figures = self.waitFigures + self.gangFigures + self.useFigures
        guard recorded.isAfterSwitch else { return }
        self.result = SwitchResult(ObservedWork(recorded, settings: settings), of: recorded, prediction: self)
    }

    /// The positions of the jobs with several pods.
    var gangs: [Int] { self.work.jobs.indices.filter { self.work.jobs[$0].pods.count > 1 } }

    /// The number of jobs that Berth evicts in the replay.
    var evictedCount: Int { self.berth.evictedCount }

    private func figure(
        _ key: String, _ title: String, _ unit: Figure.Unit, noise: Double = 0, _ value: (Side) -> Double?
    ) -> Figure {
        Figure(
            key: key, title: title, unit: unit, observed: value(self.observed), berth: value(self.berth),
            noise: unit == .seconds ? max(Self.noiseSeconds, Double(self.berth.secondsBetweenPurchases)) : noise)
    }

    private var waitFigures: [Figure] {
        let suspended = self.work.jobs.map { Int($0.pods.compactMap(\.suspendedSeconds).max() ?? 0) }
        var suspension = self.figure("meanSuspendedSeconds", "mean time suspended before the wait", .seconds) { _ in
            suspended.mean
        }
        suspension.isShown = suspended.contains { $0 > 0 }
        return [
            self.figure("meanWaitSeconds", "mean wait", .seconds) { $0.meanWaitSeconds },
            self.figure("p95WaitSeconds", "95th percentile of waits", .seconds) { $0.p95WaitSeconds },
            self.figure("longestWaitSeconds", "longest wait", .seconds) { $0.longestWaitSeconds },
            suspension,
            self.figure("jobsNotStarted", "jobs that did not start", .count) { side in
                Double(side.schedule.jobs.count { $0.nodes.isEmpty && Double($0.waitSeconds) > Self.noiseSeconds })
            },
        ]
    }

    private var gangFigures: [Figure] {
        let (gangs, levels) = (self.gangs, self.history.topology.levels)
        let level = levels.indices.last { level in self.work.nodes.contains { $0.state.isLabeled(for: .level(level)) } }
        let name = level.map { levels[$0].name } ?? "rack"
        let domains = ["rack", "zone", "block"].contains(name) ? "\(name)s" : "\(name) domains"
        let started = gangs.filter { job in
            // Nothing says in which rack a bought machine would be.
            let machines = self.berth.schedule.jobs[job].nodes.filter { $0 >= self.work.nodes.count }
            return [self.observed, self.berth].allSatisfy { !$0.schedule.jobs[job].nodes.isEmpty }
                && machines.allSatisfy { self.berth.schedule.nodes[$0].state.isLabeled(for: .level(level ?? 0)) }
        }
        return [
            self.figure("meanGangWaitSeconds", "mean wait of gangs", .seconds) { side in
                gangs.map { side.schedule.jobs[$0].waitSeconds }.mean
            },
            self.figure("gangsStartedInPart", "gangs that started in part", .count) { side in
                Double(side.schedule.jobs.count(where: \.hasStartedInPart))
            },
            self.figure("racksPerGang", "\(domains) per gang", .amount) { side in
                guard let level else { return nil }
                let racks = side.schedule.nodes.map { $0.state.domain(on: .level(level)) }
                return started.map { job in Set(side.schedule.jobs[job].nodes.map { racks[$0] }).count }.mean
            },
        ]
    }

    private var useFigures: [Figure] {
        let thousandths = self.work.jobs.lazy.flatMap(\.pods).reduce(0) { $0 + self.work.thousandths(of: $1, on: nil) }
        let idle = self.figure(
            "idleGPUHoursWhileJobsWait", "GPU-hours idle while jobs waited", .amount,
            noise: max(0.01, Double(thousandths) / 1000 / 3600)
        ) { $0.timeline.total(.idleGPUs) }
        let nodes = self.figure("nodeHoursInUse", "node-hours in use", .amount, noise: 0.01) {
            $0.timeline.total(.nodesInUse)
        }
        let hasPrices = self.observed.billUSD != nil
        // The bills show what is paid. A node that stays costs the same when it is empty.
        let savesNodes = self.work.autoscaling.buys && self.shortfall(of: self.berth) == nil
        var nodeCost = self.figure(
            "nodesInUseUSD", "cost of the nodes in use", .dollars, noise: savesNodes ? 0.05 : .infinity
        ) {
            hasPrices ? $0.timeline.total(.nodeDollars) : nil
        }
        nodeCost.isShown = false
        return [
            idle,
            self.figure("idleUSD", "cost of those idle GPUs", .dollars, noise: idle.verdict == .same ? .infinity : 0.01)
            {
                hasPrices ? $0.timeline.total(.idleDollars) : nil
            },
            nodes, nodeCost,
        ]
    }
}
