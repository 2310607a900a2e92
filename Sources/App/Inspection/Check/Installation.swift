import ClusterImport
import ClusterReading
import CommandIO
import KubernetesAPI
import KubernetesClient
import PlanReport

/// The controller as the chart or the manifests install it: the Deployment and the ConfigMap `berth`.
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
    /// The PersistentVolumeClaims that the controller mounts.
    private let claimNames: [String]

    var isDryRun: Bool { self.arguments.contains("--dry-run") }
    var servesWebhook: Bool { self.arguments.contains { $0.hasPrefix("--webhook-listen") } }
    var servesExtender: Bool { self.arguments.contains { $0.hasPrefix("--extender-listen") } }

    /// Nil if the namespace has no such Deployment.
    ///
    /// - Parameter file: Takes the place of the ConfigMap.
    init?(
        in namespace: String, configuration file: InputFile?, _ client: KubernetesClient
    ) async throws(KubernetesError) {
        func path(_ apiVersion: String, _ plural: String) -> ResourcePath {
            ResourcePath(apiVersion: apiVersion, plural: plural, namespace: namespace, name: "berth")
        }
        guard let deployment = try await client.existing(path("apps/v1", "deployments")) else { return nil }
        var bytes = file?.bytes
        if bytes == nil {
            let stored = try await client.existing(path("v1", "configmaps"))
            bytes = stored?[path: ["data", "berth.yaml"]]?.string.map { Array($0.utf8) }
        }
        let read = BerthConfiguration.read(bytes ?? [], file: file?.name ?? "berth.yaml")
        let pod = deployment[path: ["spec", "template", "spec"]]
        self.namespace = namespace
        self.serviceAccount = pod?["serviceAccountName"]?.string ?? "default"
        (self.configuration, self.findings) = (read.configuration, read.findings)
        let controller = pod?["containers"]?.elements.first { $0["args"]?.elements.first == "controller" }
        (self.configurationBytes, self.image) = (bytes ?? [], controller?["image"]?.string)
        self.arguments = controller?["args"]?.elements.compactMap(\.string) ?? []
        self.claimNames =
            pod?["volumes"]?.elements.compactMap { $0["persistentVolumeClaim"]?["claimName"]?.string } ?? []
        self.readyCount = Int(clamping: deployment[path: ["status", "readyReplicas"]]?.integer ?? 0)
    }

    private var readLog: String { "read kubectl -n \(self.namespace) logs deployment/berth" }

    /// Whether the configuration is valid and a replica is ready.
    func outcome(_ client: KubernetesClient) async -> CheckResult.Outcome {
        var problems = self.findings.map {
            CheckResult.Problem("InvalidConfiguration", "\($0)", remedy: "correct berth.yaml (chart: configuration)")
        }
        if self.readyCount == 0 { problems.append(await self.notReady(client)) }
        let mode = self.isDryRun ? "; a dry run, which places nothing (chart: dryRun)" : ""
        return .init(problems, otherwise: "\(AmountText.count(self.readyCount, "replica")) ready\(mode)")
    }

    /// Names a claim that is not bound, if the user may list claims.
    private func notReady(_ client: KubernetesClient) async -> CheckResult.Problem {
        let text: String = "no replica of the controller is ready"
        let describe: String = "see kubectl -n \(self.namespace) describe"
        let path = ResourcePath(apiVersion: "v1", plural: "persistentvolumeclaims", namespace: self.namespace)
        let claims: [ManifestObject] = self.claimNames.isEmpty ? [] : (try? await client.list(path))?.objects ?? []
        let unbound: ManifestObject? = claims.first {
            self.claimNames.contains($0.key.name) && $0.value["status"]?["phase"]?.string != "Bound"
        }
        guard let unbound else { return .init("NotReady", text, remedy: "\(describe) pods, and \(self.readLog)") }
        let cause: String = "\(text); its PersistentVolumeClaim \(unbound.key.name) is not bound"
        guard unbound.value["spec"]?["storageClassName"]?.string == nil else {
            return .init("NotReady", cause, remedy: "\(describe) pvc \(unbound.key.name), and describe pods")
        }
        return .init(
            "NotReady", "\(cause), and has no storage class",
            remedy: "name one (chart: history.storageClass), or make one the cluster's default")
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
