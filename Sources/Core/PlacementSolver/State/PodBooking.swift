import SchedulingModel

/// The solver's data for one pod, except its node.
///
/// The fields are stored together to avoid cache misses: booking a pod needs all of them, and the pods of one node are
/// far apart in memory.
struct PodBooking: Sendable {
    /// The previous and next pod in the linked list of the pod's node; -1 at the ends.
    var previous: Int32 = -1
    var next: Int32 = -1
    /// The position in `BoundPodClasses`; -1 for a pod that was never booked as bound.
    var kind: Int32 = -1
    /// The position in `DeviceTable` of the pool that contains `devices`; -1 if the pod holds no devices. `inWords` if
    /// the devices are stored as a list of assignments.
    var pool: Int32 = -1
    /// When the pod was created. Set together with `kind`.
    var creationSeconds: Int64 = 0
    var devices = DeviceSet()

    /// The value of `pool` if the devices are stored as assignments: those that the API reports, or those in
    /// `PodPlaces`.
    static let inWords: Int32 = -2

    /// Removes the list links and devices, but keeps the kind.
    mutating func clear() { self = PodBooking(kind: self.kind, creationSeconds: self.creationSeconds) }
}
