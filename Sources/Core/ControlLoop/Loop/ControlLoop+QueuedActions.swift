import SchedulingModel

/// Checks actions that have waited in the caller's queue. The caller answers `unavailable` for one that may not be sent,
/// and the loop then decides again, as after any call that has failed.
extension ControlLoop {
    /// An eviction that has waited for less was decided on a cluster about as new as the watch can show it. Checking it
    /// again would cost a pass over the pods for each member of a gang.
    private static let freshMillis: Int64 = 1000

    /// False for an action of an earlier term as leader, and for an eviction that the loop would not request now.
    /// Also false for a placement that has waited while its node closed, unless a gang would then start only in part.
    package func mayStillSend(_ action: Action, atMillis time: Int64) -> Bool {
        guard let since = self.outbox.requestTime(ofPodCall: action.id) else { return false }
        switch action.kind {
        case .release(let target, let assignment), .bind(let target, let assignment):
            guard Instant(millis: time) >= since + Self.freshMillis, let pod = self.pods[target.key],
                self.gangs.gang(of: pod.state) == nil
            else { return true }
            return !self.closedNodes().contains(assignment.node)
        case .evict, .nominate, .read: break
        }
        guard case .evict(let target, _) = action.kind, !action.isDryRun else { return true }
        guard !self.isBlind, self.decisions[target.key]?.call.busy == action.id, let pod = self.pods[target.key] else {
            return false
        }
        if !self.isPaused, Instant(millis: time) < since + Self.freshMillis { return true }
        return if case .now = self.disruptions.retry(of: pod.state, self.holds, self.view) { true } else { false }
    }

    /// False for an action of an earlier term as leader, and for a scale-down that was cancelled or has lost its proofs.
    package func mayStillSend(_ action: PoolAction) -> Bool {
        guard self.outbox.awaitsPoolCall(action.id) else { return false }
        if case .taint(let node, let taint, isPresent: true) = action.kind, taint.key == Taint.scaleDown.key {
            return self.scaleDowns[node] != .cancelled
        }
        if self.isPaused, case .launch(let claim) = action.kind { return self.launches[claim.token]?.isOrdered == true }
        guard let first = action.deletions.first else { return true }
        guard let claim = self.launches.token(of: first.machine).flatMap({ self.launches[$0]?.claim }) else {
            return false
        }
        return Set(self.view.deletions(in: claim)).isSuperset(of: action.deletions)
    }
}
