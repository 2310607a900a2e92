import ClusterHistory
import CommandIO
import PlanReport
import TraceReplay

/// The jobs that a replay evicts for one cause, and what they lose.
struct EvictedJobs {
    let cause: EvictionCategory
    private var countByNamespace: [String: Int] = [:]
    /// For each job, its restarts, repeated work and further waits.
    private(set) var delaySeconds: [Int] = []
    /// Restarts and repeated work. A replica of a service has none.
    private(set) var lostGPUHours: Double = 0

    /// Nil if there is no such job.
    init?(for cause: EvictionCategory, in schedule: Schedule, _ work: ObservedWork) {
        self.cause = cause
        for (observed, job) in zip(work.jobs, schedule.jobs) {
            let stops = job.stops.filter { EvictionCategory($0.reason) == cause }
            guard !stops.isEmpty else { continue }
            let lost: Int64 = work.isService(observed) ? 0 : stops.reduce(0) { $0 + $1.lostSeconds }
            let waits: [Int] = stops.compactMap { job.waits.dropFirst($0.runIndex + 1).first?.count }
            let thousandths: Int64 = observed.pods.reduce(0) { $0 + work.thousandths(of: $1, on: nil) }
            self.countByNamespace[work.history.shapes[observed.pods[0].shapeIndex].namespace, default: 0] += 1
            self.delaySeconds.append(waits.reduce(Int(lost), +))
            self.lostGPUHours += Double(lost) * Double(thousandths) / 3_600_000
        }
        if self.delaySeconds.isEmpty { return nil }
    }

    /// Most jobs first, then by name.
    private var namespaces: [(key: String, value: Int)] {
        self.countByNamespace.sorted { ($1.value, $0.key) < ($0.value, $1.key) }
    }

    /// Which jobs and why, what they lose, and how to avoid that.
    var sentences: [String] {
        let places = AmountText.list(self.namespaces.map { "\($0.value) in \($0.key)" })
        let mean = Figure.duration(self.delaySeconds.mean ?? 0)
        let longest = Figure.duration(Double(self.delaySeconds.max() ?? 0))
        let delay = mean == longest ? mean : "\(mean) on average, and \(longest) at most"
        return [
            "\(AmountText.count(self.delaySeconds.count, "job")) \(self.cause.purpose): \(places).",
            "Restarts and repeated work take \(NumberText.number(self.lostGPUHours, 1)) GPU-hours. Each job loses \(delay).",
            self.cause.remedy.map { "To avoid this, \($0) in berth.yaml." } ?? "No setting avoids this.",
        ]
    }

    var document: ReportValue {
        let namespaces = self.namespaces.map { ReportValue.Member($0.key, .integer($0.value)) }
        return .object([
            .init("cause", .string(self.cause.rawValue)), .init("jobs", .integer(self.delaySeconds.count)),
            .init("namespaces", .object(namespaces)), .init("lostGPUHours", .rounded(self.lostGPUHours)),
            .init("meanDelaySeconds", .rounded(self.delaySeconds.mean)),
            .init("longestDelaySeconds", .integer(self.delaySeconds.max() ?? 0)),
            .init("texts", .strings(self.sentences)),
        ])
    }
}

extension Comparison {
    var evictions: [EvictedJobs] {
        EvictionCategory.allCases.compactMap { EvictedJobs(for: $0, in: self.berth.schedule, self.work) }
    }
}
