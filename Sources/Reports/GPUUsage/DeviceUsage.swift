import PrometheusClient
public import SchedulingModel

/// The utilization of one GPU or MIG instance by one pod during a period.
public struct DeviceUsage: Hashable, Sendable {
    /// The GPU's UUID. For a MIG instance, `device` also contains the instance's number.
    public var card: String
    public var device: String
    /// The node's name according to the exporter; empty if it is missing.
    public var node: String
    /// Nil while no pod held the device.
    public var pod: PodKey?
    /// The device's share of a whole GPU.
    public var share: Double
    /// The hours for which the device was held, multiplied by its share.
    public var hours: Double
    /// The part of these hours during which the device was busy.
    public var usedHours: Double
    /// The average memory in use.
    public var memoryUsedMiB: Double
    /// The device's memory; nil if the exporter does not report it.
    public var memoryMiB: Double?
    /// The GPU's model, such as `NVIDIA A10G`; nil if the exporter does not report it.
    public var model: String?
    /// The cluster's name in a Prometheus that serves several; nil if the series has none.
    package var cluster: String?
    /// Nil if Prometheus could not answer.
    var recent: RecentUse?
}

/// What a device did at the end of a period.
struct RecentUse: Hashable, Sendable {
    /// Whether the pod still holds the device.
    var isCurrent: Bool
    /// If the device was never busy, all the hours that were searched.
    var hoursSinceBusy: Double
}

/// The labels of dcgm-exporter. They depend on its release and on how Prometheus scrapes it.
struct DeviceLabels {
    /// Whether Prometheus renamed the exporter's labels. Then `pod` is the exporter, and `exported_pod` the pod that
    /// holds the GPU.
    let areRenamed: Bool

    init(_ series: [PrometheusClient.Series]) {
        self.areRenamed = series.contains { $0.labels["exported_pod"] != nil || $0.labels["exported_namespace"] != nil }
    }

    func pod(_ labels: [String: String]) -> PodKey? {
        let find = { (name: String) in
            let names = self.areRenamed ? ["exported_\(name)"] : [name, "\(name)_name", "pod_\(name)"]
            return names.lazy.compactMap { labels[$0] }.first { !$0.isEmpty }
        }
        guard let name = find("pod"), let namespace = find("namespace") else { return nil }
        // If the exporter names no pod, the labels are those that Prometheus gives to the exporter's own pod.
        return name.contains("dcgm-exporter") ? nil : PodKey(namespace: namespace, name: name)
    }

    static func cluster(_ labels: [String: String]) -> String? {
        ["cluster", "cluster_name", "cluster_id", "k8s_cluster_name", "kubernetes_cluster"].lazy
            .compactMap { labels[$0] }.first { !$0.isEmpty }
    }

    static func card(_ labels: [String: String]) -> String {
        labels["UUID"] ?? labels["uuid"] ?? "\(Self.node(labels))/\(labels["gpu"] ?? labels["device"] ?? "0")"
    }

    /// The card, with the number of the MIG instance if it is one.
    static func device(_ labels: [String: String]) -> String {
        self.card(labels) + (self.instance(labels).map { "/\($0)" } ?? "")
    }

    /// The number of the MIG instance; nil for a whole GPU.
    static func instance(_ labels: [String: String]) -> String? {
        labels["GPU_I_ID"].flatMap { $0.isEmpty ? nil : $0 }
    }

    static func node(_ labels: [String: String]) -> String {
        ["node", "kubernetes_node", "Hostname", "hostname", "instance"].lazy.compactMap { labels[$0] }
            .first { !$0.isEmpty } ?? ""
    }

    /// The share of a GPU: the number of compute slices in the MIG profile out of seven, so 3/7 for `3g.40gb`.
    static func share(_ labels: [String: String]) -> Double {
        guard self.instance(labels) != nil else { return 1 }
        let slices = labels["GPU_I_PROFILE"].flatMap { Double($0.prefix { $0.isNumber }) } ?? 1
        return min(1, max(1, slices) / 7)
    }
}
