/// A period in UTC that repeats every week, such as office hours or a nightly run. The end is exclusive.
public struct WeeklyWindow: Hashable, Sendable {
    public enum Day: String, Hashable, CaseIterable, Sendable {
        case mon, tue, wed, thu, fri, sat, sun

        fileprivate var daysSinceMonday: Int {
            switch self {
            case .mon: 0
            case .tue: 1
            case .wed: 2
            case .thu: 3
            case .fri: 4
            case .sat: 5
            case .sun: 6
            }
        }
    }

    /// Days on which the window begins; it may end on the following day.
    public var days: Set<Day>
    /// Minute of the day, from 0.
    public var startMinute: Int
    /// The length of the window in minutes, from 1 to 1440.
    public var minuteCount: Int

    public init(days: Set<Day> = Set(Day.allCases), startMinute: Int, minuteCount: Int) {
        self.days = days
        self.startMinute = startMinute
        self.minuteCount = minuteCount
    }

    private static let minutesOfDay = 1440
    private static let minutesOfWeek = 7 * 1440
    /// The minute of the week at which 1970 began, a Thursday.
    private static let firstMinute = 3 * 1440

    /// Whether the time, in seconds since 1970, is in the window.
    public func contains(atSeconds seconds: Int64) -> Bool {
        let minute = Self.minuteOfWeek(atSeconds: seconds)
        return self.starts.contains { Self.minutes(from: $0, to: minute) < self.minuteCount }
    }

    /// The next time, in seconds since 1970, at which the window begins or ends. Nil for a window without days.
    public func nextChange(afterSeconds seconds: Int64) -> Int64? {
        let minute = Self.minuteOfWeek(atSeconds: seconds)
        let edges = self.starts.flatMap { [$0, ($0 + self.minuteCount) % Self.minutesOfWeek] }
        let waits = edges.map { edge in
            let wait = Self.minutes(from: minute, to: edge)
            return wait == 0 ? Self.minutesOfWeek : wait
        }
        return waits.min().map { (Self.floorMinute(seconds) + Int64($0)) * 60 }
    }

    /// Whether the time is in the window, or at most `lead` before its next start.
    func contains(atSeconds seconds: Int64, leadSeconds lead: Int64) -> Bool {
        self.contains(atSeconds: seconds) || self.nextStart(afterSeconds: seconds).map { $0 - lead <= seconds } ?? false
    }

    /// As `nextChange(afterSeconds:)`, for a window that begins earlier by `lead`.
    func nextChange(afterSeconds seconds: Int64, leadSeconds lead: Int64) -> Int64? {
        let early = self.nextStart(afterSeconds: seconds + lead).map { $0 - lead }
        return [self.nextChange(afterSeconds: seconds), early].compactMap(\.self).min()
    }

    private func nextStart(afterSeconds seconds: Int64) -> Int64? {
        let minute = Self.minuteOfWeek(atSeconds: seconds)
        let waits = self.starts.map { start in
            let wait = Self.minutes(from: minute, to: start)
            return wait == 0 ? Self.minutesOfWeek : wait
        }
        return waits.min().map { (Self.floorMinute(seconds) + Int64($0)) * 60 }
    }

    /// The minutes of the week at which the window begins, in no particular order.
    private var starts: [Int] { self.days.map { $0.daysSinceMonday * Self.minutesOfDay + self.startMinute } }

    private static func minutes(from: Int, to: Int) -> Int { (to - from + Self.minutesOfWeek) % Self.minutesOfWeek }

    private static func minuteOfWeek(atSeconds seconds: Int64) -> Int {
        let week = Int64(Self.minutesOfWeek)
        let minute = (Self.floorMinute(seconds) % week + Int64(Self.firstMinute) + week) % week
        return Int(minute)
    }

    private static func floorMinute(_ seconds: Int64) -> Int64 {
        seconds / 60 - (seconds % 60 < 0 ? 1 : 0)
    }
}

/// A pool's minimum number of nodes during a window.
public struct ScheduledMinimum: Hashable, Sendable {
    public var window: WeeklyWindow
    public var minNodes: Int

    public init(window: WeeklyWindow, minNodes: Int) {
        self.window = window
        self.minNodes = minNodes
    }
}

/// How many nodes of a pool may be disrupted at once: drained or scaled down.
public struct NodeDisruptionBudget: Hashable, Sendable {
    public enum Limit: Hashable, Sendable {
        case count(Int)
        /// A percentage of the pool's nodes, rounded up.
        case percent(Int)
    }

    public var limit: Limit
    /// Nil: always applies.
    public var window: WeeklyWindow?
    /// The disruptions that the budget limits.
    package var reasons: Set<Reason> = Set(Reason.allCases)

    /// Why a node is disrupted, in Karpenter's words.
    package enum Reason: String, CaseIterable, Sendable {
        case empty = "Empty"
        /// Its pods are moved.
        case underutilized = "Underutilized"
        case drifted = "Drifted"
    }

    public init(limit: Limit, window: WeeklyWindow? = nil) {
        self.limit = limit
        self.window = window
    }

    func allowed(of nodeCount: Int) -> Int {
        switch self.limit {
        case .count(let count): count
        case .percent(let percent): (nodeCount * percent + 99) / 100
        }
    }
}
