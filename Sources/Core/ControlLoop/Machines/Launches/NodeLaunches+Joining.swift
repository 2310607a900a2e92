import CapacityPlanner
import SchedulingModel

/// Waits for the nodes of launched machines.
extension NodeLaunches {
    /// Updates the phases of the machines from their nodes.
    ///
    /// - Returns: Nodes that did not become usable in time. The caller scales them down.
    mutating func noteNodes(_ view: PoolView, _ outbox: inout Outbox) -> [NodeName] {
        let now = view.now
        var late: [NodeName] = []
        for token in self.table.busyTokens.sorted() {
            guard var launch = self.table[token] else { continue }
            let isLate = !view.cluster.isBlind && now >= self.joinDeadline(launch)
            for machine in launch.claim.machines where machine.phase != .leaving {
                let node = view.cluster.node(of: machine.id)
                if machine.phase == .joined {
                    if !view.cluster.isBlind { self.watchJoined(machine.id, node, &launch, now) }
                } else if let node, view.templates.hasJoined(node, launch.claim, isLate: isLate) {
                    launch.claim.set(machine.id, to: .joined)
                    self.backoff.noteJoined(launch.claim.offeringID)
                    let table: LaunchTable = self.table
                    self.refusals.noteJoined(
                        launch.claim, among: table.holdingTokens.lazy.compactMap { table[$0]?.claim })
                    if self.unusable.noteUsable(NodeOffering.ID(pool: launch.claim.pool, key: launch.claim.offering)) {
                        self.backoff[launch.claim.pool].launchSucceeded(launch.claim.offering)
                    }
                    let staying = node.taints.filter { $0.staysOnNodes && !launch.claim.taints.contains($0) }
                    launch.claim.taints += staying
                    outbox.record(.joined(afterMillis: now - self.since(launch)), of: launch.claim)
                } else if isLate {
                    self.blame(&launch, view, node: node)
                    launch.claim.set(machine.id, to: view.phase(ofUnexpected: machine.id))
                    if let node { late.append(node.name) }
                } else if node == nil, now >= self.nextLook(at: launch) {
                    self.requestList(of: launch.claim.pool, now)
                }
            }
            self.watchLeaving(&launch, view)
            if launch != self.table[token] {
                self.table[token] = launch
                outbox.requestCycle()
            }
        }
        return late
    }

    /// Backs off from the offering because a machine did not become usable in time. The offering is also marked as
    /// broken, unless another machine of the launch has joined.
    private mutating func blame(_ launch: inout Launch, _ view: PoolView, node: NodeState? = nil) {
        guard !launch.isBlamed else { return }
        launch.isBlamed = true
        self.backoff.block(launch.claim, because: .noCapacity, view)
        guard launch.claim.machines(.joined).isEmpty else { return }
        self.backoff[launch.claim.pool].machineNeverJoined(launch.claim.offering, atSeconds: view.now.seconds)
        guard let shortfall = node.flatMap({ view.templates.shortfall(of: $0, launch.claim) }) else { return }
        let count = self.unusable.note(shortfall, revision: view.templates.revisions[shortfall.pool] ?? 0)
        // One failure may be a bad machine; two in a row suggest a fault in the pool. The offering is paused only for a
        // limited time, because Berth may not notice a fix such as a new image.
        guard count > 1 else { return }
        let pauseMillis = self.configuration.restMillis << min(count - 2, 3)
        self.backoff[shortfall.pool].pause(shortfall.offering, untilSeconds: (view.now + pauseMillis).seconds)
    }

    /// Ends the back-off of offerings with unusable nodes if their pool's settings or DaemonSets have changed.
    mutating func retryUnusable(after revisions: [String: Int]) {
        for offering in self.unusable.takeOutdated(by: revisions) {
            self.backoff[offering.pool].launchSucceeded(offering.key)
            self.backoff[offering.pool].machineJoined(offering.key)
        }
    }

    /// A machine that was given up may still register, and get a pod before its node is tainted.
    private func watchLeaving(_ launch: inout Launch, _ view: PoolView) {
        for machine in launch.claim.machines(.leaving) {
            guard let node = view.cluster.node(of: machine) else { continue }
            if !node.taints.contains(where: {
                $0.isHard && [Taint.scaleDown.key, Taint.interruptionKey].contains($0.key)
            }) {
                launch.settleEnds[machine] = .max
            } else if launch.settleEnds[machine] == .max {
                launch.settleEnds[machine] = view.now + self.configuration.settleMillis
            }
        }
    }

    private mutating func watchJoined(
        _ machine: MachineID, _ node: NodeState?, _ launch: inout Launch, _ now: Instant
    ) {
        guard node == nil else {
            launch.missingSince[machine] = nil
            return
        }
        let since = launch.missingSince[machine] ?? now
        if launch.missingSince[machine] == nil {
            launch.missingSince[machine] = now
            self.lists.request(launch.claim.pool, atMillis: now)
        }
        if now >= since + self.configuration.joinMillis { launch.claim.set(machine, to: .leaving) }
    }
}
