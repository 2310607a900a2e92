import ClusterReading
import ControlLoop
import KubernetesAPI
import KubernetesClient
import SchedulingModel

/// Stops a pod by suspending its Job. `Controller+Resuming.swift` has the second half.
extension ActionPerformer {
    /// The most attempts to patch a Job while its status changes, or while the calls for its other pods compete.
    private static let attemptLimit: Int = 4

    /// Succeeds without a change if the Job is suspended already, as it is for all members of a gang but the first.
    func suspendJob(of target: PodTarget, _ reason: EvictionReason) async throws(KubernetesError) -> ActionResult {
        guard let pod = self.cache.pod(target.key), pod.uid == target.uid,
            let owner = pod.value["metadata"]?["ownerReferences"]?.elements.first(where: {
                $0["controller"]?.boolean == true
            }), let name = owner["name"]?.string
        else { return .conflict }
        let path: ResourcePath = JobSuspension.path(target.key.namespace, name)
        for _ in 1...Self.attemptLimit {
            guard let job = try await self.client.job(at: path), job.uid == owner["uid"]?.string else {
                return .rejected("its Job \(name) no longer exists")
            }
            // The pod is read after the Job. If it still runs, the Job has not been suspended and resumed for it.
            let metadata = try await self.client.get(.pod(target.key.namespace, target.key.name)).root["metadata"]
            guard metadata?["uid"]?.string == target.uid else { return .notFound }
            if !JobSuspension.isSuspended(job), metadata?["deletionTimestamp"]?.string == nil {
                do throws(KubernetesError) {
                    try await self.client.patch(path, .merge, JobSuspension.suspending(job))
                } catch {
                    guard error.status?.code == 409 else { throw error }
                    continue
                }
            }
            // The suspension counts as successful even if the event cannot be written.
            try? await ClusterEvent(stopped: target, bySuspending: name, reason).create(
                with: self.client, at: self.timestamp(), by: self.instance)
            return .succeeded
        }
        return .conflict
    }
}

extension KubernetesClient {
    /// Reads a Job from the API server itself. Nil if there is none.
    fileprivate func job(at path: ResourcePath) async throws(KubernetesError) -> ManifestObject? {
        do throws(KubernetesError) {
            return ManifestObject(
                apiVersion: "batch/v1", kind: "Job", value: try await self.get(path).root,
                origin: ManifestOrigin(file: path.target))
        } catch {
            guard error.status?.code == 404 else { throw error }
            return nil
        }
    }
}
