import CapacityPlanner
import SchedulingModel

/// Read-only queries about launches, for the loop's other components.
extension NodeLaunches {
    var byToken: [String: Launch] { self.table.byToken }

    subscript(token: String) -> Launch? { self.byToken[token] }

    /// In no particular order.
    var all: Dictionary<String, Launch>.Values { self.byToken.values }

    /// The launches that may have work to do, in no particular order. All others are complete.
    var busy: [Launch] { self.table.busyTokens.compactMap { self.table[$0] } }

    /// Whether a launch contains this machine and its node has not joined.
    func isExpected(_ machine: MachineID) -> Bool {
        self.busy.contains { $0.claim.machines(.expected).contains(machine) }
    }

    /// The client token of the launch that the machine belongs to.
    func token(of machine: MachineID) -> String? { self.table.token(of: machine) }

    /// The nodes whose machines are in a launch.
    func nodes(in cluster: ObservedState) -> Set<NodeName> {
        Set(self.table.tokenByMachine.keys.compactMap { cluster.nodeByMachine[$0] })
    }

    // MARK: Pools

    /// The pools with their current node counts, including nodes that Berth did not buy, and the minimum that applies
    /// now.
    ///
    /// - Parameter counted: Nodes that count with their launches already.
    func countedPools(_ view: PoolView, besides counted: Set<NodeName> = []) -> [NodePool] {
        let seconds = self.configuration.wallTime(at: view.now).seconds
        var pools = view.templates.pools
        for index in pools.indices { pools[index].nodeCount = 0 }
        let positions = Dictionary(pools.indices.map { (pools[$0].name, $0) }) { $1 }
        var owned: Set<NodeName> = self.nodes(in: view.cluster)
        func add(
            _ count: Int, _ machines: [LaunchClaim.Machine], of offering: OfferingKey, to pool: String, price: Int64,
            bound: NodeOffering? = nil
        ) {
            let nodes = machines.compactMap { view.cluster.nodeByMachine[$0.id] }
            owned.formUnion(nodes)
            let position = positions[pool]
            if let position, let known = bound ?? view.templates.offering(offering, in: pool) {
                return pools.add(count, of: known, toPoolAt: position)
            }
            // The offering or the whole pool was removed, but the machines still cost money.
            pools.charge(count, atPrice: view.templates.price(of: offering, in: pool) ?? price, toPoolAt: position)
            guard let position else { return }
            pools.add(count, with: nodes.first.flatMap { view.cluster.nodes[$0]?.allocatable }, toPoolAt: position)
        }
        for (id, count) in self.table.orderedCounts {
            if let id, let position = positions[id.pool], let known = view.templates.offering(id.key, in: id.pool) {
                pools.add(count, of: known, toPoolAt: position)
                continue
            }
            for launch in self.all where launch.onlyOffering == id {
                let claim: LaunchClaim = launch.claim
                add(
                    launch.orderedCount, claim.machines, of: claim.offering, to: claim.pool,
                    price: claim.pricePerHourMicroUSD, bound: view.offerings(of: claim).upperBound)
            }
        }
        for (token, orphan) in self.unclaimed.orphans where self[token] == nil {
            add(orphan.machines.count, orphan.machines, of: orphan.offering, to: orphan.pool, price: 0)
        }
        for node in view.cluster.nodes.values where !owned.contains(node.name) && !counted.contains(node.name) {
            guard let position = node.labels[NodePool.label].flatMap({ positions[$0] }) else { continue }
            if let offering = view.templates.offering(of: node) {
                pools.add(1, of: offering, toPoolAt: position)
            } else {
                pools.add(1, with: node.allocatable, toPoolAt: position)
            }
        }
        return pools.map { pool in
            var pool = pool
            pool.minNodes = pool.minNodes(atSeconds: seconds)
            // The pool has not been listed yet, so its node count is unknown: buy nothing for it.
            if !self.trustsClaims, !self.lists.has(pool.name) {
                pool.maxNodes = min(pool.maxNodes, pool.nodeCount)
            }
            return pool
        }
    }

    /// Whether the claim's pool exceeds its limits. That can happen if Berth decided to buy before it discovered older
    /// claims, or before a limit was lowered.
    func isOverLimit(_ claim: LaunchClaim, _ view: PoolView) -> Bool {
        // An earlier leader may have placed the order, and some of its nodes may be there.
        let early: Set<NodeName> = EarlyNodes(of: self, view).all
        guard let pool = self.countedPools(view, besides: early).first(where: { $0.name == claim.pool }) else {
            return false
        }
        let costsMoney = view.templates.price(of: claim.offering, in: claim.pool) ?? claim.pricePerHourMicroUSD > 0
        return pool.exceedsLimits
            || costsMoney && pool.spendLimits.contains { $0.usedPerHourMicroUSD > $0.maxPerHourMicroUSD }
    }

    /// Whether the machines of every pool are known, or cannot be listed.
    func areListed(_ pools: [NodePool]) -> Bool { self.trustsClaims || self.lists.isComplete(for: pools) }

    // MARK: Time

    /// When the machines were launched, by this process's clock. The clock of an earlier process that wrote the claim
    /// may be ahead.
    func since(_ launch: Launch) -> Instant {
        min(self.configuration.instant(at: WallTime(millis: launch.claim.sinceMillis)), launch.seenMillis)
    }

    /// When Berth stops waiting for the launch's machines to become usable nodes.
    func joinDeadline(_ launch: Launch) -> Instant {
        self.since(launch) + self.configuration.joinMillis
    }

    /// When to ask the provider again whether machines without a node still exist.
    func nextLook(at launch: Launch) -> Instant {
        max(launch.listedMillis, self.since(launch)) + self.listMillis(launch)
    }

    /// The interval between two lists of the pool. A new machine counts as lost only if it is still missing from the
    /// list after this time.
    func listMillis(_ launch: Launch) -> Int64 {
        launch.failsAsWhole || launch.usesNodeClaims
            ? 2 * self.configuration.launchPollMillis : self.configuration.doubtMillis
    }

    /// The times at which a launch or a list request has its next step due.
    var deadlines: [Instant] {
        var deadlines = self.lists.deadlines + [self.nextEndNotice]
        for launch in self.busy {
            deadlines += [launch.call.deadline].compactMap(\.self)
            if !launch.claim.machines(.expected).isEmpty {
                deadlines += [self.joinDeadline(launch), self.nextLook(at: launch)]
            }
            if launch.awaitsSuccessors { deadlines += [launch.successors?.nextMillis].compactMap(\.self) }
            deadlines += launch.settleEnds.values.filter { $0 < .max }
            deadlines += launch.missingSince.values.map { $0 + self.configuration.joinMillis }
        }
        return deadlines
    }
}
