import SchedulingModel

extension PlanReport {
    /// Everything that the plan knows about one pod or gang, as text for the terminal.
    public func explanation(of subject: Subject, style: TableStyle = TableStyle()) -> String {
        style.text { self.lines(about: subject, $0) }
    }

    private func lines(about subject: Subject, _ style: TableStyle) -> [String] {
        let lines =
            switch subject {
            case .pod(let key), .service(let key):
                self.serviceHeading(of: subject, style) + self.explainPod(key, style)
                    + self.impairment(of: self.gang(ofMember: key), style)
                    + self.stuckLines(style) { $0.key == key } + self.idleLines(style) { $0.pods.contains(key) }
                    + self.moveLines { $0.key == key }
            case .group(let key):
                self.explainGroup(key, style) + self.impairment(of: key, style)
                    + self.idleLines(style) { $0.gang == key } + self.moveLines { self.gang(ofMember: $0.key) == key }
            }
        // That warning is about other work, or repeats the lines about the stop.
        let (node, market, onlyReplica) = Self.serviceWarnings
        let warnings = self.warningSection(
            style,
            without: [
                Self.spotWarning, Self.mixedModelWarning, Self.driftWarning, Self.drainWarning, Self.keptMachineWarning,
                node, market,
                onlyReplica,
            ])
        return (warnings.isEmpty ? [] : warnings + [""]) + lines
    }

    /// Empty unless the subject is a service with devices.
    private func serviceHeading(of subject: Subject, _ style: TableStyle) -> [String] {
        guard case .service(let example) = subject, let service = self.pod(example)?.replica?.service,
            let line = self.serviceLines(self.paidMachines()).first(where: { $0.key == service })
        else { return [] }
        return line.lines(style) + [""]
    }

    /// The first lines of an explanation. For work that waits for its turn they say when it starts.
    private func heading(_ title: String, waiting pod: PodKey?, _ style: TableStyle) -> [String] {
        guard let pod, self.waitsForTurn(pod) else { return [style.heading(title)] }
        return [style.heading("\(title) waits for its turn")] + self.queueLines(for: pod) + [""]
    }

    // MARK: One pod

    private func explainPod(_ key: PodKey, _ style: TableStyle) -> [String] {
        guard let pod = self.pod(key) else { return ["pod \(key): not in the input"] }
        var lines = self.heading("Pod \(key)", waiting: key, style) + self.request(of: pod)
        lines.append("")
        if let assignment = self.plan.assignments.first(where: { $0.pod == key }) {
            lines.append(style.good("Would be placed") + " on \(assignment.node)")
            lines.append("  devices  " + self.deviceList(assignment))
            if let rank = assignment.rank { lines.append("  rank     \(rank)") }
            lines += self.topLevelGroup(of: key).map { ["", "for the whole gang: --explain \($0)"] } ?? []
        } else if let pending = self.plan.pending.first(where: { $0.pod == key }) {
            lines += self.why(pending, style)
        } else {
            lines.append(self.statusText(of: pod))
        }
        return lines
    }

    private func statusText(of pod: PodState) -> String {
        switch pod.schedulingPhase {
        case .bound(let node) where self.unbound.contains(pod.key):
            (pod.constraints.requiredNodeAffinity?.onlyNode == nil ? "Released to" : "Pinned by its node affinity to")
                + " \(node). Its scheduler has not bound it yet"
        case .bound(let node) where self.podsToEvict.contains(pod.key):
            "Still on \(node). Berth is about to evict it; if it has a checkpoint notice, at the time in its "
                + "annotation berth.dev/checkpoint-by"
        case .bound(let node):
            pod.isTerminating
                ? "Terminating on \(node). It holds its resources until it has ended"
                : self.moveText(of: pod.key).map { "Still on \(node). \($0)" } ?? "Already bound to \(node)"
        case .delayed where pod.wait == .workers: "Held back until its workers have nodes"
        case .delayed where pod.wait == .otherNewNodes:
            "Held back for a moment, because its own new node is about to join"
        case .delayed: "Held back for a moment, because further members of its gang are being created"
        case .gatedElsewhere(let gate):
            "Not planned: it waits for the scheduling gate \(gate), which Berth does not remove"
        case .foreignScheduler(let name): "Not planned: its scheduler \(name) is not among schedulerNames in berth.yaml"
        case .invalid(let why): "Cannot be planned: \(why)"
        case .pending: "Pending, but not evaluated in this plan"
        }
    }

