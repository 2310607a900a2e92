import Primitives
package import SchedulingModel

/// Says what is broken: the unhealthy nodes, and the gangs that they affect.
extension PlanReport {
    /// The nodes with accelerators that are not healthy, sorted by name.
    package var unhealthyNodes: [(name: NodeName, health: NodeHealth)] {
        self.reasons.unhealthyNodes.map { ($0.name, $0.health) }
    }

    /// For each signal that too many nodes report, these nodes.
    package var doubtedSignals: [String: [NodeName]] {
        var nodes: [String: [NodeName]] = [:]
        for node in self.reasons.unhealthyNodes {
            for report in node.healthFacts.reports where report.isDoubted {
                nodes[report.signal, default: []].append(node.name)
            }
        }
        return nodes
    }

    /// One warning for each of `doubtedSignals`.
    package var healthWarnings: [PlanWarning] {
        self.doubtedSignals.sorted { $0.key < $1.key }.map { signal, nodes in
            PlanWarning(
                code: "WidespreadFault",
                message: "\(nodes.count) nodes report \(signal), which is above health.faultLimitPercent. Their agent "
                    + "may be broken, so Berth keeps these nodes as the last choice and repairs none of them",
                objects: nodes.map { "Node \($0)" })
        }
    }

    static func list(ofNodes names: [NodeName]) -> String { AmountText.list(NameFolding.fold(names.map(\.rawValue))) }

    // MARK: Gangs

    /// What has happened to the gang, with the node.
    package func message(for gang: ImpairedGang) -> String {
        let (pod, node) = (gang.worst.pod.name, gang.worst.node)
        let health = self.node(node)?.health
        let whose = "node \(node), which \(health?.predicate ?? "is gone")"
        let cause =
            switch gang.worst.fate {
            case .onFaultyNode: "pod \(pod) runs on \(whose)"
            case .onDownNode: "pod \(pod) is on \(whose)"
            case .stuckTerminating: "pod \(pod) stays Terminating on \(whose)"
            case .gone: "pod \(pod) was lost on \(health?.state == .healthy ? "node \(node)" : whose)"
            }
        let others = Set(gang.members.map(\.node)).subtracting([node]).sorted()
        let also = others.isEmpty ? "" : "; also affected: \(Self.list(ofNodes: others))"
        let count = "gang \(gang.gang) has \(AmountText.count(gang.running.count, "working member"))"
        let held = gang.heldDevices > 0 ? "; the others hold \(AmountText.count(gang.heldDevices, "GPU"))" : ""
        return switch gang.state {
        case .stalled: "\(count) and needs \(gang.minPods): \(cause)\(also)\(held)"
        case .reduced: "\(count), which is enough: \(cause)\(also)"
        case .atRisk: "gang \(gang.gang) may be interrupted: \(cause)\(also)"
        }
    }

    /// What a user can do for the gang.
    package func remedy(for gang: ImpairedGang) -> String {
        let node = gang.worst.node
        switch gang.worst.fate {
        case .onFaultyNode:
            return self.node(node)?.healthFacts.isDueForRepair == true
                ? "write a checkpoint: Berth evicts the pod at the time in its annotation berth.dev/checkpoint-by"
                : "write a checkpoint, then delete pod \(gang.worst.pod); its successor avoids the node"
        case .onDownNode, .stuckTerminating, .gone:
            if let successor = self.plan.pending.first(where: { $0.group == gang.gang && $0.reason != .tooFewMembers }),
                gang.state == .stalled
            {
                return "pod \(successor.pod.name) is pending: "
                    + (self.wayOut(of: successor) ?? self.message(for: successor))
            }
            guard gang.worst.fate == .gone else { return Self.remedy(forDown: node) }
            return gang.running.contains { self.pod($0)?.controllerName != nil }
                ? "wait for its controller to create the missing pod again; if it does not, delete the gang"
                : "create the missing pod again, or delete the gang"
        }
    }

    /// The pod's gang. In the snapshot, a terminating pod no longer has one.
    func gang(ofMember pod: PodKey) -> PodGroupKey? {
        self.topLevelGroup(of: pod) ?? self.impairedGangs.first { $0.members.contains { $0.pod == pod } }?.gang
    }

