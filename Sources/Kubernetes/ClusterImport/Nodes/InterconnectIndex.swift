import KubernetesAPI
import SchedulingModel

/// A node that has TPUs, or will have them once it has started.
struct TPUHost: Equatable {
    let name: NodeName
    let labels: [String: String]
    /// 0 while the host starts.
    let chipCount: Int

    var topology: String? { self.labels[TPUSlice.topologyLabel] }

    init?(_ node: NodeState) {
        let chips = Int(clamping: node.allocatable[.googleTPU])
        guard chips > 0 || node.slice != nil else { return nil }
        (self.name, self.labels, self.chipCount) = (node.name, node.labels, chips)
    }

    func isSelected(by pod: Pod, affinity: NodeSelector?) -> Bool {
        pod.spec.nodeSelector.allSatisfy { self.labels[$0.key] == $0.value }
            && affinity?.matches(name: self.name, labels: self.labels) ?? true
    }
}

/// The TPU hosts, NVLink domains and EFA nodes of the cluster, from which some gangs get their constraints.
struct InterconnectIndex {
    static let tpuDependency = Dependency("TPU hosts")
    static let nvlinkDependency = Dependency("the largest NVLink domain")
    static let efaDependency: Dependency = Dependency("the zone labels of nodes with EFA")

    private(set) var tpuHosts: [String: TPUHost] = [:]
    private var nodeCountByNVLinkDomain: [String: Int] = [:]
    /// 0 if no node names its NVLink domain.
    private(set) var largestNVLinkNodeCount = 0
    private var efaNodeCount: Int = 0
    private var efaNodeCountByZoneLabelKey: [String: Int] = [:]

    /// The zone labels that every node with EFA has; nil if there is no such node.
    var efaZoneLabelKeys: [String]? {
        guard self.efaNodeCount > 0 else { return nil }
        return TopologyPreset.zone.labelKeys.filter { self.efaNodeCountByZoneLabelKey[$0] == self.efaNodeCount }
    }

    private mutating func countEFA(of node: NodeState?, by delta: Int) {
        guard let node, node.allocatable[.efa] > 0 else { return }
        self.efaNodeCount += delta
        for key in TopologyPreset.zone.labelKeys where node.labels[key]?.isEmpty == false {
            self.efaNodeCountByZoneLabelKey[key, default: 0] += delta
        }
    }

    /// - Returns: The dependencies that changed.
    mutating func replace(_ old: NodeState?, by new: NodeState?, named name: String) -> [Dependency] {
        var changed: [Dependency] = []
        let host = new.flatMap { TPUHost($0) }
        if host != self.tpuHosts[name] {
            self.tpuHosts[name] = host
            changed.append(Self.tpuDependency)
        }
        let zoneKeys: [String]? = self.efaZoneLabelKeys
        self.countEFA(of: old, by: -1)
        self.countEFA(of: new, by: 1)
        if zoneKeys != self.efaZoneLabelKeys { changed.append(Self.efaDependency) }
        guard old?.nvlinkDomain != new?.nvlinkDomain else { return changed }
        if let domain = old?.nvlinkDomain {
            let count = self.nodeCountByNVLinkDomain[domain, default: 0] - 1
            self.nodeCountByNVLinkDomain[domain] = count > 0 ? count : nil
        }
        if let domain = new?.nvlinkDomain { self.nodeCountByNVLinkDomain[domain, default: 0] += 1 }
        let largest = self.nodeCountByNVLinkDomain.values.max() ?? 0
        if largest != self.largestNVLinkNodeCount { changed.append(Self.nvlinkDependency) }
        self.largestNVLinkNodeCount = largest
        return changed
    }
}
