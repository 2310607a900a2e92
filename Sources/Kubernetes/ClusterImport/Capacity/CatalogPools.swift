package import BerthSettings
package import SchedulingModel

/// Pools of the machines that pods name, so that a manifest can be priced without a cluster or settings.
package struct CatalogPools {
    /// One for each cloud, in a zone whose list prices the catalogue has.
    package let pools: [PoolSettings]

    private static let zones: [(cloud: MachineType.Cloud, zone: String)] = [
        (.aws, "us-east-1a"), (.azure, "eastus-1"), (.gcp, "us-central1-a"),
    ]

    /// Nil unless a pod selects a machine type or a GPU model that the catalogue has a price for.
    package init?(for pods: [PodState]) {
        var selected: [String: Set<String>] = [:]
        for rules in pods.map(\.constraints) {
            for (key, value) in rules.nodeSelector { selected[key, default: []].insert(value) }
            for rule in rules.requiredNodeAffinity?.terms.flatMap(\.labels) ?? [] {
                if case .isIn(let values) = rule.condition { selected[rule.key, default: []].formUnion(values) }
            }
        }
        guard !selected.isEmpty else { return nil }
        let machines: [MachineType] = InstanceCatalog().all.filter { machine in
            !machine.prices.isEmpty
                && Self.names(of: machine).contains { key, value in value.map { selected[key]?.contains($0) } == true }
        }
        self.pools = Self.zones.compactMap { cloud, zone in
            let types: [String] = machines.filter { $0.cloud == cloud }.map(\.name)
            return types.isEmpty ? nil : PoolSettings(name: cloud.rawValue, instanceTypes: types, zones: [zone])
        }
        if self.pools.isEmpty { return nil }
    }

    /// The labels by which a pod may name the machine. A retired type counts only under its own name.
    private static func names(of machine: MachineType) -> [(key: String, value: String?)] {
        let models: [(key: String, value: String?)] = [
            ("nvidia.com/gpu.product", DeviceMemoryTable.product(instanceType: machine.name)),
            ("cloud.google.com/gke-accelerator", machine.facts["accelerator"]),
        ]
        return [("node.kubernetes.io/instance-type", machine.name), ("beta.kubernetes.io/instance-type", machine.name)]
            + (machine.isRetired ? [] : models)
    }

    package var doubt: InputDoubt {
        InputDoubt(
            .missingNodes,
            "the input has no nodes or pools, so these are list prices in \(InputDoubt.list(self.pools.flatMap(\.zones))); "
                + "for your own, add --config berth.yaml, or export nodes with kubectl get nodes -o yaml")
    }
}
