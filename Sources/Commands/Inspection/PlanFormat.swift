/// The output formats of `berth plan`.
package enum PlanFormat: String, CaseIterable, Sendable {
    case table
    case wide
    case json
    case yaml
    case name
    case html
}
