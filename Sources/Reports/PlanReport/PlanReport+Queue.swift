import KueueAdmission
package import SchedulingModel

/// The queue: how long each workload has waited, who is ahead of it, what it has reserved, and when it starts.
extension PlanReport {
    /// The most workloads that the table of a plan shows.
    private static let queueRowLimit = 10

    package func queueEntry(of pod: PodKey) -> QueueEntry? { self.queuePositions[pod].map { self.plan.queue[$0] } }

    /// The node that is reserved for the pod, or that it gets by preemption.
    package func reservedNode(of pod: PodKey) -> NodeName? { self.reservedNodeByPod[pod] }

    /// The plan's reservations, and the capacity that was promised before it.
    ///
    /// - Complexity: O(pods).
    var allReservations: [Reservation] { self.plan.reservations + self.snapshot.promisedCapacity }

    private func reservedNodes(of entry: QueueEntry) -> [NodeName] {
        Set(entry.pods.compactMap(self.reservedNode)).sorted()
    }

    /// A purchase may have been decided after the queue was worked out.
    private func start(of entry: QueueEntry) -> ExpectedStart {
        if entry.pods.contains(where: { self.newNodes[$0] != nil || self.startingNodes[$0] != nil }) {
            return .unknown(.awaitsNewNode)
        }
        if entry.start == .unknown(.doesNotFit), entry.pods.contains(where: self.podsWithPlaceholders.contains) {
            return .unknown(.awaitsNewNode)
        }
        if self.gangMoves.contains(where: { $0.gang == entry.gangForMoves }) { return .unknown(.awaitsTermination) }
        guard [.unknown(.doesNotFit), .unknown(.heldForGood)].contains(entry.start),
            let unserved = entry.pods.first.flatMap({ self.purchases?.unserved($0) }),
            unserved.reason == .spendLimitReached || !unserved.fullPools.isEmpty
        else { return entry.start }
        return .unknown(.limitReached)
    }

    /// Whether the pod's workload is submitted, has a position, and starts on the present nodes when others end.
    package func waitsForTurn(_ pod: PodKey) -> Bool {
        guard let entry = self.queueEntry(of: pod), entry.position != nil, entry.waitingSinceSeconds != nil else {
            return false
        }
        guard case .unknown(let obstacle) = self.start(of: entry) else { return true }
        return [.noRunTimes, .notShortOfDevices, .awaitsTermination].contains(obstacle)
    }

    /// The workload whose end the entry waits for last.
    private func awaitedText(of entry: QueueEntry) -> String? {
        guard let key = entry.awaitedPod else { return nil }
        guard self.audience.sees(key.namespace) else { return Audience.others(1, "workload") }
        let pod = self.snapshot.podIndex(of: key).map { self.snapshot.pods[$0] }
        return self.topLevelGroup(of: key)?.description ?? pod?.controller.description ?? key.description
    }

    /// - Parameter now: Nil for a text that is read later.
    private func startText(of entry: QueueEntry, atSeconds now: Int64?) -> String {
        if let move = self.moveText(for: entry.gangForMoves) { return "after \(move)" }
        let start = self.start(of: entry)
        let text = WaitText.start(start, likelySeconds: entry.likelySeconds, atSeconds: now)
        if case .unknown = start { return text }
        return text + (self.awaitedText(of: entry).map { ", after \($0)" } ?? "")
    }

    private func waitedSeconds(_ entry: QueueEntry) -> Int64? {
        entry.waitingSinceSeconds.map { WaitText.rounded(self.atSeconds.subtractingSaturated($0)) }
    }

    /// `a/x and b/y`. Nil if no workload is ahead.
    private func aheadText(of entry: QueueEntry) -> String? {
        guard let position = entry.position, position > 1 else { return nil }
        let names: [String] = self.namesAhead(of: entry)
        let others = position - 1 - entry.ahead.count
        let hiddenCount: Int = entry.ahead.count - names.count
        let counts: [String] = hiddenCount > 0 ? [Audience.others(hiddenCount, "workload")] : []
        return AmountText.list(names + counts + (others > 0 ? ["\(others) more"] : []))
    }

    /// Those of the nearest workloads ahead that the audience sees.
    private func namesAhead(of entry: QueueEntry) -> [String] {
        entry.ahead.map { self.plan.queue[$0] }.filter { self.audience.sees($0.pods.first?.namespace ?? "") }.map(
            \.name)
    }

    private func reservedText(of entry: QueueEntry) -> String? {
        let nodes = self.reservedNodes(of: entry)
        return nodes.isEmpty ? nil : AmountText.list(NameFolding.fold(nodes.map(\.rawValue)))
    }

