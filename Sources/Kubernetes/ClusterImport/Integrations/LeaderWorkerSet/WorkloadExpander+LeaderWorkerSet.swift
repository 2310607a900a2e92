import KubernetesAPI

extension WorkloadExpander {
    /// Adds all workers at once, whatever the start-up policy says, because the plan has to include the whole group.
    mutating func expandLeaderWorkerSet(_ workload: WorkloadObject) {
        guard let set = workload.object.read(LeaderWorkerSet.self, into: &self.findings),
            self.admits(set.replicas.multipliedSaturated(by: set.size), of: workload, field: "spec.replicas")
        else { return }
        let id = WorkloadID(namespace: workload.namespace, kind: "LeaderWorkerSet", name: set.metadata.name)
        let labelsByName = Dictionary(
            self.existing.pods(labelledFor: id).map { ($0.metadata.name, $0.metadata.labels) }
        ) { first, _ in first }
        for group in 0..<set.replicas {
            // The anti-affinity of an exclusive leader repels every pod with another key.
            let key = labelsByName["\(set.metadata.name)-\(group)"]?[LeaderWorkerSetKeys.groupKey]
            for worker in 0..<set.size { self.add(set.pod(group: group, worker: worker, groupKey: key)) }
        }
    }
}

extension LeaderWorkerSet {
    fileprivate func pod(group: Int, worker: Int, groupKey: String?) -> Pod {
        let leaderName = "\(self.metadata.name)-\(group)"
        let isLeader = worker == 0
        let name = isLeader ? leaderName : "\(leaderName)-\(worker)"
        let template = isLeader ? self.leaderTemplate ?? self.workerTemplate : self.workerTemplate
        let owner = OwnerReference(
            controllerOf: "apps/v1", kind: "StatefulSet", name: isLeader ? self.metadata.name : leaderName)
        var pod = template.pod(named: name, ownedBy: owner, of: self.metadata)
        pod.setLabels([
            LeaderWorkerSetKeys.name: self.metadata.name, LeaderWorkerSetKeys.groupIndex: "\(group)",
            LeaderWorkerSetKeys.workerIndex: "\(worker)", LeaderWorkerSetKeys.groupKey: groupKey ?? leaderName,
            AppsKeys.podIndex: "\(isLeader ? group : worker)",
            "statefulset.kubernetes.io/pod-name": name,
        ])
        pod.setAnnotations([LeaderWorkerSetKeys.size: "\(self.size)"])
        if !isLeader { pod.setAnnotations([LeaderWorkerSetKeys.leaderName: leaderName]) }
        if let subgroupSize { pod.setAnnotations([LeaderWorkerSetKeys.subgroupSize: "\(subgroupSize)"]) }
        if let index = self.subgroupIndex(ofWorker: worker) {
            pod.setLabels([LeaderWorkerSetKeys.subgroupIndex: "\(index)"])
        }
        for key in [LeaderWorkerSetKeys.exclusiveTopology, LeaderWorkerSetKeys.subgroupExclusiveTopology] {
            if let value = self.metadata.annotations[key] { pod.setAnnotations([key: value]) }
        }
        pod.setEnvironment([
            "LWS_LEADER_ADDRESS": "\(leaderName).\(self.metadata.name).\(self.metadata.planNamespace)",
            "LWS_GROUP_SIZE": "\(self.size)", "LWS_WORKER_INDEX": "\(worker)",
        ])
        return pod
    }

    /// The pod's subgroup; worker 0 is the leader. If dividing the group leaves one pod over, the leader joins the
    /// first subgroup as an extra pod. With the policy `LeaderExcluded`, the leader is in no subgroup.
    private func subgroupIndex(ofWorker worker: Int) -> Int? {
        guard let subgroupSize else { return nil }
        if self.excludesLeader { return worker == 0 ? nil : (worker - 1) / subgroupSize }
        let leaderIsExtra = subgroupSize > 1 && self.size % subgroupSize == 1
        return leaderIsExtra ? max(0, worker - 1) / subgroupSize : worker / subgroupSize
    }
}
