import KubernetesAPI
import SchedulingModel

/// Takes over `spec.disruption` of a Karpenter NodePool. A rule that Berth cannot express is replaced by a stricter one.
enum NodePoolDisruption {
    static func apply(_ disruption: JSONValue?, to pool: inout FoundPool) {
        if disruption?["consolidationPolicy"]?.string == "WhenEmpty" { pool.settings.consolidation = .whenEmpty }
        if let after = disruption?["consolidateAfter"]?.string {
            if let seconds = DurationText.wholeSeconds(after) {
                // To a pool, 0 means no setting. Karpenter's own fixed waits are ten seconds longer than Berth's.
                pool.settings.consolidateAfterSeconds = seconds == 0 ? 10 : seconds
            } else {
                var never = NodeDisruptionBudget(limit: .count(0))
                never.reasons = [.empty, .underutilized]
                pool.settings.disruptionBudgets.append(never)
            }
        }
        for budget in KarpenterNodeClass.list(disruption?["budgets"]) {
            let reasons = KarpenterNodeClass.list(budget["reasons"]).compactMap(\.string)
            let known = Set(reasons.compactMap(NodeDisruptionBudget.Reason.init))
            // Such a budget is for something else, such as Karpenter's repairs.
            if known.isEmpty, !reasons.isEmpty { continue }
            let limit = Self.limit(budget["nodes"])
            var windows: [WeeklyWindow?] = [nil]
            if let schedule = budget["schedule"]?.string {
                if let found = Self.windows(schedule, lasting: budget["duration"]?.string ?? "") {
                    windows = found
                } else {
                    pool.notes.append("the budget with the schedule \(schedule) is applied at all times")
                }
            } else if limit == .count(0), reasons.contains("Underutilized"), !reasons.contains("Empty") {
                pool.settings.consolidation = .whenEmpty
                guard reasons.contains("Drifted") else { continue }
            }
            pool.settings.disruptionBudgets += windows.map { window in
                var budget = NodeDisruptionBudget(limit: limit, window: window)
                if !known.isEmpty { budget.reasons = known }
                return budget
            }
        }
    }

    private static func limit(_ nodes: JSONValue?) -> NodeDisruptionBudget.Limit {
        let text = nodes?.string ?? nodes?.integer.map(String.init) ?? "10%"
        if text.hasSuffix("%") { return .percent(min(max(0, Int(text.dropLast()) ?? 0), 100)) }
        return .count(min(max(0, Int(text) ?? 0), 1_000_000))
    }

    /// The windows of a schedule that begins at one time of day on some days of the week; nil for other schedules.
    private static func windows(_ schedule: String, lasting duration: String) -> [WeeklyWindow]? {
        let names = ["@daily": "0 0 * * *", "@midnight": "0 0 * * *", "@weekly": "0 0 * * 0"]
        let fields = (names[schedule] ?? schedule).lowercased().split(separator: " ")
        guard fields.count == 5, fields[2] == "*", fields[3] == "*", let minute = Int(fields[0]),
            let hour = Int(fields[1]), (0..<60).contains(minute), (0..<24).contains(hour),
            let days = Self.days(fields[4]), let seconds = DurationText.wholeSeconds(duration)
        else { return nil }
        let minutes = Int(min((seconds + 59) / 60, 7 * 1440))
        // A window of `berth.yaml` is shorter than a day.
        let step = minutes < 1440 ? 1440 : 720
        return stride(from: 0, to: minutes, by: step).map { offset in
            let (later, start) = (hour * 60 + minute + offset).quotientAndRemainder(dividingBy: 1440)
            return WeeklyWindow(
                days: Set(days.map { Self.week[($0 + later) % 7] }), startMinute: start,
                minuteCount: min(step, minutes - offset))
        }
    }

    /// In cron's order.
    private static let week: [WeeklyWindow.Day] = [.sun, .mon, .tue, .wed, .thu, .fri, .sat]

    private static func days(_ field: Substring) -> [Int]? {
        if field == "*" { return Array(0..<7) }
        var days: [Int] = []
        for range in field.split(separator: ",") {
            let ends = range.split(separator: "-").map { word in
                Int(word) ?? Self.week.firstIndex { $0.rawValue == word } ?? -1
            }
            guard ends.count <= 2, let first = ends.first, let last = ends.last, 0 <= first, first <= last, last <= 7
            else { return nil }
            days += first...last
        }
        return days.isEmpty ? nil : days
    }
}
