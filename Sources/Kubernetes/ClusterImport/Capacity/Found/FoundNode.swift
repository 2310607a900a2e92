import KubernetesAPI
import SchedulingModel

/// The properties of an existing node that are used to predict new nodes of its group.
struct FoundNode {
    let name: String
    let labels: [String: String]
    let taints: [Taint]
    let instanceType: String?
    let zone: String?
    let capacityType: CapacityType
    /// Whether the node is of a GKE node pool with queued provisioning.
    let isQueued: Bool
    /// Nil for a node without accelerators.
    let machine: PoolSettings.MachineSetting?
    private let amounts: JSONValue?

    private static let accelerators = AcceleratorVendor.all.compactMap { $0.resource?.rawValue }

    init(_ object: ManifestObject) {
        self.name = object.key.name
        var labels: [String: String] = [:]
        if let found = object.value["metadata"]?["labels"], found.isObject {
            for (key, value) in found.members { labels[key] = value.string ?? "" }
        }
        self.labels = labels
        let taints = object.value["spec"]?["taints"].map { Array($0.elements) } ?? []
        self.taints = taints.compactMap { taint in
            guard let key = taint["key"]?.string,
                let effect = taint["effect"]?.string.flatMap(Taint.Effect.init(rawValue:))
            else { return nil }
            return Taint(key: key, value: taint["value"]?.string ?? "", effect: effect)
        }.filter { !$0.isCondition && $0 != .queued }
        self.zone = labels["topology.kubernetes.io/zone"]
        let isReserved = labels["cloud.google.com/reservation-name"] != nil
        self.capacityType = NodeState.isSpot(labels) ? .spot : isReserved ? .reserved : .onDemand
        self.isQueued =
            labels[ProvisionedNode.label] != nil || labels[Taint.queued.key] == "true"
            || taints.contains { $0["key"]?.string == Taint.queued.key }
        let status = object.value["status"]
        let amounts = status?["capacity"] ?? status?["allocatable"]
        self.amounts = amounts
        func amount(_ key: String) -> Int64 { Self.amount(key, of: amounts) }
        let resource = Self.accelerators.first { amount($0) > 0 }
        let type = labels["node.kubernetes.io/instance-type"].map { Self.catalogued($0, labels, resource.map(amount)) }
        self.instanceType = type
        if let resource, let type, amount("cpu") > 0 {
            self.machine = PoolSettings.MachineSetting(
                name: type, cpuCount: amount("cpu"), memoryMiB: max(1, amount("memory") >> 20),
                deviceResource: ResourceName(resource), deviceCount: Int(clamping: amount(resource)),
                memoryMiBPerDevice: labels["nvidia.com/gpu.memory"].flatMap(Int64.init),
                architecture: labels["kubernetes.io/arch"] ?? "amd64")
        } else {
            self.machine = nil
        }
    }

    /// The node's amount of `cpu`, `memory`, `nodes` or an extended resource, counted as Karpenter does.
    func amount(_ key: String) -> Int64 { key == "nodes" ? 1 : Self.amount(key, of: self.amounts) }

    private static func amount(_ key: String, of amounts: JSONValue?) -> Int64 {
        guard let text = amounts?[key]?.string ?? amounts?[key]?.integer.map(String.init) else { return 0 }
        return (try? Quantity(parsing: text))?.units(rounding: .down) ?? 0
    }

    /// The machine type's name in the catalogue. GPUs are attached separately to Google's N1 machines, so the name
    /// includes the GPUs: `n1-standard-8+1xT4`.
    private static func catalogued(_ type: String, _ labels: [String: String], _ count: Int64?) -> String {
        guard type.hasPrefix("n1-"), let count, let accelerator = labels["cloud.google.com/gke-accelerator"] else {
            return type
        }
        let name = "\(type)+\(count)x\(accelerator.replacing("nvidia-tesla-", with: "").uppercased())"
        return InstanceCatalog.machines[name] == nil ? type : name
    }
}
