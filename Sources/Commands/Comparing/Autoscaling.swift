import CapacityPlanner
import ClusterHistory
import SchedulingModel

/// Decides which of a history's nodes the replay replaces by purchases. All others cost the same on both sides.
struct Autoscaling {
    /// The time that an autoscaler takes to decide. It is part of a pod's wait for a new node, but not of the boot.
    private static let decisionSeconds: Int64 = 2
    /// A longer wait had another cause, such as a limit.
    private static let longestBootSeconds: Int64 = 840

    /// By name.
    private(set) var replaced: Set<String> = []
    /// Empty if no node is replaced.
    private(set) var pools: [NodePool] = []
    let arePoolsInferred: Bool
    /// The nodes that could leave, but have no price or a pod for which the pools have no machine.
    private(set) var keptCount: Int = 0
    /// The median of the new nodes; nil if no pod waited for one.
    let bootSeconds: Int64?

    init(_ history: History, nodes: [NodeLife], templates: [PodState], configured: [NodePool]) {
        let boots = nodes.compactMap(\.bootSeconds).filter { $0 <= Self.longestBootSeconds }.sorted()
        self.bootSeconds = boots.isEmpty ? nil : max(1, boots[boots.count / 2] - Self.decisionSeconds)
        self.arePoolsInferred = configured.isEmpty
        // A fixed cluster also gets and loses a node at times.
        let hasTurnover =
            nodes.contains { $0.hasCome && $0.hasLeft }
            || !configured.isEmpty && nodes.contains(where: \.hasCome) && nodes.contains(where: \.hasLeft)
        let elastic = nodes.filter {
            !$0.isReserved
                && (hasTurnover && ($0.hasCome || $0.hasLeft)
                    || $0.isKeptByWork(until: history.endSeconds, templates: templates))
        }
        let source = ReplayPools(history: history, templates: templates, nodes: elastic)
        let pools = source.corrected(configured.isEmpty ? source.inferred : configured, bootSeconds: self.bootSeconds)
        var verdicts: [[String?]: Bool] = [:]
        for node in elastic where node.dollarsPerHour ?? 0 > 0 && !pools.isEmpty {
            let isReplaceable = node.pods.allSatisfy { pod in
                let key: [String?] = [
                    String(pod.shapeIndex), pod.gang.map { _ in "" }, node.state.instanceType, node.state.zone,
                ]
                if let known = verdicts[key] { return known }
                let verdict = Self.serve(pools, pod, templates[pod.shapeIndex], from: node.state, in: history)
                verdicts[key] = verdict
                return verdict
            }
            if isReplaceable { self.replaced.insert(node.name) }
        }
        self.keptCount = elastic.count - self.replaced.count
        if !self.replaced.isEmpty { self.pools = pools }
    }

    var buys: Bool { !self.pools.isEmpty }

    /// Whether the pod can do without its real node.
    private static func serve(
        _ pools: [NodePool], _ record: RecordedPod, _ template: PodState, from node: NodeState, in history: History
    ) -> Bool {
        let shape = history.shapes[record.shapeIndex]
        if shape.claimsDevices { return false }
        if template.deviceRequests.isEmpty { return true }
        if shape.isDaemon || record.gang != nil && shape.hasOtherRules { return false }
        let topology = history.topology
        let needsCloseNodes = shape.gangConstraints(in: topology).contains {
            guard case .level(let level) = $0.axis else {
                return $0.isRequired && $0.axis != .label(NodeState.zoneLabel)
            }
            return $0.isRequired && level > topology.levels.lastIndex { $0.labelKey == NodeState.zoneLabel } ?? -1
        }
        var pod = template
        if shape.hasUnrecordedRules { pod.keepCompany(of: node) }
        return pools.labeled(for: [[pod]]).contains { pool in
            (!needsCloseNodes || pool.launchLevel != nil || pool.launchSharesNVLink)
                && pool.offerings.contains { pod.fitsAlone(on: $0.template) }
        }
    }
}
