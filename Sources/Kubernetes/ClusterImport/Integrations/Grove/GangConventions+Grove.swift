import KubernetesAPI
import SchedulingModel

/// Each clique is a subgroup with its own minimum.
///
/// Grove starts the further replicas of a scaling group as gangs of their own, after the base gang. In a cluster its
/// scheduling gate keeps that order. For a PodCliqueSet without pods, one tree does: it has the required subgroup `base`,
/// and the subgroup `scaled`, of which no part is required.
extension GangConventions {
    func groveClaim(_ pod: Pod) -> GangClaim? {
        guard var claim = pod.claim(.grove, inLabel: GroveKeys.gang) else { return nil }
        if let place = self.plannedPlace(of: pod) {
            let isScaled = place.group.map { place.index >= $0.minAvailable } ?? false
            claim.path = [isScaled ? Self.scaled : "base"] + (place.group.map { ["\($0.name)-\(place.index)"] } ?? [])
            claim.path.append(place.clique.name)
        } else if let clique = pod.metadata.labels[GroveKeys.clique]?.nonEmpty {
            let bundle = self.podGang(claim.identity)?.bundles.first { $0.groupNames.contains(clique) }
            claim.path = (bundle.map { [$0.name] } ?? []) + [clique]
        }
        return claim
    }

    func grove(_ group: GangGroup) -> GangDeclaration {
        if let place = group.members.first.flatMap(self.plannedPlace) {
            return self.declaration(of: group, like: place)
        }
        guard let gang = self.podGang(group.identity) else {
            return GangDeclaration(missingObject: group.path.isEmpty ? "PodGang" : nil)
        }
        let needed = gang.groups.filter { $0.minReplicas > 0 }.map(\.name)
        // A required subgroup that has no pod yet counts too, so that the others wait for it.
        func minimum(_ names: [String]) -> Int? {
            group.childCount == 0 ? nil : max(group.childCount, Set(names).count)
        }
        guard let name = group.path.last else {
            let parts = needed.map { name in gang.bundles.first { $0.groupNames.contains(name) }?.name ?? name }
            return GangDeclaration(
                minMember: minimum(parts), topology: self.constraints(gang.constraint),
                problem: gang.hasErrors ? "a field of the PodGang cannot be read" : nil)
        }
        if group.childCount > 0, let bundle = gang.bundles.first(where: { $0.name == name }) {
            return GangDeclaration(
                minMember: minimum(bundle.groupNames.filter(needed.contains)),
                topology: self.constraints(bundle.constraint))
        }
        guard let clique = gang.groups.first(where: { $0.name == name }) else { return GangDeclaration() }
        return GangDeclaration(minMember: clique.minReplicas, topology: self.constraints(clique.constraint))
    }

    private func podGang(_ identity: GangIdentity) -> PodGang? {
        self.catalog.objects.read(.podGang, identity.namespace, identity.name)
    }

    private func constraints(_ pack: PackConstraint) -> [TopologyConstraint] {
        [(pack.required, true), (pack.preferred, false)].compactMap { key, isRequired in
            key.map { TopologyConstraint(axis: self.topology.axis(ofLabel: $0), isRequired: isRequired) }
        }
    }

    // MARK: Pods that a PodCliqueSet has yet to create

    private static let scaled = "scaled"

    private struct Place {
        let set: PodCliqueSet
        let clique: PodCliqueSet.Clique
        let group: PodCliqueSet.ScalingGroup?
        /// The replica of `group`.
        let index: Int
    }

    /// Nil for a pod that Grove has created: such a pod belongs to a PodClique.
    private func plannedPlace(of pod: Pod) -> Place? {
        let labels = pod.metadata.labels
        guard let owner = pod.metadata.controller, owner.kind == "PodCliqueSet",
            let set: PodCliqueSet = self.catalog.objects.read(.podCliqueSet, pod.metadata.planNamespace, owner.name)
        else { return nil }
        let index = pod.index(inLabel: GroveKeys.scalingGroupIndex) ?? 0
        let prefix = labels[GroveKeys.scalingGroup].map { "\($0)-\(index)" } ?? labels[GroveKeys.gang] ?? ""
        return set.cliques.first { "\(prefix)-\($0.name)" == labels[GroveKeys.clique] }.map { clique in
            Place(set: set, clique: clique, group: set.scalingGroup(of: clique), index: index)
        }
    }

    private func declaration(of group: GangGroup, like place: Place) -> GangDeclaration {
        guard let branch = group.path.first else { return GangDeclaration() }
        if group.childCount == 0 {
            var declaration = self.declaration([place.clique.constraint], of: place.set)
            (declaration.minMember, declaration.desiredMembers) = (place.clique.minAvailable, place.clique.replicas)
            return declaration
        }
        let isScaled = branch == Self.scaled
        guard group.path.count > 1, let scaling = place.group else {
            return isScaled ? GangDeclaration(minMember: 0) : self.declaration([place.set.constraint], of: place.set)
        }
        return self.declaration([scaling.constraint] + (isScaled ? [place.set.constraint] : []), of: place.set)
    }

    /// Maps the domains of the constraints to node labels. A required domain without a label is a problem.
    private func declaration(_ packs: [PackConstraint], of set: PodCliqueSet) -> GangDeclaration {
        var declaration = GangDeclaration()
        for var pack in packs where pack.required != nil || pack.preferred != nil {
            let bindings: [ClusterTopologyBinding] = self.catalog.objects.all(.clusterTopologyBinding)
            let name = pack.topologyName ?? set.constraint.topologyName
            let keys = bindings.first { name == nil || $0.name == name }?.keyByDomain ?? [:]
            if let domain = pack.required, keys[domain] == nil {
                declaration.problem =
                    "no ClusterTopologyBinding\(name.map { " \($0)" } ?? "") in the input gives the node label of the "
                    + "required domain \(domain) (kubectl get clustertopologybindings -o yaml)"
            }
            (pack.required, pack.preferred) = (pack.required.flatMap { keys[$0] }, pack.preferred.flatMap { keys[$0] })
            declaration.topology += self.constraints(pack)
        }
        return declaration
    }
}
