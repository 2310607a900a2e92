import KubernetesAPI
import SchedulingModel

extension WorkloadExpander {
    mutating func expandReplicaSet(_ workload: WorkloadObject) {
        guard let set = workload.object.read(ReplicaWorkload.self, into: &self.findings) else { return }
        self.fill(set, of: workload) { $0.existing.pods(madeBy: workload.id) }
    }

    /// Adds the Deployment's missing pods. Pods of all its ReplicaSets count as existing, because old pods run during a
    /// rollout until new pods are ready.
    mutating func expandDeployment(_ workload: WorkloadObject) {
        guard let deployment = workload.object.read(ReplicaWorkload.self, into: &self.findings),
            !workload.object.isPausedBeforeItsStart
        else { return }
        guard !workload.object.forbidsEveryRolloutStep else {
            return self.report(
                .error, workload, field: "spec.strategy.rollingUpdate", found: "0 for maxSurge and maxUnavailable",
                expected: "more than 0 for one of them; no pods are planned for it")
        }
        self.fill(deployment, of: workload) { expander in
            let known = expander.workloads.children(of: workload.id).filter { $0.kind == "ReplicaSet" }
            let named = expander.existing.replicaSets(ofDeployment: workload.name, in: workload.namespace)
            return Set(known).union(named).flatMap { expander.existing.pods(madeBy: $0) }
        }
    }

    private mutating func fill(_ set: ReplicaWorkload, of workload: WorkloadObject, existing: (Self) -> [Pod]) {
        let isOfFormerKind = workload.object.kind == "ReplicationController"
        let owner = OwnerReference(
            controllerOf: isOfFormerKind ? "v1" : "apps/v1",
            kind: isOfFormerKind ? "ReplicationController" : "ReplicaSet", name: workload.name, uid: set.metadata.uid)
        guard self.wants(podsLike: set.template.pod(named: workload.name, ownedBy: owner, of: set.metadata)) else {
            return
        }
        let (made, replicas) = (existing(self), self.replicas(set.replicas, of: workload))
        // A pod that is being deleted is replaced at once.
        let missing = max(0, replicas - made.count { !$0.isTerminal && !$0.metadata.isTerminating })
        guard self.admits(missing, of: workload, field: "spec.replicas") else { return }
        // `matchLabelKeys` uses this label to select pods of the same version.
        let newest = made.max {
            ($0.metadata.creationSeconds ?? 0, $0.metadata.name) < ($1.metadata.creationSeconds ?? 0, $1.metadata.name)
        }
        let hash = newest?.metadata.labels[AppsKeys.templateHash] ?? "\(workload.name.prefix(40))-new"
        var template: PodTemplateSpec = set.template
        if workload.kind == .deployment { template.inheritTopology(from: set.metadata) }
        if let group = newest?.spec.schedulingGroupName {
            template.spec.schedulingGroupName = group
        } else if let scheduling = set.scheduling {
            template.join(scheduling, named: workload.name)
        }
        var next = 0
        for _ in 0..<missing {
            let name = self.freeName(workload.name, in: workload.namespace, next: &next)
            var pod = template.pod(named: name, ownedBy: owner, of: set.metadata)
            if workload.kind == .deployment { pod.setLabels([AppsKeys.templateHash: hash]) }
            self.add(pod)
        }
    }

    /// The number of replicas, raised to the HorizontalPodAutoscaler's `minReplicas`. The autoscaler ignores workloads
    /// with 0 replicas.
    private func replicas(_ count: Int, of workload: WorkloadObject) -> Int {
        guard count > 0, let minimum = self.minimums[workload.id] else { return count }
        return max(count, minimum)
    }

    mutating func expandStatefulSet(_ workload: WorkloadObject) {
        guard let set = workload.object.read(StatefulSet.self, into: &self.findings),
            case let replicas = self.replicas(set.replicas, of: workload),
            self.admits(replicas, of: workload, field: "spec.replicas")
        else { return }
        let group = self.kueueGroup(of: set, workload)
        guard group != nil || self.wants(podsLike: set.pod(ordinal: set.startOrdinal, among: self.objects)) else {
            return
        }
        for ordinal in set.startOrdinal..<set.startOrdinal.addingSaturated(replicas) {
            guard !self.existing.contains(PodKey(namespace: workload.namespace, name: "\(workload.name)-\(ordinal)"))
            else { continue }
            var pod = set.pod(ordinal: ordinal, among: self.objects)
            if let group {
                pod.setLabels([KueueKeys.podGroup: group])
                pod.setAnnotations([KueueKeys.totalCount: "\(replicas)"])
            }
            self.add(pod)
        }
    }

    /// The Kueue pod group of the StatefulSet's pods; nil unless the StatefulSet is in a Kueue queue and its template
    /// requests a topology. Kueue treats all replicas as one pod set, so they share one topology domain.
    private func kueueGroup(of set: StatefulSet, _ workload: WorkloadObject) -> String? {
        guard set.metadata.labels[KueueKeys.queue]?.nonEmpty != nil,
            TopologyWish(set.template.metadata.annotations).isForEachPodSet
        else { return nil }
        let made = self.existing.pods(madeBy: workload.id)
        return made.lazy.compactMap { $0.metadata.kueuePodGroup }.min() ?? workload.name
    }
}

extension ManifestObject {
    /// Whether the Deployment is new and paused. It then has no ReplicaSet and gets no pods.
    var isPausedBeforeItsStart: Bool {
        ObjectKind.of(self) == .deployment && self.uid.isEmpty && self.value["spec"]?["paused"]?.boolean == true
    }
}

extension StatefulSet {
    /// The pod uses the volume claims that exist, and creates the others.
    fileprivate func pod(ordinal: Int, among objects: ObjectDirectory) -> Pod {
        let name = "\(self.metadata.name)-\(ordinal)"
        let owner = OwnerReference(
            controllerOf: "apps/v1", kind: "StatefulSet", name: self.metadata.name, uid: self.metadata.uid)
        var pod = self.template.pod(named: name, ownedBy: owner, of: self.metadata)
        pod.setLabels([AppsKeys.podIndex: "\(ordinal)", "statefulset.kubernetes.io/pod-name": name])
        for template in self.claimTemplates {
            let volume = template.metadata.name
            let claim = PodKey(namespace: self.metadata.planNamespace, name: "\(volume)-\(name)")
            pod.spec.volumes.append(
                Volume(
                    name: volume, source: .persistentVolumeClaim(name: claim.name),
                    claimTemplate: objects.entry(.volumeClaim, claim.namespace, claim.name) == nil ? template : nil))
        }
        return pod
    }
}

extension ManifestObject {
    /// Whether a Deployment's `maxSurge` and `maxUnavailable` are both 0, which the API server refuses.
    var forbidsEveryRolloutStep: Bool {
        let limits = self.value[path: ["spec", "strategy", "rollingUpdate"]]
        return ["maxSurge", "maxUnavailable"].allSatisfy { limits?[$0]?.countValue == 0 || limits?[$0]?.string == "0%" }
    }
}
