import KubernetesAPI
import SchedulingModel

extension Integration {
    /// The jobs of Kubeflow's training operator and MPI operator.
    static let kubeflow = Integration(
        kinds: ObjectKind.trainingJobs,
        stops: ObjectKind.trainingJobs.reduce(into: [:]) { rules, kind in rules[kind.title] = { $0.ofTrainingJob(kind) }
        },
        peers: { $0.peersInTrainingJob },
        gangs: [
            GangRule(
                .kubeflow, isInferred: true, hasFixedSize: true, markers: [.label(TrainingJobKeys.jobName)],
                claim: { $0.trainingJobClaim($1) },
                declaration: { $0.trainingJob($1) })
        ],
        members: MemberRule(
            .replicaIndex,
            rank: { pod in
                guard let index = pod.index(inLabel: TrainingJobKeys.replicaIndex) else { return nil }
                let labels = pod.metadata.labels
                let role = labels[TrainingJobKeys.replicaType] ?? labels[TrainingJobKeys.jobRole] ?? "worker"
                return RankHint(role: TrainingJob.rankOrder(ofRole: role.lowercased()), index: index)
            },
            podSet: { $1.metadata.labels[TrainingJobKeys.replicaType]?.nonEmpty }),
        runTimes: ObjectKind.trainingJobs.reduce(into: [:]) { rules, kind in
            rules[kind] = { RunTime(activeDeadline: $0["spec"]?["runPolicy"], since: $0["status"]) }
        },
        controllerNames: ["kubeflow.org/training-operator", "kubeflow.org/mpi-operator"])
}

extension ObjectKind {
    static let jaxJob = ObjectKind.trainingJob("JAXJob")
    static let mpiJob = ObjectKind.trainingJob("MPIJob")
    static let paddleJob = ObjectKind.trainingJob("PaddleJob")
    static let pyTorchJob = ObjectKind.trainingJob("PyTorchJob")
    static let tfJob = ObjectKind.trainingJob("TFJob")
    static let xgBoostJob = ObjectKind.trainingJob("XGBoostJob")

    static let trainingJobs: [ObjectKind] = [.jaxJob, .mpiJob, .paddleJob, .pyTorchJob, .tfJob, .xgBoostJob]

    private static func trainingJob(_ name: String) -> ObjectKind {
        ObjectKind(
            "\(name).kubeflow.org", plural: "\(name.lowercased())s",
            workload: WorkloadRule(order: 6) { $0.expandTrainingJob($1) })
    }
}

enum TrainingJobKeys {
    static let jobName = "training.kubeflow.org/job-name"
    static let operatorName = "training.kubeflow.org/operator-name"
    static let replicaType = "training.kubeflow.org/replica-type"
    static let replicaIndex = "training.kubeflow.org/replica-index"
    static let jobRole = "training.kubeflow.org/job-role"
}
