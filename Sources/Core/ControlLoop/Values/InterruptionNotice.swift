public import SchedulingModel

/// What the cloud says about a machine that it will reclaim or stop.
public struct InterruptionNotice: Hashable, Sendable {
    public var machine: MachineID
    /// When the machine is reclaimed or stopped, in milliseconds since 1970. Nil if the time is unknown: the machine
    /// only has a higher risk of being reclaimed.
    public var atMillis: Int64?
    /// Whether the machine comes back after the interruption: a reboot, or maintenance.
    public var comesBack: Bool
    /// When the cloud gave the notice, in milliseconds since 1970; nil if unknown.
    public var saidMillis: Int64?
    /// Whether the notice was cancelled, or its maintenance is over.
    public var isWithdrawn = false
    /// Whether the cloud reports that the machine has already stopped running.
    public var hasEnded = false

    public init(machine: MachineID, atMillis: Int64?, comesBack: Bool = false, saidMillis: Int64? = nil) {
        self.machine = machine
        self.atMillis = atMillis
        self.comesBack = comesBack
        self.saidMillis = saidMillis
    }
}
