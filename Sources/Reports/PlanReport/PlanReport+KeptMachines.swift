package import SchedulingModel

/// Machines that Berth would give up if their jobs had checkpoints.
extension PlanReport {
    static let keptMachineWarning: String = "JobKeepsMachine"

    /// Names the machines, the largest saving first. Needs `moveObstacles`.
    ///
    /// - Parameter estimate: See `MoveSaving.perHour`.
    package mutating func reviewKeptMachines(estimate: (NodeState) -> (price: Int64, saving: Int64)?) {
        let repeating: [PodState] = self.snapshot.pods.filter {
            $0.stopCost.kind == .repeats && !$0.isTerminating && !$0.isDaemonOrStaticPod
        }
        var kept: [(node: NodeName, pod: PodKey, price: Int64, saving: Int64)] = []
        for case (let name?, let pods) in Dictionary(grouping: repeating, by: \.node) {
            // With another obstacle, checkpoints alone would not free the machine.
            guard pods.allSatisfy({ [nil, .finishesFirst].contains(self.moveObstacles[$0.key]) }),
                let (price, saving) = self.node(name).flatMap(estimate), saving >= Self.halfCentMicroUSD
            else { continue }
            kept.append((name, pods[0].key, price, saving))
        }
        guard !kept.isEmpty else { return }
        kept.sort { ($1.saving, $0.node) < ($0.saving, $1.node) }
        let machines: [String] = kept.map {
            "\($0.pod) keeps \($0.node) (\(PurchaseReport.text($0.price)) USD per hour; a move would save up to "
                + "\(PurchaseReport.text($0.saving)))"
        }
        self.warnings.append(
            PlanWarning(
                code: Self.keptMachineWarning,
                message: "Berth restarts no job without checkpoints to save money, so \(AmountText.list(machines)); "
                    + "if the job resumes, annotate it with \(StopCost.checkpointLine)",
                objects: kept.map { "Node \($0.node)" }))
    }
}
