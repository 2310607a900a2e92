import SchedulingModel

/// A node on which a pod currently fits, with the devices that it would get.
public struct Candidate: Sendable {
    public let node: Int
    let held: HeldDevices
    /// The planned place in the fill plan that the pod would use.
    let place: FillPlan.PlaceReference?

    init(node: Int, held: HeldDevices, place: FillPlan.PlaceReference? = nil) {
        self.node = node
        self.held = held
        self.place = place
    }

    /// Whether the pod would use a place that the fill plan reserves.
    @available(*, deprecated, message: "the fill plan is a detail of the solver")
    public var isPlanned: Bool { self.place != nil }

    /// The number of devices that the pod would get.
    public var deviceCount: Int { self.held.pool >= 0 ? self.held.devices.count : self.held.assignments.count }
}
