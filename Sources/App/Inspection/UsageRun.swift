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
    let hours: Int
    var configurationFile: String?
    var files: [String] = []
    var kubeconfig: String?
    var context: String?
    var output = OutputFormat.table
    /// The labels that the series of dcgm-exporter must have.
    package var selector: [String: String] = [:]

    package init(
        prometheus: @escaping (PrometheusSettings?) -> PrometheusSettings?, hours: Int,
        configurationFile: String? = nil, files: [String] = [], kubeconfig: String? = nil, context: String? = nil,
        output: OutputFormat = .table
    ) {
        self.prometheus = prometheus
        self.hours = hours
        self.configurationFile = configurationFile
        self.files = files
        self.kubeconfig = kubeconfig
        self.context = context
        self.output = output
    }

    package func respond(atSeconds seconds: Int64) async -> CommandResponse {
        do {
            var findings: [Finding] = []
            let file = try self.configurationFile.map { try InputFile(readingFrom: $0) }
            guard var settings = PlanRun.settings(file, findings: &findings) else { return PlanRun.refused(findings) }
            guard let prometheus = self.prometheus(settings.prometheus) else {
                return .failed(
                    .usage,
                    ["error: found no address of Prometheus, expected --prometheus URL or prometheus in berth.yaml"])
            }
            var reader = UsageReader(try prometheus.client())
            reader.selector = self.selector
            let (devices, hours): ([DeviceUsage], Double)
            do throws(PrometheusError) {
                (devices, hours) = try await reader.devices(hours: self.hours, until: seconds)
            } catch { return .failed(.unavailable, ["error: \(error.message(from: prometheus.url))"]) }
            guard !devices.isEmpty else {
                let selected = self.selector.isEmpty ? "" : " with the labels of --selector"
                return .failed(
                    .badInput,
                    [
                        "error: \(prometheus.url): found no DCGM_FI_DEV_GPU_UTIL\(selected) in the last "
                            + "\(self.hours) hours, expected the metrics of NVIDIA's dcgm-exporter"
                    ])
            }
            let objects = try await self.objects()
            if settings.findsPools { settings.pools = FoundPool.all(in: objects, settings).map(\.settings) }
            let cluster = ClusterImporter(configuration: settings).importCluster(
                objects.filter { !FoundPool.isSource($0) })
            let pools = NodePoolBuilder(configuration: settings, topology: cluster.snapshot.topology).pools().pools
            let prices = NodePrices(pools)
            let usage = ClusterUsage(
                devices, in: cluster.snapshot, hours: hours, poolName: NodePrices.poolName,
                dollarsPerHour: prices.dollarsPerHour, dollarsPerCardHour: prices.dollarsPerCardHour)
            let report = UsageReport(usage: usage, endSeconds: seconds)
            return CommandResponse(
                standardOutput: self.output == .json ? report.json : report.table, standardError: report.warnings,
                status: .success)
        } catch let error as KubernetesError {
            return .failed(.unavailable, ["error: the cluster cannot be read: \(error)"])
        } catch {
            return .failed(.badInput, ["error: \(error)"])
        }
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
