import BerthSettings
import ClusterHistory
import ClusterImport
import SchedulingModel

/// Makes the pools from which a replay buys, and corrects them by what the history shows of real nodes.
struct ReplayPools {
    /// Only the replay's machines have this label.
    static let boughtLabel: String = "berth.dev/replayed"

    /// Parts of the keys of labels that differ among the machines of one pool.
    private static let ownLabels: [String] = [
        "hostname", "zone", "region", "capacity-type", "capacityType", "capacity-reservation", "gke-spot",
        "gke-preemptible", "scalesetpriority", "clique", "berth.dev/",
    ]

    let history: History
    let templates: [PodState]
    /// The nodes that could leave.
    let nodes: [NodeLife]

    /// One pool for each node group and machine type, in the zones and at the prices that were seen.
    var inferred: [NodePool] {
        let levels = self.history.topology.levels.map(\.labelKey)
        let kinds = Dictionary(grouping: self.nodes.filter { $0.state.instanceType != nil }) {
            [NodePrices.poolName(of: $0.state) ?? $0.state.labels["karpenter.sh/nodepool"], $0.state.instanceType]
                .compactMap(\.self).joined(separator: "/")
        }
        var settings = BerthConfiguration()
        settings.pools = kinds.sorted { $0.key < $1.key }.map { name, nodes in
            // A starting or leaving node has further taints.
            let model = (nodes.min { $0.state.taints.count < $1.state.taints.count } ?? nodes[0]).state
            let type = model.instanceType ?? ""
            var pool = PoolSettings(
                name: name, instanceTypes: [type], zones: Set(nodes.map { $0.state.zone ?? "unknown" }).sorted())
            pool.taints = model.taints
            pool.labels = model.labels.filter { key, _ in
                !levels.contains(key) && !Self.ownLabels.contains { key.contains($0) }
            }
            pool.prices = CapacityType.allCases.compactMap { terms in
                nodes.filter { $0.state.capacityType == terms }.compactMap(\.dollarsPerHour).max().map {
                    PoolSettings.PriceSetting(
                        instanceType: type, capacityType: terms, microUSDPerHour: Int64(min($0, 1e6) * 1e6))
                }
            }
            return pool
        }
        var pools = NodePoolBuilder(configuration: settings, topology: self.history.topology).pools().pools
        for pool in pools.indices {
            pools[pool].offerings = pools[pool].offerings.map { offering in
                var offering = offering
                let terms = offering.key.capacityType
                offering.template.labels[NodeState.karpenterCapacityLabel] = terms.rawValue
                offering.template.labels["eks.amazonaws.com/capacityType"] = terms == .spot ? "SPOT" : "ON_DEMAND"
                return offering
            }
        }
        return pools
    }

    /// Leaves out capacity reservations: the history does not show how much of them the observed nodes used.
    ///
    /// - Parameter bootSeconds: For pools that state none.
    func corrected(_ pools: [NodePool], bootSeconds: Int64?) -> [NodePool] {
        let usualBoot = PoolSettings(name: "", instanceTypes: [], zones: []).bootSeconds
        // A node with a failed GPU predicts no other.
        let models = Dictionary(self.nodes.map { ($0.state.instanceType, $0) }) {
            $1.state.gpuCount > $0.state.gpuCount ? $1 : $0
        }
        let zones = Dictionary(self.nodes.map { ($0.state.zone, $0.state.labels) }) { first, _ in first }
        return pools.compactMap { declared in
            var pool = declared
            if pool.bootSeconds == usualBoot { pool.bootSeconds = bootSeconds ?? usualBoot }
            pool.offerings = declared.offerings.filter { $0.key.capacityType != .reserved }.map { offering in
                var offering = offering
                if let model = models[offering.key.instanceType], declared.declaredAllocatable.isEmpty {
                    offering.template.allocatable = self.allocatableBesideDaemons(of: model)
                    offering.template.devicePools = model.state.devicePools
                }
                // Volumes name their zone by the labels of their drivers.
                let zoneLabels = zones[offering.key.zone, default: [:]].filter { $0.key.hasSuffix("/zone") }
                offering.template.labels.merge(zoneLabels) { own, _ in own }
                offering.template.labels[Self.boughtLabel] = "true"
                return offering
            }
            return pool.offerings.isEmpty ? nil : pool
        }
    }

    private func allocatableBesideDaemons(of node: NodeLife) -> ResourceAmounts {
        var amounts = node.state.allocatable
        // A DaemonSet's pods of one node follow each other, so only those of one moment count.
        let daemons = node.pods.filter { self.history.shapes[$0.shapeIndex].isDaemon }
        let last = daemons.last?.boundSeconds ?? 0
        for pod in daemons where pod.endSeconds ?? .max > last {
            for entry in self.templates[pod.shapeIndex].requests.entries {
                amounts[entry.name] = max(0, amounts[entry.name] - entry.amount)
            }
        }
        return amounts
    }
}
