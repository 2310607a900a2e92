import KubernetesAPI
import SchedulingModel

/// Applies the conventions by which pods name their gang (`GangRule`), in order of precedence.
///
/// A pod often follows several conventions: pods of a PyTorchJob may also have a PodGroup's label. The first matching
/// convention decides which gang the pod belongs to. If that convention does not give the gang's size, the size may
/// come from the pod's workload.
struct GangConventions {
    let catalog: GangCatalog
    let topology: Topology
    /// Whether the machines of one launch share an NVLink domain in some pool.
    var buysNVLinkDomains = false

    /// A gang with more levels of subgroups is refused. A path keeps one level more, so that this shows.
    static let maximumDepth = 8

    /// The gang that the pod declares or that its workload implies; nil if it is in none.
    func claim(of pod: Pod) -> GangClaim? {
        self.firstClaim(of: pod, by: GangRule.all).flatMap { self.isTask(pod, of: $0.identity) ? nil : $0 }
    }

    /// A gang that follows from the pod's workload.
    func workloadClaim(of pod: Pod) -> GangClaim? { self.firstClaim(of: pod, by: GangRule.ofWorkloads) }

    private func firstClaim(of pod: Pod, by rules: [GangRule]) -> GangClaim? {
        for rule in rules {
            if let claim = rule.claim(self, pod) { return claim }
        }
        return nil
    }

    /// What is known about the group at `path` of a gang.
    ///
    /// - Parameters:
    ///   - members: All pods in the group and its subgroups, sorted by key.
    ///   - childCount: The number of subgroups with pods; 0 for a group of pods.
    func declaration(
        _ identity: GangIdentity, path: [String], members: [Pod], childCount: Int
    ) -> GangDeclaration {
        let group = GangGroup(identity: identity, path: path, members: members, childCount: childCount)
        return identity.source.rule?.declaration(self, group) ?? GangDeclaration()
    }

    /// The gang's size according to the members' workload; nil if the members belong to different workloads.
    func workloadDeclaration(of members: [Pod]) -> GangDeclaration? {
        var identity: GangIdentity?
        for member in members {
            guard let claim = self.workloadClaim(of: member), claim.path.isEmpty,
                identity == nil || identity == claim.identity
            else { return nil }
            identity = claim.identity
        }
        guard let identity else { return nil }
        return self.declaration(identity, path: [], members: members, childCount: 0)
    }

    /// The declaration for a gang whose defining object, such as its PodGroup, is not in the input. The size comes from
    /// the members' workload, or else from the number of members.
    func missingObject(_ kind: String, _ group: GangGroup) -> GangDeclaration {
        var declaration = self.workloadDeclaration(of: group.members) ?? GangDeclaration()
        declaration.isGang = true
        declaration.missingObject = kind
        return declaration
    }

    /// Exclusive placement: all pods of the group share one domain, and no other such group may use it.
    func setExclusive(
        _ annotation: String, _ group: GangGroup, _ owner: ObjectMeta?, _ declaration: inout GangDeclaration
    ) {
        let onPods = group.members.lazy.compactMap { $0.metadata.annotations[annotation]?.nonEmpty }.first
        guard let key = onPods ?? owner?.annotations[annotation]?.nonEmpty else { return }
        let axis = self.topology.axis(ofLabel: key)
        declaration.exclusiveAxis = axis
        declaration.topology = [TopologyConstraint(axis: axis, isRequired: true)]
    }
}

/// One group of a gang, and its pods, while its size is being determined.
struct GangGroup {
    let identity: GangIdentity
    let path: [String]
    /// Sorted by key.
    let members: [Pod]
    let childCount: Int

    var key: PodGroupKey { PodGroupKey(namespace: self.identity.namespace, name: self.identity.name) }

    /// The number in this annotation, from the first member that has it.
    func count(inAnnotation key: String) -> Int? {
        for member in self.members {
            if let number = member.metadata.annotations[key].flatMap(Int.init(index:)) { return number }
        }
        return nil
    }
}

extension Pod {
    var key: PodKey { PodKey(namespace: self.metadata.planNamespace, name: self.metadata.name) }

    /// The number in a label; nil unless it is a valid index.
    func index(inLabel key: String) -> Int? { self.metadata.labels[key].flatMap(Int.init(index:)) }

    /// Membership in the gang that a label names; nil if the label is missing or empty.
    func claim(_ source: PodGroup.Source, inLabel key: String) -> GangClaim? {
        self.metadata.labels[key]?.nonEmpty.map { GangClaim(identity: self.identity(source, $0)) }
    }

    func identity(_ source: PodGroup.Source, _ name: String, _ discriminator: String = "") -> GangIdentity {
        GangIdentity(
            namespace: self.metadata.planNamespace, source: source, name: name, discriminator: discriminator)
    }
}

extension String {
    var nonEmpty: String? { self.isEmpty ? nil : self }
}
