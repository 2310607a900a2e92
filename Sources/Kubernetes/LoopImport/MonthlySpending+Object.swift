package import ControlLoop
package import KubernetesAPI
import Primitives

/// The record as a ConfigMap.
extension MonthlySpending {
    package static let name = "berth-spending"
    package static let label = "berth.dev/spending"

    /// Nil if the object is not a readable record.
    package init?(_ object: JSONValue) {
        func number(_ key: String) -> Int64? {
            object["data"]?[key]?.string.flatMap { Int64($0) }.flatMap { $0 >= 0 ? $0 : nil }
        }
        guard let spent = number("spentMicroUSD"), let rate = number("perHourMicroUSD"),
            let time = object["data"]?["time"]?.string.flatMap(RFC3339.seconds)
        else { return nil }
        self.init(atSeconds: time, spentMicroUSD: spent, perHourMicroUSD: rate)
    }

    package var data: JSONTree {
        [
            "time": .string(UTCCalendar.text(secondsSince1970: self.atSeconds)),
            "spentMicroUSD": .string(String(self.spentMicroUSD)),
            "perHourMicroUSD": .string(String(self.perHourMicroUSD)),
        ]
    }
}
