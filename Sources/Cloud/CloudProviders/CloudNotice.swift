public import SchedulingModel

/// A cloud provider's notice that a machine is at risk, is about to be reclaimed or maintained, or has stopped.
///
/// `takenAtSeconds` is set for interruptions and nil for rebalance recommendations. A machine with the kind `ended` is
/// gone.
public struct CloudNotice: Hashable, Sendable {
    public enum Kind: String, Hashable, Sendable, CaseIterable {
        /// The cloud needs the capacity back: that of a spot machine or of an interruptible reservation.
        case spotInterruption
        /// The machine has a higher risk of interruption.
        case rebalanceRecommendation
        /// The underlying hardware is maintained or retired.
        case scheduledChange
        /// The machine is stopping, stopped, shutting down or terminated, whatever the cause.
        case ended
    }

    public var machine: MachineID
    public var kind: Kind
    /// When the cloud sent the notice, in seconds since 1970.
    public var saidAtSeconds: Int64
    /// When the machine is reclaimed or the change begins, in seconds since 1970; nil if unknown.
    public var takenAtSeconds: Int64?
    /// Whether the machine comes back after a scheduled change: a reboot, or maintenance of its network or power.
    public var comesBack: Bool
    /// Whether the announced change was cancelled or is over.
    public var isWithdrawn = false

    public init(
        machine: MachineID, kind: Kind, saidAtSeconds: Int64, takenAtSeconds: Int64? = nil, comesBack: Bool = false
    ) {
        self.machine = machine
        self.kind = kind
        self.saidAtSeconds = saidAtSeconds
        self.takenAtSeconds = takenAtSeconds
        self.comesBack = comesBack
    }
}
