/// Everything that the loop asks of its caller after one batch of events.
package struct Output: Sendable {
    /// To be performed and answered with `Event.finished`.
    package var actions: [Action] = []
    /// Dry runs of evictions, and reads that precede one. Answered with `Event.finished`. Empty unless the loop `triesEvictions`.
    package var evictionTrials: [Action] = []
    /// To be performed and answered with `Event.poolFinished`.
    package var poolActions: [PoolAction] = []
    package var cleanups: [Cleanup] = []
    /// To be performed and answered with `ControlLoop.finish`.
    package var statusWrites: [StatusWrite] = []
    /// To be performed and answered with `ControlLoop.receive`.
    package var recordCalls: [RecordCall] = []
    /// Audit records of the actions that `PublishedPlan.decisions` does not have: releases that waited for nominations,
    /// and all decisions of a loop that works in the background.
    package var decisionRecords: [DecisionRecord] = []
    package var noticeRecords: [NoticeRecord] = []
    package var machineEvents: [MachineEvent] = []
    /// Nodes that registered although their order to the autoscaler had already failed.
    package var leftOverNodes: [LeftOverNode] = []
    package var lapsedHolds: [LapsedHold] = []
    /// Replicas that are not moved after all, because their service has not recovered.
    package var stalledMoves: [PodTarget] = []
    package var begunMoves: [BegunMove] = []
}
