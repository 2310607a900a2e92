import KubernetesAPI
import SchedulingModel

/// Kubernetes' own gang API: `spec.schedulingGroup` since 1.36, `spec.workloadRef` in 1.35.
extension GangConventions {
    /// Nil for a `basic` group that asks for nothing. Kubernetes gives every Job such a group, so it must not end a gang
    /// that another convention declares or implies.
    func kubernetesClaim(_ name: String, _ pod: Pod) -> GangClaim? {
        let namespace = pod.metadata.planNamespace
        let group = self.catalog.kubernetes[PodGroupKey(namespace: namespace, name: name)]
        if let group, group.policy == .basic, group.topologyKeys.isEmpty, group.parentName == nil, !group.isEvictedWhole
        {
            return nil
        }
        var path = [name]
        var parent = group?.parentName
        while let name = parent, !path.contains(name), path.count <= Self.maximumDepth + 1 {
            path.insert(name, at: 0)
            parent = self.catalog.composites[PodGroupKey(namespace: namespace, name: name)]?.parentName
        }
        return GangClaim(identity: pod.identity(.kubernetes, path[0]), path: Array(path.dropFirst()))
    }

    func kubernetes(_ group: GangGroup) -> GangDeclaration {
        let name = group.path.last ?? group.identity.name
        let key = PodGroupKey(namespace: group.identity.namespace, name: name)
        let isComposite = group.childCount > 0
        guard let declared = isComposite ? self.catalog.composites[key] : self.catalog.kubernetes[key] else {
            return isComposite
                ? GangDeclaration(missingObject: "CompositePodGroup") : self.missingObject("PodGroup", group)
        }
        var declaration = self.declaration(
            declared.policy, keys: declared.topologyKeys, isUnreadable: declared.hasErrors, of: group)
        declaration.isEvictedWhole = declared.isEvictedWhole
        declaration.isGang = declaration.isGang || declared.isEvictedWhole
        return declaration
    }

    /// The declaration by a workload's `spec.scheduling`. A gang without `minCount` needs all `size` pods.
    func declaration(_ scheduling: GroupScheduling, size: Int?) -> GangDeclaration {
        var declaration = GangDeclaration(minMember: 1, desiredMembers: size, countsFinished: size == nil)
        declaration.topology = scheduling.topologyKeys.map { key in
            TopologyConstraint(axis: self.topology.axis(ofLabel: key), isRequired: true)
        }
        declaration.isEvictedWhole = scheduling.isEvictedWhole
        if case .gang(let minCount) = scheduling.policy {
            declaration.minMember = minCount.map { max(1, min($0, size ?? $0)) } ?? size
        } else {
            declaration.isGang = !scheduling.topologyKeys.isEmpty || scheduling.isEvictedWhole
        }
        return declaration
    }

    func kubernetesWorkloadClaim(_ pod: Pod) -> GangClaim? {
        guard let reference = pod.spec.workloadReference else { return nil }
        let parts = [reference.name, reference.podGroup, reference.podGroupReplicaKey].compactMap(\.self)
        return GangClaim(identity: pod.identity(.workload, parts.joined(separator: "-"), parts.joined(separator: "/")))
    }

    func kubernetesWorkload(_ group: GangGroup) -> GangDeclaration {
        let parts = group.identity.discriminator.split(separator: "/").map(String.init)
        guard parts.count > 1,
            let workload = self.catalog.kubernetesWorkloads[
                PodGroupKey(namespace: group.identity.namespace, name: parts[0])],
            let declared = workload.groups.first(where: { $0.name == parts[1] })
        else { return self.missingObject("Workload", group) }
        return self.declaration(declared.policy, keys: declared.topologyKeys, isUnreadable: false, of: group)
    }

    /// A PodGroup with the `basic` policy is not a gang. If such a group has a topology constraint, its pods share a
    /// topology domain, but each pod may start on its own.
    private func declaration(
        _ policy: GangPolicy, keys: [String], isUnreadable: Bool, of group: GangGroup
    ) -> GangDeclaration {
        var declaration = GangDeclaration()
        declaration.topology = keys.map { key in
            TopologyConstraint(axis: self.topology.axis(ofLabel: key), isRequired: true)
        }
        switch policy {
        case .basic:
            declaration.minMember = group.childCount == 0 ? 1 : 0
            declaration.isGang = !keys.isEmpty || group.childCount > 0 || !group.path.isEmpty
        case .gang(let minCount):
            declaration.minMember = minCount.map { max(1, $0) }
            if isUnreadable, minCount == nil { declaration.problem = "the PodGroup's minCount cannot be read" }
        }
        if group.childCount == 0 {
            declaration.desiredMembers = self.workloadDeclaration(of: group.members)?.desiredMembers
        }
        return declaration
    }
}

extension GangCatalog {
    var kubernetes: Declared<KubernetesPodGroup> { self.all(.kubernetesPodGroup) }
    var composites: Declared<KubernetesPodGroup> { self.all(.compositePodGroup) }
    var kubernetesWorkloads: Declared<KubernetesWorkload> { self.all(.kubernetesWorkload) }
}

extension ObjectDirectory {
    /// The pod's spec with the priority and preemption policy of its PodGroup, if the group states them.
    func prioritized(_ pod: Pod) -> PodSpec {
        guard let name = pod.spec.schedulingGroupName?.nonEmpty,
            let group: KubernetesPodGroup = self.read(.kubernetesPodGroup, pod.metadata.planNamespace, name)
        else { return pod.spec }
        var spec = pod.spec
        if group.priority != nil || group.priorityClassName != nil {
            (spec.priority, spec.priorityClassName) = (group.priority, group.priorityClassName)
            if group.priorityClassName != nil { spec.preemptionPolicy = nil }
        }
        spec.preemptionPolicy = group.preemptionPolicy ?? spec.preemptionPolicy
        return spec
    }

    /// From Kubernetes 1.37, kube-scheduler refuses a PodGroup whose pods have another priority. 1.36 serves `v1alpha2`.
    func priorityConflict(of pod: Pod) -> Problem? {
        guard pod.spec.nodeName == nil, pod.spec.schedulerName != BerthConfiguration.bindingSchedulerName,
            let name = pod.spec.schedulingGroupName?.nonEmpty,
            let group = self.entry(.kubernetesPodGroup, pod.metadata.planNamespace, name)?.object,
            !group.apiVersion.hasSuffix("/v1alpha2")
        else { return nil }
        let (own, wanted) = (self.priorities.answer(for: pod.spec), self.priorities.answer(for: self.prioritized(pod)))
        guard own.problem == nil, wanted.problem == nil, own.priority != wanted.priority else { return nil }
        return .error(
            "spec.priorityClassName", found: "priority \(own.priority)",
            expected:
                "\(wanted.priority), as in PodGroup \(name): kube-scheduler refuses a group whose pods differ from it")
    }
}

extension PodTemplateSpec {
    /// Makes planned pods a gang, in place of the PodGroup that the controller will create from `spec.scheduling`.
    mutating func join(_ scheduling: GroupScheduling, named name: String) {
        guard scheduling.policy != .basic || !scheduling.topologyKeys.isEmpty else { return }
        var own: [String: String] = [BerthKeys.podGroup: name, BerthKeys.minMember: "1"]
        if case .gang(let count) = scheduling.policy { own[BerthKeys.minMember] = count.map(String.init) }
        own[BerthKeys.topologyRequired] = scheduling.topologyKeys.joined(separator: ",").nonEmpty
        self.metadata.annotations.merge(own) { written, _ in written }
    }
}
