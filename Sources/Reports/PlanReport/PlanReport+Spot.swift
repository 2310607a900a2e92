package import SchedulingModel

/// What work would save if it resumed from checkpoints, and so ran on spot.
struct CheckpointSaving: Sendable {
    let workload: String
    let cost: StopCost
    let perHourMicroUSD: Int64
}

/// Work that is not prepared for spot: the risk if it runs there, and the price if it does not.
extension PlanReport {
    /// A gang or a single pod with devices that does not resume, and that has or gets nodes.
    private struct Unprepared {
        let name: String
        var pods: [PodState] = []
        var isOnSpot: Bool = false
        /// Whether a pool has bought its nodes, or will.
        var isBought: Bool = false
    }

    static let spotWarning: String = "WorkEndsOnSpot"
    private static let shownSavings: Int = 5

    private var unpreparedWork: [Unprepared] {
        let placed = Dictionary(self.plan.assignments.map { ($0.pod, $0.node) }) { $1 }
        var (singles, gangs) = ([Unprepared](), [PodGroupKey: Unprepared]())
        for pod in self.snapshot.pods where !pod.isTerminating && !pod.stopCost.isRelaunched {
            guard (pod.stopCost.sharedCause?.kind ?? .serves) >= .repeats || pod.stopCost.kind >= .repeats else {
                continue
            }
            let (name, new): (NodeName?, OfferingKey?) = (pod.node ?? placed[pod.key], self.newNodes[pod.key])
            // `flatMap(self.node)` would copy the report for each pod.
            let node: NodeState? = if let name { self.node(name) } else { nil }
            let isOnSpot = node?.isSpot ?? (new?.capacityType == .spot)
            let isBought =
                node.map { $0.labels[NodePool.label] != nil } ?? (new != nil && new?.capacityType != .reserved)
            // A pod without accelerators may be the driver of a job. A Ray worker may be on demand only for its head.
            let isDriver = isOnSpot && isBought && pod.group == nil && pod.stopCost.ownCause == .noRetries
            guard pod.usesDevices || isDriver, isOnSpot ? pod.stopCost.kind >= .repeats : isBought else { continue }
            let gang = self.topLevelGroup(of: pod.key)
            var work =
                gang.flatMap { gangs.removeValue(forKey: $0) }
                ?? Unprepared(name: gang?.description ?? "\(pod.key.namespace)/\(pod.controller.name)")
            work.pods.insert(pod, at: work.pods.first?.stopCost.kind ?? .ends < pod.stopCost.kind ? 0 : work.pods.count)
            (work.isOnSpot, work.isBought) = (work.isOnSpot || isOnSpot, work.isBought || isBought)
            if let gang { gangs[gang] = work } else { singles.append(work) }
        }
        return (singles + gangs.values).sorted { $0.name < $1.name }
    }

    /// Warns of work on spot that one interruption ends, and sets `checkpointSavings`. Needs `newNodes`.
    ///
    /// - Parameters:
    ///   - saving: See `SpotRule.savingWithCheckpoints`.
    ///   - savesSeldom: See `UnsavedWork.mayBeLong`.
    package mutating func reviewSpot(
        saving: ([PodState], _ isOnSpot: Bool) -> Int64, savesSeldom: @escaping @Sendable (PodState) -> Bool
    ) {
        self.savesSeldom = savesSeldom
        let work = self.unpreparedWork
        self.checkpointSavings = Dictionary(grouping: work.filter(\.isBought), by: \.name).map { name, parts in
            CheckpointSaving(
                workload: name, cost: parts[0].pods[0].stopCost,
                perHourMicroUSD: parts.reduce(0) { $0.addingSaturated(saving($1.pods, $1.isOnSpot)) })
        }
        .filter { $0.perHourMicroUSD >= 5000 }.sorted {
            ($1.perHourMicroUSD, $0.workload) < ($0.perHourMicroUSD, $1.workload)
        }
        let ending = work.filter { $0.isOnSpot && $0.pods[0].stopCost.kind == .ends }
        guard let first = ending.first else { return }
        let (names, cost) = (Set(ending.map(\.name)).sorted(), first.pods[0].stopCost)
        let message =
            "one spot interruption ends the work of \(AmountText.list(names))\(names.count > 1 ? ". For \(first.name)" : ""): "
            + cost.causeText + (cost.advice.map { "; \($0)" } ?? "")
        self.warnings.append(
            PlanWarning(code: Self.spotWarning, message: message, objects: ending.map { "Pod \($0.pods[0].key)" }))
    }

    var checkpointMembers: [ReportValue.Member] {
        let values = self.checkpointSavings.map { saving in
            ReportValue.object([
                .init("workload", .string(saving.workload)), .init("stop", .string(saving.cost.kind.name)),
                .init("savingPerHourUSD", .number(Double(saving.perHourMicroUSD) / 1e6)),
                .init("advice", .optional(saving.cost.advice)),
            ])
        }
        return values.isEmpty ? [] : [.init("checkpointSavings", .array(values))]
    }

    private var workRepeatingOnNewSpot: [Unprepared] {
        guard self.newNodes.values.contains(where: { $0.capacityType == .spot }) else { return [] }
        return self.unpreparedWork.filter {
            $0.pods[0].stopCost.kind == .repeats && $0.pods.contains(where: self.savesSeldom)
                && $0.pods.contains { self.newNodes[$0.key]?.capacityType == .spot }
        }
    }

    /// The price of a purchase assumes a calm market. On recorded markets, long work that repeats costs about as much
    /// on spot as on demand (docs/benchmarks.md).
    func repeatedWorkSection(_ style: TableStyle) -> [String] {
        let repeating: [Unprepared] = self.workRepeatingOnNewSpot
        guard let advice = repeating.first?.pods[0].stopCost.advice else { return [] }
        return [
            style.heading("Without checkpoints, a long run saves little on spot"),
            "  an interruption restarts \(AmountText.list(Set(repeating.map(\.name)).sorted())) from the beginning",
            "  expect a bill between the price on spot and the price on demand",
            "  next step: \(advice)",
        ]
    }

    /// Leaves out the work of `repeatedWorkSection`, because its saving in a calm market is far too low.
    func checkpointSection(_ style: TableStyle) -> [String] {
        let ranged: Set<String> = Set(self.workRepeatingOnNewSpot.map(\.name))
        let savings: [CheckpointSaving] = self.checkpointSavings.filter { !ranged.contains($0.workload) }
        guard !savings.isEmpty else { return [] }
        let total = PurchaseReport.text(savings.reduce(0) { $0.addingSaturated($1.perHourMicroUSD) })
        var columns = AlignedColumns()
        columns.add("WORKLOAD", "USD/HOUR", "A STOP", "NEXT STEP")
        for saving in savings.prefix(Self.shownSavings) {
            columns.add(
                saving.workload, PurchaseReport.text(saving.perHourMicroUSD), "\(saving.cost.kind.name) it",
                saving.cost.advice ?? "")
        }
        let others = savings.count - Self.shownSavings
        return [style.heading("Checkpoints and retries would save about \(total) USD per hour on spot")]
            + columns.lines(indentation: 2)
            + (others > 0 ? ["  and \(others) more; -o json has all"] : [])
            + [
                "  short work saves as much with berth.dev/run-time: at most 4h if a stop repeats it, or 1h if a stop ends it"
            ]
    }
}
