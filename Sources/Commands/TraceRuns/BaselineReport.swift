import CommandIO
import PlanReport
import TraceReplay

/// Berth's replay of jobs beside that of kube-scheduler's default.
struct BaselineReport {
    private struct Figure {
        let title: String
        let key: String
        let decimals: Int
        let value: Double?
    }

    private let berth: [Figure]
    private let baseline: [Figure]
    private let deadlockCount: Int

    init(_ outcomes: [JobOutcome], on cluster: JobCluster, seed: UInt64) {
        let replay = KubeSchedulerReplay(outcomes.map(\.job), on: cluster, seed: seed)
        self.berth = Self.figures(outcomes, on: cluster)
        self.baseline = Self.figures(replay.outcomes, on: cluster)
        self.deadlockCount = replay.deadlockCount
    }

    private static func figures(_ outcomes: [JobOutcome], on cluster: JobCluster) -> [Figure] {
        let (waits, gangs) = (JobFigures(outcomes), GangFigures(outcomes))
        return [
            Figure(title: "mean wait, h", key: "meanWaitHours", decimals: 2, value: waits?.meanWaitHours),
            Figure(title: "P95 wait, h", key: "p95WaitHours", decimals: 2, value: waits?.p95WaitHours),
            Figure(title: "longest wait, h", key: "longestWaitHours", decimals: 2, value: waits?.longestWaitHours),
            Figure(
                title: "GPU-hours idle while jobs waited", key: "idleGPUHoursWhileJobsWait", decimals: 0,
                value: ClusterUse(outcomes, gpuCount: cluster.gpuCount).idleGPUHoursWhileJobsWait),
            Figure(
                title: "gangs that started in part", key: "gangsStartedInPart", decimals: 0,
                value: Double(gangs.startedInPartCount)),
            Figure(title: "racks per gang", key: "racksPerGang", decimals: 2, value: gangs.meanRackCount),
            Figure(
                title: "gang time in fewest racks, %", key: "gangTimeInFewestRacksPercent", decimals: 1,
                value: gangs.shareInFewestRacks.map { $0 * 100 }),
            Figure(
                title: "gang time in fewest blocks, %", key: "gangTimeInFewestBlocksPercent", decimals: 1,
                value: gangs.shareInFewestBlocks.map { $0 * 100 }),
        ]
    }

    var lines: [String] {
        let rows = zip(self.berth, self.baseline).map { berth, baseline in
            [berth.title] + [berth, baseline].map { $0.value.map { NumberText.number($0, berth.decimals) } ?? "-" }
        }
        var lines = ["", "Beside kube-scheduler's default"] + TextTable.lines(["", "BERTH", "KUBE-SCHEDULER"], rows)
        lines.append(
            "  The model places pods one by one, oldest first, each on the emptiest node, and reserves nothing.")
        if self.deadlockCount > 0 {
            lines.append(
                "  Deadlocks of its gangs: \(self.deadlockCount). The model ends each at once by submitting a job again;"
                    + " a real one lasts until somebody does that.")
        }
        return lines
    }

    var member: ReportValue.Member {
        func members(_ figures: [Figure]) -> [ReportValue.Member] {
            figures.map { .init($0.key, $0.value.map(ReportValue.rounded) ?? .null) }
        }
        let baseline = members(self.baseline) + [.init("deadlocks", .integer(self.deadlockCount))]
        return .init(
            "comparison",
            .object([.init("berth", .object(members(self.berth))), .init("kubeScheduler", .object(baseline))]))
    }
}
