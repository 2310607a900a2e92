import SchedulingModel

/// Machines that the provider lists but no `LaunchClaim` records. There are three kinds: orphans, which Berth launched
/// but has no record of; successors, which a node group created to replace lost machines; and unrelated machines, which
/// Berth did not buy.
struct UnclaimedMachines: Sendable {
    /// Machines that carry one of Berth's tokens but have no claim.
    struct Orphan: Hashable {
        var pool: String
        var offering: OfferingKey
        var machines: [LaunchClaim.Machine]
        /// Machines of the launch that have disappeared since it was first listed.
        var lost: [LaunchClaim.Machine] = []
        var sinceMillis: Instant
        /// Machines that Berth did not buy, as of the first list that showed the orphan.
        var unrelatedMachines: Set<MachineID>?
    }

    /// A machine that a group has created in place of a lost one.
    struct Successor {
        var machine: ListedMachine
        var lost: MachineID
        /// The launch of the lost machine.
        var launch: Launch
    }

    /// The orphans, by launch token.
    private(set) var orphans: [String: Orphan] = [:]
    /// For each pool, the machines in the newest list that Berth did not buy.
    private(set) var unrelated: [String: Set<MachineID>] = [:]

    /// Picks an unclaimed machine as the successor (replacement) of each lost machine, preferring machines without
    /// pods. A machine that existed before the loss is not a successor.
    ///
    /// - Parameter used: Machines with pods.
    mutating func takeSuccessors(
        among machines: [ListedMachine], in pool: String, of launches: some Collection<Launch>, used: Set<MachineID>
    ) -> [Successor] {
        let claimed = Set(launches.flatMap(\.claim.machines).map(\.id))
        let succeeded = Set(launches.compactMap(\.claim.succeeds))
        var left = machines.filter { $0.token == nil && !claimed.contains($0.id) }
            .sorted { (used.contains($0.id) ? 1 : 0, $0.id) < (used.contains($1.id) ? 1 : 0, $1.id) }
        let waiting = launches.filter { $0.claim.pool == pool && $0.awaitsSuccessors }.sorted {
            $0.claim.token < $1.claim.token
        }
        // A machine that was certainly lost has a successor; one that was deleted without a node may have none.
        let lost = waiting.flatMap { launch in launch.claim.lost.sorted().map { (launch, $0) } }
        let perhapsLost = waiting.flatMap { launch in launch.claim.perhapsLost.sorted().map { (launch, $0) } }
        var successors: [Successor] = []
        for (launch, machine) in lost + perhapsLost where !succeeded.contains(machine) {
            guard let before = launch.claim.unrelatedMachines ?? self.unrelated[pool],
                let index = left.firstIndex(where: { !before.contains($0.id) })
            else { continue }
            successors.append(Successor(machine: left.remove(at: index), lost: machine, launch: launch))
        }
        self.unrelated[pool] = Set(left.map(\.id))
        return successors
    }

    /// Updates the pool's orphans from a new list. Call it before `takeSuccessors` sees that list.
    ///
    /// - Parameter listed: The machines by token.
    /// - Returns: The pool's orphans, sorted by token.
    mutating func noteOrphans(
        _ listed: [String: [ListedMachine]], in pool: String, besides claimed: Set<String>, _ view: PoolView
    ) -> [(key: String, value: Orphan)] {
        let before = self.orphans.filter { $0.value.pool == pool }
        for token in before.keys { self.orphans[token] = nil }
        for token in Set(listed.keys).union(before.keys).subtracting(claimed) {
            let machines = listed[token, default: []]
            guard let offering = before[token]?.offering ?? machines.first?.offering else { continue }
            var orphan = before[token] ?? Orphan(pool: pool, offering: offering, machines: [], sinceMillis: view.now)
            if before[token] != nil { orphan.unrelatedMachines = orphan.unrelatedMachines ?? self.unrelated[pool] }
            let present = Set(machines.map(\.id))
            if view.replacesLostMachines(pool) { orphan.lost += orphan.machines.filter { !present.contains($0.id) } }
            orphan.machines = machines.map { .init(id: $0.id, phase: view.phase(ofUnexpected: $0.id)) }
            if !orphan.machines.isEmpty || !orphan.lost.isEmpty { self.orphans[token] = orphan }
        }
        return self.orphans.filter { $0.value.pool == pool }.sorted { $0.key < $1.key }
    }

    /// Forgets the orphan, because it has a claim again.
    mutating func adopted(_ token: String) { self.orphans[token] = nil }
}
