/// Topology levels of clouds and network fabrics that label their nodes in a known way.
public enum TopologyPreset: String, Hashable, Sendable, CaseIterable {
    /// The preset whose labels most nodes carry; `onPrem` if no node has any.
    case auto
    case aws
    case gke
    case topographV1 = "topograph-v1"
    case topographV0 = "topograph-v0"
    case onPrem = "on-prem"

    /// One level of a preset. If its label has several spellings, the one that most nodes carry is used.
    package struct Level: Hashable, Sendable {
        package let name: String
        package let labelKeys: [String]
    }

    package static let zone = Level(
        name: "zone", labelKeys: ["topology.kubernetes.io/zone", "failure-domain.beta.kubernetes.io/zone"])

    /// The levels below the zone, widest first, without `host`, which is the node itself.
    ///
    /// AWS numbers its layers from the spine down (layer 1 is the widest); topograph numbers its tiers from the node
    /// up.
    package var fabricLevels: [Level] {
        switch self {
        case .auto: []
        case .aws:
            (1...4).map { Level(name: "layer-\($0)", labelKeys: ["topology.k8s.aws/network-node-layer-\($0)"]) }
        case .gke:
            [
                Level(
                    name: "block", labelKeys: ["cloud.google.com/gce-topology-block", "topology.gke.io/cluster"]),
                Level(
                    name: "subblock", labelKeys: ["cloud.google.com/gce-topology-subblock", "topology.gke.io/rack"]),
                Level(
                    name: "physical-host", labelKeys: ["cloud.google.com/gce-topology-host", "topology.gke.io/host"]),
            ]
        case .topographV1:
            (0...7).reversed().map { Level(name: "tier-\($0)", labelKeys: ["fabric.topograph.run/tier-\($0)"]) }
        case .topographV0:
            // Until v0.3 topograph named these levels datacenter, spine and block.
            [("core", ["core", "datacenter"]), ("spine", ["spine"]), ("leaf", ["leaf", "block"])].map {
                name, spellings in
                Level(name: name, labelKeys: spellings.map { "network.topology.nvidia.com/\($0)" })
            }
        case .onPrem:
            ["block", "rack"].map { Level(name: $0, labelKeys: ["topology.kubernetes.io/\($0)", $0]) }
        }
    }

    /// Labels that name a multi-node NVLink domain, most specific first.
    ///
    /// Topograph's accelerator domain is not used: on some clouds it is a capacity block, and on a rack that is split
    /// into several NVLink cliques it covers all of them.
    public static let nvlinkLabelKeys = [
        "nvidia.com/gpu.clique", "topology.k8s.aws/ultraserver-id", "ds.coreweave.com/nvlink.domain",
    ]
}