    private static func refusalText(of entry: QueueEntry) -> String? {
        entry.cannotReserve ? "nothing, because its pods lack Berth's scheduling gate" : nil
    }

    // MARK: Text

    /// - Parameter now: Nil for a text that is read later.
    private func turn(of entry: QueueEntry, atSeconds now: Int64?) -> TurnText {
        TurnText(
            position: entry.position, ahead: self.aheadText(of: entry), waitingSinceSeconds: entry.waitingSinceSeconds,
            reserved: self.reservedText(of: entry) ?? Self.refusalText(of: entry),
            start: self.startText(of: entry, atSeconds: now))
    }

    /// The message of the pod's condition, with times that stay true. It begins with the queue if the pod waits for
    /// its turn, and otherwise with the reason.
    package func conditionMessage(for pending: PendingPod) -> String {
        let failure: String = self.launchFailures[pending.pod].map { ". \($0)" } ?? ""
        let share = self.queueEntry(of: pending.pod).flatMap { self.shareText(of: $0.owner) }
        let reason = self.sentence(for: pending) + failure + (share.map { ". Guaranteed GPUs: \($0)" } ?? "")
        guard let entry = self.queueEntry(of: pending.pod), entry.position != nil || self.neverStarts(entry, pending),
            self.start(of: entry) != .unknown(.awaitsNewNode)
        else { return reason }
        return self.turn(of: entry, atSeconds: nil).message(reason: reason, leads: self.waitsForTurn(pending.pod))
    }

    /// Whether the workload cannot start as it is, although its reason sounds like a wait.
    private func neverStarts(_ entry: QueueEntry, _ pending: PendingPod) -> Bool {
        let start = self.start(of: entry)
        return start == .unknown(.exceedsShare)
            || start == .unknown(.doesNotFit)
                && (Self.isHelpedByFreeGPUs(pending.reason) || pending.reason == .topologyDomainTooSmall)
                && (self.purchases == nil || self.purchases?.unserved(pending.pod) != nil)
    }

    /// `position 2, behind a/x; starts in about 3h, within 9h (estimate)`.
    func turnSummary(of entry: QueueEntry) -> String {
        let start = self.startText(of: entry, atSeconds: self.atSeconds)
        let isKnown = if case .unknown = self.start(of: entry) { false } else { true }
        return "position \(entry.position ?? 0)" + (self.aheadText(of: entry).map { ", behind \($0)" } ?? "")
            + (isKnown ? "; starts " : "; start ") + start
    }

    /// The part of an explanation that says when the pod starts.
    func queueLines(for pod: PodKey) -> [String] {
        guard let entry = self.queueEntry(of: pod) else { return [] }
        var columns = self.turn(of: entry, atSeconds: self.atSeconds).columns(atSeconds: self.atSeconds)
        columns.add("owner", self.shareText(of: entry.owner) ?? entry.owner)
        return columns.lines(indentation: 2)
    }

    /// The workloads that have an expected start or a reservation. Those that are not submitted yet are always shown,
    /// because the plan was asked about them.
    func queueSection(_ style: TableStyle) -> [String] {
        let reservations = self.plan.queueReservations
        let entries = self.plan.queue.filter { entry in
            guard case .unknown = self.start(of: entry) else { return true }
            return reservations.contains {
                entry.group != nil ? $0.group == entry.group : $0.places.first?.pod == entry.pods.first
            }
        }
        guard !entries.isEmpty else { return [] }
        let asked = entries.indices.filter { entries[$0].waitingSinceSeconds == nil }.prefix(Self.queueRowLimit)
        let shown = Set(entries.indices.prefix(Self.queueRowLimit - asked.count)).union(asked).sorted()
        let rest =
            entries.count > shown.count ? ["  and \(entries.count - shown.count) more; berth queue lists all"] : []
        return [style.heading("Queue")] + self.rows(of: shown.map { entries[$0] }).lines(indentation: 2) + rest
    }

    /// The output of `berth queue`.
    ///
    /// - Parameter namespace: Shows only its workloads. Their positions count those of all namespaces.
    package func queueTable(in namespace: String? = nil, style: TableStyle = TableStyle()) -> String {
        let report = self.showingQueued(in: namespace)
        let entries = self.queueEntries(in: namespace)
        let rows = entries.isEmpty ? [] : self.rows(of: entries).lines(indentation: 0)
        let free: FreeGPUs = self.freeGPUs()
        let nothing = "No workload waits for GPUs" + (namespace.map { " in namespace \($0)" } ?? "")
        return style.text(ofSections: { style in
            [
                self.warningSection(style), rows.isEmpty && report.queued.isEmpty ? [nothing] : rows,
                self.shareSection(style, in: namespace), self.blockedSection(of: entries, style),
                report.queuedSection(style), free.section(style),
            ]
        })
    }

