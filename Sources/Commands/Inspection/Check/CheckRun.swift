import BerthSettings
import ClusterImport
import ClusterReading
package import CommandIO
import KubernetesAPI
import KubernetesClient
import PrometheusClient
import SchedulingModel

/// Runs `berth check`: tests an installation and its cluster. It stores nothing in the cluster.
package struct CheckRun {
    private let namespace: String
    private let trialNamespace: String?
    private let configurationFile: String?
    private let output: OutputFormat
    private let atSeconds: Int64
    /// Waits until a leader must have renewed its lease, which it does every two seconds.
    var waitForRenewal: () async -> Void = { try? await Task.sleep(for: .seconds(5)) }
    var connect: PrometheusCheck.Connect = { settings, hasCredentials in
        try hasCredentials ? settings.client() : settings.client(variables: [:])
    }

    package init(
        namespace: String, trialNamespace: String? = nil, configurationFile: String? = nil,
        output: OutputFormat = .table, atSeconds: Int64
    ) {
        self.namespace = namespace
        self.trialNamespace = trialNamespace
        self.configurationFile = configurationFile
        self.output = output
        self.atSeconds = atSeconds
    }

    package func respond(kubeconfig: String?, context: String?) async -> CommandResponse {
        await .fromCluster(kubeconfig: kubeconfig, context: context, self.respond(from:))
    }

    func respond(from client: KubernetesClient) async throws(KubernetesError) -> CommandResponse {
        let file: InputFile?
        do throws(InputError) {
            file = try self.configurationFile.map { path throws(InputError) in try InputFile(readingFrom: path) }
        } catch { return .failed(.badInput, ["error: \(error)"]) }
        let results = try await self.results(file, client)
        return CommandResponse(
            standardOutput: self.output == .json ? results.json : results.table,
            status: results.problemCount == 0 ? .success : .problemsFound)
    }

    private func results(_ file: InputFile?, _ client: KubernetesClient) async throws(KubernetesError) -> [CheckResult]
    {
        guard let installation = try await Installation(in: self.namespace, configuration: file, client) else {
            let outcome = CheckResult.Outcome(
                "NotInstalled", "the namespace \(self.namespace) has no Deployment berth",
                remedy: "install Berth, or name its namespace with --namespace")
            return [CheckResult(name: "controller", outcome: outcome)]
        }
        let served = try await PlanningResources(servedBy: client)
        let nodes = try await NodeChecks(installation.configuration, served, client)
        let pools = await PoolCheck(installation.configuration, nodes, client)
        var canGrow: Bool = !pools.settings.isEmpty
        if !canGrow, !nodes.hasDevices { canGrow = (try? await OtherAutoscaler.find(with: client))?.mayAddGPUs == true }
        let rights = RightsCheck(installation: installation, pools: pools.settings, served: served)
        let gate = GateCheck(installation: installation, trialNamespace: self.trialNamespace, served: served)
        let prometheus = PrometheusCheck(
            settings: installation.configuration.prometheus, isFromUser: file != nil, connect: self.connect)
        func result(
            _ name: String, _ check: () async throws(KubernetesError) -> CheckResult.Outcome
        ) async -> CheckResult {
            do throws(KubernetesError) { return CheckResult(name: name, outcome: try await check()) } catch {
                return CheckResult(name: name, outcome: .failed([.init(notChecked: error)]))
            }
        }
        var results: [CheckResult] = [
            CheckResult(name: "controller", outcome: installation.outcome),
            await result("rights") { () throws(KubernetesError) in try await rights.outcome(client) },
            await result("leader") { () throws(KubernetesError) in
                try await installation.leaderOutcome(client, waitForRenewal: self.waitForRenewal)
            },
            await result("gate") { () throws(KubernetesError) in try await gate.outcome(client) },
            CheckResult(name: "devices", outcome: nodes.deviceOutcome(canGrow: canGrow)),
            CheckResult(name: "topology", outcome: nodes.topologyOutcome),
            CheckResult(name: "pools", outcome: pools.outcome),
            CheckResult(name: "prometheus", outcome: await prometheus.outcome(atSeconds: self.atSeconds)),
            await result("schedulers") { () throws(KubernetesError) in
                try await SchedulerCheck(
                    configuration: installation.configuration, servesExtender: installation.servesExtender
                ).outcome(client)
            },
            await result("autoscaler") { () throws(KubernetesError) in
                try await AutoscalerCheck(
                    installation: installation, hasPools: pools.settings.contains { $0.provider != nil }
                ).outcome(client)
            },
        ]
        let notes: [String] = await ObjectCheck.notes(served, nodes: nodes.objects, client) + pools.notes
        if !notes.isEmpty { results.append(CheckResult(name: "objects", outcome: .noted(notes))) }
        guard !installation.configuration.queue.guarantees.isEmpty else { return results }
        let guarantees = await result("guarantees") { () throws(KubernetesError) in
            try await GuaranteeCheck(configuration: installation.configuration).outcome(client)
        }
        return results + [guarantees]
    }
}
