import KubernetesAPI
import SchedulingModel

extension Integration {
    /// Kubeflow Trainer, which creates a JobSet from each TrainJob and its runtime.
    static let kubeflowTrainer = Integration(
        kinds: [.trainJob, .trainingRuntime, .clusterTrainingRuntime],
        stops: [ObjectKind.trainJob.title: { $0.ofJobSet }],
        controllerNames: ["trainer.kubeflow.org/trainjob-controller"])
}

extension ObjectKind {
    static let trainJob = ObjectKind(
        "TrainJob.trainer.kubeflow.org", plural: "trainjobs",
        workload: WorkloadRule(order: 7, podOwners: { [$0[JobSetKeys.jobSetName]] }) { $0.expandTrainJob($1) })
    /// In a running cluster the JobSet exists as soon as the TrainJob does, so runtimes are only read from files.
    static let trainingRuntime = ObjectKind(
        "TrainingRuntime.trainer.kubeflow.org", plural: "trainingruntimes", isWatched: false)
    static let clusterTrainingRuntime = ObjectKind(
        "ClusterTrainingRuntime.trainer.kubeflow.org", plural: "clustertrainingruntimes", isClusterWide: true,
        isWatched: false)
}
