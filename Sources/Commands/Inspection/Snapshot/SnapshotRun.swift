import ClusterImport
import ClusterReading
package import CommandIO
import ControlLoop
import KubernetesAPI
import KubernetesClient
import LoopImport
import SchedulingModel

/// Runs `berth snapshot`: prints what the controller decides from, as one file for `berth plan -f`.
///
/// It reads the API server, where the leader also stores its holds. So it need not find the leader, and works without one.
package struct SnapshotRun {
    private let namespace: String
    private let configurationFile: String?
    private let version: String
    private let atSeconds: Int64

    /// Called with a description at the start of each step.
    package var progress: @Sendable (String) -> Void = { _ in }

    package init(namespace: String, configurationFile: String?, version: String, atSeconds: Int64) {
        (self.namespace, self.configurationFile) = (namespace, configurationFile)
        (self.version, self.atSeconds) = (version, atSeconds)
    }

    package func respond(kubeconfig: String?, context: String?) async -> CommandResponse {
        await .fromCluster(kubeconfig: kubeconfig, context: context, self.respond(from:))
    }

    func respond(from client: KubernetesClient) async throws(KubernetesError) -> CommandResponse {
        let file: InputFile?
        do throws(InputError) {
            file = try self.configurationFile.map { path throws(InputError) in try InputFile(readingFrom: path) }
        } catch { return .failed(.badInput, ["error: \(error)"]) }
        let installation = try await Installation(in: self.namespace, configuration: file, client)
        let bytes = file?.bytes ?? installation?.configurationBytes ?? []
        var findings: [Finding] = []
        let written = InputFile(name: file?.name ?? "berth.yaml", bytes: bytes)
        guard let settings = PlanRun.settings(written, findings: &findings) else { return PlanRun.refused(findings) }
        let reader = ClusterReader(client)
        let contents = try await reader.contents(readsClaims: settings.buysNodes, progress: self.progress)
        var objects = contents.objects + (await reader.records(for: settings))
        if settings.findsPools { objects += await PoolSources(client).objects() }

        self.progress("writing \(objects.count) objects")
        var versions: JSONTree = ["command": .string(self.version)]
        versions["controllerImage"] = (installation?.image).map(JSONTree.string)
        let head = SavedSnapshot(atSeconds: self.atSeconds, configuration: Self.configuration(in: bytes))
        let items = [head.object(versions: versions).text] + objects.map { Redaction.tree(of: $0).text }
        let text = "{\"apiVersion\":\"v1\",\"kind\":\"List\",\"items\":[\n\(items.joined(separator: ",\n"))\n]}\n"

        var response = CommandResponse(standardOutput: text, status: .success)
        response.standardError = PlanRun.text(of: findings + contents.findings)
        if file == nil, installation == nil {
            response.standardError +=
                "warning: the namespace \(self.namespace) has no Deployment berth, so the default settings are saved; "
                + "use --namespace or --config\n"
        }
        self.progress("comparing the snapshot with the cluster")
        let saved: [ManifestObject] = ManifestReader.read(Array(text.utf8), file: "snapshot").objects
        if Inputs(saved, settings, listed: contents.listed) != Inputs(objects, settings, listed: contents.listed) {
            response.standardError +=
                "warning: the plan of this file may differ from that of the cluster; say so in your report\n"
        }
        return response
    }

    /// What a plan takes from the objects. Redaction must not change it.
    private struct Inputs: Equatable {
        let snapshot: ClusterSnapshot
        let claims: [LaunchClaim]
        let pools: [PoolSettings]

        init(_ objects: [ManifestObject], _ settings: BerthConfiguration, listed: Set<String>?) {
            self.snapshot = ClusterImporter(configuration: settings).importCluster(objects, listed: listed).snapshot
            self.claims = objects.compactMap(LaunchClaimObject.claim)
            self.pools = settings.findsPools ? FoundPool.all(in: objects, settings).map(\.settings) : []
        }
    }

    /// The settings without those for Prometheus, which name its address and user.
    private static func configuration(in bytes: [UInt8]) -> JSONTree {
        let contents = ManifestReader.read(
            bytes, file: "berth.yaml", apiVersion: BerthConfiguration.apiVersion, kind: BerthConfiguration.kind)
        var tree = contents.objects.first.map { JSONTree($0.value) } ?? [:]
        (tree["apiVersion"], tree["kind"]) = (.string(BerthConfiguration.apiVersion), .string(BerthConfiguration.kind))
        tree["prometheus"] = nil
        return tree
    }
}
