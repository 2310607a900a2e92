import SchedulingModel

/// Places pods one by one as they arrive, and updates the fill plan with the observed demand.
///
/// Protocol of use, for each pod: 1. `planIfDue`; 2. `place`.
///
/// A new plan is made when the number of arrivals has grown by two fifths, because the estimate of the demand has then
/// changed. A new plan is also made when a twentieth of the expected pods, and at least 20 pods, have arrived since the
/// last plan.
public struct OnlinePlacer: Sendable {
    public private(set) var state: SolverState
    public private(set) var mix = DemandMix()
    private var arrivals = 0
    private var nextByGrowth = Self.arrivalsBeforeFirstPlan
    private var nextByShare = Int.max

    /// The first plan is made early: on a small cluster the first placements matter a lot, and a poor estimate of the
    /// demand is better than none.
    private static let arrivalsBeforeFirstPlan = 4

    public init(_ state: SolverState) { self.state = state }

    /// Whether enough pods have arrived since the last plan for a new one.
    public var isPlanDue: Bool { self.arrivals >= min(self.nextByGrowth, self.nextByShare) }

    /// Counts an arriving pod and makes a new plan if one is due. This happens between placements, so that no placement
    /// waits for it.
    public mutating func planIfDue(for pod: Int) {
        let isDue = self.isPlanDue
        self.state.observe(pod, in: &self.mix)
        self.arrivals += 1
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
        self.nextByGrowth = max(self.nextByGrowth + 1, self.arrivals * 7 / 5)
        self.state.planFill(expecting: self.mix)
        let expected = self.state.expectedPods
        self.nextByShare = self.arrivals + max(20, Int(expected / 20))
    }
}