    /// The lines about a gang for `berth explain`; empty if no broken node affects it.
    func impairment(of key: PodGroupKey?, _ style: TableStyle) -> [String] {
        guard let gang = self.impairedGangs.first(where: { $0.gang == key }) else { return [] }
        return [
            "", style.warning(gang.state.rawValue), "  \(self.message(for: gang))", "  Fix: \(self.remedy(for: gang))",
        ]
    }

    // MARK: Table and JSON

    /// A line below the verdict, because a stalled gang may have no pending pod.
    func stalledGangLines(_ style: TableStyle) -> [String] {
        let count = self.impairedGangs.count { $0.state == .stalled }
        guard count > 0 else { return [] }
        return [style.warning("Broken nodes stall \(AmountText.count(count, "gang")), see Health below.")]
    }

    func healthSection(_ style: TableStyle) -> [String] {
        var lines: [String] = []
        for gang in self.impairedGangs {
            lines.append("  \(style.warning(gang.state.rawValue)): \(self.message(for: gang))")
            lines.append("      " + style.quiet("fix: ") + self.remedy(for: gang))
        }
        for pod in self.stuckPods {
            lines.append("  \(style.warning(Self.stuckReason)): \(self.message(forStuck: pod))")
            lines.append("      " + style.quiet("fix: ") + Self.remedy(forDown: pod.node))
        }
        lines += self.idleTableLines(style)
        lines += self.refusalLines(style)
        let alike = Dictionary(grouping: self.unhealthyNodes) { [$0.health.state.rawValue, $0.health.cause ?? "-"] }
        if !alike.isEmpty {
            var columns = AlignedColumns()
            columns.add("NODES", "STATE", "CAUSE")
            for (key, nodes) in alike.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
                columns.add(Self.list(ofNodes: nodes.map(\.name)), key[0], key[1])
            }
            lines += columns.lines(indentation: 2)
        }
        return lines.isEmpty ? [] : [style.heading("Health")] + lines
    }

    func healthMembers() -> [ReportValue.Member] {
        let nodes = self.unhealthyNodes.map { name, health in
            ReportValue.object([
                .init("node", .string(name.rawValue)), .init("state", .string(health.state.rawValue)),
                .init("signal", .optional(health.report?.signal)), .init("cause", .optional(health.cause)),
                .init("since", .optional(health.sinceSeconds.map(UTCCalendar.text))),
            ])
        }
        let gangs = self.impairedGangs.map { gang in
            ReportValue.object([
                .init("group", .string(gang.gang.description)), .init("reason", .string(gang.state.rawValue)),
                .init("node", .string(gang.worst.node.rawValue)),
                .init("pods", .strings(gang.members.map(\.pod.description))),
                .init("workingMembers", .integer(gang.running.count)), .init("minPods", .integer(gang.minPods)),
                .init("heldGPUs", .integer(gang.heldDevices)), .init("message", .string(self.message(for: gang))),
                .init("fix", .string(self.remedy(for: gang))),
            ])
        }
        let stuck: [ReportValue] = self.stuckPods.map { pod in
            .object([
                .init("pod", .string(pod.key.description)), .init("node", .optional(pod.node?.rawValue)),
                .init("message", .string(self.message(forStuck: pod))),
                .init("fix", .string(Self.remedy(forDown: pod.node))),
            ])
        }
        return [
            ("unhealthyNodes", nodes), ("impairedGangs", gangs), ("stuckPods", stuck), ("refusals", self.refusalValues),
            ("idleHolders", self.idleHolderValues),
        ]
        .filter { !$1.isEmpty }.map { .init($0, .array($1)) }
    }
}

extension NodeHealth {
    /// Why the node is not healthy; nil if it is.
    package var cause: String? {
        guard self.state.isDown else { return self.report?.text }
        let kubelet = self.state == .notReady ? "the kubelet reports Ready=False" : "the kubelet has stopped reporting"
        return kubelet + (self.report.map { "; \($0.text)" } ?? "")
    }

    /// The health as the end of a sentence about the node: `reports GPUMissing=True`.
    package var predicate: String {
        switch self.state {
        case .healthy: "is healthy"
        case .notReady: "is not ready"
        case .unreachable: "is unreachable"
        case .degraded, .maintenance, .faulty: "reports \(self.report?.text ?? "a fault")"
        }
    }
}
