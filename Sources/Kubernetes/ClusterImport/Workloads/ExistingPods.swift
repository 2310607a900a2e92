import KubernetesAPI
import SchedulingModel

/// The pods of the input, by name and by controller.
struct ExistingPods {
    private(set) var keys: Set<PodKey> = []
    private var byController: [WorkloadID: [Pod]] = [:]
    private var byLabel: [WorkloadID: [Pod]] = [:]
    private var replicaSetsByDeployment: [PodKey: Set<WorkloadID>] = [:]
    /// The workloads that have unfinished pods according to `WorkloadRule.podOwners`.
    private(set) var owners: Set<WorkloadID> = []

    init(_ pods: [Pod], of workloads: [WorkloadObject]) {
        let needsOwners = workloads.contains { $0.rule.podOwners != nil }
        for pod in pods {
            let namespace = pod.metadata.planNamespace
            self.keys.insert(PodKey(namespace: namespace, name: pod.metadata.name))
            if let controller = pod.metadata.controller {
                let id = WorkloadID(namespace: namespace, kind: controller.kind, name: controller.name)
                self.byController[id, default: []].append(pod)
                self.noteReplicaSet(id, hash: pod.metadata.labels["pod-template-hash"])
            }
            if needsOwners, !pod.isTerminal {
                self.owners.formUnion(WorkloadRule.owners(ofPodWith: pod.metadata.labels, in: namespace))
            }
            for (kind, label) in WorkloadRule.podLabels {
                guard let name = pod.metadata.labels[label] else { continue }
                self.byLabel[WorkloadID(namespace: namespace, kind: kind.name, name: name), default: []].append(pod)
            }
        }
    }

    func pods(madeBy controller: WorkloadID) -> [Pod] { self.byController[controller] ?? [] }

    /// The pods whose label names the workload (`WorkloadRule.podLabel`).
    func pods(labelledFor workload: WorkloadID) -> [Pod] { self.byLabel[workload] ?? [] }

    /// The ReplicaSets that have pods and, according to these pods' template hash, belong to the Deployment.
    func replicaSets(ofDeployment name: String, in namespace: String) -> Set<WorkloadID> {
        self.replicaSetsByDeployment[PodKey(namespace: namespace, name: name)] ?? []
    }

    private mutating func noteReplicaSet(_ id: WorkloadID, hash: String?) {
        guard let name = id.deployment(hash: hash)?.name else { return }
        let deployment = PodKey(namespace: id.namespace, name: name)
        self.replicaSetsByDeployment[deployment, default: []].insert(id)
    }
}
