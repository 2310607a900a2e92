import ClusterHistory
import SchedulingModel

/// All records of one node name.
struct NodeLife {
    /// A node that an autoscaler leaves empty for this long has a reason to stay.
    private static let emptySeconds: Int64 = 3600
    /// A pod that gets a new node within this time has waited for it.
    private static let bindingSeconds: Int64 = 60

    /// As it last was.
    let state: NodeState
    let dollarsPerHour: Double?
    let startSeconds: Int64
    /// When it first accepted pods.
    let openSeconds: Int64?
    let endSeconds: Int64?
    let hasCome: Bool
    /// In the order of their bindings.
    let pods: [RecordedPod]

    /// Sorted by name.
    ///
    /// - Parameter states: One for each of the history's node records.
    static func all(in history: History, states: [NodeState]) -> [NodeLife] {
        let pods = Dictionary(grouping: history.pods, by: \.node)
        return Dictionary(grouping: history.nodes.indices) { history.nodes[$0].name }.sorted { $0.key < $1.key }.map {
            let (records, newest) = ($1.map { history.nodes[$0] }, $1[$1.count - 1])
            return NodeLife(
                state: states[newest], dollarsPerHour: history.nodes[newest].dollarsPerHour,
                startSeconds: records[0].startSeconds, openSeconds: records.first { !$0.isClosed }?.startSeconds,
                endSeconds: history.nodes[newest].endSeconds, hasCome: records[0].startSeconds > history.startSeconds,
                pods: pods[$0, default: []].sorted { $0.boundSeconds ?? 0 < $1.boundSeconds ?? 0 })
        }
    }

    var name: String { self.state.name.rawValue }

    var hasLeft: Bool { self.endSeconds != nil }

    var isReserved: Bool { self.state.labels[NodeState.karpenterCapacityLabel] == "reserved" }

    /// How long the node's first pod waited for it; nil if none did.
    var bootSeconds: Int64? {
        guard self.hasCome, let open = self.openSeconds else { return nil }
        let first = self.pods.prefix { $0.boundSeconds ?? 0 <= open + Self.bindingSeconds }.map(\.submitSeconds).min()
        return first.flatMap { $0 < open ? open - $0 : nil }
    }

    /// Whether Karpenter or Berth owns the node, and nothing but its GPU pods has kept it.
    func isKeptByWork(until end: Int64, templates: [PodState]) -> Bool {
        guard ["karpenter.sh/nodepool", NodePool.label].contains(where: { self.state.labels[$0] != nil }) else {
            return false
        }
        let work = self.pods.filter { !templates[$0.shapeIndex].deviceRequests.isEmpty }
        var busyUntil = self.startSeconds
        for pod in work where pod.boundSeconds ?? 0 <= busyUntil + Self.emptySeconds {
            busyUntil = max(busyUntil, pod.endSeconds ?? end)
        }
        return !work.isEmpty && busyUntil + Self.emptySeconds >= self.endSeconds ?? end
    }
}

extension NodeState {
    static let typeLabel: String = "node.kubernetes.io/instance-type"
    static let zoneLabel: String = "topology.kubernetes.io/zone"
    static let karpenterCapacityLabel: String = "karpenter.sh/capacity-type"

    var instanceType: String? { self.labels[Self.typeLabel] }

    var capacityType: CapacityType { Self.isSpot(self.labels) ? .spot : .onDemand }

    var gpuCount: Int { self.devicePools.reduce(0) { $0 + $1.deviceCount } }
}
