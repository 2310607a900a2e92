import KubernetesAPI
import SchedulingModel

/// All conventions by which pods name their gang, in order of precedence.
///
/// A pod often follows several conventions: pods of a PyTorchJob may also have a PodGroup's label. The first matching
/// convention decides which gang the pod belongs to. If that convention does not give the gang's size, the size may
/// come from the pod's workload.
struct GangConventions {
    let catalog: GangCatalog
    let topology: Topology
    /// Whether some node has a label that names its NVLink domain.
    var knowsNVLinkDomains = false

    /// The gang that the pod declares or that its workload implies; nil if it is in none.
    func claim(of pod: Pod) -> GangClaim? { self.declaredClaim(of: pod) ?? self.workloadClaim(of: pod) }

    /// A gang that is declared on the pod itself.
    private func declaredClaim(of pod: Pod) -> GangClaim? {
        let (labels, annotations) = (pod.metadata.labels, pod.metadata.annotations)
        if let name = annotations[GangKeys.Berth.podGroup]?.nonEmpty ?? labels[GangKeys.Berth.podGroup]?.nonEmpty {
            return Self.ownClaim(name, pod)
        }
        if let name = pod.spec.schedulingGroupName?.nonEmpty { return self.kubernetesClaim(name, pod) }
        if let reference = pod.spec.workloadReference {
            let parts = [reference.name, reference.podGroup, reference.podGroupReplicaKey].compactMap(\.self)
            return GangClaim(
                identity: pod.identity(.workload, parts.joined(separator: "-"), parts.joined(separator: "/")))
        }
        if let name = labels[GangKeys.SchedulerPlugins.podGroup]?.nonEmpty {
            return GangClaim(identity: pod.identity(.schedulerPlugins, name))
        }
        if let name = pod.volcanoGroupName { return self.volcanoClaim(name, pod) }
        if let name = labels[GangKeys.Kueue.podGroup]?.nonEmpty {
            return GangClaim(identity: pod.identity(.kueue, name))
        }
        if let name = pod.koordinatorGroupName { return self.koordinatorClaim(name, pod) }
        if let name = annotations[GangKeys.KAI.podGroup]?.nonEmpty { return self.kaiClaim(name, pod) }
        return Self.yuniKornClaim(pod)
    }

    /// A gang that follows from the pod's workload.
    func workloadClaim(of pod: Pod) -> GangClaim? {
        self.leaderWorkerSetClaim(pod) ?? self.jobSetClaim(pod) ?? self.trainingJobClaim(pod) ?? self.rayClaim(pod)
            ?? self.jobClaim(pod)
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
        switch identity.source {
        case .berth: return GangDeclaration()
        case .schedulerPlugins: return self.coscheduling(group)
        case .volcano: return self.volcano(group)
        case .kubernetes: return self.kubernetes(group)
        case .workload: return self.kubernetesWorkload(group)
        case .kueue: return Self.kueue(group)
        case .koordinator: return self.koordinator(group)
        case .kai: return self.kai(group)
        case .yunikorn: return Self.yuniKorn(group)
        case .leaderWorkerSet: return self.leaderWorkerSet(group)
        case .jobSet: return self.jobSet(group)
        case .kubeflow: return self.trainingJob(group)
        case .ray: return self.ray(group)
        case .job: return self.job(group)
        }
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

    func identity(_ source: PodGroup.Source, _ name: String, _ discriminator: String = "") -> GangIdentity {
        GangIdentity(
            namespace: self.metadata.planNamespace, source: source, name: name, discriminator: discriminator)
    }
}

extension String {
    var nonEmpty: String? { self.isEmpty ? nil : self }
}
