import CloudProviders
import ClusterImport
import ClusterReading
package import CommandIO
import FoundationEssentials
import HTTPTransport
import KubernetesAPI
package import KubernetesClient
import Primitives
import SchedulingModel

/// `berth plan` for a running cluster, from a kubeconfig or from inside a pod. It only reads.
package struct LivePlan {
    var run: PlanRun
    var kubeconfig: String?
    var context: String?

    package init(run: PlanRun, kubeconfig: String? = nil, context: String? = nil) {
        self.run = run
        self.kubeconfig = kubeconfig
        self.context = context
    }

    package func respond(configurationFile: String?) async -> CommandResponse {
        do throws(KubernetesError) {
            let access = try ClusterAccess.find(kubeconfig: self.kubeconfig, context: self.context)
            self.run.progress("connecting to \(access.title) (\(access.server.server))")
            var live = self
            live.run.request.title = access.clusterTitle
            live.run.request.explainNamespace = self.run.request.explainNamespace ?? access.namespace
            return try await live.respond(from: try access.client(), configurationFile: configurationFile)
        } catch {
            return .failed(.unavailable, ["error: the cluster cannot be read: \(error)"])
        }
    }

    package func respond(
        from client: KubernetesClient, configurationFile: String? = nil
    ) async throws(KubernetesError) -> CommandResponse {
        var file: InputFile?
        do throws(InputError) {
            if let configurationFile { file = try InputFile(readingFrom: configurationFile) }
        } catch {
            return .failed(.badInput, ["error: \(error)"])
        }
        let source = try await LiveSettings(file, client)
        let findings = source.findings
        guard let written = source.configuration else { return PlanRun.refused(findings) }
        let readsClaims = !source.isDefault && (written.findsPools || !written.pools.isEmpty)
        let stops: String? = await PublishedRecords(client: client).stops(for: self.run.request, home: source.namespace)
        var read: ClusterReader.Contents
        do throws(KubernetesError) {
            read = try await ClusterReader(client).contents(readsClaims: readsClaims, progress: self.run.progress)
        } catch {
            guard error.status?.code == 403 else { throw error }
            let request = self.run.request
            if let reported = await ReportedStatus.respond(to: request, client) { return reported.adding(stops: stops) }
            guard request.listsQueue || request.explain != nil else { throw error }
            let cause = "cannot list the pods of that namespace; name your own with -n"
            return .failed(.unavailable, ["error: \(cause)", "The whole cluster cannot be read either: \(error)"])
        }
        read.objects += await ClusterReader(client).records(for: written)
        if written.findsPools { read.objects += await PoolSources(client).objects() }
        let (settings, problems) = await Self.completing(written, from: client)
        let warnings = source.warnings + problems.map { "warning: \($0)" }
        if self.run.request.isStrict, !warnings.isEmpty { return .failed(.badInput, warnings) }
        var run = self.run
        let (prices, failure) = await KarpenterPrices.read(for: settings)
        run.livePrices = prices
        run.stops = stops
        // The preview of a setting would otherwise hide its evictions and purchases.
        run.isPaused = source.isPaused && file == nil
        run.autoscaler = try? await OtherAutoscaler.find(with: client)
        if settings.buysNodes, !run.request.listsQueue {
            run.liveFailures = await ReportedFailures.sentences(from: client)
        }
        let ofPrices: [String] = failure.map { ["warning: \($0)"] } ?? []
        var response = run.respond(
            to: read.objects, findings + read.findings, settings,
            doubts: [InputDoubt.unusedSettings(findings)].compactMap(\.self), listed: read.listed)
        response.standardError =
            SafeText.lines(source.notes + (run.isPaused ? [] : source.pauseNotes) + warnings + ofPrices)
            + response.standardError
        if self.run.request.explain != nil, !response.standardOutput.isEmpty, source.isDryRun {
            response.standardOutput = DryRunNote.text + response.standardOutput
        }
        return response
    }

    /// Prints each new plan until the output is closed.
    package func watch(
        configurationFile: String?, clearsScreen: Bool, print: @escaping @Sendable (String) -> Bool
    ) async -> CommandResponse {
        do {
            let access = try ClusterAccess.find(kubeconfig: self.kubeconfig, context: self.context)
            self.run.progress("connecting to \(access.title) (\(access.server.server))")
            let client = try access.client()
            let file = try configurationFile.map { try InputFile(readingFrom: $0) }
            let source = try await LiveSettings(file, client)
            guard let settings = source.configuration else { return PlanRun.refused(source.findings) }
            let lines: [String] = source.notes + source.pauseNotes + source.warnings
            Terminal.writeError(SafeText.lines(lines) + PlanRun.text(of: source.findings))
            let watch = PlanWatch(run: self.run, clearsScreen: clearsScreen)
            try await watch.follow(client, settings: settings, print: print)
            return CommandResponse(status: .success)
        } catch let error as InputError {
            return .failed(.badInput, ["error: \(error)"])
        } catch {
            return .failed(.unavailable, ["error: the cluster cannot be read: \(error)"])
        }
    }

    /// Adds to the pools what their Cluster API node groups report about their machines, as the controller does. Cloud
    /// providers are not queried, because that needs credentials.
    static func completing(
        _ configuration: BerthConfiguration, from client: KubernetesClient
    ) async -> (configuration: BerthConfiguration, problems: [String]) {
        var asked = configuration
        asked.aws = nil
        asked.pools.removeAll { if case .clusterAPI = $0.provider { false } else { true } }
        let providers = await NodePoolProviders(asked, in: ProviderEnvironment(kubernetes: client))
        return await providers.completing(configuration)
    }
}
