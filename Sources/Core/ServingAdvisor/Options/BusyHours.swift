import SchedulingModel

/// Finds the hours of the day in which a service needs most of its nodes, and turns them into scheduled minimums for a
/// pool.
struct BusyHours {
    let schedules: [ScheduledMinimum]

    private static let weekdays: [WeeklyWindow.Day] = [.mon, .tue, .wed, .thu, .fri]

    /// - Parameters:
    ///   - nodes: The needed nodes in each step.
    ///   - startSeconds: The start of the first step, in seconds since 1970.
    init(_ nodes: [Int], startSeconds: Int64) {
        let days = nodes.count * Load.stepSeconds / 86_400
        guard days >= 2 else {
            self.schedules = []
            return
        }
        // With at least a week of data, workdays and weekends are treated separately.
        let groups: [[WeeklyWindow.Day]] = days >= 7 ? [Self.weekdays, [.sat, .sun]] : [WeeklyWindow.Day.allCases]
        var most = groups.map { _ in [Int](repeating: 0, count: 24) }
        for (step, count) in nodes.enumerated() {
            let hour = (startSeconds + Int64(step * Load.stepSeconds)) / 3600
            // 1 January 1970 was a Thursday.
            let isWeekend = (hour / 24 + 3) % 7 >= 5
            let group = groups.count == 2 && isWeekend ? 1 : 0
            most[group][Int(hour % 24)] = max(most[group][Int(hour % 24)], count)
        }
        let all = most.flatMap(\.self)
        guard let least = all.min(), let peak = all.max(), peak > least else {
            self.schedules = []
            return
        }
        self.schedules = zip(groups, most).flatMap { days, hours in
            Self.windows(of: hours, above: Double(least + peak) / 2).map { window in
                let minimum = window.map { hours[$0 % 24] }.max() ?? 0
                return ScheduledMinimum(
                    window: WeeklyWindow(
                        days: Set(days), startMinute: window.lowerBound * 60, minuteCount: window.count * 60),
                    minNodes: minimum)
            }
        }
    }

    /// The periods of consecutive busy hours. A period that crosses midnight has an upper bound above 24.
    private static func windows(of hours: [Int], above limit: Double) -> [Range<Int>] {
        let isBusy = hours.map { Double($0) >= limit }
        guard isBusy.contains(true) else { return [] }
        guard isBusy.contains(false) else { return [0..<24] }
        return (0..<24).filter { isBusy[$0] && !isBusy[($0 + 23) % 24] }.map { start in
            var end = start + 1
            while isBusy[end % 24] { end += 1 }
            return start..<end
        }
    }
}
