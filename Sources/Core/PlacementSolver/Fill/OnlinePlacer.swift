import SchedulingModel

/// Places pods one by one as they arrive, and updates the fill plan with the observed demand.
///
/// Protocol of use, for each pod: 1. `planIfDue`; 2. `place`.
///
/// The controller makes the same fill plans at the same times (`FillSchedule`), and uses the same search. This type is
/// for programs that know all pods in advance and need no verification.
@available(*, deprecated, message: "use Planner, or SolverState's planFill, bestNode and assume")
public struct OnlinePlacer: Sendable {
    public private(set) var state: SolverState
    public private(set) var mix = DemandMix()
    private var schedule = FillSchedule()

    public init(_ state: SolverState) { self.state = state }

    /// Whether enough pods have arrived since the last plan for a new one.
    public var isPlanDue: Bool { self.schedule.isDue }

    /// Counts an arriving pod and makes a new plan if one is due. This happens between placements, so that no placement
    /// waits for it.
    public mutating func planIfDue(for pod: Int) {
        let isDue = self.isPlanDue
        self.state.observe(pod, in: &self.mix)
        self.schedule.noteArrival()
        if isDue { self.plan() }
    }

    /// Finds a node for a pod and assumes it there permanently.
    ///
    /// - Returns: Nil only if the pod fits nowhere.
    public mutating func place(_ pod: Int) -> Candidate? {
        guard let candidate = self.state.bestNode(for: pod) else { return nil }
        self.state.assume(pod, candidate)
        self.state.forgetHistory()
        return candidate
    }

    /// Permanently frees the resources of a pod.
    public mutating func release(_ pod: Int) {
        self.state.release(pod)
        self.state.forgetHistory()
    }

    private mutating func plan() {
        self.schedule.beginPlan()
        self.state.planFill(expecting: self.mix)
        self.schedule.endPlan(expectedPods: self.state.expectedPods)
    }
}
