import KubernetesAPI

extension WorkloadExpander {
    mutating func expandRayCluster(_ workload: WorkloadObject) {
        guard let cluster = workload.object.read(RayCluster.self, into: &self.findings) else { return }
        self.expand(cluster, of: workload)
    }

    /// Adds the pods of the Ray cluster that the object will create. Adds none if that cluster is in the input, and only
    /// the submitter if the object uses an existing one.
    mutating func expandRayClusterOwner(_ workload: WorkloadObject) {
        let clusters = self.workloads.children(of: workload.id).filter { $0.kind == "RayCluster" }
        guard clusters.isEmpty, let owner = workload.object.read(RayClusterOwner.self, into: &self.findings),
            !owner.isSuspended, !owner.isFinished
        else { return }
        self.addSubmitter(of: workload, owner.metadata)
        guard var served = owner.cluster else { return }
        if workload.kind == .rayService {
            served.headTemplate.metadata.labels[RayKeys.serve] = "true"
            for index in served.workerGroups.indices {
                served.workerGroups[index].template.metadata.labels[RayKeys.serve] = "true"
            }
        }
        StopCostReader.inherit(from: owner.metadata, into: &served.headTemplate)
        for index in served.workerGroups.indices {
            StopCostReader.inherit(from: owner.metadata, into: &served.workerGroups[index].template)
        }
        self.expand(served, of: workload)
    }

    /// Adds the pod that submits a new RayJob, if the job has a template for it. KubeRay's own is too small to matter.
    private mutating func addSubmitter(of workload: WorkloadObject, _ metadata: ObjectMeta) {
        guard workload.object.uid.isEmpty,
            workload.object.value["spec"]?["submissionMode"]?.string ?? "K8sJobMode" == "K8sJobMode",
            let template = workload.object.read(RaySubmitter.self, into: &self.findings)?.template
        else { return }
        let owner = OwnerReference(controllerOf: "ray.io/v1", kind: "RayJob", name: workload.name)
        self.add(template.pod(named: "\(workload.name)-submitter", ownedBy: owner, of: metadata))
    }

    private mutating func expand(_ cluster: RayCluster, of workload: WorkloadObject) {
        guard !cluster.isSuspended else { return }
        let podCount = cluster.workerGroups.reduce(1) { sum, group in
            sum.addingSaturated(group.replicas.multipliedSaturated(by: group.hostCount))
        }
        guard self.admits(podCount, of: workload, field: "spec.workerGroupSpecs") else { return }
        let id = WorkloadID(namespace: workload.namespace, kind: "RayCluster", name: cluster.metadata.name)
        let made = self.existing.pods(labelledFor: id).filter { !$0.isTerminal }
        let isHeadMissing = !made.contains { $0.metadata.labels[RayKeys.nodeType] == "head" }
        if isHeadMissing { self.add(cluster.head) }
        for group in cluster.workerGroups where !group.isSuspended {
            self.expand(group, of: cluster, made: made.filter { $0.metadata.labels[RayKeys.group] == group.name })
        }
    }

    private mutating func expand(_ group: RayCluster.WorkerGroup, of cluster: RayCluster, made: [Pod]) {
        guard group.hostCount > 1 else {
            var next = 0
            for _ in 0..<max(0, group.replicas - made.count) {
                let prefix = "\(cluster.metadata.name)-\(group.name)-worker"
                let name = self.freeName(prefix, in: cluster.metadata.planNamespace, next: &next)
                self.add(cluster.pod(named: name, group: group.name, type: "worker", from: group.template))
            }
            return
        }
        let hosts = Set(
            made.map { pod in
                [pod.metadata.labels[RayKeys.replicaIndex] ?? "", pod.metadata.labels[RayKeys.hostIndex] ?? ""]
            })
        for replica in 0..<group.replicas {
            for host in 0..<group.hostCount where !hosts.contains(["\(replica)", "\(host)"]) {
                let name = "\(cluster.metadata.name)-\(group.name)-worker-\(replica)-\(host)"
                var pod = cluster.pod(named: name, group: group.name, type: "worker", from: group.template)
                pod.setLabels([RayKeys.replicaIndex: "\(replica)", RayKeys.hostIndex: "\(host)"])
                self.add(pod)
            }
        }
    }
}

extension RayCluster {
    fileprivate var head: Pod {
        self.pod(
            named: "\(self.metadata.name)-head", group: RayKeys.headGroup, type: "head", from: self.headTemplate)
    }

    /// Labels that the KubeRay operator sets unless the pod template already has them.
    private static let defaultLabels = [
        "app.kubernetes.io/name": "kuberay", "app.kubernetes.io/created-by": "kuberay-operator",
    ]

    fileprivate func pod(named name: String, group: String, type: String, from template: PodTemplateSpec) -> Pod {
        let owner = OwnerReference(
            controllerOf: "ray.io/v1", kind: "RayCluster", name: self.metadata.name, uid: self.metadata.uid)
        var pod = template.pod(named: name, ownedBy: owner, of: self.metadata)
        pod.setLabels([
            RayKeys.cluster: self.metadata.name, RayKeys.nodeType: type, RayKeys.group: group,
            RayKeys.isRayNode: "yes",
        ])
        pod.metadata.labels.merge(Self.defaultLabels) { own, _ in own }
        return pod
    }
}

private struct RaySubmitter: ObjectReadable {
    let template: PodTemplateSpec?

    init?(reading fields: ObjectReader) {
        self.template = fields.object("spec")?.object("submitterPodTemplate", as: PodTemplateSpec.self)
    }
}
