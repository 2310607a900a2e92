/// The output formats of commands that print a table or JSON.
package enum OutputFormat: String, CaseIterable, Sendable {
    case table
    case json
}
