import CommandIO
import PlanReport
import SchedulingModel
import ServingAdvisor

/// The part of the `berth advise` output about training.
struct TrainingReport {
    let jobs: [TrainingAdvice]

    var lines: [String] {
        let rows = self.jobs.map { advice in
            [
                advice.job.name, "\(advice.job.gpuCount)", NumberText.number(advice.job.hoursPerWeek, 1),
                Self.dollars(advice.onDemand),
                Self.dollars(advice.spot)
                    + (advice.highestSpotDollarsPerMonth.map { " to " + NumberText.number($0, 2) } ?? ""),
                advice.spot.map { NumberText.percent($0.stretch - 1) } ?? "-",
                advice.best.map { "\($0.nodeCount) \($0.offering.instanceType), \($0.offering.capacityType.rawValue)" }
                    ?? "no machine type in the pools has suitable GPUs",
            ]
        }
        return TextTable.lines(
            ["JOB", "GPUS", "HOURS A WEEK", "ON DEMAND $/MONTH", "SPOT $/MONTH", "LOST TO INTERRUPTIONS", "BEST"], rows,
            lastIsText: true)
            + self.jobs.compactMap(Self.unlikeMachines) + self.jobs.compactMap(Self.unsavedWork)
            + ["  Serverless: not possible, no platform runs jobs for more than an hour"]
    }

    private static func unsavedWork(_ advice: TrainingAdvice) -> String? {
        advice.highestSpotDollarsPerMonth.map { _ in
            "  \(advice.job.name): without frequent checkpoints, spot saves little if the market reclaims machines; "
                + "the lower price and the loss assume a calm market"
        }
    }

    /// A note if the on-demand and the spot price are for different machine types.
    private static func unlikeMachines(_ advice: TrainingAdvice) -> String? {
        guard let spot = advice.spot, let onDemand = advice.onDemand,
            spot.offering.instanceType != onDemand.offering.instanceType
        else { return nil }
        return
            "  \(advice.job.name): the on-demand price is for \(onDemand.nodeCount) \(onDemand.offering.instanceType), the spot price for "
            + "\(spot.nodeCount) \(spot.offering.instanceType); their GPUs differ in speed"
    }

    /// The total cost of the cheapest machines for all jobs, from a calm spot market to one that reclaims machines; nil
    /// if a job cannot run.
    var dollarsPerMonth: ClosedRange<Double>? {
        var (least, most) = (0.0, 0.0)
        for advice in self.jobs {
            guard let dollars = advice.best?.dollarsPerMonth else { return nil }
            least += dollars
            most += advice.highestSpotDollarsPerMonth ?? dollars
        }
        return least...most
    }

    /// A short description of the machines for all jobs.
    var place: String {
        let terms = Set(self.jobs.compactMap { $0.best?.offering.capacityType })
        return terms == [.spot] ? "spot GPUs" : terms.contains(.spot) ? "spot and on-demand GPUs" : "on-demand GPUs"
    }

    private static func dollars(_ offer: TrainingAdvice.Offer?) -> String {
        offer.map { NumberText.number($0.dollarsPerMonth, 2) } ?? "-"
    }

    var json: ReportValue {
        .array(
            self.jobs.map { advice in
                .object([
                    .init("name", .string(advice.job.name)), .init("gpus", .integer(advice.job.gpuCount)),
                    .init("hoursPerWeek", .number(advice.job.hoursPerWeek)),
                    .init("onDemand", Self.value(advice.onDemand)), .init("spot", Self.value(advice.spot)),
                    .init(
                        "scarceSpotDollarsPerMonth", advice.highestSpotDollarsPerMonth.map(ReportValue.number) ?? .null),
                    .init("recommended", .optional(advice.best?.offering.capacityType.rawValue)),
                ])
            })
    }

    private static func value(_ offer: TrainingAdvice.Offer?) -> ReportValue {
        guard let offer else { return .null }
        return .object([
            .init("dollarsPerMonth", .number(offer.dollarsPerMonth)),
            .init("instanceType", .string(offer.offering.instanceType)), .init("nodes", .integer(offer.nodeCount)),
            .init("lostToInterruptions", .number(offer.stretch - 1)),
        ])
    }
}
