import KubernetesAPI

extension WorkloadExpander {
    /// Completes the groups whose leader exists, and adds the missing groups.
    ///
    /// All workers are added at once, whatever the start-up policy says, because the plan has to include the whole group.
    mutating func expandLeaderWorkerSet(_ workload: WorkloadObject) {
        guard let set = workload.object.read(LeaderWorkerSet.self, into: &self.findings),
            self.admits(set.replicas.multipliedSaturated(by: set.size), of: workload, field: "spec.replicas")
        else { return }
        let id = WorkloadID(namespace: workload.namespace, kind: "LeaderWorkerSet", name: set.metadata.name)
        let members: [String?: [Pod]] = Dictionary(
            grouping: self.existing.pods(labelledFor: id), by: \.leaderWorkerGroupIndex)
        var groups: [LeaderWorkerGroup] = members.compactMap { index, pods in
            let leader: Pod? = pods.first { $0.isGroupLeader && !$0.isTerminal && !$0.metadata.isTerminating }
            return index.flatMap { index in leader.map { LeaderWorkerGroup(of: set, index: index, leader: $0) } }
        }.sorted { $0.index < $1.index }
        let led: Set<String> = Set(groups.map(\.index))
        for index in (0..<set.replicas).dropFirst(set.hasHashedGroups ? groups.count : 0).map(String.init)
        where !led.contains(index) {
            let key: String? = members[index]?.first(where: \.isGroupLeader)?.metadata.labels[
                LeaderWorkerSetKeys.groupKey]
            groups.append(LeaderWorkerGroup(of: set, index: index, key: key))
        }
        guard self.admits(groups.reduce(0) { $0.addingSaturated($1.size) }, of: workload, field: "spec.replicas")
        else { return }
        for group in groups {
            let present = Set(
                members[group.index, default: []].map { $0.index(inLabel: LeaderWorkerSetKeys.workerIndex) })
            for worker in 0..<group.size where !present.contains(worker) { self.add(group.pod(worker)) }
        }
    }
}

/// One replica of a LeaderWorkerSet.
private struct LeaderWorkerGroup {
    private let set: LeaderWorkerSet
    let index: String
    private(set) var size: Int
    private var subgroupSize: Int?
    private var leaderName: String
    /// The name of the workers' StatefulSet.
    private var name: String
    /// The anti-affinity of an exclusive leader repels every pod with another key.
    private let key: String
    /// The annotations that request exclusive domains.
    private var placement: [String: String] = [:]

    /// A group as the set describes it now.
    init(of set: LeaderWorkerSet, index: String, key: String?) {
        (self.set, self.index, self.size, self.subgroupSize) = (set, index, set.size, set.subgroupSize)
        self.name = "\(set.metadata.name)-\(index)"
        (self.leaderName, self.key) = (self.name, key ?? self.name)
        for (annotation, label) in zip(
            Self.placementKeys, [set.exclusiveTopology.group, set.exclusiveTopology.subgroup])
        {
            self.placement[annotation] = label ?? set.metadata.annotations[annotation]
        }
    }

    /// A group that has begun. It keeps the size and the placement of its leader when the set changes.
    init(of set: LeaderWorkerSet, index: String, leader: Pod) {
        self.init(of: set, index: index, key: leader.metadata.labels[LeaderWorkerSetKeys.groupKey])
        self.leaderName = leader.metadata.name
        if set.hasHashedGroups { self.name = "\(set.metadata.name)-\(index.prefix(8))" }
        let annotations: [String: String] = leader.metadata.annotations
        guard let size = annotations[LeaderWorkerSetKeys.size].flatMap(Int.init(index:)) else { return }
        self.size = size
        let subgroupSize: Int? = annotations[LeaderWorkerSetKeys.subgroupSize].flatMap(Int.init(index:))
        if let subgroupSize, subgroupSize > 0 { self.subgroupSize = subgroupSize }
        self.placement = annotations.filter { Self.placementKeys.contains($0.key) }
    }

    private static let placementKeys: [String] = [
        LeaderWorkerSetKeys.exclusiveTopology, LeaderWorkerSetKeys.subgroupExclusiveTopology,
    ]

    /// Worker 0 is the leader.
    func pod(_ worker: Int) -> Pod {
        let (isLeader, setName) = (worker == 0, self.set.metadata.name)
        let name = isLeader ? self.leaderName : "\(self.name)-\(worker)"
        let template = isLeader ? self.set.leaderTemplate ?? self.set.workerTemplate : self.set.workerTemplate
        let owner = OwnerReference(controllerOf: "apps/v1", kind: "StatefulSet", name: isLeader ? setName : self.name)
        var pod = template.pod(named: name, ownedBy: owner, of: self.set.metadata)
        pod.setLabels([
            LeaderWorkerSetKeys.name: setName, LeaderWorkerSetKeys.groupIndex: self.index,
            LeaderWorkerSetKeys.workerIndex: "\(worker)", LeaderWorkerSetKeys.groupKey: self.key,
            AppsKeys.podIndex: isLeader ? self.index : "\(worker)", "statefulset.kubernetes.io/pod-name": name,
        ])
        pod.setAnnotations([LeaderWorkerSetKeys.size: "\(self.size)"])
        pod.setAnnotations(self.placement)
        if !isLeader { pod.setAnnotations([LeaderWorkerSetKeys.leaderName: self.leaderName]) }
        if self.set.restartLimit == 0 { pod.setAnnotations([LeaderWorkerSetKeys.noRestarts: ""]) }
        if let subgroupSize { pod.setAnnotations([LeaderWorkerSetKeys.subgroupSize: "\(subgroupSize)"]) }
        if let index = self.subgroupIndex(ofWorker: worker) {
            pod.setLabels([LeaderWorkerSetKeys.subgroupIndex: "\(index)"])
        }
        pod.setEnvironment([
            "LWS_LEADER_ADDRESS": "\(self.name).\(setName).\(self.set.metadata.planNamespace)",
            "LWS_GROUP_SIZE": "\(self.size)", "LWS_WORKER_INDEX": "\(worker)",
        ])
        return pod
    }

    /// If dividing the group leaves one pod over, the leader joins the first subgroup as an extra pod. With the policy
    /// `LeaderExcluded`, the leader is in no subgroup.
    private func subgroupIndex(ofWorker worker: Int) -> Int? {
        guard let subgroupSize else { return nil }
        if self.set.excludesLeader { return worker == 0 ? nil : (worker - 1) / subgroupSize }
        let leaderIsExtra = subgroupSize > 1 && self.size % subgroupSize == 1
        return leaderIsExtra ? max(0, worker - 1) / subgroupSize : worker / subgroupSize
    }
}
