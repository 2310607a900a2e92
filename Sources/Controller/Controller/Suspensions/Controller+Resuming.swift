import ClusterImport
import ClusterReading
import ControlLoop
import KubernetesAPI
import KubernetesClient
import SchedulingModel

/// The Jobs that have Berth's mark of a suspension. They follow from the cluster, so a new leader finds them again.
struct SuspendedJobs {
    fileprivate var keys: Set<ManifestObject.Key> = []
    /// The task that resumes them.
    fileprivate(set) var round: Task<Void, Never>?
}

/// Resumes each Job that Berth has suspended, as soon as its pods have been deleted. Its new pods wait in the queue.
extension Controller {
    /// The pause before a failed patch is repeated.
    private static let resumePause: Duration = .seconds(2)

    func noteSuspendedJobs(in changes: ClusterCache.Changes) {
        for job in changes.objects
        where job.kind == "Job" && job.apiVersion == "batch/v1" && JobSuspension.isMarked(job) {
            self.suspendedJobs.keys.insert(job.key)
        }
    }

    /// Call it after each import, and when this replica begins to lead.
    func resumeJobs() {
        guard self.suspendedJobs.round == nil, !self.jobsToResume().isEmpty else { return }
        self.suspendedJobs.round = Task {
            while case let jobs = self.jobsToResume(), !jobs.isEmpty, !Task.isCancelled {
                var hasFailed: Bool = false
                for job in jobs where await !self.resumeInTurn(job.key) { hasFailed = true }
                if hasFailed { try? await Task.sleep(for: Self.resumePause) }
            }
            self.suspendedJobs.round = nil
        }
    }

    private func jobsToResume() -> [ManifestObject] {
        guard !self.suspendedJobs.keys.isEmpty, self.loop.isLeader, !self.isStopping else { return [] }
        let marked: [ManifestObject] = self.suspendedJobs.keys.sorted().compactMap {
            self.cache.object(JobSuspension.jobs, $0)
        }.filter(JobSuspension.isMarked)
        self.suspendedJobs.keys = Set(marked.map(\.key))
        return marked.filter(JobSuspension.isOver)
    }

    /// - Returns: False if the patch must be repeated.
    private func resumeInTurn(_ key: ManifestObject.Key) async -> Bool {
        let isDone: Bool? = await self.inTurn(.placement) { () async -> Bool in
            guard self.loop.isLeader, let job = self.cache.object(JobSuspension.jobs, key),
                JobSuspension.isMarked(job), JobSuspension.isOver(job)
            else { return true }
            return await self.resume(job)
        }
        return isDone ?? true
    }

    private func resume(_ job: ManifestObject) async -> Bool {
        self.suspendedJobs.keys.remove(job.key)
        let name: String = "\(job.key.namespace)/\(job.key.name)"
        do throws(KubernetesError) {
            try await self.client.fenced(by: self.election.fence).patch(
                JobSuspension.path(job.key.namespace, job.key.name), .merge, JobSuspension.ending(job))
            if JobSuspension.isSuspendedByBerth(job) {
                self.journal.log(.info, "Job resumed", [("job", name)])
            } else if JobSuspension.isSuspended(job) {
                self.journal.log(
                    .warning, "Job stays suspended: it was edited or copied after Berth suspended it", [("job", name)])
            }
            return true
        } catch {
            guard error.status?.code != 404 else { return true }
            if error.status?.code != 409 {
                self.journal.log(.warning, "Job not resumed", [("job", name), ("error", "\(error)")])
            }
            self.suspendedJobs.keys.insert(job.key)
            return false
        }
    }
}
