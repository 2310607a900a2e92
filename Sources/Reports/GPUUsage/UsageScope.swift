import SchedulingModel

/// The devices that belong to a cluster, out of those in a Prometheus that may serve several clusters.
struct UsageScope {
    let devices: [DeviceUsage]
    /// The names of the clusters whose devices are left out, sorted.
    let otherClusters: [String]

    /// Keeps the cluster of which the snapshot has the most nodes, and then the most pods. If several are equal in
    /// both, all of them are kept. Devices without the name of a cluster are always kept.
    init(_ devices: [DeviceUsage], in snapshot: ClusterSnapshot) {
        let matches = Dictionary(grouping: devices.filter { $0.cluster != nil }, by: \.cluster).mapValues { devices in
            (
                Set(devices.map(\.node)).count { snapshot.nodeIndex(of: NodeName($0)) != nil },
                Set(devices.compactMap(\.pod)).count { snapshot.podIndex(of: $0) != nil }
            )
        }
        let best = matches.values.max { $0 < $1 } ?? (0, 0)
        let others = matches.filter { $0.value < best }
        self.devices = devices.filter { others[$0.cluster] == nil }
        self.otherClusters = others.keys.compactMap(\.self).sorted()
    }
}
