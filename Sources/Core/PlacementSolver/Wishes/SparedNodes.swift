package import SchedulingModel

/// What the wishes of one pod leave to the work that has no node yet. It holds for one plan.
struct SparedNodes: Sendable {
    /// Pods with equal demands.
    struct Kind: Sendable {
        /// Those that allow the pods, and have enough devices.
        let nodes: NodeBitset
        let deviceCount: Int
        /// Their positions in the snapshot. Nil if the pods are not in it, and may be any number.
        var pods: [Int]?
    }

    /// The nodes of each kind that does not fit now. The one that has waited longest is first.
    var neededNodes: [NodeBitset] = []
    /// The kinds with several devices, whether they fit or not.
    var larger: [Kind] = []
    /// The most kinds in each list.
    fileprivate static let kindLimit: Int = 8
}

extension SolverState {
    /// Makes wishes spare the nodes of waiting pods, until `forgetShapes`.
    ///
    /// - Parameters:
    ///   - refused: Pods that do not fit now, the oldest first. They need not be in the snapshot.
    ///   - pending: The pods that this plan tries.
    package mutating func noteWaiting(refused: [PodState], pending: [Int]) {
        self.spared = SparedNodes()
        var seen: Set<PodDemand> = []
        for pod in refused where seen.count < SparedNodes.kindLimit && seen.insert(PodDemand(pod)).inserted {
            guard case let kind = self.kind(of: pod), !kind.nodes.isEmpty else { continue }
            if !self.spared.neededNodes.contains(kind.nodes) { self.spared.neededNodes.append(kind.nodes) }
            if kind.deviceCount > 1, self.snapshot.podIndex(of: pod.key) == nil { self.spared.larger.append(kind) }
        }
        var byShape: [Int: [Int]] = [:]
        for pod in pending where self.snapshot.pods[pod].deviceCount > 1 {
            byShape[self.shape(of: pod), default: []].append(pod)
        }
        let largestFirst: [[Int]] = byShape.values.sorted {
            let (one, other): (PodState, PodState) = (self.snapshot.pods[$0[0]], self.snapshot.pods[$1[0]])
            return (other.deviceCount, one.key) < (one.deviceCount, other.key)
        }
        for pods in largestFirst.prefix(SparedNodes.kindLimit) {
            var kind: SparedNodes.Kind = self.kind(of: self.snapshot.pods[pods[0]])
            kind.pods = pods
            self.spared.larger.append(kind)
        }
    }

    private mutating func kind(of pod: PodState) -> SparedNodes.Kind {
        let (demand, count): (PodDemand, Int) = (PodDemand(pod), pod.deviceCount)
        if let known = self.cluster.nodeSets.byDemand[demand] {
            return SparedNodes.Kind(nodes: known, deviceCount: count)
        }
        let allowed: NodeBitset = self.cluster.allowedNodes(for: demand, in: self.snapshot).allowed
        let nodes: NodeBitset = NodeBitset(capacity: self.nodeCount) {
            allowed.contains($0) && self.deviceCounts(on: $0).all >= count
        }
        self.cluster.nodeSets.keep(nodes, for: demand)
        return SparedNodes.Kind(nodes: nodes, deviceCount: count)
    }

    /// Whether larger pods would lack an empty node if a pod with so many devices opened this one.
    func isWanted(_ node: Int, byMoreThan deviceCount: Int) -> Bool {
        let left: Int = self.deviceCounts(on: node).all - deviceCount
        var (nodes, lacking): (NodeBitset, Int) = (NodeBitset(capacity: self.nodeCount), 0)
        for kind in self.spared.larger where kind.deviceCount > max(deviceCount, left) && kind.nodes.contains(node) {
            guard let pods = kind.pods else { return true }
            let count: Int = pods.count { self.node(of: $0) == nil }
            if count > 0 { nodes.formUnion(kind.nodes) }
            lacking += count
        }
        guard lacking > 0 else { return false }
        let spare: Int? = nodes.first(in: nodes) { other in
            if self.isEmpty(other) { lacking -= 1 }
            return lacking < 0
        }
        return spare == nil
    }
}
