import ClusterImport
import KubernetesAPI
import SchedulingModel

/// Moves Berth's protection from the nodes of jobs to their pods, so that Karpenter removes each node after its work.
struct PodProtection {
    /// The nodes that need no protection once their `pods` have it.
    private(set) var nodes: Set<String> = []
    /// The pods that lack the annotation.
    private(set) var pods: [ManifestObject] = []

    /// - Parameter busy: The nodes with GPU pods that Berth protects.
    init(for busy: Set<String>, pods: [ManifestObject], nodeClaims: [ManifestObject]) {
        let work: [String?: [ManifestObject]] = Dictionary(grouping: pods.filter(\.needsProtection), by: \.nodeOfWork)
        for node in busy.intersection(nodeClaims.compactMap(\.nodeThatWaitsForPods)).sorted() {
            let open: [ManifestObject] = work[node, default: []].filter { $0.disruptionMark != "true" }
            // Another value is a user's, and may not keep the pod. Karpenter would not replace a protected replica
            // before its node expires or is reclaimed.
            guard open.allSatisfy({ $0.disruptionMark == nil && !$0.isReplica }) else { continue }
            self.nodes.insert(node)
            self.pods += open
        }
    }

    /// The pods that the controller has protected for the time of a notice. Without Berth they get none, and the mark would
    /// also deny them a clean exit from a reclaimed node. It stays only in place of the protection of a node that is not spot.
    ///
    /// Such pods are on the bought nodes that are still protected. Marks on other nodes are a gang's, or an earlier cleanup's.
    func podsAwaitingNotices(among pods: [ManifestObject], nodes: [ManifestObject]) -> [ManifestObject] {
        let names: Set<String?> = Set(
            nodes.filter { node in
                let members = node.value["metadata"]?["labels"].map { Array($0.members) } ?? []
                let labels: [String: String] = Dictionary(members.map { ($0.0, $0.1.string ?? "") }) { $1 }
                return labels[NodePool.label] != nil && node.disruptionMark != nil
                    && (NodeState.isSpot(labels) || !self.nodes.contains(node.key.name))
            }.map(\.key.name))
        return pods.filter {
            $0.isProtectedByUs && !$0.hasEnded && names.contains($0.nodeOfWork ?? $0.ownPin?.rawValue)
        }
    }
}

extension ManifestObject {
    /// The node of a NodeClaim that Karpenter removes when it is empty, and never under a protected pod. With a grace period, drift
    /// would end such a pod.
    fileprivate var nodeThatWaitsForPods: String? {
        guard self.value["metadata"]?["labels"]?["karpenter.sh/nodepool"] != nil,
            self.value["spec"]?["terminationGracePeriod"] == nil
        else { return nil }
        return self.value["status"]?["nodeName"]?.string
    }

    /// A pod without GPUs may be the launcher of a job. Only a ReplicaSet's pod is sure to lose nothing.
    fileprivate var needsProtection: Bool { !self.isOwned(by: "ReplicaSet") || self.nodeOfGPUWork != nil }

    fileprivate var isReplica: Bool { self.isOwned(by: "ReplicaSet") || self.isOwned(by: "StatefulSet") }

    fileprivate var disruptionMark: String? {
        self.value["metadata"]?["annotations"]?[DisruptionMarks.doNotDisrupt]?.string
    }
}
