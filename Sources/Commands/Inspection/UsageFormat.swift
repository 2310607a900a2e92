/// The output formats of `berth usage`.
package enum UsageFormat: String, CaseIterable, Sendable {
    case table
    case json
    case csv
}
