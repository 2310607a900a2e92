import BerthSettings
import ClusterImport
import KubernetesAPI
import KubernetesClient
import PlanReport
import SchedulingModel

/// Finds the services that a take-back may stop, because their namespaces have no guarantee, or too small a one.
struct GuaranteeCheck {
    let configuration: BerthConfiguration

    func outcome(_ client: KubernetesClient) async throws(KubernetesError) -> CheckResult.Outcome {
        let (nodes, pods) = try await (client.list(.nodes).objects, client.list(.pods).objects)
        let snapshot: ClusterSnapshot = ClusterImporter(configuration: self.configuration).importCluster(nodes + pods)
            .snapshot
        let warnings: [PlanWarning] = PlanWarning.ofGuarantees(
            self.configuration.queue, preempts: self.configuration.preemption == .enabled, in: snapshot)
        guard let warning = warnings.first(where: { $0.code == PlanWarning.serviceOutsideGuarantee }) else {
            return .passed("no take-back would stop a service for lack of a guarantee")
        }
        return CheckResult.Outcome(
            warning.code,
            PlanWarning.risk(ofServices: warning.objects),
            remedy: "\(PlanWarning.remedyForServices), or annotate the pods with \(StopCost.consentKey): \"true\"")
    }
}
