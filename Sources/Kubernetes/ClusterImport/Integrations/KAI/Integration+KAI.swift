import KubernetesAPI
import SchedulingModel

extension Integration {
    /// The KAI Scheduler's PodGroups and Topology.
    static let kai = Integration(
        kinds: [.kaiPodGroup, .kaiTopology],
        gangs: [
            GangRule(
                .kai, markers: [.annotation(KAIKeys.podGroup)], reportsOn: [.kaiPodGroup],
                claim: { conventions, pod in
                    pod.metadata.annotations[KAIKeys.podGroup]?.nonEmpty.map { conventions.kaiClaim($0, pod) }
                },
                declaration: { $0.kai($1) })
        ],
        topology: TopologyRule(
            readsWorkloads: true,
            read: { wish, annotations, _ in
                wish.add(
                    required: annotations[KAIKeys.topologyRequired], preferred: annotations[KAIKeys.topologyPreferred],
                    naming: .labelOrLevel)
                if !wish.levels.isEmpty { wish.topologyName = annotations[KAIKeys.topology]?.nonEmpty }
            },
            problem: { $0.problem(ofTopology: $1.topologyName) }),
        topologyLabels: { $0.all(.kaiTopology).map(\TopologyObject.nodeLabels) })
}

extension ObjectKind {
    static let kaiPodGroup = ObjectKind("PodGroup.scheduling.run.ai", plural: "podgroups", readAs: KAIPodGroup.self)
    static let kaiTopology = ObjectKind(
        "Topology.kai.scheduler", plural: "topologies", isClusterWide: true, about: .topology,
        readAs: TopologyObject.self)
}

enum KAIKeys {
    static let podGroup = "pod-group-name"
    static let subgroup = "kai.scheduler/subgroup-name"
    static let topology = "kai.scheduler/topology"
    static let topologyRequired = "kai.scheduler/topology-required-placement"
    static let topologyPreferred = "kai.scheduler/topology-preferred-placement"
}

extension KAIKeys {
    /// Whether the pod is KAI's, and its PodGroup, or else its own label, says `non-preemptible`.
    static func forbidPreemption(of pod: Pod, _ objects: ObjectDirectory) -> Bool {
        guard pod.spec.schedulerName.map(self.isOwnScheduler) == true else { return false }
        let declared = self.groupSpec("preemptibility", of: pod, objects)
        return (declared ?? pod.metadata.labels["kai.scheduler/preemptibility"]) == "non-preemptible"
    }

    static func queue(of pod: Pod, _ objects: ObjectDirectory) -> String? {
        let labels = pod.metadata.labels
        return self.groupSpec("queue", of: pod, objects) ?? labels["kai.scheduler/queue"] ?? labels["runai/queue"]
    }

    /// Whether the scheduler is KAI or its commercial edition, whose binder gives a card to a pod without a request.
    static func isOwnScheduler(_ name: String) -> Bool { name.contains("kai") || name.contains("runai") }

    private static func groupSpec(_ field: String, of pod: Pod, _ objects: ObjectDirectory) -> String? {
        guard let name = pod.metadata.annotations[self.podGroup] else { return nil }
        return objects.entry(.kaiPodGroup, pod.metadata.planNamespace, name)?.object.value["spec"]?[field]?.string?
            .nonEmpty
    }
}
