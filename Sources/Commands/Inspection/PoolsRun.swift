import ClusterImport
import ClusterReading
package import CommandIO
import ControlLoop
import FoundationEssentials
import KubernetesAPI
import KubernetesClient
import LoopImport
import PlanReport
import Primitives
import SchedulingModel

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
            let markets = await ClusterReader(client).memories(labeled: MarketMemoryObject.label)
            return Self.response(to: try await client.list(.nodes).objects + PoolSources(client).objects() + markets)
        } catch { return .failed(.unavailable, ["error: the cluster cannot be read: \(error)"]) }
    }

    /// Comments on what the controller has learned about spot markets.
    private static func markets(among objects: [ManifestObject], atSeconds now: Int64) -> String {
        let evidence = MarketMemoryObject.memory(among: objects, atSeconds: now)?.evidence ?? [:]
        // Beside the evidence, the catalogue's rate is too small to show.
        let lines = evidence.map { "pool \($0.key.pool), \($0.key.key): \($0.value.text(correcting: 0))" }
        return lines.sorted().map { "# \(SafeText.line($0, limitBytes: 400))\n" }.joined()
    }

    static func response(
        to objects: [ManifestObject], atSeconds now: Int64 = Int64(Date().timeIntervalSince1970)
    ) -> CommandResponse {
        let text = FoundPool.yaml(FoundPool.all(in: objects)) + Self.markets(among: objects, atSeconds: now)
        var response = CommandResponse(standardOutput: text, status: .success)
        response.standardError = FoundPool.omissions(in: objects, BerthConfiguration())
            .map { "warning: left out \($0)\n" }.joined()
        return response
    }
}
