import SchedulingModel

/// A node on which a pod currently fits, with the devices that it would get.
public struct Candidate: Sendable {
    public let node: Int
    let held: HeldDevices

    /// The number of devices that the pod would get.
    public var deviceCount: Int { self.held.pool >= 0 ? self.held.devices.count : self.held.assignments.count }
}
