/// Says when a new fill plan is due, by counting the pods that arrive.
///
/// A plan is due when the number of arrivals has grown by two fifths, because the estimate of the demand has then
/// changed. It is also due when a twentieth of the expected pods, and at least 20 pods, have arrived since the last plan.
package struct FillSchedule: Sendable {
    private var arrivals = 0
    private var arrivalsAtLastPlan = 0
    /// The first plan is made early: on a small cluster the first placements matter a lot, and a poor estimate of the
    /// demand is better than none.
    private var nextByGrowth = 4
    private var nextByShare = Int.max

    package init() {}

    package var isDue: Bool { self.arrivals >= min(self.nextByGrowth, self.nextByShare) }

    package mutating func noteArrival() { self.arrivals += 1 }

    /// Call it when the planning begins.
    package mutating func beginPlan() { self.arrivalsAtLastPlan = self.arrivals }

    /// - Parameter expectedPods: The number of pods that the new plan expects until no free devices are left.
    package mutating func endPlan(expectedPods: Double) {
        self.nextByGrowth = max(self.nextByGrowth + 1, self.arrivalsAtLastPlan * 7 / 5)
        self.nextByShare = self.arrivalsAtLastPlan + max(20, Int(min(expectedPods, 1e15) / 20))
    }

    /// Makes a plan due now, if there was one.
    package mutating func losePlan() { if self.nextByShare < .max { self.nextByShare = 0 } }
}
