package enum AdviceFormat: String, CaseIterable, Sendable {
    case table
    case json
    /// One page with charts of load, instances and cost over time.
    case html
}
