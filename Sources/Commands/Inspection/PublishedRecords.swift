import CommandIO
import Controller
import KubernetesAPI
import KubernetesClient
import PlanReport

/// Reads what the controller publishes for users with few rights.
struct PublishedRecords {
    let client: KubernetesClient

    /// The part of an explanation about past stops. Nil if there were none, or if the user may not read ConfigMaps.
    ///
    /// Only the record in Berth's namespace `home` names the other team for which a job was stopped. A user who may not
    /// read it gets the copy in the job's namespace.
    func stops(for request: PlanRun.Request, home: String) async -> String? {
        guard let question = request.explain.flatMap({ StopQuestion($0, in: request.explainNamespace ?? "default") }),
            let own = question.namespace
        else { return nil }
        for (namespace, name) in [
            (home, ActivityObject.name(lease: Installation.leaseName)), (own, ActivityObject.copyName),
        ] {
            let path: ResourcePath = ResourcePath(
                apiVersion: "v1", plural: "configmaps", namespace: namespace, name: name)
            guard let object = try? await self.client.get(path) else { continue }
            if let answer = question.answer(from: ActivityObject.log(object.root), atSeconds: request.atSeconds) {
                return answer
            }
        }
        return nil
    }

    /// The leader's last count. Any user can create a ConfigMap with this name, so one outside the usual namespace counts
    /// only if it is the only one.
    func freeGPUs() async -> FreeGPUsObject? {
        let selection: ListSelection = ListSelection(
            fieldSelector: "metadata.name=\(FreeGPUsObject.name(lease: Installation.leaseName))")
        let path: ResourcePath = ResourcePath(apiVersion: "v1", plural: "configmaps")
        let objects: [ManifestObject] = (try? await self.client.list(path, selection))?.objects ?? []
        let usual: ManifestObject? = objects.first { $0.key.namespace == LiveSettings.usualNamespace }
        return (usual ?? (objects.count == 1 ? objects.first : nil)).flatMap { FreeGPUsObject.read($0.value) }
    }
}

extension CommandResponse {
    /// An explanation followed by the past stops. They replace the error for a workload that no longer has pods.
    func adding(stops: String?) -> CommandResponse {
        guard let stops else { return self }
        guard self.status != .badInput else { return CommandResponse(standardOutput: stops, status: .success) }
        var response: CommandResponse = self
        response.standardOutput += "\n" + stops
        return response
    }
}
