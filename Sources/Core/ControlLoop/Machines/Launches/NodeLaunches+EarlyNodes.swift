import SchedulingModel

extension NodeLaunches {
    /// By token: the nodes that have registered before the provider has named the launch's machines, as far as they
    /// look like those. A list of machines may tell whose a node is. Otherwise launches for gangs choose first,
    /// then the oldest. A single pod starts at once, so a wrong match could not be corrected.
    ///
    /// - Complexity: O(nodes) while the provider has yet to answer a launch.
    func earlyNodes(_ view: PoolView) -> [String: [NodeName]] {
        let claims: [LaunchClaim] = self.busy.map(\.claim).filter { $0.phase == .launching }
            .sorted {
                ($0.group == nil ? 1 : 0, $0.sinceMillis, $0.token) < (
                    $1.group == nil ? 1 : 0, $1.sinceMillis, $1.token
                )
            }
        guard let oldest = claims.min(by: { $0.sinceMillis < $1.sinceMillis }) else { return [:] }
        let listed: [MachineID?: String] = Dictionary(
            claims.flatMap { claim in self[claim.token]?.listedMachines.map { ($0, claim.token) } ?? [] }
        ) { first, _ in first }
        let young: [NodeState] = view.cluster.nodes.values.filter {
            $0.isNewer(than: oldest) && $0.machine.flatMap(self.token) == nil
        }.sorted { ($0.creationSeconds, $0.name) < ($1.creationSeconds, $1.name) }
        let named: [String?: [NodeState]] = Dictionary(grouping: young) { listed[$0.machine] }
        var left: [NodeOffering.ID?: [NodeState]] = Dictionary(grouping: named[nil] ?? []) {
            view.templates.offering(of: $0)?.id
        }
        return claims.reduce(into: [:]) { early, claim in
            let own: [NodeName]? = named[claim.token]?.prefix(claim.count).map(\.name)
            early[claim.token] = own
            let missingCount: Int = claim.count - (own?.count ?? 0)
            guard let alike = left[claim.offeringID]?.drop(while: { !$0.isNewer(than: claim) }).prefix(missingCount)
            else { return }
            early[claim.token, default: []] += alike.map(\.name)
            left[claim.offeringID]?.removeSubrange(alike.indices)
        }
    }
}

extension NodeState {
    /// The API server's clock may be a few seconds behind.
    fileprivate func isNewer(than claim: LaunchClaim) -> Bool {
        self.creationSeconds > 0 && self.creationSeconds >= claim.sinceMillis / 1000 - 5
    }
}
