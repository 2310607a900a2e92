import CapacityPlanner
import Primitives
import SchedulingModel

/// Ranks the replicas of each service, so that scaling in empties whole nodes.
///
/// Replicas on nodes that were bought on demand go first, and then those on the nodes that services use least. The anchor
/// goes last.
struct DeletionCosts {
    private let view: ClusterView
    private lazy var anchors: Set<PodKey> = self.view.anchors
    private var costByNode: [NodeName: Int32] = [:]

    private static let anchorCost: Int32 = 100_000

    init(_ view: ClusterView) { self.view = view }

    /// The values to write, sorted by pod. There are none while the written ones give the right order.
    ///
    /// A service is left alone if another party ranks it, if it states a preference that the ranks would undo, or if none of its
    /// nodes is a cloud's machine.
    mutating func changes(of service: ServiceKey) -> [(pod: ObservedPod, cost: Int32)] {
        let view = self.view
        let pods = view.cluster.pods(of: service).filter { $0.state.node != nil && !view.isLeaving($0) }
        guard pods.allSatisfy({ $0.deletionCost != .notOurs && $0.wasPlacedByUs && !$0.state.statesPlacement }),
            case let nodes = Set(pods.compactMap(\.state.node)), nodes.count > 1,
            nodes.contains(where: { view.nodes[$0]?.machine != nil })
        else { return [] }
        let ranks = Dictionary(grouping: pods) { self.cost(of: $0.state) }.sorted { $0.key < $1.key }
        let written = ranks.map { rank in
            rank.value.compactMap { if case .written(let cost) = $0.deletionCost { cost } else { nil } }.min()
                ?? rank.key
        }
        let isOrdered = zip(written, written.dropFirst()).allSatisfy(<)
        return zip(ranks, isOrdered ? written : ranks.map(\.key)).flatMap { rank, cost in
            rank.value.filter { $0.deletionCost != .written(cost) }.map { (pod: $0, cost: cost) }
        }.sorted { $0.pod.state.key < $1.pod.state.key }
    }

    private mutating func cost(of pod: PodState) -> Int32 {
        guard !self.anchors.contains(pod.key), let node = pod.node.flatMap({ self.view.nodes[$0] }) else {
            return Self.anchorCost
        }
        if let known = self.costByNode[node.name] { return known }
        let serving = self.view.cluster.pods(on: node.name).map(\.state).filter {
            $0.replica != nil && !$0.isTerminating
        }
        let eighths = Int32(min(1, ConsolidationPlanner.share(of: serving, on: node)) * 8)
        let price: Int32 = node.isBoughtOnDemand ? 0 : node.isSpot ? 1 : 2
        // Equal nodes need different values, or the ReplicaSet would take one replica from each.
        let cost = price * 10_000 + eighths * 1000 + Int32(FNV1a.hash(node.name.rawValue.utf8) % 1000)
        self.costByNode[node.name] = cost
        return cost
    }
}
