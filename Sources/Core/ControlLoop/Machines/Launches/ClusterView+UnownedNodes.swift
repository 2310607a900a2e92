import SchedulingModel

extension ClusterView {
    /// The empty nodes of node groups that no launch claim records, sorted. One may replace a machine that Berth bought
    /// and never saw. But it may also be the operator's, so Berth only reports it.
    ///
    /// - Complexity: A pass over all nodes, if a pool replaces lost machines.
    var unownedEmptyNodes: [NodeName] {
        // These launches may still record a machine.
        let open: [Launch] = self.launches.busy.filter { $0.claim.phase == .launching }
        let pools: Set<String> = Set(self.templates.pools.filter(\.replacesLostMachines).map(\.name))
            .subtracting(open.map(\.claim.pool))
        guard !pools.isEmpty else { return [] }
        let bought: Set<NodeName> = self.boughtNodes
        let unrelated: Set<MachineID> = Set(pools.flatMap { self.launches.unclaimed.unrelated[$0] ?? [] })
        let orphans: Set<MachineID> = Set(self.launches.unclaimed.orphans.values.flatMap(\.machines).map(\.id))
        // The next list of these pools may show a node to be a successor.
        let settled: Set<String> = pools.subtracting(self.launches.all.filter(\.awaitsSuccessors).map(\.claim.pool))
        return self.nodes.values.filter { node in
            guard let machine = node.machine, !bought.contains(node.name), !node.refusesDisruption, !node.isClosed,
                unrelated.contains(machine) || node.labels[NodePool.label].map(settled.contains) == true
            else { return false }
            return !orphans.contains(machine) && !self.launches.tombstones.isGone(machine)
                && self.workPods(on: node.name).isEmpty
        }.map(\.name).sorted()
    }
}
