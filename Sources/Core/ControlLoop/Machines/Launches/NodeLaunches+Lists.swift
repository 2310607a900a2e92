import SchedulingModel

/// Reconciles the launches with the provider's lists of machines.
extension NodeLaunches {
    /// - Parameter used: Machines with pods. Needed only if the pool replaces lost machines.
    mutating func listed(
        _ pool: String, _ result: PoolResult, askedAt: Instant, used: Set<MachineID> = [], _ view: PoolView,
        _ outbox: inout Outbox
    ) {
        guard case .machines(let machines) = result else {
            let wait = outbox.waitMillis(after: self.lists.failures(of: pool))
            return self.lists.failed(pool, retryAtMillis: view.now + wait, view.now)
        }
        self.lists.succeeded(pool)
        self.tombstones.noteListed(machines.map(\.id), atMillis: askedAt, doubtMillis: self.configuration.doubtMillis)
        self.listAgainIfGone(machines.filter { $0.token != nil }.map(\.id), in: pool)
        let ours = Dictionary(grouping: machines.filter { $0.token != nil && !self.tombstones.isGone($0.id) }) {
            $0.token ?? ""
        }
        let present = Set(machines.map(\.id))
        for token in self.byToken.keys.sorted() where self.table[token]?.claim.pool == pool {
            self.compare(token, with: ours[token] ?? [], present, askedAt: askedAt, view, &outbox)
        }
        // Machines with a token but no claim get a new claim if two lists at least `doubtMillis` apart show them.
        // After a loss they get it at once, or the successor could be credited to another launch.
        for (token, orphan) in self.unclaimed.noteOrphans(ours, in: pool, besides: Set(self.byToken.keys), view) {
            let certain = orphan.sinceMillis + self.configuration.doubtMillis
            if askedAt >= certain || !orphan.lost.isEmpty {
                self.adopt(orphan, as: token, view, &outbox)
            } else {
                self.lists.request(pool, atMillis: certain)
            }
        }
        if view.replacesLostMachines(pool) {
            self.adoptSuccessors(among: machines, in: pool, used: used, view.now, &outbox)
        }
        outbox.requestCycle()
    }

    /// Call it for the machines that a reply names. Only a later list shows whether one that counts as gone is back, or
    /// whether the reply is out of date.
    mutating func listAgainIfGone(_ machines: [MachineID], in pool: String) {
        for since in machines.compactMap({ self.tombstones.machines[$0] }) {
            self.lists.request(pool, atMillis: since + self.configuration.doubtMillis)
        }
    }

    /// Reconciles the claim with the provider's list: removes machines that no longer exist, and adds unexpected ones.
    /// In a closing launch, an unexpected machine without a node is marked for deletion.
    ///
    /// - Parameter present: All machines of the pool. A provider may forget which launch a machine belongs to.
    private mutating func compare(
        _ token: String, with machines: [ListedMachine], _ present: Set<MachineID>, askedAt: Instant, _ view: PoolView,
        _ outbox: inout Outbox
    ) {
        let now = view.now
        guard var launch = self.table[token] else { return }
        launch.listedMillis = max(launch.listedMillis, askedAt)
        let ids = Set(machines.map(\.id))
        launch.listedMachines = ids
        launch.claim.nameScaleSets(of: present)
        // An earlier leader may not have seen what Karpenter chose. Only a node proves that it has chosen.
        if let machine = machines.first(where: { view.cluster.node(of: $0.id) != nil }) {
            launch.claim.narrow(to: machine.offering, view)
        }
        if launch.claim.phase == .launching, launch.tries == 0, !ids.isEmpty, view.keepsLaunchesOpen(launch.claim.pool)
        {
            // Continue the earlier leader's order even if no pod is pending: the pods may already run on its nodes, and
            // only the provider knows which nodes those are.
            (launch.tries, launch.isOrdered, launch.isWanted) = (1, true, true)
        }
        if launch.claim.phase == .closing {
            for id in ids.sorted() where !launch.claim.machines.contains(where: { $0.id == id }) {
                launch.add([id], as: view.phase(ofUnexpected: id), now)
            }
        } else if launch.claim.phase == .launched {
            // A machine that was considered gone may have registered again.
            let returned = ids.filter { id in
                view.cluster.node(of: id) != nil && !launch.claim.machines.contains { $0.id == id }
                    && !self.byToken.values.contains { $0.claim.machines.contains { $0.id == id } }
            }
            launch.add(returned.sorted(), as: .joined, now)
        }
        self.table[token] = launch
        // The list may be older than the reply to the launch, so a new machine that is missing is not yet considered
        // lost.
        for machine in launch.claim.machines where !present.contains(machine.id) {
            let seen = launch.machineSeen[machine.id] ?? now
            if machine.phase == .joined || askedAt >= seen + self.listMillis(launch) {
                self.lose(machine.id, of: token, view, &outbox)
            } else {
                self.lists.request(launch.claim.pool, atMillis: seen + self.listMillis(launch))
            }
        }
    }

    private mutating func adoptSuccessors(
        among machines: [ListedMachine], in pool: String, used: Set<MachineID>, _ now: Instant, _ outbox: inout Outbox
    ) {
        for successor in self.unclaimed.takeSuccessors(among: machines, in: pool, of: self.all, used: used) {
            var claim = LaunchClaim(
                token: self.nextToken(), pool: pool, offering: successor.machine.offering, count: 1,
                sinceMillis: (successor.launch.successors?.launched ?? self.configuration.wallTime(at: now)).millis,
                phase: .launched, machines: [.init(id: successor.machine.id)])
            claim.succeeds = successor.lost
            claim.unrelatedMachines = successor.launch.claim.unrelatedMachines
            self.table[claim.token] = Launch(claim, now)
            outbox.record(.launched, of: claim)
        }
        let present = Set(machines.map(\.id))
        for claim in self.all.map(\.claim) where claim.pool == pool && !claim.machines.isEmpty {
            guard claim.machines.allSatisfy({ present.contains($0.id) }) else { continue }
            self.table[claim.token]?.unrelatedMachines = self.unclaimed.unrelated[pool]
        }
    }

    /// Creates a claim for machines that have a launch token but no claim. Their nodes are scaled down when they are
    /// empty. Machines that have disappeared meanwhile may have successors.
    private mutating func adopt(
        _ orphan: UnclaimedMachines.Orphan, as token: String, _ view: PoolView, _ outbox: inout Outbox
    ) {
        self.unclaimed.adopted(token)
        self.tombstones.remove(claim: token)
        let machines = (orphan.machines + orphan.lost).sorted { $0.id < $1.id }
        var claim = LaunchClaim(
            token: token, pool: orphan.pool, offering: orphan.offering, count: machines.count,
            sinceMillis: self.configuration.wallTime(at: view.now).millis, phase: .closing, machines: machines)
        claim.unrelatedMachines = orphan.unrelatedMachines
        self.table[token] = Launch(claim, view.now)
        for machine in orphan.lost { self.lose(machine.id, of: token, view, &outbox) }
    }
}
