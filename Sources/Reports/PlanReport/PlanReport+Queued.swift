package import KueueAdmission
import SchedulingModel

/// Workloads in Kueue's queues: whether Kueue admits them, and whether their pods then fit.
extension PlanReport {
    /// The answer for one queued workload, in the words of every output format.
    package struct QueuedEntry: Sendable {
        package enum Verdict: String, Sendable {
            case starts = "StartsNow"
            case borrows = "Borrows"
            case preempts = "Preempts"
            case doesNotFit = "DoesNotFit"
            case waitsForCheck = "WaitsForAdmissionCheck"
            case waitsForQuota = "WaitsForQuota"
            case neverStarts = "NeverStarts"

            package var isStarting: Bool { [.starts, .borrows, .preempts].contains(self) }
        }

        package let answer: AdmissionAnswer
        package let verdict: Verdict
        /// The cause, in one sentence.
        package let message: String
        /// Further lines, each with a label.
        package let details: [(label: String, text: String)]
    }

    /// One entry for each workload of `queued`.
    package var queuedEntries: [QueuedEntry] {
        guard !self.queued.isEmpty else { return [] }
        let pending = Set(self.plan.pending.map(\.pod))
        return self.queued.map { answer in
            var answer = answer
            if self.audience != .administrator { answer.hideOtherNamespaces() }
            // A holder has run longer than it stated.
            if case .waits(var wait) = answer.verdict, wait.startSeconds.take() ?? .max < self.atSeconds {
                answer.verdict = .waits(wait)
            }
            return AdmissionText(answer, pendingCount: answer.pods.count(where: pending.contains)).entry
        }
    }

    /// The number of workloads that have no pods in the plan, because Kueue does not let them start.
    package var heldByKueueCount: Int { self.queued.count(where: \.pods.isEmpty) }

    var kueueVictimCount: Int {
        self.queued.reduce(0) { count, answer in
            if case .admitted(let admission) = answer.verdict { count + admission.victims.count } else { count }
        }
    }

    // MARK: Text

    /// The most entries that the table shows.
    private static let queuedRowLimit = 40

    func queuedSection(_ style: TableStyle) -> [String] {
        let entries = self.queuedEntries
        guard !entries.isEmpty else { return [] }
        // Workloads that are not submitted yet come first, because the plan was asked about them.
        let ordered = entries.filter { $0.answer.workload == nil } + entries.filter { $0.answer.workload != nil }
        var rows: [(entry: QueuedEntry, others: Int)] = []
        for entry in ordered {
            if let last = rows.last?.entry, last.isAlike(entry) {
                rows[rows.count - 1].others += 1
            } else {
                rows.append((entry, 0))
            }
        }
        var lines = [style.heading("Kueue")]
        for (entry, others) in rows.prefix(Self.queuedRowLimit) {
            let who = others == 0 ? "\(entry.answer.name)" : "\(entry.answer.name) and \(others) more"
            lines.append("  \(who)  \(entry.headline(style))")
            lines += entry.details.map { "      \(style.quiet($0.label + ":")) \($0.text)" }
        }
        let rest = rows.dropFirst(Self.queuedRowLimit).reduce(0) { $0 + 1 + $1.others }
        return rest == 0 ? lines : lines + ["  and \(rest) more; -o json lists all"]
    }

    /// What Kueue does with the workloads that the text names; nil if it names none.
    ///
    /// - Parameters:
    ///   - text: `name`, `namespace/name` or `kind/name`, of a job or of its Workload.
    ///   - namespace: The namespace to search if the text has none; nil for all.
    package func explanation(ofQueued text: String, in namespace: String?, style: TableStyle = TableStyle()) -> String?
    {
        let parts = text.split(separator: "/", maxSplits: 1).map(String.init)
        let named = self.queuedEntries.filter { entry in
            let own = entry.answer.name
            guard own.name == parts.last || entry.answer.workload == parts.last else { return false }
            if parts.count == 2, parts[0] == own.namespace { return true }
            let kinds = [own.kind.lowercased(), "workload"].flatMap { [$0, $0 + "s"] }
            return (parts.count == 1 || kinds.contains(parts[0].lowercased()))
                && namespace ?? own.namespace == own.namespace
        }
        guard !named.isEmpty else { return nil }
        return named.map { entry in
            var columns = AlignedColumns()
            columns.add("LocalQueue", entry.answer.localQueue)
            if let name = entry.answer.clusterQueue { columns.add("ClusterQueue", name) }
            if let name = entry.answer.workload { columns.add("Workload", name) }
            for (label, text) in entry.details { columns.add(label, text) }
            // A gang of the same name has its own explanation.
            let gang = PodGroupKey(namespace: entry.answer.name.namespace, name: entry.answer.name.name)
            let pods = self.snapshot.group(gang) == nil ? Set(entry.answer.pods) : []
            if let pending = self.plan.pending.first(where: { pods.contains($0.pod) }) {
                columns.add("pods", self.sentence(for: pending))
            }
            return style.text {
                [$0.heading("\(entry.answer.name)"), entry.headline($0)] + columns.lines(indentation: 2)
            }
        }.joined(separator: "\n")
    }

