import KubernetesAPI
import SchedulingModel

extension Integration {
    /// Kubeflow Trainer, which creates a JobSet for each TrainJob.
    static let kubeflowTrainer = Integration(
        kinds: [.trainJob], runTimes: [.trainJob: { RunTime(activeDeadline: $0["spec"], since: $0["status"]) }],
        controllerNames: ["trainer.kubeflow.org/trainjob-controller"])
}

extension ObjectKind {
    static let trainJob = ObjectKind(
        "TrainJob.trainer.kubeflow.org", plural: "trainjobs",
        workload: WorkloadRule(order: 7) { $0.reportUnlessResolved(trainJob: $1) })
}