    private func queueEntries(in namespace: String?) -> [QueueEntry] {
        self.plan.queue.filter { namespace == nil || $0.pods.first?.namespace == namespace }
    }

    private func showingQueued(in namespace: String?) -> PlanReport {
        var report = self
        report.queued.removeAll { namespace != nil && $0.name.namespace != namespace }
        return report
    }

    private func rows(of entries: [QueueEntry]) -> AlignedColumns {
        var columns = AlignedColumns()
        columns.add("POSITION", "WORKLOAD", "OWNER", "PRIORITY", "GPUS", "WAITED", "RESERVED", "START")
        for entry in entries {
            columns.add(
                entry.position.map(String.init) ?? "-", entry.name, entry.owner, String(entry.priority),
                String(entry.deviceCount), self.waitedSeconds(entry).map { WaitText.duration($0) } ?? "-",
                self.reservedText(of: entry) ?? (entry.cannotReserve ? "no gate" : "-"),
                self.startText(of: entry, atSeconds: self.atSeconds))
        }
        return columns
    }

    // MARK: JSON

    /// The output of `berth queue -o json`.
    package func queueJSON(in namespace: String? = nil) -> String {
        let members: [ReportValue.Member] = [
            .init("apiVersion", .string("berth.dev/v1alpha1")), .init("kind", .string("Queue")),
            .init("warnings", .array(self.warnings.map(\.value))),
            .init("queue", .array(self.queueEntries(in: namespace).map(self.value(of:)))),
            .init("freeGPUs", self.freeGPUs().value),
        ]
        return ReportValue.object(
            members + self.shareMembers() + self.showingQueued(in: namespace).queuedMembers
        ).text(lineDepth: 2) + "\n"
    }

    var queueMembers: [ReportValue.Member] {
        var members: [ReportValue.Member] = []
        if !self.plan.queue.isEmpty { members.append(.init("queue", .array(self.plan.queue.map(self.value(of:))))) }
        // Preemptors are listed with their victims.
        if case let reservations = self.allReservations.filter({ $0.cause != .preemption }), !reservations.isEmpty {
            members.append(.init("reservations", .array(reservations.map(Self.value(of:)))))
        }
        return members
    }

    private func value(of entry: QueueEntry) -> ReportValue {
        let members: [ReportValue.Member] = [
            .init("name", .string(entry.name)), .init("group", .optional(entry.group?.description)),
            .init("owner", .string(entry.owner)), .init("priority", .integer(Int64(entry.priority))),
            .init("gpus", .integer(entry.deviceCount)),
            .init("waitingSince", .optional(entry.waitingSinceSeconds.map(WaitText.time))),
            .init("waitedSeconds", .optional(self.waitedSeconds(entry))),
            .init("position", .optional(entry.position.map(Int64.init))),
            .init("ahead", .strings(self.namesAhead(of: entry))),
            .init("reservedNodes", .strings(self.reservedNodes(of: entry).map(\.rawValue))),
            .init("start", self.startValue(of: entry)),
        ]
        return .object(members + self.members(of: self.blockedGuarantee(of: entry)))
    }

    private func startValue(of entry: QueueEntry) -> ReportValue {
        let start = self.start(of: entry)
        var members: [ReportValue.Member] =
            switch start {
            case .latest(let seconds): [.init("kind", .string("Latest")), .init("by", .string(WaitText.time(seconds)))]
            case .estimate(let earliest, let latest):
                [
                    .init("kind", .string("Estimate")),
                    .init("minSeconds", .integer(WaitText.rounded(earliest - self.atSeconds))),
                    .init("maxSeconds", .integer(WaitText.rounded(latest - self.atSeconds, up: true))),
                ]
            case .unknown(let obstacle):
                [.init("kind", .string("Unknown")), .init("reason", .string(obstacle.rawValue))]
            }
        if start == entry.start, let likely = entry.likelySeconds {
            members.append(.init("likelySeconds", .integer(WaitText.nearest(likely - self.atSeconds))))
            members.append(.init("after", .optional(self.awaitedText(of: entry))))
        }
        return .object(members + [.init("message", .string(self.startText(of: entry, atSeconds: self.atSeconds)))])
    }

    private static func value(of reservation: Reservation) -> ReportValue {
        .object([
            .init("name", .string(reservation.name)),
            .init("cause", .string(reservation.cause.rawValue)),
            .init("nodes", .strings(reservation.nodes.map(\.rawValue))),
            .init("awaitedPods", .strings(reservation.awaitedPods.map(\.description))),
            .init("borrowers", .strings(reservation.borrowers.map(\.description))),
            .init("lendsUntil", .optional(reservation.lendsUntilSeconds.map(WaitText.time))),
        ])
    }
}