    /// The pod's requests as Berth has read them.
    private func request(of pod: PodState) -> [String] {
        var columns = AlignedColumns()
        let amounts = pod.requests.entries.map { "\($0.name) \(AmountText.amount($0.amount, of: $0.name))" }
        columns.add("requests", amounts.isEmpty ? "nothing" : amounts.joined(separator: ", "))
        for request in pod.deviceRequests { columns.add("devices", Self.text(of: request)) }
        columns.add("priority", String(pod.priority))
        let selector = pod.constraints.nodeSelector.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }
        if !selector.isEmpty { columns.add("selector", selector.joined(separator: ", ")) }
        if let group = pod.group { columns.add("group", group.description + (pod.rank.map { ", rank \($0)" } ?? "")) }
        columns.add(pod.stopCost, price: self.stopPrice(of: pod))
        return columns.lines(indentation: 2)
    }

    /// What a stop of the running pod and its gang would cost now.
    private func stopPrice(of pod: PodState) -> String? {
        guard pod.node != nil, pod.usesDevices else { return nil }
        let gang: PodGroupKey? = self.topLevelGroup(of: pod.key)
        let pods: [PodState] =
            gang == nil || pod.stopCost.peerLoss == .goesOn
            ? [pod]
            : self.snapshot.pods.filter { $0.node != nil && $0.group != nil && self.topLevelGroup(of: $0.key) == gang }
        let minutes: [Int64] = [false, true].map {
            self.stopPrices.price(of: pods, withNotice: $0, atSeconds: self.atSeconds) / 60
        }
        return "\(minutes[0]) GPU-minutes" + (pods.count > 1 ? " for its gang" : "")
            + (minutes[1] < minutes[0] ? ", or \(minutes[1]) after a notice" : "")
    }

    private static func text(of request: DeviceRequest) -> String {
        let what =
            switch request.kind {
            case .whole: "whole devices"
            case .slot: "slots on shared devices"
            case .mig(let profile): "MIG slices \(profile)"
            case .fraction: "parts of devices"
            }
        let memory = request.memoryMiBPerDevice.map { ", \($0) MiB on each" } ?? ""
        let part = request.thousandthsPerDevice.map { ", \(AmountText.oneDecimal(Double($0) / 10)) % of each" } ?? ""
        return "\(request.count) \(request.resource) as \(what)\(memory)\(part)"
    }

    // MARK: Why not

    private func why(_ pending: PendingPod, _ style: TableStyle) -> [String] {
        let message = self.reasons.wholeMessage(
            for: pending, in: pending.group.flatMap(self.placement(of:)),
            waitsForTurn: self.waitsForTurn(pending.pod))
        var lines = ["\(style.warning("Pending")): \(pending.reason.rawValue)", "  \(message)"]
        let evidence = pending.evidence
        if !evidence.nodesByReason.isEmpty, !pending.hasFiguresOfTrial {
            var columns = AlignedColumns()
            for (reason, count) in Self.inOrder(evidence.nodesByReason) { columns.add(String(count), reason.rawValue) }
            lines += ["", "Nodes by the first check that they fail"] + columns.lines(indentation: 2)
        }
        if let best = evidence.bestNode, !pending.hasFiguresOfTrial {
            lines += ["", "On the best node, \(best)"]
            lines += evidence.bestNodeReasons.map { "  \(self.reasons.sentence(for: $0))" }
        }
        lines += self.domainTable(evidence)
        if let holders = self.holderText(for: pending) { lines += ["", "In its way", "  \(holders)"] }
        if let joining = self.joiningText(for: pending) {
            lines += ["", "\(style.good("Planned on new nodes")); \(joining)"]
        } else if let node = self.startingNodes[pending.pod] {
            lines += ["", "\(style.good("Planned on a node that is starting")): \(node)"]
        } else if let node = self.newNodes[pending.pod] {
            lines += ["", "\(style.good("Planned on a new node")): \(node)"]
        } else if self.blockedGuarantee(of: pending) != nil || self.moveText(for: pending.gangForMoves) != nil,
            let advice = self.wayOut(of: pending)
        {
            lines += ["", style.good("Fix"), "  \(advice)"]
        } else if self.needsOnlyToWait(pending) {
            let paused: String = "It starts when its turn comes. After berth resume, Berth may buy a node for it"
            lines += ["", self.reasons.isBuyingPaused ? paused : "Nothing to do: it starts when its turn comes"]
        } else if let fix = pending.fix {
            lines += ["", "\(style.good("Fix")) (\(fix.kindName))"]
            lines.append("  \(self.reasons.fixMessage(pending) ?? "")")
        } else if ![.nodesReserved, .aboveGuarantee, .startTimedOut].contains(pending.reason),
            self.hiddenPods[pending.pod] == nil
        {
            lines += ["", "No small change was found that would help"]
        }
        if let unserved = self.purchases?.unserved(pending.pod) {
            lines += ["", "Purchase (\(unserved.reason.rawValue))"]
            lines += self.whyNotBought(pending).map { ["  \($0)"] } ?? ["  No node is bought for it: none would help"]
        }
        if let other = self.hiddenPods[pending.pod] { lines += ["", other] }
        if let failure = self.launchFailures[pending.pod] { lines += ["", failure] }
        let queue = self.waitsForTurn(pending.pod) ? [] : self.queueLines(for: pending.pod)
        return lines + (queue.isEmpty ? [] : ["", "In the queue"] + queue)
    }

    private func domainTable(_ evidence: Evidence) -> [String] {
        guard let first = evidence.domains.first else { return [] }
        let level = self.reasons.levelName(of: first.domain)
        var columns = AlignedColumns()
        columns.add(level.uppercased(), "MEMBERS THAT FIT", "GPUS FREE", "NEEDED")
        for fit in evidence.domains {
            columns.add(
                fit.domain.path.joined(separator: " / "), "\(fit.fittingMembers) of \(fit.neededMembers)",
                String(fit.freeAccelerators), String(fit.neededAccelerators))
        }
        return ["", "Best domains"] + columns.lines(indentation: 2)
    }

    // MARK: One group

    private func explainGroup(_ key: PodGroupKey, _ style: TableStyle) -> [String] {
        guard let group = self.snapshot.group(key) else { return ["group \(key): not in the input"] }
        // Show a member with a reason of its own, not one that only waits for the others.
        let waiting = self.plan.pending.filter { $0.group == key }
        let dominant = waiting.first { $0.reason != .siblingsUnplaced } ?? waiting.first
        var lines = self.heading("Gang \(key)", waiting: dominant?.pod, style) + self.declaration(of: group)
        let shown = dominant.map {
            ["", "Shown for \($0.pod), one of \(AmountText.count(waiting.count, "pending member")):"]
                + self.why($0, style)
        }
        guard let placement = self.placement(of: key) else {
            if let parent = group.parent { return lines + ["", "part of a larger gang: --explain \(parent)"] }
            let running = self.runningMembers(of: key)
            return lines + running
                + (shown ?? (running.isEmpty ? ["", "None of its members is running or pending"] : []))
        }
        let planned = self.rankMap(of: key)
        let verb = planned.isEmpty ? "have" : "would have"
        lines += ["", "\(placement.placedCount) of \(placement.memberCount) members \(verb) a node"]
        if let place = self.place(of: placement) { lines.append("  place       \(place)") }
        if placement.placedCount > 1 { lines.append("  hops        \(placement.crossDomainHops) cross-domain") }
        if let allReduce = placement.allReduce { lines.append("  prediction  \(Self.text(of: allReduce))") }
        lines += placement.notes.map { "  note        \($0)" }
        return lines + self.runningMembers(of: key) + planned + (shown ?? [])
    }

    private func declaration(of group: PodGroup) -> [String] {
        var columns = AlignedColumns()
        columns.add("declared by", group.source.rawValue)
        let hasSubgroups = self.snapshot.groups.contains { $0.parent == group.key }
        columns.add(hasSubgroups ? "min subgroups" : "min members", String(group.minMember))
        if let desired = group.desiredMembers { columns.add("desired", String(desired)) }
        for wish in group.topology {
            let level = self.snapshot.topology.noun(for: wish.axis)
            columns.add("topology", "\(wish.isRequired ? "required" : "preferred"): one \(level)")
        }
        if let end = group.topologyWaitEndSeconds {
            columns.add("topology wait", "the preferred level counts as required until \(WaitText.time(end))")
        }
        if let axis = group.exclusiveAxis {
            columns.add("exclusive", "one gang per \(self.snapshot.topology.noun(for: axis))")
        }
        if group.spareNodes > 0 {
            let spares = self.plan.reservations.filter { $0.group == group.key && $0.cause == .spare }
            let (nodes, busy) = (spares.flatMap(\.nodes), spares.contains { !$0.awaitedPods.isEmpty })
            columns.add(
                "spare nodes",
                "\(group.spareNodes) wanted; kept: \(nodes.isEmpty ? "none" : Self.list(ofNodes: nodes))"
                    + (busy ? "; other pods must leave first" : "")
            )
        }
        let members: [PodState] = self.snapshot.pods.filter {
            $0.group != nil && self.topLevelGroup(of: $0.key) == group.key
        }
        if let worst = members.max(by: { $0.stopCost.kind < $1.stopCost.kind }) {
            columns.add(
                worst.stopCost, price: members.first { $0.node != nil && $0.usesDevices }.flatMap(self.stopPrice))
        }
        if let problem = group.problem { columns.add("problem", problem) }
        return columns.lines(indentation: 2)
    }

    /// Members that had a node before this plan.
    private func runningMembers(of key: PodGroupKey) -> [String] {
        let members = self.snapshot.pods.indices.filter { index in
            let pod = self.snapshot.pods[index]
            return pod.node != nil && pod.group != nil && (pod.group == key || self.topLevelGroup(of: pod.key) == key)
        }
        let held = members.isEmpty ? [:] : self.snapshot.heldDevices()
        let assignments = members.compactMap { index -> Assignment? in
            let pod = self.snapshot.pods[index]
            return pod.node.map { node in
                var assignment = Assignment(pod: pod.key, node: node, devices: held[index] ?? [], rank: pod.rank)
                assignment.claimedDevices = pod.claimedDevices
                return assignment
            }
        }
        return self.table(
            of: assignments.sorted { ($0.rank ?? .max, $0.pod) < ($1.rank ?? .max, $1.pod) },
            title:
                "Already bound: \(AmountText.count(members.count, "member"))"
        )
    }

    private func rankMap(of key: PodGroupKey) -> [String] {
        self.table(
            of: self.placementsInOrder().filter { $0.group == key }.map(\.assignment), title: "Would be placed")
    }

    private func table(of members: [Assignment], title: String) -> [String] {
        guard !members.isEmpty else { return [] }
        var columns = AlignedColumns()
        columns.add("RANK", "POD", "NODE", "DEVICES")
        for member in members {
            columns.add(
                member.rank.map(String.init) ?? "-", member.pod.name, member.node.rawValue,
                self.deviceList(member))
        }
        return ["", title] + columns.lines(indentation: 2)
    }
}
