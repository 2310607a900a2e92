import SchedulingModel

extension ClusterView {
    /// Proposes to evict the launchers whose workers wait, so that their successors wait too. A launcher that goes on
    /// with a part of its workers stays.
    func surveyLaunchers() -> [Proposal] {
        self.launchersWithoutWorkers.compactMap { pod, gang in
            let hasWorkers: Bool = self.boundMembers(of: gang).contains { $0.key != pod.state.key }
            let isAwaiting: Bool = self.stayingMembers(of: gang).contains { self.place(of: $0) == nil }
            let hasJustExited: Bool = pod.launcher?.exitSeconds ?? .min > self.wallSeconds - 120
            guard pod.state.node != nil, pod.launcher?.isFailing == true || hasJustExited || isAwaiting && !hasWorkers,
                self.mayEvict([pod.state], for: .restart, self.ledger())
            else { return nil }
            return .evict(
                [pod.state.key: .gangIncomplete(gang)], groups: self.gangs.groups(of: gang).map(\.key), waiting: [])
        }
    }
}
