package import SchedulingModel

/// A place that the extender has promised to a pod, or to a member of its gang.
package struct ExtenderBooking: Hashable, Sendable {
    /// Counts the bookings of one process, from 1.
    package let number: UInt64
    package let uid: String
    /// The pod on its node, with its devices.
    package let pod: PodState

    package init(number: UInt64, uid: String, pod: PodState) { (self.number, self.uid, self.pod) = (number, uid, pod) }

    package func place(_ state: inout PodState) {
        (state.schedulingPhase, state.knownDevices, state.claimedDevices) = (
            self.pod.schedulingPhase, self.pod.knownDevices, self.pod.claimedDevices
        )
    }
}

/// The bookings that a snapshot has.
package struct ConfirmedBookings: Sendable {
    /// Also those of pods that the watch has not shown yet.
    package internal(set) var byPod: [PodKey: ExtenderBooking] = [:]
    /// A booking up to this number that is not listed has ended.
    package internal(set) var lastNumber: UInt64 = 0
}
