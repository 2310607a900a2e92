import KubernetesAPI
import SchedulingModel

/// Gangs of Koordinator and of the first releases of the coscheduling plugin, which use the same labels.
extension GangConventions {
    /// Gangs that are listed together in `groups` (a JSON array of `namespace/name`) start together.
    func koordinatorClaim(_ name: String, _ pod: Pod) -> GangClaim {
        let annotation =
            pod.metadata.annotations[KoordinatorKeys.groups]
            ?? self.koordinatorPodGroup(of: pod)?.metadata.annotations[KoordinatorKeys.groups] ?? ""
        let own = "\(pod.metadata.planNamespace)/\(name)"
        let together = Set(JSONText.elements(annotation).compactMap(\.string)).sorted()
        guard together.count > 1, together.contains(own) else {
            return GangClaim(identity: pod.identity(.koordinator, name))
        }
        let names = together.map { $0.split(separator: "/").last.map(String.init) ?? $0 }
        let namespace = together[0].split(separator: "/").first.map(String.init) ?? pod.metadata.planNamespace
        return GangClaim(
            identity: GangIdentity(
                namespace: namespace, source: .koordinator, name: names.joined(separator: "+"),
                discriminator: together.joined(separator: ",")),
            path: [namespace == pod.metadata.planNamespace ? name : "\(pod.metadata.planNamespace).\(name)"])
    }

    /// The size comes from the PodGroup if there is one, else from the pods' annotations.
    func koordinator(_ group: GangGroup) -> GangDeclaration {
        guard group.childCount == 0 else { return GangDeclaration() }
        let declared = group.members.first.flatMap(self.koordinatorPodGroup)
        let minimum =
            declared?.minMember ?? group.count(inAnnotation: KoordinatorKeys.minAvailable)
            ?? group.members.lazy.compactMap {
                $0.metadata.labels[KoordinatorKeys.formerMinAvailable].flatMap(Int.init(index:))
            }.first
        guard let minimum else { return self.missingObject("PodGroup", group) }
        return GangDeclaration(
            minMember: max(1, minimum), desiredMembers: group.count(inAnnotation: KoordinatorKeys.totalNumber))
    }

    private func koordinatorPodGroup(of pod: Pod) -> CoschedulingPodGroup? {
        pod.koordinatorGroupName.flatMap { name in
            self.catalog.koordinator[PodGroupKey(namespace: pod.metadata.planNamespace, name: name)]
        }
    }
}

extension Pod {
    /// The name of the pod's Koordinator gang. Labels and annotations are checked in the same order as in Koordinator.
    var koordinatorGroupName: String? {
        let labels = self.metadata.labels
        return labels[KoordinatorKeys.podGroup]?.nonEmpty ?? labels[KoordinatorKeys.formerName]?.nonEmpty
            ?? self.metadata.annotations[KoordinatorKeys.name]?.nonEmpty
    }
}

extension GangCatalog {
    var koordinator: Declared<CoschedulingPodGroup> { self.all(.koordinatorPodGroup) }
}
