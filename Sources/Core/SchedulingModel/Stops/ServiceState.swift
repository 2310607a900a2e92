/// How many replicas of a service with devices are ready. A group of a LeaderWorkerSet is one replica.
package struct ServiceState: Hashable, Sendable {
    /// The replicas that exist and are not terminating. During a rollout, these are of several revisions.
    package private(set) var wantedCount: Int = 0
    package private(set) var readyCount: Int = 0
    /// The replicas of which a pod has no node.
    package private(set) var waitingCount: Int = 0
    /// When the oldest pod without a node was created, in seconds since 1970. Nil if there is none, or if that is unknown.
    package private(set) var waitingSinceSeconds: Int64?

    /// - Complexity: Linear in the pods.
    package static func all(in snapshot: ClusterSnapshot) -> [ServiceKey: ServiceState] {
        let hierarchy: GroupHierarchy = GroupHierarchy(snapshot.groups)
        var replicas: [ServiceKey: [String: [PodState]]] = [:]
        for pod in snapshot.pods where !pod.isTerminating && pod.standIn == nil {
            guard let service = pod.replica?.service else { continue }
            let group: String? =
                service.name.hasPrefix("LeaderWorkerSet/")
                ? pod.labels["leaderworkerset.sigs.k8s.io/group-index"] ?? hierarchy.gang(of: pod)?.name : nil
            replicas[service, default: [:]][group ?? pod.key.name, default: []].append(pod)
        }
        return replicas.compactMapValues {
            $0.values.joined().contains(where: \.usesDevices) ? ServiceState($0.values) : nil
        }
    }

    private init(_ replicas: some Collection<[PodState]>) {
        self.wantedCount = replicas.count
        self.readyCount = replicas.count { $0.allSatisfy { $0.node != nil && $0.replica?.isReady == true } }
        self.waitingCount = replicas.count { $0.contains { $0.node == nil } }
        self.waitingSinceSeconds = replicas.joined().filter { $0.node == nil && $0.creationSeconds > 0 }
            .map(\.creationSeconds).min()
    }
}

extension ServiceKey {
    /// For example `Deployment ml/chat`.
    package var title: String {
        let parts: [Substring] = self.name.split(separator: "/", maxSplits: 1)
        return (parts.dropLast() + ["\(self.namespace)/\(parts.last ?? "")"]).joined(separator: " ")
    }
}
