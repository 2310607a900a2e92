package import BerthSettings
package import SchedulingModel

/// Pools of the machines that pods name, so that a manifest can be priced without a cluster or settings.
package struct CatalogPools {
    /// One for each cloud, in a zone whose list prices the catalogue has.
    package let pools: [PoolSettings]

    private static let zones: [(cloud: MachineType.Cloud, zone: String)] = [
        (.aws, "us-east-1a"), (.azure, "eastus-1"), (.gcp, "us-central1-a"),
    ]

    /// The labels by which a pod names one machine type.
    private static let typeKeys: Set<String> = [
        "node.kubernetes.io/instance-type", "beta.kubernetes.io/instance-type", "karpenter.azure.com/sku-name",
    ]

    /// The labels by which a pod names a GPU model or a family of machines.
    private static let modelKeys: Set<String> = [
        "nvidia.com/gpu.product", "cloud.google.com/gke-accelerator", "cloud.google.com/machine-family",
        "karpenter.k8s.aws/instance-gpu-name", "karpenter.k8s.aws/instance-family",
        "eks.amazonaws.com/instance-gpu-name", "eks.amazonaws.com/instance-family",
        "karpenter.azure.com/sku-gpu-name", "karpenter.azure.com/sku-series",
    ]

    /// The values that the pods select, by label key.
    private let selected: [String: Set<String>]

    /// Has pools only if a pod selects a machine type or a GPU model that the catalogue has a price for.
    package init(for pods: [PodState]) {
        var selected: [String: Set<String>] = [:]
        for rules in pods.map(\.constraints) {
            for (key, value) in rules.nodeSelector { selected[key, default: []].insert(value) }
            for rule in rules.requiredNodeAffinity?.terms.flatMap(\.labels) ?? [] {
                if case .isIn(let values) = rule.condition { selected[rule.key, default: []].formUnion(values) }
            }
        }
        let machines: [MachineType] =
            selected.isEmpty ? [] : InstanceCatalog().all.filter { !$0.prices.isEmpty && Self.names($0, selected) }
        self.selected = selected
        self.pools = Self.zones.compactMap { cloud, zone in
            let types: [MachineType] = machines.filter { $0.cloud == cloud }
            guard !types.isEmpty else { return nil }
            var pool = PoolSettings(name: cloud.rawValue, instanceTypes: types.map(\.name), zones: [zone])
            pool.overlays = Self.karpenterOverlays(for: types)
            return pool
        }
    }

    /// Whether the selected labels name the machine. A retired type counts only under its own name.
    private static func names(_ machine: MachineType, _ selected: [String: Set<String>]) -> Bool {
        var labels: [String: String] = machine.karpenterLabels
        labels["beta.kubernetes.io/instance-type"] = machine.name
        labels["nvidia.com/gpu.product"] = DeviceMemoryTable.product(instanceType: machine.name)
        if machine.cloud == .gcp {
            labels["cloud.google.com/gke-accelerator"] = machine.facts["accelerator"]
            labels["cloud.google.com/machine-family"] = String(machine.name.prefix { $0 != "-" })
        }
        return labels.contains { key, value in
            selected[key]?.contains(value) == true
                && (self.typeKeys.contains(key) || !machine.isRetired && self.modelKeys.contains(key))
        }
    }

    /// The labels that Karpenter would give to the nodes. These pools have no provider that would add them.
    private static func karpenterOverlays(for machines: [MachineType]) -> [NodeOverlay] {
        let ofMachines: [NodeOverlay] = machines.map { machine in
            var overlay = NodeOverlay()
            (overlay.instanceTypes, overlay.labels) = ([machine.name], machine.karpenterLabels)
            return overlay
        }
        return ofMachines
            + [CapacityType.spot, .onDemand].map { type in
                var overlay = NodeOverlay()
                (overlay.capacityTypes, overlay.labels) = ([type], ["karpenter.sh/capacity-type": type.rawValue])
                return overlay
            }
    }

    /// Says where the prices are from, or how to get some.
    package var doubt: InputDoubt {
        let remedy = "add --config berth.yaml, or export nodes with kubectl get nodes -o yaml"
        guard self.pools.isEmpty else {
            let zones = InputDoubt.list(self.pools.flatMap(\.zones))
            return InputDoubt(
                .missingNodes,
                "the input has no nodes or pools, so these are list prices in \(zones); for your own, \(remedy)")
        }
        let unknown: [String] = self.selected.flatMap { key, values in values.map { "\(key)=\($0)" } }.sorted()
        let cause =
            unknown.isEmpty ? "" : ", and the catalogue has no priced machine for \(InputDoubt.list(unknown))"
        return InputDoubt(
            .missingNodes,
            "the input has no nodes\(cause); for a price, select a machine type such as "
                + "node.kubernetes.io/instance-type: p4d.24xlarge, \(remedy)")
    }
}
