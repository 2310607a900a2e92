/// Everything that the loop asks of its caller after one batch of events.
package struct Output: Sendable {
    /// To be performed and answered with `Event.finished`.
    package var actions: [Action] = []
    /// To be performed and answered with `Event.poolFinished`.
    package var poolActions: [PoolAction] = []
    /// Audit records of the releases among `actions`. An earlier cycle decided each, which then waited for nominations.
    package var releaseRecords: [DecisionRecord] = []
    package var noticeRecords: [NoticeRecord] = []
    package var machineEvents: [MachineEvent] = []
    /// Nodes that registered although their order to the autoscaler had already failed.
    package var leftOverNodes: [LeftOverNode] = []
}
