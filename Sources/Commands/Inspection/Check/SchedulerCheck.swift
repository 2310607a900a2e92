import BerthSettings
import ClusterImport
import KubernetesAPI
import KubernetesClient
import PlanReport
import SchedulingModel

/// Finds a second scheduler on the GPUs of a scheduler that asks the extender. Each counts only its own decisions, so both
/// can give out the same GPU.
struct SchedulerCheck {
    let configuration: BerthConfiguration
    let servesExtender: Bool

    func outcome(_ client: KubernetesClient) async throws(KubernetesError) -> CheckResult.Outcome {
        let extended = self.configuration.extendedSchedulerNames.sorted()
        var isInUse = false
        for name in extended where !isInUse {
            do {
                isInUse = try await !client.list(.pods, ListSelection(fieldSelector: "spec.schedulerName=\(name)"))
                    .objects
                    .isEmpty
            } catch {
                guard error.status?.code == 403, !self.servesExtender else { throw error }
                return .passed("the extender is off")
            }
        }
        guard isInUse else { return .passed("no pod uses the extender") }
        let (nodes, pods) = try await (client.list(.nodes).objects, client.list(.pods).objects)
        let reach = self.nodesByScheduler(nodes, pods)
        let problems = extended.flatMap { name in
            reach.sorted { $0.key < $1.key }.compactMap { other, nodes -> CheckResult.Problem? in
                guard other > name || !extended.contains(other), let node = reach[name]?.intersection(nodes).min()
                else { return nil }
                return CheckResult.Problem(
                    "TwoSchedulers",
                    "\(name) and \(other) can give out the same GPUs, such as those of \(node); a kubelet then fails a pod",
                    remedy: "give all GPU pods one scheduler, or separate the nodes with a taint and a nodeSelector")
            }
        }
        return CheckResult.Outcome(problems, otherwise: "no second scheduler has pods for the extender's GPUs")
    }

    /// The nodes whose devices each scheduler's pods may use.
    private func nodesByScheduler(_ nodes: [ManifestObject], _ pods: [ManifestObject]) -> [String: Set<NodeName>] {
        let snapshot = ClusterImporter(configuration: self.configuration).importCluster(nodes + pods).snapshot
        var demands: [String: Set<PodDemand>] = [:]
        for object in pods {
            guard let index = snapshot.podIndex(of: PodKey(namespace: object.key.namespace, name: object.key.name)),
                case let pod = snapshot.pods[index], !pod.deviceRequests.isEmpty, !pod.isDaemonOrStaticPod
            else { continue }
            demands[object.value["spec"]?["schedulerName"]?.string ?? "default-scheduler", default: []].insert(
                PodDemand(pod))
        }
        return demands.mapValues { demands in
            Set(snapshot.nodes.filter { node in demands.contains { $0.example.couldUseDevices(of: node) } }.map(\.name))
        }
    }
}
