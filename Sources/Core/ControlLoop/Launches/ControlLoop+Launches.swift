package import SchedulingModel

/// Connects `NodeLaunches` to the nodes and pods of the cluster.
extension ControlLoop {
    var poolView: PoolView { PoolView(cluster: self.cluster, templates: self.templates, now: self.now) }

    /// Whether this process is the leader and tracks the machine: a launch claim contains the machine, or the provider
    /// lists it with a launch token that has no claim.
    package func knows(_ machine: MachineID) -> Bool {
        self.isLeader
            && (self.launches.token(of: machine) != nil
                || self.launches.unclaimed.orphans.values.contains { $0.machines.contains { $0.id == machine } })
    }

    /// Updates the phases of the machines from their nodes. Scales down nodes that have been not ready for too long or
    /// did not become usable in time.
    mutating func noteMachines(_ now: Instant) {
        let busy = self.launches.busy
        guard !busy.isEmpty else { return }
        let joined = busy.flatMap { $0.claim.machines(.joined) }.compactMap(self.cluster.node(of:))
        self.consolidation.drainDeadNodes(among: joined, self.view)
        for name in self.launches.noteNodes(self.poolView, &self.outbox) { self.consolidation.drain(name) }
    }

    mutating func stepLaunches(_ now: Instant) {
        self.launches.searchSuccessors(now)
        // An end that the node publishes replaces the estimate.
        for notice in self.launches.takeEndNotices(self.poolView)
        where self.cluster.node(of: notice.machine)?.endSeconds == nil {
            self.take(notice, now)
        }
        let view = self.poolView
        for token in self.launches.table.busyTokens.sorted() {
            guard let launch = self.launches[token], launch.call.isFree(now) else { continue }
            let deletable = self.isBlind ? [] : self.deletable(launch.claim)
            let running = deletable.filter { self.isCertainlyThere($0, now) }
            self.launches.step(token, deletable: deletable, running: running, view, &self.outbox)
        }
        self.launches.stepLists(of: self.templates.pools, &self.outbox, now)
    }

    /// Cancels the scale-down of a node, even if the node already waits for cluster-autoscaler to remove it.
    mutating func keep(_ name: NodeName) {
        if self.view.nodesAwaitingRemoval.contains(name), let machine = self.nodes[name]?.machine,
            self.launches.reuse(machine, self.now)
        {
            self.consolidation.drain(name)
        }
        self.perform(self.consolidation.keep(name))
    }

    /// Sets aside the launches that need no further step while their nodes stay as they are.
    mutating func settleLaunches() {
        self.launches.settle { [cluster, deadNodes] machine in
            guard let node = cluster.node(of: machine), deadNodes.since[node.name] == nil else { return false }
            return !node.isDown && !node.taints.contains { $0.key == Taint.scaleDown.key }
        }
    }

    /// The claim's machines that may be deleted now. A machine with a node, such as a machine that joined late, is
    /// deleted only once that node is tainted and empty.
    private func deletable(_ claim: LaunchClaim) -> [MachineID] {
        claim.machines(.leaving).filter { machine in
            guard let node = self.cluster.node(of: machine) else { return true }
            return !self.isInUse(node.name) && node.taints.contains { $0.key == Taint.scaleDown.key }
        }
    }

    /// Whether the machine certainly still runs: it has a node, and the cloud does not reclaim it within the next five
    /// seconds.
    private func isCertainlyThere(_ machine: MachineID, _ now: Instant) -> Bool {
        guard let node = self.cluster.node(of: machine) else { return false }
        return self.interrupted.notices[node.name].map { $0.takenMillis > now + 5000 } ?? true
    }

    /// The machines of a provider's list whose nodes are in use.
    func machinesInUse(among result: PoolResult) -> Set<MachineID> {
        guard case .machines(let machines) = result else { return [] }
        return Set(machines.map(\.id).filter { self.cluster.nodeByMachine[$0].map(self.isInUse) ?? false })
    }
}
