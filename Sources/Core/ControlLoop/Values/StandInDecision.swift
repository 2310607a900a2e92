import SchedulingModel

/// The part that plans a pod before that pod exists.
enum StandInOwner: Hashable, Sendable {
    case bookings
    case lateMembers
}

/// What a plan means for a stand-in. It needs no API call and cannot fail: the owner takes it at the end of the step.
///
/// Until then a stand-in is decided like a pod. So it waits in the release batch of its gang, and gets its node only if
/// the other members are released.
struct StandInDecision: Sendable {
    enum Kind: Sendable {
        case keep(Assignment)
        case nominate(NodeName?)
        /// The stand-in loses its node, and is planned again.
        case drop
    }

    let owner: StandInOwner
    let key: PodKey
    let uid: String
    let kind: Kind
}

extension PodState {
    /// Makes the pod a bound stand-in with the assignment's node and devices.
    mutating func keep(_ assignment: Assignment, as standIn: StandIn) {
        (self.schedulingPhase, self.nominatedNode) = (.bound(assignment.node), nil)
        self.holdDevices(of: assignment)
        self.knownDevices.removeAll(where: \.isAssumed)
        (self.standIn, self.refusesDisruption) = (standIn, true)
    }
}
