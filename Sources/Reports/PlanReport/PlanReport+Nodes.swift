import SchedulingModel

/// Lists nodes that the plan mentions besides placements: those that a fix would make usable, and those that take no
/// new pods.
extension PlanReport {
    /// The maximum number of node names in all entries of `openings()` together. It limits the document's size.
    private static let openedNodeLimit = 16_384

    /// The JSON entries of `openings`. Each has a fix, the nodes that the fix would make usable, and the pending pods
    /// that have this fix.
    func openings() -> [ReportValue] {
        struct Opening: Hashable {
            let fix: Fix
            let nodes: [NodeName]
        }
        var order: [Opening] = []
        var pods: [Opening: [PodKey]] = [:]
        for pending in self.plan.pending {
            guard let fix = pending.fix, !pending.fixNodes.isEmpty else { continue }
            let opening = Opening(fix: fix, nodes: pending.fixNodes)
            if pods[opening] == nil { order.append(opening) }
            pods[opening, default: []].append(pending.pod)
        }
        var left = Self.openedNodeLimit
        return order.map { opening in
            let named = opening.nodes.prefix(left)
            left -= named.count
            return .object([
                .init("kind", .string(opening.fix.kindName)),
                .init("pods", .strings((pods[opening] ?? []).map(\.description))),
                .init("nodeCount", .integer(opening.fix.openedNodeCount ?? opening.nodes.count)),
                .init("nodes", .strings(named.map(\.rawValue))),
            ])
        }
    }

    static func value(of node: ClosedNode) -> ReportValue {
        let reason: ReasonCode = !node.isReady ? .nodeNotReady : node.isUnhealthy ? .nodeUnhealthy : .nodeUnschedulable
        return .object([
            .init("node", .string(node.node.rawValue)),
            .init("reason", .string(reason.rawValue)),
            .init("gpus", .integer(node.acceleratorCount)),
            .init("freeGPUs", .integer(node.freeAccelerators)),
        ])
    }
}

extension Fix {
    fileprivate var openedNodeCount: Int? {
        switch self {
        case .addTolerations(_, let count), .relaxConstraint(_, let count), .shareDevices(let count): count
        default: nil
        }
    }
}
