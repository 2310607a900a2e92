import PlacementSolver
import SchedulingModel

/// The computation of a fill plan. It holds its own copy of the cluster, so it can run on any thread.
package struct FillRequest: Sendable {
    fileprivate let number: UInt64
    fileprivate let snapshot: PatchedSnapshot
    fileprivate let previous: KeptFillPlan?

    /// - Complexity: Tens to hundreds of milliseconds on a cluster with a thousand different nodes.
    package func run() -> FillResult {
        var state = SolverState(self.snapshot.whole)
        if let previous { state.follow(previous) }
        var mix = state.mixOfBoundPods()
        // A backlog of gangs says little about the pods that will use the free capacity.
        for pod in state.demand() where state.groups.topGroupByPod[pod] < 0 { state.observe(pod, in: &mix) }
        state.planFill(expecting: mix)
        return FillResult(number: self.number, plan: KeptFillPlan(state))
    }
}

package struct FillResult: Sendable {
    fileprivate let number: UInt64
    fileprivate let plan: KeptFillPlan?
}

/// Keeps the fill plan between cycles, and says when to compute a new one. Placements go on meanwhile with the old
/// plan, or by best fit.
struct FillKeeper: Sendable {
    /// A pod that was bound to its node, or has left it.
    typealias Binding = (pod: PodState, isBound: Bool)

    private(set) var plan: KeptFillPlan?
    private var schedule = FillSchedule()
    /// The number of the only request whose result is wanted.
    private var awaited: UInt64 = 0
    /// The pods that were bound or have left since that request. Nil if no result is awaited.
    private var missed: [Binding]?

    /// A result that has missed more changes than this is not used.
    private static let missedLimit = 100_000

    /// True until the result of a request has been taken, so that a lost result is requested again.
    var isDue: Bool { self.schedule.isDue }

    /// Notes that a pod was bound to its node, or has left it.
    mutating func note(_ pod: PodState, isBound: Bool, in snapshot: ClusterSnapshot) {
        guard let node = pod.node.flatMap(snapshot.nodeIndex) else { return }
        if isBound, pod.competesForDevices(on: snapshot.nodes[node]) { self.schedule.noteArrival() }
        self.plan?.note(pod, isBound: isBound, in: snapshot)
        self.missed?.append((pod, isBound))
        if self.missed?.count ?? 0 > Self.missedLimit { self.missed = nil }
    }

    mutating func lendPlan(to state: inout SolverState) { self.plan?.lend(to: &state) }

    mutating func takePlanBack(from state: inout SolverState) { self.plan?.takeBack(from: &state) }

    /// Drops the plan and any awaited result, because nodes or devices were added or removed.
    mutating func losePlan() {
        (self.plan, self.missed) = (nil, nil)
        self.schedule.losePlan()
    }

    /// Replaces any earlier request.
    mutating func request(for snapshot: PatchedSnapshot) -> FillRequest {
        self.awaited += 1
        self.missed = []
        self.schedule.beginPlan()
        return FillRequest(number: self.awaited, snapshot: snapshot, previous: self.plan)
    }

    mutating func take(_ result: FillResult, in snapshot: ClusterSnapshot) {
        guard result.number == self.awaited, let missed = self.missed.take() else { return }
        self.plan = result.plan
        self.schedule.endPlan(expectedPods: result.plan?.expectedPods ?? 0)
        for (pod, isBound) in missed { self.plan?.note(pod, isBound: isBound, in: snapshot) }
    }
}
