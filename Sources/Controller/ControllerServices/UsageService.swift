import ClusterImport
import ControlLoop
import Controller
import FoundationEssentials
import GPUUsage
import PrometheusClient
import SchedulingModel
import Services

/// Regularly measures the GPU utilization in the newest plan's cluster, and exports it with the controller's metrics.
struct UsageService: Service {
    let client: PrometheusClient
    let controller: Controller
    let prices: NodePrices
    let journal: Journal
    var interval = Duration.seconds(300)

    /// The period over which the metrics are averaged.
    private static let hours = 1

    func run() async throws {
        var lastProblem = ""
        while !Task.isCancelled {
            let problem = await self.update()
            if problem != lastProblem, !problem.isEmpty {
                self.journal.log(.warning, "GPU use is not known", [("error", problem)])
            }
            lastProblem = problem
            let isEarly = await self.controller.published == nil
            try? await Task.sleep(for: isEarly ? .seconds(1) : self.interval)
        }
    }

    /// - Returns: The error message; empty if there is none.
    private func update() async -> String {
        guard let snapshot = await self.controller.published?.snapshot else { return "" }
        do throws(PrometheusError) {
            let (devices, hours) = try await UsageReader(self.client).devices(
                hours: Self.hours, until: Int64(Date().timeIntervalSince1970))
            let usage = ClusterUsage(
                devices, in: snapshot, hours: hours, poolName: NodePrices.poolName,
                dollarsPerHour: self.prices.dollarsPerHour)
            Self.export(usage, to: self.controller.metrics)
            return devices.isEmpty
                ? "Prometheus has no metrics of dcgm-exporter: check that it is installed and scraped" : ""
        } catch {
            // Outdated values are removed, because they would look current.
            Self.export(nil, to: self.controller.metrics)
            return "\(error)"
        }
    }

    static func export(_ usage: ClusterUsage?, to metrics: Metrics) {
        let hours = max(usage?.hours ?? 1, 1e-3)
        let values = { (rows: [ClusterUsage.Row]?, value: (ClusterUsage.Row) -> Double?) in
            (rows ?? []).reduce(into: [[String]: Double]()) { $0[[$1.name]] = value($1) }
        }
        metrics.replace(.heldGPUs, by: values(usage?.workloads) { $0.hours / hours })
        metrics.replace(.usedGPUs, by: values(usage?.workloads) { $0.usedHours / hours })
        metrics.replace(.usedGPUMemory, by: values(usage?.workloads) { $0.memoryMiBHours / hours * 1_048_576 })
        metrics.replace(.namespaceGPUs, by: values(usage?.namespaces) { $0.usedHours / hours })
        metrics.replace(.poolGPUUse, by: values(usage?.pools, \.use))
        metrics.replace(.usedGPUHourPrice, by: values(usage?.pools, \.dollarsPerUsedHour))
        metrics.replace(
            .idleGPUs,
            by: values(usage?.idlers.map(\.row)) { row in
                usage?.idlers.first { $0.row.name == row.name }?.gpuCount
            })
    }
}

extension Metrics.Family {
    static let heldGPUs = Self(
        "berth_workload_gpus_held", .gauge, labels: ["workload"],
        "GPUs that a gang or pod held, average of the last hour")
    static let usedGPUs = Self(
        "berth_workload_gpus_used", .gauge, labels: ["workload"],
        "GPUs that a gang or pod used, average of the last hour")
    static let usedGPUMemory = Self(
        "berth_workload_gpu_memory_used_bytes", .gauge, labels: ["workload"], "GPU memory in use by a gang or pod")
    static let idleGPUs = Self(
        "berth_workload_gpus_idle", .gauge, labels: ["workload"],
        "GPUs of a gang or pod that used them for less than 5 % of the last hour")
    static let namespaceGPUs = Self(
        "berth_namespace_gpus_used", .gauge, labels: ["namespace"], "GPUs in use by namespace")
    static let poolGPUUse = Self(
        "berth_pool_gpu_use_ratio", .gauge, labels: ["pool"], "Share of the time in which a pool's GPUs were in use")
    static let usedGPUHourPrice = Self(
        "berth_pool_usd_per_used_gpu_hour", .gauge, labels: ["pool"],
        "Price of the pool's nodes in dollars per hour of GPU use")
}
