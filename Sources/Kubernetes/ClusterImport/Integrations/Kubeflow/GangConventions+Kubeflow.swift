import KubernetesAPI
import SchedulingModel

extension GangConventions {
    /// An MPI launcher without accelerators is no member: it may be created only after the workers, and needs no place
    /// in their topology domain. The control loop lets it wait for them.
    func trainingJobClaim(_ pod: Pod) -> GangClaim? {
        let labels = pod.metadata.labels
        guard let name = labels[TrainingJobKeys.jobName]?.nonEmpty, pod.launchedGang == nil else { return nil }
        return GangClaim(
            identity: pod.identity(.kubeflow, name, labels[TrainingJobKeys.operatorName] ?? ""))
    }

    func trainingJob(_ group: GangGroup) -> GangDeclaration {
        guard let job = self.trainingJob(named: group.key, operatorName: group.identity.discriminator) else {
            return GangDeclaration()
        }
        let idleLaunchers = job.idleLauncherCount
        let size = job.replicas.reduce(0) { $0.addingSaturated($1.count) } - idleLaunchers
        var minimum = size
        if let minAvailable = job.minAvailable {
            minimum = minAvailable - idleLaunchers
        } else if let elasticMinimum = job.elasticMinimum {
            let workers = job.replicas.first { $0.role == "worker" }?.count ?? 0
            minimum = (size - workers).addingSaturated(elasticMinimum)
        }
        return GangDeclaration(minMember: max(1, minimum), desiredMembers: size, isStated: job.minAvailable != nil)
    }

    private func trainingJob(named key: PodGroupKey, operatorName: String) -> TrainingJob? {
        let jobs = self.catalog.trainingJobs(key)
        return jobs.first { operatorName.hasPrefix($0.framework.rawValue) } ?? (jobs.count == 1 ? jobs[0] : nil)
    }
}

extension TrainingJob {
    fileprivate var idleLauncherCount: Int {
        self.replicas.filter { $0.isLauncher && !$0.template.spec.requestsAccelerator }
            .reduce(0) { $0.addingSaturated($1.count) }
    }
}

extension GangCatalog {
    /// The training jobs with this name, of all frameworks.
    fileprivate func trainingJobs(_ key: PodGroupKey) -> [TrainingJob] {
        ObjectKind.trainingJobs.compactMap { self.all($0)[key] }
    }
}
