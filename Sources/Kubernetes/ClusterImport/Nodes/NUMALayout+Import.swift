import KubernetesAPI
import SchedulingModel

extension NUMALayout {
    /// The kubelet's default limit. The forecast looks at every set of NUMA nodes.
    private static let zoneLimit = 8

    /// Nil if the kubelet's policy refuses no pod, if the object lists no devices, or if it was not read completely.
    ///
    /// CPUs and memory are left out, because the object does not say whether the kubelet aligns them.
    init?(_ object: NodeResourceTopology, problems: inout [Problem]) {
        let former = object.topologyPolicies.first?.lowercased() ?? ""
        let name = (object.attributes["topologyManagerPolicy"]?.lowercased() ?? former).filter { $0 != "-" }
        let policy: Policy? =
            name.hasPrefix("singlenumanode") ? .singleNUMANode : name.hasPrefix("restricted") ? .restricted : nil
        guard !object.hasErrors, let policy else { return nil }
        func devices(_ zone: NodeResourceTopology.Zone) -> [NodeResourceTopology.Resource] {
            zone.resources.filter { ResourceName($0.name).isExtended && Self.count($0.capacity) > 0 }
        }
        // A shorter name has a smaller number.
        let zones = object.zones.filter { $0.type.lowercased() == "node" }
            .sorted { ($0.name.utf8.count, $0.name) < ($1.name.utf8.count, $1.name) }.map(devices).filter {
                !$0.isEmpty
            }
        guard !zones.isEmpty else { return nil }
        guard zones.count <= Self.zoneLimit else {
            problems.append(
                .warning(
                    "zones of its NodeResourceTopology", found: "\(zones.count) NUMA nodes with devices",
                    expected: "at most \(Self.zoneLimit); the kubelet's policy is not predicted"))
            return nil
        }
        let all = Set(zones.joined().map(\.name)).map { name in
            func counts(_ amount: (NodeResourceTopology.Resource) -> Quantity) -> [Int] {
                zones.map { zone in zone.first { $0.name == name }.map { Self.count(amount($0)) } ?? 0 }
            }
            return Devices(
                ResourceName(name), capacity: counts(\.capacity), allocatable: counts(\.allocatable),
                available: counts { min($0.available, $0.allocatable) })
        }
        let scope = object.attributes["topologyManagerScope"]?.lowercased()
        self.init(
            policy, alignsWholePods: scope.map { $0 == "pod" } ?? former.hasSuffix("podlevel"), devices: all,
            fingerprint: object.attributes["nodeTopologyPodsFingerprint"] ?? "")
    }

    private static func count(_ quantity: Quantity) -> Int {
        Int(min(max(0, quantity.units(rounding: .down)), 1 << 16))
    }
}
