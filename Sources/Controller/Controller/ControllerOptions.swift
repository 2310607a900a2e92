package import ControlLoop
package import SchedulingModel

/// The settings of a controller that are not in `berth.yaml`.
public struct ControllerOptions: Sendable {
    /// Whether the controller only plans and reports. It then writes nothing, not even a lease.
    public var isDryRun = false
    /// The namespace of the lease.
    public var leaseNamespace = "berth-system"
    public var leaseName = "berth-controller"
    /// Must be different for every process.
    public var identity = "berth"
    public var leaseDuration = Duration.seconds(15)
    /// How often each collection is compared with a new list.
    public var selfCheckInterval = Duration.seconds(1800)
    /// How often the controller looks for newly installed kinds.
    public var discoveryInterval = Duration.seconds(60)
    /// The most calls to the API server in progress at a time, besides the lease and the watches. At least 3.
    public var parallelActions = 32
    /// Nil if no nodes are bought or scaled down.
    public var capacity: CapacityOptions?
    package var servesExtender = false
    package var bookingTimes = BookingTimes()
    /// How often the month's spending is recorded.
    package var spendingInterval = Duration.seconds(30)
    /// Called with the changes of the cluster, before the loop gets them.
    package var onChanges: (@Sendable ([Event]) -> Void)?
    /// Called before `onChanges` with the changed jobs, by namespace and name, and whether each is suspended.
    package var onSuspensions: (@Sendable ([PodKey: Bool]) -> Void)?

    public init() {}
}
