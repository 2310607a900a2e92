import KubernetesAPI
import Primitives

/// What the bought machines have cost in the current calendar month (UTC). A ConfigMap holds the record, so it survives
/// restarts and changes of the leader. The machines also count for the time in which no controller ran.
struct MonthlySpending: Equatable {
    static let name = "berth-spending"
    static let label = "berth.dev/spending"

    private(set) var spentMicroUSD: Int64 = 0
    /// When the record was made, in seconds since 1970.
    private var atSeconds: Int64
    /// The price of all machines at that time.
    private var perHourMicroUSD: Int64 = 0

    init(atSeconds: Int64) { self.atSeconds = atSeconds }

    /// Nil if the object is not a readable record.
    init?(_ object: JSONValue) {
        func number(_ key: String) -> Int64? {
            object["data"]?[key]?.string.flatMap { Int64($0) }.flatMap { $0 >= 0 ? $0 : nil }
        }
        guard let spent = number("spentMicroUSD"), let rate = number("perHourMicroUSD"),
            let time = object["data"]?["time"]?.string.flatMap(RFC3339.seconds)
        else { return nil }
        (self.spentMicroUSD, self.perHourMicroUSD, self.atSeconds) = (spent, rate, time)
    }

    /// Adds the time since the record was made, at the higher of the recorded and the current price.
    mutating func advance(toSeconds now: Int64, perHourMicroUSD rate: Int64) {
        guard now >= self.atSeconds else { return }
        let monthStart = RFC3339.seconds(UTCCalendar.text(secondsSince1970: now).prefix(7) + "-01T00:00:00Z") ?? now
        if self.atSeconds < monthStart { (self.spentMicroUSD, self.atSeconds) = (0, monthStart) }
        let cost = Double(max(rate, self.perHourMicroUSD)) * Double(now - self.atSeconds) / 3600
        self.spentMicroUSD = Int64(min(Double(self.spentMicroUSD) + cost, 9e18))
        (self.atSeconds, self.perHourMicroUSD) = (now, rate)
    }

    /// The data of the ConfigMap.
    var data: JSONTree {
        [
            "time": .string(UTCCalendar.text(secondsSince1970: self.atSeconds)),
            "spentMicroUSD": .string(String(self.spentMicroUSD)),
            "perHourMicroUSD": .string(String(self.perHourMicroUSD)),
        ]
    }
}
