import ClusterImport
import ControlLoop
import KubernetesAPI
import KubernetesClient
import SchedulingModel

/// Confirms the proofs of deletions with direct reads from the API server, which do not depend on a watch.
struct DeletionCheck: Sendable {
    let client: KubernetesClient

    /// What contradicts one of the proofs; nil if all hold.
    ///
    /// - Complexity: One list of pods for each node. One list of all nodes if a machine has none, because nodes cannot
    ///   be selected by their provider ID.
    func objection(to deletions: [MachineDeletion]) async throws(KubernetesError) -> String? {
        let unregistered = Set(deletions.filter { $0.node == nil }.map(\.machine))
        if !unregistered.isEmpty {
            for node in try await self.client.list(.nodes).objects {
                let machine = node.value["spec"]?["providerID"]?.string.flatMap(MachineID.init(providerID:))
                if let machine, unregistered.contains(machine) {
                    return "\(machine) has registered as node \(node.key.name)"
                }
            }
        }
        for deletion in deletions {
            guard let node = deletion.node else { continue }
            if deletion.proof == .dead, try await self.isReady(node) { return "node \(node) is ready again" }
            let pods = try await self.client.list(.pods, ListSelection(fieldSelector: "spec.nodeName=\(node)")).objects
            if let pod = pods.first(where: { Self.isWork($0, onDeadNode: deletion.proof == .dead) }) {
                return "pod \(pod.key.namespace)/\(pod.key.name) is on node \(node)"
            }
        }
        return nil
    }

    private func isReady(_ name: NodeName) async throws(KubernetesError) -> Bool {
        let nodes = try await self.client.list(.nodes, ListSelection(fieldSelector: "metadata.name=\(name)")).objects
        var findings: [Finding] = []
        return nodes.first?.read(Node.self, into: &findings)?.isReady ?? false
    }

    /// A pod that cannot be read counts as work.
    private static func isWork(_ object: ManifestObject, onDeadNode: Bool) -> Bool {
        var findings: [Finding] = []
        guard let pod = object.read(Pod.self, into: &findings) else { return true }
        let hasEnded = pod.isTerminal || onDeadNode && pod.metadata.isTerminating
        return !hasEnded && !pod.isDaemonOrStaticPod
    }
}
