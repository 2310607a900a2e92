import SchedulingModel

/// How the notice of a node that is due for repair differs from the cloud's.
extension InterruptedNodes {
    /// The report because of which the node's pods are moved; nil if the node has a notice for another reason, or none.
    func fault(on name: NodeName, _ cluster: ObservedState) -> String? {
        guard self.notices[name]?.sources.contains(NodeSignal.faultSource) == true else { return nil }
        return cluster.nodes[name]?.closingReport?.text
    }

    /// Whether the pod is evicted from its interrupted node. If the machine stays, only the pods that were using its
    /// devices are. Evicting later pods could go on for ever, and would hit the tools that test and repair the node.
    func mustLeave(_ pod: ObservedPod, _ view: ClusterView) -> Bool {
        guard let node = pod.state.node.flatMap({ view.nodes[$0] }), let notice = self.notices[node.name],
            notice.isForRepair, !view.replacesFaultyMachine(of: node)
        else { return true }
        var state = pod.state
        if pod.isPinnedByUs { state.dropPin() }
        return state.excludingReport(of: node) != nil
            && state.creationSeconds <= view.configuration.wallTime(at: notice.sinceMillis).seconds
    }
}

extension InterruptedNodes.Notice {
    /// Whether a fault is the only reason for the notice.
    var isForRepair: Bool { self.sources == [NodeSignal.faultSource] }
}

extension Taint {
    static let repairPrefix = "fault-"

    /// The interruption taint of a node that is due for repair. Its value lets the next leader know the reason.
    static func repair(atSeconds seconds: Int64) -> Taint {
        Taint(key: Self.interruptionKey, value: "\(Self.repairPrefix)\(seconds)", effect: .noSchedule)
    }

    var isOfRepair: Bool { self.key == Self.interruptionKey && self.value.hasPrefix(Self.repairPrefix) }
}

extension ClusterView {
    /// Whether Berth deletes the node's machine because of a fault. It must have bought the machine, and the deletion
    /// must neither lose a reservation nor disturb another tool.
    func replacesFaultyMachine(of node: NodeState) -> Bool {
        guard let claim = self.claim(of: node), claim.offering.capacityType != .reserved else { return false }
        return !node.healthFacts.reports.contains { $0.kind == .repairing || $0.kind == .maintenance }
    }
}
