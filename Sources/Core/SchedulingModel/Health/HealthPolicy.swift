/// How Berth reacts to faults of nodes.
package struct HealthPolicy: Hashable, Sendable {
    /// Whether past faults influence placement.
    package var remembersFaults = true
    /// For how long after its repair a node gets no new large gang. Needs `remembersFaults`.
    package var probationSeconds: Int64 = 4 * 3600
    /// Whether a fault is handled like an interruption: the node's pods are evicted, and a bought machine is replaced.
    package var repairs = false
    /// See `faultLimit(among:)`.
    package var faultLimitPercent = 20
    /// How long a gang may hold its nodes without starting before it is evicted; nil for no limit.
    package var startTimeoutSeconds: Int64?
    /// The most spares that one gang gets; nil for as many as it has nodes.
    package var maxSpares: Int?

    package init() {}

    /// The most accelerator nodes that may report one signal before Berth doubts the agent. It is also the most repairs
    /// that may begin in an hour. A small cluster gets at least 3, so that its faults count too.
    package func faultLimit(among nodeCount: Int) -> Int { max(3, nodeCount * self.faultLimitPercent / 100) }
}
