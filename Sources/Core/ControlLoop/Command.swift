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

extension ControlLoop {
    mutating func perform(_ commands: [Command]) {
        for command in commands {
            switch command {
            case .evict(let evictions): self.evict(evictions)
            case .mark(let target, let mark): self.checkpointMarks.tell(target, mark)
            case .forgetMarks(let node): self.checkpointMarks.noticeEnded(of: node)
            case .delete(let machine, let token): self.launches.delete(machine, of: token)
            case .backOff(let claim): self.launches.noteTaken(claim, self.now)
            case .noteRetiring(let machine, let token): self.launches.noteRetiring(machine, of: token)
            case .list(let pool): self.launches.requestList(of: pool, self.now)
            case .endScaleDown(let node):
                self.scaleDowns.finish(node)
                self.disruptions.forget(node)
            case .resumeScaleDown(let node) where node.replacementTaint != nil || node.taints.contains(.emptying):
                self.disruptions.adopt(node, self.view)
            case .resumeScaleDown(let node): self.scaleDowns.drain(node.name)
            case .noteUntainted(let node): self.interruptions.untainted(node)
            case .noteUse(let node): self.scaleDowns.noteUse(of: node)
            case .showStandIn(let pod): if self.see(pod, self.now) { self.outbox.requestCycle() }
            case .hideStandIn(let pod): if self.forget(pod.state.key, uid: pod.uid) { self.outbox.requestCycle() }
            case .reportLapse(let hold): self.outbox.record(hold)
            case .record(let record): self.outbox.record(record)
            case .countInterruption(let claim): self.outbox.record(.interrupted, of: claim)
            case .requestCycle: self.outbox.requestCycle()
            }
        }
    }
}
