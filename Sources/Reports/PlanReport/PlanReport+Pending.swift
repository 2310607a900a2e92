import SchedulingModel

/// The table's list of pending pods. Pods with the same reason and fix share an entry, and so do equal gangs.
extension PlanReport {
    private struct Answer: Hashable {
        var reason: ReasonCode
        var message: String
        var holders: String?
        /// Why no node is bought, or why one is although the fix needs none.
        var purchase: String?
        var launchFailure: String?
        var fix: String?
        var makesRoomForOne: Bool
        var waitsForTurn: Bool
    }

    /// The pending members of one gang, or the pending pods without a gang of one namespace that have one answer.
    private struct Entry {
        let namespace: String
        let gang: PodGroupKey?
        var parts: [(answer: Answer, pods: [String])] = []
    }

    /// What makes entries equal. Answers name a gang only as a part of a subgroup's name.
    private struct Likeness: Hashable {
        let namespace: String
        let answers: [Answer]
        let podCounts: [Int]
        let isGang: Bool

        init(_ entry: Entry) {
            self.namespace = entry.namespace
            self.answers = entry.parts.map { part in
                var answer = part.answer
                if let gang = entry.gang { answer.message = answer.message.replacing("subgroup \(gang)/", with: "") }
                return answer
            }
            self.podCounts = entry.parts.map(\.pods.count)
            self.isGang = entry.gang != nil
        }
    }

    func pendingSection(_ style: TableStyle) -> [String] {
        guard !self.plan.pending.isEmpty else { return [] }
        let equals = self.entries().grouped(by: Likeness.init)
        return [style.heading("Pending")] + equals.flatMap { self.lines(of: $0, style) }
    }

    private func entries() -> [Entry] {
        struct Owner: Hashable {
            let namespace: String
            let gang: PodGroupKey?
            let answer: Answer?
        }
        let answered = self.plan.pending.map { (pending: $0, answer: self.answer(to: $0)) }
        return answered.grouped { pending, answer in
            Owner(namespace: pending.pod.namespace, gang: pending.group, answer: pending.group == nil ? answer : nil)
        }.map { pods in
            let parts = pods.grouped(by: \.answer).map { (answer: $0[0].answer, pods: $0.map(\.pending.pod.name)) }
            // The members that are the cause come before those that only wait for them.
            let (waiting, causes) = (
                parts.filter { $0.answer.reason == .siblingsUnplaced },
                parts.filter { $0.answer.reason != .siblingsUnplaced }
            )
            return Entry(namespace: pods[0].pending.pod.namespace, gang: pods[0].pending.group, parts: causes + waiting)
        }
    }

    private func answer(to pending: PendingPod) -> Answer {
        var answer = Answer(
            reason: pending.reason, message: self.message(for: pending),
            holders: self.holderText(for: pending),
            purchase: self.whyNotBought(pending), launchFailure: self.launchFailures[pending.pod],
            fix: self.wayOut(of: pending), makesRoomForOne: pending.fix?.makesRoom ?? false,
            waitsForTurn: self.waitsForTurn(pending.pod))
        if case .changeRollout? = pending.fix, self.newNodes[pending.pod] != nil {
            answer.purchase = "A node is bought for it, because an old pod runs in a pool, which keeps no spare nodes"
        }
        if case .addNodes? = pending.fix, self.startingNodes[pending.pod] == nil, let node = self.newNodes[pending.pod]
        {
            (answer.fix, answer.makesRoomForOne) = ("wait for the new node: \(node)", false)
        }
        if let joining = self.joiningText(for: pending) { (answer.fix, answer.makesRoomForOne) = (joining, false) }
        return answer
    }

    /// The place in the queue of the first of the entries' workloads.
    private func turnText(of equals: [Entry]) -> String? {
        let positions = equals.flatMap { entry in
            entry.parts[0].pods.compactMap { self.queuePositions[PodKey(namespace: entry.namespace, name: $0)] }
        }
        return positions.min().map { first in
            (positions.allSatisfy { $0 == first } ? "waits for its turn: " : "wait for their turn; the first: ")
                + self.turnSummary(of: self.plan.queue[first])
        }
    }

    /// - Parameter equals: One entry, or several equal gangs.
    private func lines(of equals: [Entry], _ style: TableStyle) -> [String] {
        let entry = equals[0]
        var lines: [String] = []
        var shownFix: String?
        for (index, (answer, pods)) in entry.parts.enumerated() {
            let who =
                if equals.count > 1 {
                    Self.names(ofGangs: equals.compactMap(\.gang)) + ": \(AmountText.count(pods.count, "pod")) each"
                } else if let gang = entry.gang {
                    "gang \(gang): \(NameFolding.text(pods))"
                } else {
                    "\(entry.namespace)/\(NameFolding.text(pods))"
                }
            let reason = "\(style.warning(answer.reason.rawValue)): \(answer.message)"
            if index == 0, answer.waitsForTurn, let turn = self.turnText(of: equals) {
                lines += ["  \(who)  \(turn)", "      \(reason)"]
            } else {
                lines.append("  \(who)  \(reason)")
            }
            if let holders = answer.holders { lines.append("      " + style.quiet("in its way: ") + holders) }
            if let purchase = answer.purchase { lines.append("      " + purchase) }
            if let failure = answer.launchFailure { lines.append("      " + failure) }
            guard let fix = answer.fix, fix != shownFix else { continue }
            shownFix = fix
            let isForOne = answer.makesRoomForOne && (entry.gang == nil ? pods.count : equals.count) > 1
            lines.append("      " + style.quiet(isForOne ? "fix for one of them: " : "fix: ") + fix)
        }
        return lines
    }
}

extension Sequence {
    /// The elements with equal keys, in the order in which each key first occurs. No group is empty.
    func grouped<Key: Hashable>(by key: (Element) -> Key) -> [[Element]] {
        var positions: [Key: Int] = [:]
        var groups: [[Element]] = []
        for element in self {
            let key = key(element)
            if let position = positions[key] {
                groups[position].append(element)
            } else {
                positions[key] = groups.count
                groups.append([element])
            }
        }
        return groups
    }
}

extension Fix {
    /// Whether the fix frees or adds capacity. Such a fix helps only one pod, even if several have the same request.
    var makesRoom: Bool {
        switch self {
        case .waitForRollout, .changeRollout: false
        default: !self.changesTheWork
        }
    }
}
