import SchedulingCycle
import SchedulingModel

extension ControlLoop {
    /// Call it before the event is recorded. Nil means `everything`, even if the event requests no cycle.
    func reach(of event: Event) -> ChangeReach? {
        // The reach is already the largest, so skip the lookups.
        guard self.analyses.reach < .everything else { return .everything }
        switch event {
        case .podChanged(let pod): return max(self.reach(of: self.pods[pod.state.key]), self.reach(of: pod))
        case .podRemoved(let key, _): return self.reach(of: self.pods[key])
        case .groupChanged(let group): return max(self.reach(of: group.key), self.reach(of: group.parent ?? group.key))
        case .groupRemoved(let key): return self.reach(of: key)
        case .budgetsChanged: return .allNodes
        case .finished, .tick: return .nodesWithoutDevices
        case .observed, .topologyChanged, .poolsChanged, .nodeChanged, .nodeRemoved, .podRefused, .claimChanged,
            .claimRemoved, .noticed, .poolFinished, .leadershipGained, .leadershipLost:
            return nil
        }
    }

    private func reach(of group: PodGroupKey) -> ChangeReach {
        self.placer.isInBacklog(group) ? .everything : .allNodes
    }

    private func reach(of pod: ObservedPod?) -> ChangeReach {
        guard let pod else { return .nodesWithoutDevices }
        if self.placer.hasNoPlace(for: pod.state.key) { return .everything }
        // Only an analysis evicts a failing launcher, which uses up its job's retries until then.
        if pod.launcher != nil { return .everything }
        if let group = pod.state.group { return self.reach(of: group) }
        // Such a pod is part of the empty cluster, and of each new node.
        if pod.state.isDaemonOrStaticPod { return .waitingWork }
        if pod.state.usesDevices || pod.state.keepsOthersAway || pod.state.holdsPortsOrVolumes { return .allNodes }
        guard let name = pod.state.node ?? pod.pinnedNode ?? pod.state.nominatedNode, let node = self.nodes[name]
        else { return .nodesWithoutDevices }
        return node.hasAccelerators || node.claimableDevices != nil ? .allNodes : .nodesWithoutDevices
    }
}