    // MARK: JSON

    var queuedMembers: [ReportValue.Member] {
        self.queued.isEmpty ? [] : [.init("queued", .array(self.queuedEntries.map(Self.value(of:))))]
    }

    private static func value(of entry: QueuedEntry) -> ReportValue {
        let answer = entry.answer
        var members: [ReportValue.Member] = [
            .init("namespace", .string(answer.name.namespace)), .init("kind", .string(answer.name.kind)),
            .init("name", .string(answer.name.name)), .init("workload", .optional(answer.workload)),
            .init("localQueue", .string(answer.localQueue)), .init("clusterQueue", .optional(answer.clusterQueue)),
            .init("verdict", .string(entry.verdict.rawValue)), .init("message", .string(entry.message)),
            .init("kueueReason", .optional(answer.kueueReason)), .init("kueueMessage", .optional(answer.kueueMessage)),
            .init("uncertain", .strings(entry.details.filter { $0.label == AdmissionText.uncertain }.map(\.text))),
        ]
        switch answer.verdict {
        case .admitted(let admission): members += self.members(of: admission, pods: answer.pods)
        case .waits(let wait): members += self.members(of: wait)
        case .blocked: break
        }
        return .object(members)
    }

    private static func members(of admission: AdmissionAnswer.Admission, pods: [PodKey]) -> [ReportValue.Member] {
        let victims = admission.victims.map { victim in
            ReportValue.object([
                .init("workload", .string("\(victim.name)")), .init("clusterQueue", .string(victim.clusterQueue)),
                .init("reason", .string(victim.reason.rawValue)),
            ])
        }
        return [
            .init("flavors", .strings(Set(admission.podSets.flatMap(\.flavors)).sorted())),
            .init("pods", .strings(pods.map(\.description))),
            .init(
                "borrowed", .array(admission.borrowed.sorted { $0.key < $1.key }.map { self.value($0.key, $0.value) })),
            .init("victims", .array(victims)),
        ]
    }

    private static func members(of wait: AdmissionAnswer.Wait) -> [ReportValue.Member] {
        let missing = wait.rejections.compactMap { rejection -> ReportValue? in
            guard case .shortage(let key, let needed, let free) = rejection else { return nil }
            return self.value(key, needed - free)
        }
        let holders = wait.holders.map { holder in
            self.value(
                holder.quota, holder.amount,
                after: [
                    .init("workload", .string("\(holder.name)")), .init("clusterQueue", .string(holder.clusterQueue)),
                ])
        }
        return [
            .init("missing", .array(missing)), .init("holders", .array(holders)),
            .init("position", .integer(wait.aheadCount + 1)), .init("ahead", .strings(wait.ahead.map(\.description))),
        ] + (wait.startSeconds.map { [.init("startsBy", .string(WaitText.time($0)))] } ?? [])
    }

    private static func value(
        _ key: FlavorResource, _ amount: Int128, after first: [ReportValue.Member] = []
    )
        -> ReportValue
    {
        .object(
            first + [
                .init("flavor", .string(key.flavor)), .init("resource", .string(key.resource.rawValue)),
                .init("amount", .integer(Int64(clamping: amount))),
            ])
    }
}

extension PlanReport.QueuedEntry {
    fileprivate func headline(_ style: TableStyle) -> String {
        let word = self.verdict.isStarting ? style.good(self.verdict.rawValue) : style.warning(self.verdict.rawValue)
        return "\(word): \(self.message)"
    }

    /// Whether one row can stand for both.
    fileprivate func isAlike(_ other: Self) -> Bool {
        self.verdict == other.verdict && self.message == other.message
            && self.answer.name.namespace == other.answer.name.namespace && self.answer.caveats == other.answer.caveats
            && self.answer.kueueMessage == other.answer.kueueMessage
            && self.details.first { $0.label == "start" }?.text == other.details.first { $0.label == "start" }?.text
    }
}
