/// The output formats of `berth audit`.
package enum AuditFormat: String, CaseIterable, Sendable {
    case table
    case json
    /// A list for `berth simulate jobs`.
    case jobs
}
