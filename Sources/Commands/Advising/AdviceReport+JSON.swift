import PlanReport
import SchedulingModel
import ServingAdvisor

extension AdviceReport {
    var json: String {
        var members = self.advice.map(self.members) ?? []
        if !self.training.jobs.isEmpty { members.append(.init("training", self.training.json)) }
        return ReportValue.object(members).text(lineDepth: 3) + "\n"
    }

    private func members(_ advice: Advice) -> [ReportValue.Member] {
        let traffic = advice.traffic
        let questions = AdviceQuestions(advice: advice, workload: self.workload).answers
        return [
            .init("recommended", .optional(advice.chosen?.name)), .init("meetsLatency", .bool(advice.meetsLatency)),
            .init("recommendation", .string(self.recommendation(advice))),
            .init("caveats", .strings(self.caveats(advice))), .init("today", self.todayValue(advice)),
            .init("turningPoints", .array(advice.turningPoints.map(Self.value))),
            .init(
                "traffic",
                .object([
                    .init("requests", .number(traffic.requestCount)),
                    .init("seconds", .integer(traffic.durationSeconds)),
                    .init("requestsPerSecond", .number(traffic.requestsPerSecond)),
                    .init("peakRequestsPerSecond", .number(traffic.peakRequestsPerSecond)),
                    .init("idleShare", .number(traffic.idleShare)),
                    .init("secondsPerRequest", .number(traffic.secondsPerRequest)),
                    .init("intervalSeconds", .integer(self.traffic?.traffic.intervalSeconds ?? 1)),
                    .init("leftOutRows", .integer(self.traffic?.badRowCount ?? 0)),
                    .init("source", .optional(self.traffic?.source)),
                ])),
            .init("options", .array(advice.options.map(Self.value))),
            .init("questions", .object(questions.map { .init($0.question, .string($0.answer)) })),
            .init(
                "valuesFrom",
                .array(
                    self.sources.map { source in
                        .object(
                            [.init("source", .string(source.title))]
                                + source.values.map { .init($0.value.rawValue, .number($0.amount)) })
                    })),
            .init("assumptions", .array(advice.assumptions.map(Self.value))),
            .init("configuration", .optional(self.simulated?.yaml)),
        ]
    }

    private static func value(of point: TurningPoint) -> ReportValue {
        .object([
            .init("requestsPerSecond", .number(point.requestsPerSecond)), .init("isAbove", .bool(point.isAbove)),
            .init("option", .string(point.option)),
        ])
    }

    private static func value(of option: ServingOption) -> ReportValue {
        var members = [ReportValue.Member("name", .string(option.name))]
        switch option.outcome {
        case .cannotRun(let refusal): members.append(.init("cannotRun", .string(Self.text(refusal))))
        case .runs(let figures):
            let latency = figures.latency
            members += [
                .init("dollarsPerMonth", .number(figures.dollarsPerMonth)),
                .init("dollarsPerMillionRequests", .number(figures.dollarsPerMillion)),
                .init("p50Seconds", .number(latency.quantile(0.5))),
                .init("p99Seconds", .number(latency.quantile(0.99))),
                .init("coldStartShare", .number(latency.coldShare)),
                .init("gpuUse", figures.gpuUse.map(ReportValue.number) ?? .null),
            ]
            guard let nodes = figures.nodes else { break }
            members.append(
                .init(
                    "nodes",
                    .object([
                        .init("instanceType", .string(nodes.offering.instanceType)),
                        .init("capacityType", .string(nodes.offering.capacityType.rawValue)),
                        .init("replicasPerNode", .integer(nodes.replicasPerNode)),
                        .init("peakNodes", .integer(nodes.peakNodes)),
                        .init("peakReplicas", .integer(nodes.peakReplicas)),
                        .init("minReplicas", .optional(nodes.readyReplicas.map { Int64($0) })),
                        .init("fixedReplicas", .optional(nodes.fixedReplicas.map { Int64($0) })),
                    ])))
        }
        return .object(members)
    }

    private static func value(of assumption: Assumption) -> ReportValue {
        .object([
            .init("value", .string(assumption.value.rawValue)), .init("assumed", .number(assumption.assumed)),
            .init(
                "changes",
                .array(
                    assumption.changes.map { change in
                        .object([
                            .init("value", .number(change.value)), .init("recommended", .optional(change.option)),
                            .init("dollarsPerMonth", .number(change.dollarsPerMonth)),
                            .init("meetsLatency", .bool(change.meetsLatency)),
                        ])
                    })),
        ])
    }
}
