/// A pod or gang that the plan leaves pending, because the verifier refused what the planner had decided for it. That
/// is a bug in Berth. The other workloads were planned again without it.
public struct SetAsideWorkload: Hashable, Sendable {
    /// The top-level group. Nil for a single pod.
    public var group: PodGroupKey?
    /// The pending pods, sorted. Each is in `Plan.pending` with the reason `PlacementRefused`.
    public var pods: [PodKey]
    /// The broken rules, as text for a bug report.
    public var violations: [String]

    public init(group: PodGroupKey?, pods: [PodKey], violations: [String]) {
        self.group = group
        self.pods = pods
        self.violations = violations
    }
}
