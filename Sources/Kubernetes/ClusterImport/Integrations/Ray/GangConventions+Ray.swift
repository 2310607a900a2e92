import KubernetesAPI
import SchedulingModel

extension GangConventions {
    /// The head and each worker group are subgroups of the cluster. A replica with several hosts is a subgroup of its
    /// worker group.
    func rayClaim(_ pod: Pod) -> GangClaim? {
        let labels = pod.metadata.labels
        guard let cluster = labels[RayKeys.cluster]?.nonEmpty else { return nil }
        let isHead = labels[RayKeys.nodeType] == "head"
        let group = isHead ? RayKeys.headGroup : labels[RayKeys.group]?.nonEmpty ?? "worker"
        // Since 1.6 KubeRay numbers all replicas, but it numbers hosts only if a replica has several.
        let replica = labels[RayKeys.hostIndex] == nil ? nil : labels[RayKeys.replicaIndex]?.nonEmpty
        return GangClaim(identity: pod.identity(.ray, cluster), path: [group] + (replica.map { [$0] } ?? []))
    }

    /// A worker group needs `minReplicas` replicas to start, or all replicas if the RayCluster has the label
    /// `ray.io/gang-scheduling-enabled`.
    func ray(_ group: GangGroup) -> GangDeclaration {
        let cluster = self.catalog.rayCluster(group.key)
        guard let name = group.path.first, name != RayKeys.headGroup,
            let workers = cluster?.workerGroups.first(where: { $0.name == name })
        else { return GangDeclaration() }
        if group.path.count > 1 {
            return GangDeclaration(minMember: workers.hostCount, desiredMembers: workers.hostCount)
        }
        let isAllOrNothing = cluster?.metadata.labels["ray.io/gang-scheduling-enabled"] == "true"
        return GangDeclaration(
            minMember: isAllOrNothing ? workers.replicas : workers.minReplicas, desiredMembers: workers.replicas)
    }
}

extension GangCatalog {
    /// The RayCluster if it exists, else what its RayJob or RayService will create.
    fileprivate func rayCluster(_ key: PodGroupKey) -> RayCluster? {
        if let cluster: RayCluster = self.all(.rayCluster)[key] { return cluster }
        let owners: [RayClusterOwner] = [.rayJob, .rayService].compactMap { self.all($0)[key] }
        return owners.lazy.compactMap(\.cluster).first
    }
}
