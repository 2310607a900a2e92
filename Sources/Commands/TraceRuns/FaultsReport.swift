import CommandIO
import PlanReport
import TraceReplay

/// The output of replays under faults: what each way of handling them loses, by the size of the jobs.
struct FaultsReport {
    /// One replay.
    struct Trial {
        let title: String
        /// The name in the JSON.
        let key: String
        /// By size, and last for all jobs.
        let rows: [(name: String, figures: JobFigures)]
        let largeGangInterruptions: Int

        init(title: String, key: String, _ outcomes: [JobOutcome]) {
            self.title = title
            self.key = key
            self.largeGangInterruptions = outcomes.filter(\.job.isLarge).reduce(0) { $0 + $1.interruptions }
            self.rows = JobFigures.bySize(outcomes) + (JobFigures(outcomes).map { [("all", $0)] } ?? [])
        }
    }

    let trials: [Trial]
    /// Whole sentences.
    let assumptions: [String]

    var table: String {
        var lines = self.trials.map { trial in
            "\(trial.title): \(trial.largeGangInterruptions) interruptions of gangs above \(Job.largeGangGPUs) GPUs; "
                + "all jobs wait \(NumberText.number(trial.rows.last?.figures.meanWaitHours ?? 0, 2)) h on average."
        }
        for trial in self.trials {
            let cells = trial.rows.map { name, figures in
                let counts = [Double(figures.jobCount), Double(figures.interruptions), figures.lostGPUHours]
                return [name] + counts.map { NumberText.number($0, 0) } + [NumberText.number(figures.meanWaitHours, 2)]
            }
            lines += ["", trial.title]
            lines += TextTable.lines(["GPUS", "JOBS", "INTERRUPTIONS", "LOST GPU-HOURS", "MEAN WAIT, H"], cells)
        }
        return (lines + ["", "Assumed"] + self.assumptions.map { "  " + $0 }).joined(separator: "\n") + "\n"
    }

    var json: String {
        let trials = self.trials.map { trial in
            ReportValue.Member(trial.key, .object(trial.rows.map { .init($0.name, Self.value(of: $0.figures)) }))
        }
        let value = ReportValue.object([
            .init("replays", .object(trials)), .init("assumptions", .strings(self.assumptions)),
        ])
        return value.text(lineDepth: 3) + "\n"
    }

    private static func value(of figures: JobFigures) -> ReportValue {
        .object(
            figures.reportedWaits + [
                .init("interruptions", .integer(figures.interruptions)),
                .init("lostGPUHours", .rounded(figures.lostGPUHours)),
            ])
    }
}
