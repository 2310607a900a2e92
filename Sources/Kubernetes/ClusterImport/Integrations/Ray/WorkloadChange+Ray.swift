import KubernetesAPI
import SchedulingModel

extension WorkloadChange {
    /// A RayCluster scales its worker groups. Nil for a new template or a removed group, and if Ray's autoscaler decides
    /// on the replicas.
    var ofRayCluster: ChangeEffect? {
        var findings: [Finding] = []
        guard self.spec?["enableInTreeAutoscaling"]?.boolean != true,
            let cluster = self.workload.read(RayCluster.self, into: &findings),
            self.podsMatch(cluster.podNeeds)
        else { return nil }
        if self.before != nil, !self.keepsRayTemplates(self.spec, self.before?.value["spec"]) { return nil }
        let groups = Set(cluster.workerGroups.map(\.name) + [RayKeys.headGroup])
        guard self.pods.allSatisfy({ $0.label(RayKeys.group).map(groups.contains) ?? true }) else { return nil }
        let removed = cluster.workerGroups.flatMap { group in
            Self.surplus(
                self.pods.filter { $0.label(RayKeys.group) == group.name },
                over: group.isSuspended ? 0 : group.replicas.multipliedSaturated(by: group.hostCount))
        }
        return ChangeEffect(removed: removed)
    }

    /// After a change to a template, KubeRay starts a second cluster, and stops the first when the second is ready. Nil
    /// for other changes and upgrade strategies.
    var ofRayService: ChangeEffect? {
        var findings: [Finding] = []
        let present = self.before?.value["spec"]?["rayClusterConfig"] ?? self.children.first?.value["spec"]
        guard let cluster = self.workload.read(RayClusterOwner.self, into: &findings)?.cluster else { return nil }
        let isChanged =
            present.map { !self.keepsRayTemplates(self.spec?["rayClusterConfig"], $0) }
            ?? !self.podsMatch(cluster.podNeeds)
        guard isChanged else {
            // Only the pods say which cluster is the service's.
            guard present == nil, let name = self.pods.first?.label(RayKeys.cluster), self.createsItsPods else {
                return nil
            }
            return ChangeEffect(
                workload: self.workload.edited {
                    $0[path: ["status", "activeServiceStatus", "rayClusterName"]] = .string(name)
                })
        }
        guard self.spec?["upgradeStrategy"]?["type"]?.string ?? "NewCluster" == "NewCluster" else { return nil }
        return ChangeEffect(
            removed: self.children, replaced: self.pods, rollout: Rollout(ofRayService: self.workload),
            workload: self.workload.edited { $0["status"] = nil }, podOwnerKind: "RayCluster")
    }

    /// Whether the groups that both specs have are equal apart from their numbers of replicas.
    private func keepsRayTemplates(_ wanted: JSONValue?, _ found: JSONValue?) -> Bool {
        let groups = found?["workerGroupSpecs"]?.elements.map(\.self) ?? []
        let pairs = (wanted?["workerGroupSpecs"]?.elements.map(\.self) ?? []).compactMap { group in
            groups.first { $0["groupName"]?.string == group["groupName"]?.string }.map { (group, $0) }
        }
        return !self.removesFromTemplate
            && ["headGroupSpec", "rayVersion"].allSatisfy { TemplateComparison.isSame(wanted?[$0], as: found?[$0]) }
            && pairs.allSatisfy { group, other in
                ["template", "rayStartParams", "numOfHosts"].allSatisfy { key in
                    TemplateComparison.isSame(group[key], as: other[key])
                }
            }
    }
}

extension RayCluster {
    fileprivate var podNeeds: Set<PodNeeds> {
        Set(([self.headTemplate] + self.workerGroups.map(\.template)).map { PodNeeds($0.spec) })
    }
}

extension Rollout {
    fileprivate init(ofRayService service: ManifestObject) {
        self.init(workload: service.planTitle, replicas: 1, maxSurge: 1, maxUnavailable: 0, strategyField: nil)
        self.replacesGangs = true
    }
}

extension ObjectDirectory {
    /// The upgrade of a RayService, if the pod is in the cluster that is to replace the active one.
    func rayServiceRollout(of pod: Pod) -> Rollout? {
        let namespace = pod.metadata.planNamespace
        guard let cluster = pod.metadata.labels[RayKeys.cluster],
            let owner = self.entry(.rayCluster, namespace, cluster)?.object.controller, owner.kind == "RayService",
            let service = self.entry(.rayService, namespace, owner.name)?.object,
            let active = service.value["status"]?["activeServiceStatus"]?["rayClusterName"]?.string, active != cluster
        else { return nil }
        var rollout = Rollout(ofRayService: service)
        rollout.oldPods = LabelSelector([LabelRequirement(key: RayKeys.cluster, .isIn([active]))])
        rollout.newPods = LabelSelector([LabelRequirement(key: RayKeys.cluster, .isIn([cluster]))])
        return rollout
    }
}
