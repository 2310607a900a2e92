import ClusterImport
import ClusterReading
package import CommandIO
import KubernetesAPI
import KubernetesClient

/// Runs `berth pools`: finds the node pools in files, or else in the running cluster.
package struct PoolsRun {
    var files: [String] = []
    var kubeconfig: String?
    var context: String?

    package init(files: [String] = [], kubeconfig: String? = nil, context: String? = nil) {
        self.files = files
        self.kubeconfig = kubeconfig
        self.context = context
    }

    package func respond() async -> CommandResponse {
        self.files.isEmpty ? await self.respondFromCluster() : self.respondFromFiles()
    }

    private func respondFromFiles() -> CommandResponse {
        var objects: [ManifestObject] = []
        var findings: [Finding] = []
        do throws(InputError) {
            for path in self.files {
                for file in try InputFile.paths(at: path) {
                    let contents = ManifestReader.read(try InputFile(readingFrom: file).bytes, file: file)
                    objects += contents.objects
                    findings += contents.findings
                }
            }
        } catch { return .failed(.badInput, ["error: \(error)"]) }
        if objects.isEmpty { return PlanRun.refused(findings) }
        return Self.response(to: objects)
    }

    private func respondFromCluster() async -> CommandResponse {
        do throws(KubernetesError) {
            let client = try ClusterAccess.find(kubeconfig: self.kubeconfig, context: self.context).client()
            return Self.response(to: try await client.list(.nodes).objects + PoolSources(client).objects())
        } catch { return .failed(.unavailable, ["error: the cluster cannot be read: \(error)"]) }
    }

    static func response(to objects: [ManifestObject]) -> CommandResponse {
        var response = CommandResponse(standardOutput: FoundPool.yaml(FoundPool.all(in: objects)), status: .success)
        response.standardError = FoundPool.omissions(in: objects, BerthConfiguration())
            .map { "warning: left out \($0)\n" }.joined()
        return response
    }
}
