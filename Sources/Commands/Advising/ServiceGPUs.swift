import PrometheusClient

/// The GPUs of a service's replicas, according to dcgm-exporter.
struct ServiceGPUs {
    /// The model of most of the GPUs.
    let model: String?
    /// The most memory that was in use on one GPU.
    let memoryMiB: Double
    /// The most GPUs that one replica holds now; 0 if no replica runs.
    let countPerReplica: Int

    /// The labels that tell GPUs and their pods apart, also if a GPU is scraped twice.
    static let labels = "pod, exported_pod, modelName, UUID, uuid, GPU_I_ID"

    static func pod(of series: PrometheusClient.Series) -> String {
        series.labels["exported_pod"] ?? series.labels["pod"] ?? series.labels["kubernetes_pod_name"] ?? ""
    }

    /// Nil without series.
    ///
    /// - Parameters:
    ///   - peaks: The most memory in use, for each pod and GPU of the period.
    ///   - current: One series for each pod and GPU that it holds now.
    init?(peaks: [PrometheusClient.Series], current: [PrometheusClient.Series]) {
        guard let memory = peaks.flatMap(\.samples).map(\.value).max() else { return nil }
        let models = Dictionary(grouping: peaks.compactMap { $0.labels["modelName"] }, by: \.self)
        self.model = models.max { ($0.value.count, $1.key) < ($1.value.count, $0.key) }?.key
        self.memoryMiB = memory
        self.countPerReplica = Dictionary(grouping: current, by: Self.pod).values.map(\.count).max() ?? 0
    }
}
