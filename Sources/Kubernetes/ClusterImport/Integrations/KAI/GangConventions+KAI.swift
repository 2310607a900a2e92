import KubernetesAPI
import SchedulingModel

extension GangConventions {
    func kaiClaim(_ name: String, _ pod: Pod) -> GangClaim {
        let identity = pod.identity(.kai, name)
        let declared = self.catalog.kai[PodGroupKey(namespace: identity.namespace, name: name)]
        let known = Dictionary((declared?.subgroups ?? []).map { ($0.name, $0) }) { first, _ in first }
        var path: [String] = []
        var next = pod.metadata.labels[KAIKeys.subgroup]?.nonEmpty ?? (known.isEmpty ? nil : "default")
        while let name = next, !path.contains(name), path.count <= Self.maximumDepth {
            path.insert(name, at: 0)
            next = known[name]?.parent
        }
        return GangClaim(identity: identity, path: path)
    }

    func kai(_ group: GangGroup) -> GangDeclaration {
        guard let declared = self.catalog.kai[group.key] else {
            return group.path.isEmpty ? self.missingObject("PodGroup", group) : GangDeclaration()
        }
        let subgroup = group.path.last.flatMap { name in declared.subgroups.first { $0.name == name } }
        let isLeaf = group.childCount == 0
        var declaration = GangDeclaration()
        if isLeaf {
            declaration.minMember = group.path.isEmpty ? declared.minMember : subgroup?.minMember
        } else {
            declaration.minMember = group.path.isEmpty ? declared.minSubgroups : subgroup?.minSubgroups
        }
        let wish = group.path.isEmpty ? declared.topology : subgroup?.topology
        if let level = wish?.requiredLevel {
            declaration.topology.append(
                TopologyConstraint(axis: self.topology.axis(ofLabelOrLevel: level), isRequired: true))
        }
        if let level = wish?.preferredLevel {
            declaration.topology.append(
                TopologyConstraint(axis: self.topology.axis(ofLabelOrLevel: level), isRequired: false))
        }
        declaration.problem = self.problem(ofTopology: wish?.topology)
        if group.path.isEmpty, declared.hasErrors, declared.minMember == nil {
            declaration.problem = "the PodGroup's minMember cannot be read"
        }
        return declaration
    }

    /// Why KAI would not start the gang: the gang names a Topology that does not exist. Nil if the input has no
    /// Topology at all, because the export may have omitted that kind.
    func problem(ofTopology name: String?) -> String? {
        guard let name, !self.catalog.objects.isEmpty(.kaiTopology),
            self.catalog.objects.entry(.kaiTopology, "", name) == nil
        else { return nil }
        return "the Topology \(name) of kai.scheduler, which the gang names, does not exist"
    }
}

extension GangCatalog {
    var kai: Declared<KAIPodGroup> { self.all(.kaiPodGroup) }
}
