package import BerthSettings
import ClusterImport
import ClusterReading
package import CommandIO
import GPUUsage
import KubernetesAPI
import KubernetesClient
import PrometheusClient
import SchedulingModel

/// Runs `berth usage`: matches the GPU metrics in Prometheus with the pods in files, or else in the running cluster.
package struct UsageRun {
    /// Takes the settings in `berth.yaml`, and returns those to use.
    let prometheus: (PrometheusSettings?) -> PrometheusSettings?
    let period: UsagePeriod
    var configurationFile: String?
    var files: [String] = []
    var kubeconfig: String?
    var context: String?
    var output = UsageFormat.table
    /// The labels that the series of dcgm-exporter must have.
    package var selector: [String: String] = [:]
    /// Called with a description at the start of each step.
    package var progress: @Sendable (String) -> Void = { _ in }

    package init(
        prometheus: @escaping (PrometheusSettings?) -> PrometheusSettings?, period: UsagePeriod,
        configurationFile: String? = nil, files: [String] = [], kubeconfig: String? = nil, context: String? = nil,
        output: UsageFormat = .table
    ) {
        self.prometheus = prometheus
        self.period = period
        self.configurationFile = configurationFile
        self.files = files
        self.kubeconfig = kubeconfig
        self.context = context
        self.output = output
    }

    package func respond() async -> CommandResponse {
        do {
            var findings: [Finding] = []
            let file = try self.configurationFile.map { try InputFile(readingFrom: $0) }
            guard let settings = PlanRun.settings(file, findings: &findings) else { return PlanRun.refused(findings) }
            guard let prometheus = self.prometheus(settings.prometheus) else {
                return .failed(
                    .usage,
                    ["error: found no address of Prometheus, expected --prometheus URL or prometheus in berth.yaml"])
            }
            var reader = UsageReader(try prometheus.client())
            reader.selector = self.selector
            self.progress("asking Prometheus")
            let measured: (devices: [DeviceUsage], hours: Double)
            do throws(PrometheusError) {
                let (devices, hours) = try await reader.devices(hours: self.period.hours, until: self.period.endSeconds)
                measured = (devices, devices.isEmpty ? Double(self.period.hours) : hours)
            } catch { return .failed(.unavailable, ["error: \(error.message(from: prometheus.url))"]) }
            self.progress("matching \(measured.devices.count) GPUs with their pods")
            let objects: [ManifestObject] = measured.devices.isEmpty ? [] : try await self.objects()
            var usage: ClusterUsage = self.usage(measured.devices, hours: measured.hours, objects, settings)
            let counted: CountedCosts?
            do throws(PrometheusError) {
                counted = try await reader.costs(
                    hours: self.period.hours, until: self.period.endSeconds, besides: usage.otherClusters)
            } catch { return .failed(.unavailable, ["error: \(error.message(from: prometheus.url))"]) }
            guard !measured.devices.isEmpty || counted != nil else { return self.nothingFound(at: prometheus.url) }
            if let counted { usage.use(counted) }
            return self.response(with: UsageReport(usage: usage, period: self.period, counted: counted))
        } catch let error as KubernetesError {
            return .failed(.unavailable, ["error: the cluster cannot be read: \(error)"])
        } catch {
            return .failed(.badInput, ["error: \(error)"])
        }
    }

    private func usage(
        _ devices: [DeviceUsage], hours: Double, _ objects: [ManifestObject], _ written: BerthConfiguration
    ) -> ClusterUsage {
        var settings: BerthConfiguration = written
        if settings.findsPools { settings.pools = FoundPool.all(in: objects, settings).map(\.settings) }
        var snapshot: ClusterSnapshot = ClusterImporter(configuration: settings).importCluster(
            objects.filter { !FoundPool.isSource($0) }
        ).snapshot
        let prices = NodePrices(NodePoolBuilder(configuration: settings, topology: snapshot.topology).pools().pools)
        if self.period.isPast { snapshot = ClusterSnapshot(nodes: snapshot.nodes, pods: []) }
        return ClusterUsage(
            devices, in: snapshot, hours: hours, poolName: NodePrices.poolName, dollarsPerHour: prices.dollarsPerHour)
    }

    private func response(with report: UsageReport) -> CommandResponse {
        let text: String =
            switch self.output {
            case .table: report.table
            case .json: report.json
            case .csv: report.csv
            }
        return CommandResponse(standardOutput: text, standardError: report.warnings, status: .success)
    }

    private func nothingFound(at url: String) -> CommandResponse {
        let selected: String = self.selector.isEmpty ? "" : " with the labels of --selector"
        let period: String = self.period.month ?? "the last \(self.period.hours) hours"
        return .failed(
            .badInput,
            [
                "error: \(url): found neither Berth's berth_team_usd_total nor dcgm-exporter's DCGM_FI_DEV_GPU_UTIL"
                    + "\(selected) in \(period)",
                "Prometheus did not scrape them then, or no longer keeps that period. "
                    + "The current month ends at its last full hour",
            ])
    }

    private func objects() async throws -> [ManifestObject] {
        guard self.files.isEmpty else {
            return try self.files.flatMap { try InputFile.paths(at: $0) }.flatMap { path in
                ManifestReader.read(try InputFile(readingFrom: path).bytes, file: path).objects
            }
        }
        let client = try ClusterAccess.find(kubeconfig: self.kubeconfig, context: self.context).client()
        return try await ClusterReader(client).read { _ in }.objects + PoolSources(client).objects()
    }
}
