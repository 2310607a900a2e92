import Primitives
import SchedulingModel

/// Formats waits and expected starts.
enum WaitText {
    /// The endings of the texts of `start`. Conditions store them, so they must not change.
    static let latestEnding = " at the latest"
    static let estimateEnding = " (estimate)"

    /// Rounds down to whole minutes below two hours, to hours below two days, and to days above. Two plans of one
    /// cluster then mostly print the same.
    static func rounded(_ seconds: Int64, up: Bool = false) -> Int64 {
        let seconds = min(max(0, seconds), 1 << 40)
        let unit: Int64 = seconds < 7200 ? 60 : seconds < 172_800 ? 3600 : 86_400
        return (seconds + (up ? unit - 1 : 0)) / unit * unit
    }

    /// Rounds to the nearest of the units of `rounded`, and to at least a minute.
    static func nearest(_ seconds: Int64) -> Int64 {
        let (down, up) = (Self.rounded(seconds), Self.rounded(seconds, up: true))
        return max(60, seconds - down < up - seconds ? down : up)
    }

    /// As kubectl prints ages: `5m`, `3h`, `2d`.
    static func duration(_ seconds: Int64, up: Bool = false) -> String {
        let seconds = Self.rounded(seconds, up: up)
        return seconds < 7200 ? "\(seconds / 60)m" : seconds < 172_800 ? "\(seconds / 3600)h" : "\(seconds / 86_400)d"
    }

    /// - Parameter now: Nil for a text that is read later. It then has times in place of durations.
    static func start(_ start: ExpectedStart, likelySeconds likely: Int64?, atSeconds now: Int64?) -> String {
        let about = likely.map { likely in
            now.map { "in about \(Self.duration(Self.nearest(likely - $0))), " } ?? "at about \(Self.time(likely)), "
        }
        switch start {
        case .latest(let seconds):
            return (likely == seconds ? "" : about ?? "") + "by \(Self.time(seconds))" + Self.latestEnding
        case .unknown(let obstacle): return "unknown: \(Self.words(for: obstacle))"
        case .estimate(_, let latest):
            let bound = now.map { "within \(Self.duration(latest - $0, up: true))" } ?? "by \(Self.time(latest))"
            return (about ?? "") + bound + Self.estimateEnding
        }
    }

    /// A text of `start` that was written to be read later, with durations in place of the estimated times after `now`.
    static func relative(_ start: String, atSeconds now: Int64, seconds: (String) -> Int64?) -> String {
        start.split(separator: ", ").map { part in
            let time = part.split(separator: " ").compactMap { seconds(String($0)) }.first
            guard let time, time > now else { return String(part) }
            if part.hasPrefix("at about ") { return "in about \(Self.duration(Self.nearest(time - now)))" }
            return part.hasSuffix(Self.estimateEnding)
                ? "within \(Self.duration(time - now, up: true))" + Self.estimateEnding : String(part)
        }.joined(separator: ", ")
    }

    static func time(_ seconds: Int64) -> String { UTCCalendar.text(secondsSince1970: seconds) }

    private static func words(for obstacle: ExpectedStart.Obstacle) -> String {
        switch obstacle {
        case .doesNotFit: "it would not start even if all running pods ended"
        case .heldForGood: "services, notebooks or idle pods hold the capacity that it needs"
        case .limitReached: "it needs new nodes, and a limit on spending or on a pool holds them back"
        case .awaitsOwnShare: "it waits for other work of its owner to end"
        case .exceedsShare: "it can never fit in its owner's share"
        case .awaitsNewNode: "it waits for a new node"
        case .awaitsTermination: "it waits for pods to terminate"
        case .notShortOfDevices: "free GPUs are not what it lacks"
        case .noRunTimes: "no running pod has a start time or a run time"
        }
    }
}
