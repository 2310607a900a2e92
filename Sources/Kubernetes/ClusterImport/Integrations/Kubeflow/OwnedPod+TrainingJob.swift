import KubernetesAPI
import SchedulingModel

extension OwnedPod {
    /// By the controllers of kubeflow/trainer v1.9 and of mpi-operator.
    func ofTrainingJob(_ kind: ObjectKind) -> StopCost.Cause {
        let (spec, role) = (self.object(kind)?["spec"], self.role(by: TrainingJobKeys.replicaType))
        let roles = spec?.members.first { $0.key.hasSuffix("ReplicaSpecs") }?.value.members.map(\.self) ?? []
        // Without the job, the pod shows the policy. It shows `ExitCode` as `Never`.
        let policy =
            spec == nil
            ? self.pod.spec.neverRestarts.map { $0 ? "Never" : "OnFailure" }
            : roles.first { $0.key.lowercased() == role }?.value["restartPolicy"]?.string
        var remedy: String?
        switch kind {
        case .pyTorchJob, .paddleJob: if policy == "Never" { remedy = "restartPolicy: OnFailure" }
        case .jaxJob: if policy ?? "Never" == "Never" { remedy = "restartPolicy: OnFailure" }
        case .xgBoostJob: if policy != "ExitCode" { remedy = "restartPolicy: ExitCode" }
        case .tfJob:
            if role != "worker" || spec?["enableDynamicWorker"]?.boolean != true {
                remedy = "enableDynamicWorker: true, with workers only"
            }
        // Only mpi-operator has a launcher that tries again.
        default: if self.owner.apiVersion.hasSuffix("/v1") { return self.unknown }
        }
        // The restart of each member counts, and in an MPIJob that of the launcher.
        let restarts =
            kind == .mpiJob ? 1 : roles.reduce(0) { $0.addingSaturated($1.value["replicas"]?.countValue ?? 1) }
        if spec?["runPolicy"]?["backoffLimit"]?.countValue ?? .max < restarts {
            remedy = remedy ?? "a higher runPolicy.backoffLimit"
        }
        return remedy.map { .ownerFails(kind: kind.name, remedy: $0) } ?? .noCheckpoints
    }
}
