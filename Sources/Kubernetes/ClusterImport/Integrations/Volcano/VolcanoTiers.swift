import KubernetesAPI
import SchedulingModel

/// Translates Volcano's network tiers to topology levels of this cluster.
extension GangCatalog {
    /// The constraints for a Volcano network topology request. If the HyperNodes list their members, the HyperNodes are
    /// the topology domains. Otherwise tiers are matched to the cluster's levels, starting at the narrowest level. That
    /// level corresponds to the lowest tier of any HyperNode, or to tier 1 if there are no HyperNodes. A tier above the
    /// widest level adds no constraint.
    func constraints(_ wish: VolcanoNetworkTopology?, _ topology: Topology) -> [TopologyConstraint] {
        guard let wish else { return [] }
        self.objects.note(Dependency(ObjectKind.hyperNode))
        if self.hyperNodes.hasMembers { return self.hyperNodeConstraints(wish, topology) }
        let named = wish.highestTierName.flatMap(self.hyperNodes.tier(named:))
        if let name = wish.highestTierName, named == nil {
            return [TopologyConstraint(axis: topology.axis(named: name), isRequired: wish.isHard)]
        }
        guard let tier = named ?? wish.highestTierAllowed else { return [] }
        let tiers = self.hyperNodes.tiers
        let stepsUp = tiers.isEmpty ? max(1, tier) : tiers.count { $0 <= tier }
        guard stepsUp > 0 else { return [TopologyConstraint(axis: .host, isRequired: wish.isHard)] }
        guard stepsUp <= topology.levels.count else { return [] }
        return [TopologyConstraint(axis: .level(topology.levels.count - stepsUp), isRequired: wish.isHard)]
    }

    /// As in Volcano, a required tier adds no constraint if it is above all existing tiers or if its name is unknown.
    private func hyperNodeConstraints(
        _ wish: VolcanoNetworkTopology, _ topology: Topology
    ) -> [TopologyConstraint] {
        let tiers = self.hyperNodes.tiers
        let highest = wish.highestTierName.map(self.hyperNodes.tier(named:)) ?? wish.highestTierAllowed
        func constraint(_ tier: Int) -> TopologyConstraint {
            TopologyConstraint(
                axis: topology.axis(ofLabel: HyperNodeTree.label(of: tier)), isRequired: wish.isHard)
        }
        guard wish.isHard else { return tiers.filter { $0 <= highest ?? .max }.reversed().map(constraint) }
        guard let highest, let widest = tiers.last, highest <= widest else { return [] }
        // If the tier is below all existing ones, no node has its label, so no node fits.
        return [constraint(tiers.last { $0 <= highest } ?? highest)]
    }
}
