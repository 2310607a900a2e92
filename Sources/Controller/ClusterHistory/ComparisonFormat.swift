/// The forms of the comparison of a history with Berth's replay.
package enum ComparisonFormat: String, CaseIterable, Sendable {
    case table, json, html

    /// The controller's route.
    package var path: String {
        switch self {
        case .table: "/compare.txt"
        case .json: "/compare.json"
        case .html: "/compare"
        }
    }
}
