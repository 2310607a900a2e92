import SchedulingModel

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
