import SchedulingModel

/// What a part asks the loop to do at once. Parts never call each other: the loop passes each command on.
enum Command: Sendable {
    case evict([Eviction])
    case mark(PodTarget, CheckpointMark)
    /// Forgets the checkpoint marks about a node whose notice has ended.
    case forgetMarks(NodeName)

    /// Deletes a machine, once its node is tainted and empty.
    case delete(MachineID, token: String)
    /// Backs off from the claim's offering, because the cloud reclaims one of its machines.
    case backOff(LaunchClaim)
    /// Notes that the machine's interruption was announced long in advance.
    case noteRetiring(MachineID, token: String)
    case list(pool: String)

    /// Forgets the scale-down of a node that the cloud takes anyway.
    case endScaleDown(NodeName)
    /// Continues the scale-down that an earlier process began with a taint.
    case resumeScaleDown(NodeState)
    /// Notes that a node no longer has the taint of a notice that was lifted.
    case noteUntainted(NodeName)
    /// Notes that a node is no longer idle.
    case noteUse(NodeName)

    /// Adds a stand-in to the pods that are planned, or changes it.
    case showStandIn(ObservedPod)
    case hideStandIn(ObservedPod)

    case reportLapse(LapsedHold)
    case record(NoticeRecord)
    case countInterruption(LaunchClaim)
    case requestCycle
}
