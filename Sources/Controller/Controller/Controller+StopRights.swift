import ClusterImport
import ClusterReading
import KubernetesAPI
import KubernetesClient
import SchedulingModel

/// Finds out which optional rights Berth has to stop work. Work that a take-back could not stop without them does not borrow.
extension Controller {
    /// A dry run plans as if it had the rights.
    ///
    /// - Returns: Nil if nothing was asked.
    func configurationWithinRights() async throws(KubernetesError) -> BerthConfiguration? {
        guard !self.options.isDryRun else { return nil }
        var configuration: BerthConfiguration = self.configuration
        for verb in ["get", "patch"] where configuration.maySuspendJobs {
            guard try await !self.hasRight(to: verb, "jobs", in: "batch") else { continue }
            configuration.maySuspendJobs = false
            self.journal.log(
                .info,
                "no right to suspend Jobs, so those with few retries do not borrow, and keep their nodes if they cannot start",
                [("verb", verb)])
        }
        if !configuration.queue.guarantees.isEmpty, try await !self.hasRight(to: "delete", "pods", in: "") {
            configuration.mayPassBudgets = false
            self.journal.log(.info, "no right to delete pods, so services with a disruption budget do not borrow", [])
        }
        return configuration
    }

    private func hasRight(to verb: String, _ resource: String, in group: String) async throws(KubernetesError) -> Bool {
        let path: ResourcePath = ResourcePath(apiVersion: "authorization.k8s.io/v1", plural: "selfsubjectaccessreviews")
        let review: JSONTree = [
            "apiVersion": "authorization.k8s.io/v1", "kind": "SelfSubjectAccessReview",
            "spec": [
                "resourceAttributes": ["verb": .string(verb), "group": .string(group), "resource": .string(resource)]
            ],
        ]
        do throws(KubernetesError) {
            return try await self.client.create(review, in: path).root["status"]?["allowed"]?.boolean == true
        } catch {
            guard error.status?.isFinal == true else { throw error }
            return false
        }
    }
}
