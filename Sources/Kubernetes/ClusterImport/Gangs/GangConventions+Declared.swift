import KubernetesAPI
import SchedulingModel

extension GangConventions {
    /// Subgroups nested deeper than this are merged into one.
    static let maximumDepth = 8

    /// Parses the value of `berth.dev/pod-group`: `trainer` names a gang, and `trainer/prefill` a subgroup of that
    /// gang.
    static func ownClaim(_ name: String, _ pod: Pod) -> GangClaim {
        let parts = name.split(separator: "/").map(String.init)
        return GangClaim(
            identity: pod.identity(.berth, parts.first ?? name),
            path: Array(parts.dropFirst().prefix(Self.maximumDepth)))
    }

    // MARK: Coscheduling

    func coscheduling(_ group: GangGroup) -> GangDeclaration {
        guard let declared = self.catalog.coscheduling[group.key] else { return self.missingObject("PodGroup", group) }
        var declaration = GangDeclaration(
            minMember: declared.minMember.map { max(1, $0) },
            desiredMembers: self.workloadDeclaration(of: group.members)?.desiredMembers)
        declaration.topology = TopologyWish(declared.metadata.annotations).levels.constraints(self.topology)
        if declared.hasErrors, declared.minMember == nil {
            declaration.problem = "the PodGroup's minMember cannot be read"
        }
        return declaration
    }

    /// The declaration for a gang whose defining object, such as its PodGroup, is not in the input. The size comes from
    /// the members' workload, or else from the number of members.
    func missingObject(_ kind: String, _ group: GangGroup) -> GangDeclaration {
        var declaration = self.workloadDeclaration(of: group.members) ?? GangDeclaration()
        declaration.isGang = true
        declaration.missingObject = kind
        return declaration
    }

    // MARK: Kueue

    static func kueue(_ group: GangGroup) -> GangDeclaration {
        let total = group.count(inAnnotation: GangKeys.Kueue.totalCount)
        return GangDeclaration(minMember: total, desiredMembers: total)
    }

    // MARK: KAI

    func kaiClaim(_ name: String, _ pod: Pod) -> GangClaim {
        let identity = pod.identity(.kai, name)
        let declared = self.catalog.kai[PodGroupKey(namespace: identity.namespace, name: name)]
        let known = Dictionary((declared?.subgroups ?? []).map { ($0.name, $0) }) { first, _ in first }
        var path: [String] = []
        var next = pod.metadata.labels[GangKeys.KAI.subgroup]?.nonEmpty ?? (known.isEmpty ? nil : "default")
        while let name = next, !path.contains(name), path.count < Self.maximumDepth {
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

    // MARK: YuniKorn

    static func yuniKornClaim(_ pod: Pod) -> GangClaim? {
        guard let taskGroup = pod.metadata.annotations[GangKeys.YuniKorn.taskGroup]?.nonEmpty,
            let application = GangKeys.YuniKorn.applicationIDs.lazy.compactMap({ pod.metadata.labels[$0]?.nonEmpty })
                .first
        else { return nil }
        return GangClaim(identity: pod.identity(.yunikorn, application), path: [taskGroup])
    }

    /// Every member's annotation `task-groups` lists all task groups of the application.
    static func yuniKorn(_ group: GangGroup) -> GangDeclaration {
        guard let name = group.path.last else { return GangDeclaration() }
        for member in group.members {
            guard let text = member.metadata.annotations[GangKeys.YuniKorn.taskGroups] else { continue }
            let taskGroup = JSONText.elements(text).first { $0["name"]?.string == name }
            guard let minimum = taskGroup?["minMember"]?.integer, (0...Int64(Int32.max)).contains(minimum) else {
                continue
            }
            return GangDeclaration(minMember: Int(minimum))
        }
        return GangDeclaration()
    }
}

/// Reads JSON in annotations.
enum JSONText {
    /// The elements of a JSON array; empty if the text is anything else.
    static func elements(_ text: String) -> [JSONValue] {
        var text = text
        let document = text.withUTF8 { try? JSONDocument(parsing: UnsafeRawBufferPointer($0)) }
        return document.map { Array($0.root.elements) } ?? []
    }
}
