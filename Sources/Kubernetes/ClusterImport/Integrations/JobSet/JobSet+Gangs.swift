import KubernetesAPI

extension JobSet {
    /// A gang of several Jobs, as one of them sees it.
    struct SharedGang: Equatable {
        let name: String
        /// Whether the Job is created only after other pods are ready.
        let isLate: Bool
    }

    /// By replicated Job: how many rounds of other Jobs must complete before it starts.
    var rounds: [String: Int] {
        var rounds: [String: Int] = [:]
        let holders: Set<String> = Set(
            self.replicatedJobs.filter(\.template.spec.template.spec.requestsAccelerator).map(\.name))
        // A Job may depend only on earlier ones.
        for job in self.replicatedJobs {
            // A Job stays with the accelerators that are held for it, unless it waits for others to be freed.
            let step: Int =
                holders.isDisjoint(with: job.awaitedComplete) && !holders.isDisjoint(with: job.awaitedReady) ? 0 : 1
            let awaited: [Int] =
                job.awaitedReady.map { rounds[$0] ?? 0 } + job.awaitedComplete.map { (rounds[$0] ?? 0) + step }
            rounds[job.name] = awaited.max() ?? 0
        }
        return rounds
    }

    /// The gangs of the Jobs of one round, by replicated Job. A Job that runs alone is left out.
    var sharedGangs: [String: SharedGang] {
        let rounds: [String: Int] = self.rounds
        let jobsByRound = Dictionary(grouping: self.replicatedJobs.filter(\.joinsOthers)) { rounds[$0.name] ?? 0 }
        // A launcher without accelerators finds its workers by the name of the set.
        let hasLauncher: Bool = self.replicatedJobs.contains { $0.name == "launcher" }
        var gangs: [String: SharedGang] = [:]
        for (_, jobs) in jobsByRound.sorted(by: { $0.key < $1.key })
        where jobs.count > 1 || jobs[0].replicas > 1 || hasLauncher {
            let name: String = gangs.isEmpty ? self.metadata.name : "\(self.metadata.name)-\(jobs[0].name)"
            for (index, job) in jobs.enumerated() {
                let waits: Bool =
                    self.startsInOrder || job.awaitedReady != jobs[0].awaitedReady
                    || job.awaitedComplete != jobs[0].awaitedComplete
                gangs[job.name] = SharedGang(name: name, isLate: index > 0 && waits)
            }
        }
        return gangs
    }
}

extension JobSet.ReplicatedJob {
    /// False for Jobs that hold no accelerators while they wait, that run tasks, or whose pods state a minimum of their own.
    fileprivate var joinsOthers: Bool {
        let pod: PodTemplateSpec = self.template.spec.template
        return self.replicas > 0 && pod.spec.requestsAccelerator
            && !self.template.spec.runsTasks && pod.metadata.annotations[BerthKeys.minMember] == nil
    }
}
