package enum AdviceFormat: String, CaseIterable, Sendable {
    /// The recommendation and the three best options.
    case table
    /// Also all other options, the criteria, the effect of each assumption, and the simulated nodes.
    case wide
    case json
    /// One page with charts of load, instances and cost over time.
    case html
}
