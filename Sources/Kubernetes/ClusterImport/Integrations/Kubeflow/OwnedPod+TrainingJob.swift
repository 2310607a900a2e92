import KubernetesAPI
import SchedulingModel

extension OwnedPod {
    /// By the controllers of kubeflow/trainer v1.9 and of mpi-operator.
    func ofTrainingJob(_ kind: ObjectKind) -> StopCost.Cause {
        let (spec, role) = (self.object(kind)?["spec"], self.role(by: TrainingJobKeys.replicaType))
        let roles = Self.roles(in: spec)
        // Without the job, the pod shows the policy. It shows `ExitCode` as `Never`.
        let policy =
            spec == nil
            ? self.pod.spec.neverRestarts.map { $0 ? "Never" : "OnFailure" }
            : self.restartPolicy(in: spec)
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
        let left = kind == .mpiJob ? self.launcherRules?.evictionsOfNewJob : nil
        if left ?? spec?["runPolicy"]?["backoffLimit"]?.countValue ?? .max < restarts {
            remedy = remedy ?? "a higher runPolicy.backoffLimit"
        }
        return remedy.map { .ownerFails(kind: kind.name, remedy: $0) } ?? .noCheckpoints
    }

    /// With `ExitCode`, the code 1 of a rank that has lost a peer is final. The workers of MPI and TensorFlow do not exit.
    var peersInTrainingJob: PeerAnswer? {
        guard self.pod.metadata.labels[TrainingJobKeys.jobName] != nil,
            let kind = ObjectKind.trainingJobs.first(where: { $0.name == self.owner.kind }), kind != .mpiJob,
            kind != .tfJob, let spec = self.object(kind)?["spec"], spec["elasticPolicy"] == nil
        else { return nil }
        if self.restartPolicy(in: spec) == "ExitCode" { return .exits(limit: 0) }
        return spec["runPolicy"]?["backoffLimit"]?.countValue.map(PeerAnswer.exits)
    }

    /// Whether the pod's launcher has no gate, and too few retries to outlast some hours without its workers.
    var failsByWaiting: Bool {
        self.pod.launchedJob.map(self.objects.hasUngatedLauncher) == true
            && self.launcherRules?.containerRestartLimit ?? 0 < 100
    }

    private var launcherRules: JobEvictionRules? {
        self.pod.launchedJob.flatMap {
            self.objects.evictionRules(ofJob: PodGroupKey(namespace: $0.namespace, name: "\($0.name)-launcher"))
        }
    }

    private static func roles(in spec: JSONValue?) -> [(key: String, value: JSONValue)] {
        spec?.members.first { $0.key.hasSuffix("ReplicaSpecs") }?.value.members.map { ($0.key, $0.value) } ?? []
    }

    private func restartPolicy(in spec: JSONValue?) -> String? {
        let role = self.role(by: TrainingJobKeys.replicaType)
        return Self.roles(in: spec).first { $0.key.lowercased() == role }?.value["restartPolicy"]?.string
    }
}
