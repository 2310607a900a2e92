import SchedulingModel

extension ClusterView {
    /// What happens to each gang with members on interrupted nodes.
    var interruptionAnswers: [PodGroupKey: InterruptionAnswer] {
        let lost: [PodState] = self.interrupted.notices.keys.flatMap(self.pods(on:)).filter { !self.isLeaving($0) }.map(
            \.state)
        return Dictionary(grouping: lost, by: self.gangs.gang).reduce(into: [:]) { answers, hit in
            guard let gang = hit.key else { return }
            // A gang must restart as a whole if a member declares that, or runs on a TPU slice.
            lazy var moves: Bool = self.stayingMembers(of: gang).contains { pod in
                self.place(of: pod).map { pod.leavesWithPeers || self.nodes[$0]?.slice != nil } ?? false
            }
            let rest: GangState = self.state(of: gang, without: Set(hit.value.map(\.key)))
            answers[gang] = rest == .whole || rest == .mending ? .shrink : moves ? .move : .replace
        }
    }
}

extension ObservedPod {
    /// Whether Berth evicts the whole gang if it loses a member.
    var leavesWithPeers: Bool {
        self.restartsWithGang || [.spendsLastRestarts, .failsOwner].contains(self.state.stopCost.peerLoss)
    }
}
