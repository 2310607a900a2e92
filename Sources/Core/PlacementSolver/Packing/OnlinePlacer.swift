import SchedulingModel

/// Places pods one by one as they arrive, and learns from them which pods to expect.
///
/// Protocol of use, for each pod: 1. `planIfDue`; 2. `place`.
///
/// The controller uses the same search. This type is
/// for programs that know all pods in advance and need no verification.
@available(*, deprecated, message: "use Planner, or SolverState's bestNode and assume")
public struct OnlinePlacer: Sendable {
    public private(set) var state: SolverState
    public private(set) var mix = DemandMix()
    private var placed: PodMix
    private var arrivalsSincePlan = 0

    public init(_ state: SolverState) {
        self.state = state
        self.placed = state.mix
    }

    /// Whether enough pods have arrived since the last forecast for a new one.
    public var isPlanDue: Bool { self.arrivalsSincePlan >= max(4, self.mix.devicePodCount / 16) }

    /// Counts an arriving pod and makes a new forecast if one is due. This happens between placements, so that no placement
    /// waits for it.
    public mutating func planIfDue(for pod: Int) {
        let isDue = self.isPlanDue
        self.state.observe(pod, in: &self.mix)
        self.arrivalsSincePlan += 1
        if isDue { self.plan() }
    }

    /// Finds a node for a pod and assumes it there permanently.
    ///
    /// - Returns: Nil only if the pod fits nowhere.
    public mutating func place(_ pod: Int) -> Candidate? {
        guard let candidate = self.state.bestNode(for: pod) else { return nil }
        self.state.assume(pod, candidate)
        self.state.count(shape: self.state.classes.known(pod), on: candidate.node, in: &self.placed)
        self.state.forgetHistory()
        return candidate
    }

    /// Permanently frees the resources of a pod.
    public mutating func release(_ pod: Int) {
        self.state.release(pod)
        self.state.forgetHistory()
    }

    private mutating func plan() {
        self.arrivalsSincePlan = 0
        self.state.forecast = DemandForecast(self.placed, self.state.occupancy.devices)
    }
}
