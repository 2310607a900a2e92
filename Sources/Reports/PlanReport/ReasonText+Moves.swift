import SchedulingModel

extension ReasonText {
    /// What a move needs besides deleting the pods. Empty if their successors get their nodes from Berth.
    func moveAdvice(_ fix: Fix) -> String {
        guard case .movePods(let keys, _) = fix else { return "" }
        let pods = self.pods(keys)
        let bare: [String] = pods.filter { $0.stopCost.ownCause == .noController }.map { self.audience.list([$0.key]) }
        guard bare.isEmpty else { return "; no controller replaces \(AmountText.list(bare)), so do that by hand" }
        return pods.contains { $0.succession == .placedByOthers }
            ? "; cordon the freed and empty nodes meanwhile, or kube-scheduler may use them again" : ""
    }
}
