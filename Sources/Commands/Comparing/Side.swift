import TraceReplay

/// What happened in a history, or in one of its replays.
struct Side {
    let schedule: Schedule
    let timeline: Timeline

    init(_ schedule: Schedule, _ work: ObservedWork) {
        self.schedule = schedule
        self.timeline = Timeline(schedule, work)
    }

    private var waits: [Int] { self.schedule.jobs.map(\.waitSeconds).sorted() }

    var meanWaitSeconds: Double? { self.waits.mean }

    var p95WaitSeconds: Double? { self.waits.dropLast(self.schedule.jobs.count / 20).last.map(Double.init) }

    var longestWaitSeconds: Double? { self.waits.last.map(Double.init) }

    var evictedCount: Int { self.schedule.jobs.count { !$0.stops.isEmpty } }

    var gpuHours: Double { self.timeline.total(.workingGPUs) }

    /// Nil if no node has a price.
    var billUSD: Double? {
        self.schedule.nodes.contains { $0.dollarsPerHour != nil } ? self.timeline.total(.paidDollars) : nil
    }

    /// The replay's pause when it had the most machines.
    var secondsBetweenPurchases: Int64 {
        let changes: [(Int64, Int)] = self.schedule.machines.flatMap { [($0.launchSeconds, 1), ($0.endSeconds, -1)] }
        var (count, most): (Int, Int) = (0, 0)
        for (_, change) in changes.sorted(by: <) {
            count += change
            most = max(most, count)
        }
        return JobReplay.secondsBetweenPurchases(machineCount: most)
    }

    var usdPerGPUHour: Double? { self.gpuHours > 0 ? self.billUSD.map { $0 / self.gpuHours } : nil }
}

extension [Int] {
    var mean: Double? { self.isEmpty ? nil : Double(self.reduce(0, +)) / Double(self.count) }
}
