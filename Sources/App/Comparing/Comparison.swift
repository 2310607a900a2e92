import ClusterHistory
import ControlLoop
import SchedulingModel
import TraceReplay

/// What happened in a history, beside what Berth would have done with the same jobs on the same nodes.
struct Comparison {
    typealias Side = (schedule: Schedule, timeline: Timeline)

    /// The history and the replay count whole seconds, and the replay's calls take no time.
    private static let noiseSeconds = 2.0

    let history: History
    let work: ObservedWork
    let usualRunSeconds: Int64?
    let observed: Side
    let berth: Side
    /// The mean wait comes first.
    private(set) var figures: [Figure] = []

    init(
        _ history: History, configuration: ControlLoopConfiguration, progress: (String) -> Void = { _ in }
    ) throws(JobReplayFault) {
        let work = ObservedWork(history)
        let (real, replay) = (Schedule(observed: work), HistoryReplay(work))
        var shownTenth = -1
        let replayed = try replay.run(configuration) { ended in
            let tenth = 10 * ended / max(1, work.jobs.count)
            guard exchange(&shownTenth, with: tenth) != tenth else { return }
            progress("replaying the history: \(ended) of \(work.jobs.count) jobs have ended")
        }
        self.history = history
        self.work = work
        self.usualRunSeconds = replay.usualRunSeconds
        self.observed = (real, Timeline(real, work))
        self.berth = (replayed, Timeline(replayed, work))
        self.figures = self.waitFigures + self.gangFigures + self.useFigures
    }

    /// The positions of the jobs with several pods.
    var gangs: [Int] { self.work.jobs.indices.filter { self.work.jobs[$0].pods.count > 1 } }

    /// The number of jobs that Berth evicts in the replay.
    var evictedCount: Int { self.berth.schedule.jobs.count { $0.waits.count > 1 } }

    private static func mean(_ values: [Int]) -> Double? {
        values.isEmpty ? nil : Double(values.reduce(0, +)) / Double(values.count)
    }

    private func figure(
        _ key: String, _ title: String, _ unit: Figure.Unit, noise: Double = 0, _ value: (Side) -> Double?
    ) -> Figure {
        Figure(
            key: key, title: title, unit: unit, observed: value(self.observed), berth: value(self.berth),
            noise: unit == .seconds ? Self.noiseSeconds : noise)
    }

    private var waitFigures: [Figure] {
        func waits(_ side: Side) -> [Int] { side.schedule.jobs.map(\.waitSeconds).sorted() }
        return [
            self.figure("meanWaitSeconds", "mean wait", .seconds) { Self.mean(waits($0)) },
            self.figure("p95WaitSeconds", "95th percentile of waits", .seconds) {
                waits($0).dropLast(self.work.jobs.count / 20).last.map(Double.init)
            },
            self.figure("longestWaitSeconds", "longest wait", .seconds) { waits($0).last.map(Double.init) },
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
            [self.observed, self.berth].allSatisfy { !$0.schedule.jobs[job].nodes.isEmpty }
        }
        return [
            self.figure("meanGangWaitSeconds", "mean wait of gangs", .seconds) { side in
                Self.mean(gangs.map { side.schedule.jobs[$0].waitSeconds })
            },
            self.figure("gangsStartedInPart", "gangs that started in part", .count) { side in
                Double(side.schedule.jobs.count(where: \.hasStartedInPart))
            },
            self.figure("racksPerGang", "\(domains) per gang", .amount) { side in
                guard let level else { return nil }
                let racks = self.work.nodes.map { $0.state.domain(on: .level(level)) }
                return Self.mean(started.map { job in Set(side.schedule.jobs[job].nodes.map { racks[$0] }).count })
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
        let hasPrices = self.work.nodes.contains { $0.dollarsPerHour != nil }
        return [
            idle,
            self.figure("idleUSD", "cost of those idle GPUs", .dollars, noise: idle.verdict == .same ? .infinity : 0.01)
            {
                hasPrices ? $0.timeline.total(.idleDollars) : nil
            },
            nodes,
            self.figure("nodesInUseUSD", "cost of the nodes in use", .dollars, noise: 0.05) {
                hasPrices ? $0.timeline.total(.nodeDollars) : nil
            },
        ]
    }
}
