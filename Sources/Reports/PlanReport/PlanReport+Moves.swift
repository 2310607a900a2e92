import SchedulingModel

/// Formats the moves that make room for gangs.
extension PlanReport {
    private static let listedMoveLimit: Int = 16

    /// For example `Berth moves 2 pods`. Nil if it moves none for the gang.
    func moveText(for gang: PodGroupKey) -> String? {
        self.gangMoves.first { $0.gang == gang }.map { "Berth moves \(AmountText.count($0.steps.count, "pod"))" }
    }

    /// For example `Berth moves it to n2, for gang ml/train`. Nil if the pod stays.
    func moveText(of pod: PodKey) -> String? {
        for move in self.gangMoves {
            guard let step = move.steps.first(where: { $0.pod == pod }) else { continue }
            let isHidden: Bool = !self.audience.sees(move.gang.namespace)
            return "Berth moves it to \(step.to), for " + (isHidden ? "a \(move.noun)" : "\(move.noun) \(move.gang)")
        }
        return nil
    }

    /// A suffix for the fix of a gang that moves might help, if no job may move.
    func whyNoMove(_ pending: PendingPod) -> String {
        self.lacksMovableJobs && self.reasons.waitsForBusyDomain(pending)
            ? "; by default, Berth moves only jobs with retries and berth.dev/checkpoint-every out of its way" : ""
    }

    func moveSection(_ style: TableStyle) -> [String] {
        guard !self.gangMoves.isEmpty else { return [] }
        return [style.heading("Moves")]
            + self.gangMoves.flatMap { move in
                var columns = AlignedColumns()
                columns.add("without moves", self.outcome(move.before))
                columns.add("with moves", self.outcome(after: move))
                for step in move.steps.prefix(Self.listedMoveLimit) {
                    columns.add("move", "\(step.pod) from \(step.from) to \(step.to)")
                }
                if case let rest = move.steps.count - Self.listedMoveLimit, rest > 0 {
                    columns.add("", "and \(rest) more; see -o json")
                }
                return [
                    "  Berth first moves \(AmountText.count(move.steps.count, "pod")) for \(move.noun) \(move.gang)"
                ]
                    + columns.lines(indentation: 6)
            }
    }

    private func outcome(after move: GangMove) -> String {
        move.after.map(self.outcome) ?? "it starts on " + AmountText.list(move.places.map(\.node.rawValue))
    }

    private func outcome(_ placement: GroupPlacement?) -> String {
        guard let placement else { return "it waits" }
        let hops = placement.crossDomainHops > 0 ? AmountText.count(placement.crossDomainHops, "cross-domain hop") : nil
        return "it starts "
            + [self.place(of: placement), hops, placement.allReduce.map(Self.text(of:))].compactMap(\.self).joined(
                separator: "; ")
    }

    var moveMembers: [ReportValue.Member] {
        self.gangMoves.isEmpty ? [] : [.init("moves", .array(self.gangMoves.map(self.value(of:))))]
    }

    private func value(of move: GangMove) -> ReportValue {
        func value(_ placement: GroupPlacement?, _ message: String) -> ReportValue {
            .object([
                .init("allReduce", placement?.allReduce.map(Self.value(of:)) ?? .null),
                .init("message", .string(message)),
            ])
        }
        let steps = move.steps.map { step in
            ReportValue.object([
                .init("pod", .string(step.pod.description)), .init("from", .string(step.from.rawValue)),
                .init("to", .string(step.to.rawValue)),
            ])
        }
        return .object([
            .init("group", .string(move.gang.description)),
            .init("nodes", .strings(Set(move.places.map(\.node.rawValue)).sorted())),
            .init("pods", .array(steps)), .init("before", value(move.before, self.outcome(move.before))),
            .init("after", value(move.after, self.outcome(after: move))),
        ])
    }
}

extension GangMove {
    fileprivate var noun: String { self.after == nil ? "pod" : "gang" }
}

extension PendingPod {
    var gangForMoves: PodGroupKey { PodGroupKey(movingFor: self.pod, in: self.group) }
}
