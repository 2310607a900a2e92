import KubernetesAPI
import SchedulingModel

/// The pods of one namespace, by name and by the workloads that they belong to. Each look-up is recorded as a dependency.
struct ExistingPods {
    /// A set of pods that a workload can ask for.
    private enum Relation: Hashable {
        case controller(WorkloadID)
        case label(WorkloadID)
        /// Unfinished pods, according to `WorkloadRule.podOwners`.
        case owner(WorkloadID)
        /// The pods of a Deployment's ReplicaSets, according to their template hash.
        case deployment(WorkloadID)
    }

    private let objects: ObjectDirectory
    private let pod: (_ name: String) -> Pod?
    private var names: [Relation: Set<String>] = [:]
    /// Few kinds need `Relation.owner`, and it is slow to find.
    let knowsOwners: Bool

    /// - Parameter pod: Finds the present version of a pod.
    init(_ pods: some Sequence<Pod>, knowsOwners: Bool, _ objects: ObjectDirectory, pod: @escaping (String) -> Pod?) {
        self.objects = objects
        self.pod = pod
        self.knowsOwners = knowsOwners
        for pod in pods {
            for relation in self.relations(of: pod) { self.names[relation, default: []].insert(pod.metadata.name) }
        }
    }

    /// - Returns: The dependencies that have changed.
    mutating func replace(_ old: Pod?, by new: Pod?, at key: PodKey) -> [Dependency] {
        let (before, after) = (old.map(self.relations) ?? [], new.map(self.relations) ?? [])
        for relation in before where !after.contains(relation) {
            self.names[relation]?.remove(key.name)
            if self.names[relation]?.isEmpty == true { self.names[relation] = nil }
        }
        for relation in after { self.names[relation, default: []].insert(key.name) }
        return Set(before + after).map(Dependency.init) + (new == nil ? [Dependency(key)] : [])
    }

    private func relations(of pod: Pod) -> [Relation] {
        let (namespace, labels) = (pod.metadata.planNamespace, pod.metadata.labels)
        var relations: [Relation] = []
        if let controller = pod.metadata.controller {
            let id = WorkloadID(namespace: namespace, kind: controller.kind, name: controller.name)
            relations.append(.controller(id))
            if let deployment = id.deployment(hash: labels[AppsKeys.templateHash]) {
                relations.append(.deployment(deployment))
            }
        }
        if self.knowsOwners, !pod.isTerminal {
            relations += WorkloadRule.owners(ofPodWith: labels, in: namespace).map(Relation.owner)
        }
        for (kind, label) in WorkloadRule.podLabels {
            guard let name = labels[label] else { continue }
            relations.append(.label(WorkloadID(namespace: namespace, kind: kind.name, name: name)))
        }
        return relations
    }

    // MARK: Look-ups

    private func names(_ relation: Relation) -> Set<String> {
        self.objects.note(Dependency(relation))
        return self.names[relation] ?? []
    }

    /// Only a name that is in use is a dependency. `WorkloadExpansion` knows who has taken a free one.
    func contains(_ key: PodKey) -> Bool {
        guard self.pod(key.name) != nil else { return false }
        self.objects.note(Dependency(key))
        return true
    }

    func pods(madeBy controller: WorkloadID) -> [Pod] { self.names(.controller(controller)).compactMap(self.pod) }

    /// The pods whose label names the workload (`WorkloadRule.podLabel`).
    func pods(labelledFor workload: WorkloadID) -> [Pod] { self.names(.label(workload)).compactMap(self.pod) }

    /// Whether the workload has unfinished pods according to `WorkloadRule.podOwners`.
    func hasPods(ownedBy workload: WorkloadID) -> Bool { !self.names(.owner(workload)).isEmpty }

    /// The ReplicaSets that have pods and, according to these pods' template hash, belong to the Deployment.
    func replicaSets(ofDeployment name: String, in namespace: String) -> Set<WorkloadID> {
        let pods = self.names(.deployment(WorkloadID(namespace: namespace, kind: "Deployment", name: name)))
        return Set(
            pods.compactMap { self.pod($0)?.metadata.controller }.map {
                WorkloadID(namespace: namespace, kind: $0.kind, name: $0.name)
            })
    }
}
