import SchedulingModel

/// Decides which machines may be deleted now.
///
/// Other parts only mark a machine as `leaving`, and providers delete none by themselves. The loop asks here before each
/// call to the provider, also before a retry.
extension ClusterView {
    /// The claim's leaving machines that have a proof, sorted.
    func deletions(in claim: LaunchClaim) -> [MachineDeletion] {
        guard !self.isPaused else { return [] }
        return claim.machines(.leaving).compactMap { machine in
            guard let node = self.cluster.node(of: machine) else {
                return self.isBlind ? nil : MachineDeletion(machine: machine, node: nil, proof: .unregistered)
            }
            guard node.taints.contains(where: { $0.key == Taint.scaleDown.key }),
                self.now >= self.launches[claim.token]?.settleEnds[machine] ?? .min
            else { return nil }
            return self.proofForDeleting(node).map { MachineDeletion(machine: machine, node: node.name, proof: $0) }
        }
    }

    /// Why the node's machine may be deleted once the node is tainted; nil if it must stay.
    func proofForDeleting(_ node: NodeState) -> MachineDeletion.Proof? {
        guard !self.isPaused, !self.doubts(node), !self.isInUse(node.name) else { return nil }
        if self.deadNodes.isDead(node.name, self.configuration, self.now) { return .dead }
        let notice = self.fate(of: node.name).notice
        return notice?.isForRepair == false ? .reclaimed : .empty
    }

    /// Whether Berth cannot trust what it sees of the node: a watch is failing, or the node is one of many that are down.
    func doubts(_ node: NodeState) -> Bool { self.isBlind || self.deadNodes.areDoubted && node.isDown }

    /// Whether the machine certainly still runs: it has a node, and the cloud does not reclaim it within the next five
    /// seconds.
    func isCertainlyRunning(_ deletion: MachineDeletion) -> Bool {
        guard let node = deletion.node else { return false }
        return self.fate(of: node).notice.map { $0.takenMillis > self.now + 5000 } ?? true
    }

    /// Nodes that Berth has given up and that may be used again, because cluster-autoscaler has not removed them yet.
    var nodesAwaitingRemoval: Set<NodeName> {
        let claims = self.launches.busy.map(\.claim).filter {
            self.templates.pool(named: $0.pool)?.reusesLeavingNodes ?? false
        }
        let names = claims.flatMap { $0.machines(.leaving) }.compactMap { self.cluster.nodeByMachine[$0] }
        return Set(names.filter { !self.isTaken($0) })
    }
}
