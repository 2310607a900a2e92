package import SchedulingModel

/// The caller's side of the ProvisioningRequests that the loop answers. `Output.statusWrites` has the answers.
///
/// Each of these calls may change `nextDeadlineMillis`.
extension ControlLoop {
    /// Takes what an import found. Call it before the events of that import are applied.
    package mutating func receive(_ changes: RequestChanges, atMillis time: Int64) {
        self.bookings.take(changes, atMillis: time)
    }

    /// Takes the reasons of a published plan in words, for the status of the requests that do not fit.
    ///
    /// - Parameter pools: Those from which nodes are bought.
    package mutating func explainRequests(
        in published: PublishedPlan, pools: [NodePool], atMillis time: Int64, by explanation: (PendingPod) -> String
    ) {
        self.bookings.note(published, pools: pools, atMillis: time, explanation: explanation)
    }

    /// The request that a stand-in belongs to; nil for a pod.
    package func request(of standIn: PodKey) -> CapacityRequest.Key? { self.bookings.requestByStandIn[standIn] }

    /// Reports that a write has ended. It is repeated unless the watch shows its result.
    package mutating func finish(_ write: StatusWrite, atMillis time: Int64) {
        self.bookings.finish(write, atMillis: time)
    }
}
