import ClusterImport
import ClusterReading
import CommandIO
import KubernetesAPI
import KubernetesClient
import PlanReport

/// The controller as the chart or the manifests install it: the Deployment `berth` and its ConfigMap.
struct Installation {
    static let leaseName = "berth-controller"

    let namespace: String
    let serviceAccount: String
    let configuration: BerthConfiguration
    let configurationBytes: [UInt8]
    let image: String?
    private let findings: [Finding]
    private let arguments: [String]
    let readyCount: Int

    var isDryRun: Bool { self.arguments.contains("--dry-run") }
    var storesHistory: Bool { self.arguments.contains("--store-history") }
    var servesWebhook: Bool { self.arguments.contains { $0.hasPrefix("--webhook-listen") } }
    var servesExtender: Bool { self.arguments.contains { $0.hasPrefix("--extender-listen") } }

    /// Nil if the namespace has no such Deployment.
    ///
    /// - Parameter file: Takes the place of the ConfigMap.
    init?(
        in namespace: String, configuration file: InputFile?, _ client: KubernetesClient
    ) async throws(KubernetesError) {
        func path(_ apiVersion: String, _ plural: String, _ name: String = "berth") -> ResourcePath {
            ResourcePath(apiVersion: apiVersion, plural: plural, namespace: namespace, name: name)
        }
        guard let deployment = try await client.existing(path("apps/v1", "deployments")) else { return nil }
        let pod = deployment[path: ["spec", "template", "spec"]]
        var bytes = file?.bytes
        if bytes == nil {
            // Kustomize adds a hash to the name. The chart's pods mount no ConfigMap, and `berth` has a copy.
            let volume: JSONTree? = pod?["volumes"]?.elements.first { $0["name"] == "configuration" }
            let name: String = volume?["configMap"]?["name"]?.string ?? "berth"
            let stored = try await client.existing(path("v1", "configmaps", name))
            bytes = stored?[path: ["data", "berth.yaml"]]?.string.map { Array($0.utf8) }
        }
        let read = BerthConfiguration.read(bytes ?? [], file: file?.name ?? "berth.yaml", forController: true)
        self.namespace = namespace
        self.serviceAccount = pod?["serviceAccountName"]?.string ?? "default"
        (self.configuration, self.findings) = (read.configuration, read.findings)
        let controller = pod?["containers"]?.elements.first { $0["args"]?.elements.first == "controller" }
        (self.configurationBytes, self.image) = (bytes ?? [], controller?["image"]?.string)
        self.arguments = controller?["args"]?.elements.compactMap(\.string) ?? []
        self.readyCount = Int(clamping: deployment[path: ["status", "readyReplicas"]]?.integer ?? 0)
    }

    private var readLog: String { "read kubectl -n \(self.namespace) logs deployment/berth" }

    /// Whether the configuration is valid and a replica is ready.
    var outcome: CheckResult.Outcome {
        var problems = self.findings.map {
            CheckResult.Problem("InvalidConfiguration", "\($0)", remedy: "correct berth.yaml (chart: configuration)")
        }
        if self.readyCount == 0 {
            problems.append(
                .init(
                    "NotReady", "no replica of the controller is ready",
                    remedy: "see kubectl -n \(self.namespace) describe pods, and \(self.readLog)"))
        }
        let mode = self.isDryRun ? "; a dry run, which places nothing (chart: dryRun)" : ""
        return .init(problems, otherwise: "\(AmountText.count(self.readyCount, "replica")) ready\(mode)")
    }

    /// Whether a replica renews the lease, and is not paused. Reads it twice, so that the clocks need not agree.
    func leaderOutcome(
        _ client: KubernetesClient, waitForRenewal: () async -> Void
    ) async throws(KubernetesError) -> CheckResult.Outcome {
        guard !self.isDryRun else { return .passed("a dry run needs none") }
        let path = PauseMark.lease(in: self.namespace)
        let before = try await client.existing(path)?["spec"]
        await waitForRenewal()
        let lease = try await client.existing(path)
        let holder: String = lease?["spec"]?["holderIdentity"]?.string ?? ""
        var problems: [CheckResult.Problem] = []
        if holder.isEmpty || lease?["spec"] == before {
            problems.append(
                .init(
                    "NoLeader", "no replica renews the lease \(Self.leaseName), so gated pods wait",
                    remedy: "correct the problems above, or \(self.readLog); a new leader takes 15 seconds"))
        }
        if let since = PauseMark.value(among: lease?["metadata"]?["annotations"]) {
            problems.append(
                .init(
                    "Paused", "Berth is paused (\(since)), so it evicts, moves, buys and deletes nothing",
                    remedy: "berth resume -n \(self.namespace)"))
        }
        return .init(problems, otherwise: holder)
    }
}
