import SchedulingModel

/// Connects `NodeLaunches` to the nodes and pods of the cluster.
extension ControlLoop {
    /// Updates the phases of the machines from their nodes. Scales down nodes that have been not ready for too long or
    /// did not become usable in time.
    mutating func noteMachines(_ now: Instant) {
        if self.deadNodes.areDoubted != self.health.outage.isActive {
            self.deadNodes.areDoubted.toggle()
            self.outbox.requestCycle()
        }
        let busy = self.launches.busy
        guard !busy.isEmpty else { return }
        for machine in busy.flatMap(\.claim.machines) where machine.phase != .expected {
            guard let node = self.cluster.node(of: machine.id) else { continue }
            self.deadNodes.note(node, self.configuration, now)
            guard node.isDown, machine.phase == .joined, !node.refusesDisruption, self.scaleDowns[node.name] == nil,
                self.disruptions.numberByNode[node.name] == nil
            else { continue }
            if self.view.proofForDeleting(node) == .dead { self.scaleDowns.drain(node.name) }
        }
        for name in self.launches.noteNodes(self.poolView, &self.outbox) { self.scaleDowns.drain(name) }
    }

    mutating func stepLaunches(_ now: Instant) {
        self.launches.searchSuccessors(now)
        let notices: [InterruptionNotice] =
            self.launches.mayHaveEndNotices(self.templates, now) ? self.launches.takeEndNotices(self.poolView) : []
        // An end that the node publishes replaces the estimate.
        for notice in notices where self.cluster.node(of: notice.machine)?.endSeconds == nil {
            self.take(notice, now)
        }
        for token in self.launches.table.busyTokens.sorted() {
            guard let launch = self.launches[token], launch.call.isFree(now) else { continue }
            let deletions = self.view.deletions(in: launch.claim)
            let running = deletions.filter { self.view.isCertainlyRunning($0) }.map(\.machine)
            self.launches.step(token, deleting: deletions, running: running, self.poolView, &self.outbox)
        }
        self.launches.stepLists(of: self.templates.pools, &self.outbox, now)
    }

    /// Cancels the scale-down of a node, even if the node already waits for cluster-autoscaler to remove it.
    mutating func keep(_ name: NodeName) {
        if self.view.nodesAwaitingRemoval.contains(name), let machine = self.nodes[name]?.machine,
            self.launches.reuse(machine, self.now)
        {
            self.scaleDowns.drain(name)
        }
        self.perform(self.scaleDowns.keep(name))
    }
}
