#if canImport(Glibc)
import Glibc
#elseif canImport(Musl)
import Musl
#elseif canImport(Darwin)
import Darwin
#endif

/// Fragmentation gradient descent: chooses the node whose fragmentation grows the least.
///
/// Fragmentation is the free GPU capacity that the typical pods cannot use, weighted by their frequency. Scores are
/// whole numbers from 0 to 100, as in the scheduler that the authors extended. Ties are broken by rank.
///
/// - SeeAlso: Weng et al., USENIX ATC 2023.
public struct FragmentationGradientPolicy: ReplayPolicy, ChurnPolicy {
    private var cluster: ReplayCluster
    private let order: [Int]
    private let typical: [TypicalPod]
    /// The current fragmentation of each node, in thousandths of a GPU. Nil if the node has changed.
    private var fragmentation: [Double?]
    /// For each pod, its row in `scores`. Pods with the same request, ignoring memory, share a row. A row has the
    /// request's score on each node, or `unknown` if the node has changed since the score was computed.
    private let scoreRowByPod: [Int]
    private var scores: [[Int]]

    private static let unknown = Int.min

    private struct TypicalPod {
        let request: ReplayCluster.Request
        let frequency: Double
    }

    /// The typical pods are the most frequent requests that together cover this fraction of the pod list.
    private static let coverage = 0.95

    public init(_ trace: OpenbTrace, nodeRanks: [Int]) {
        self.cluster = ReplayCluster(trace)
        self.order = nodeRanks.indices.sorted { nodeRanks[$0] < nodeRanks[$1] }
        self.typical = Self.typicalPods(self.cluster.requests)
        self.fragmentation = Array(repeating: nil, count: trace.nodes.count)
        var rows: [ReplayCluster.Request: Int] = [:]
        self.scoreRowByPod = self.cluster.requests.map { request in
            let key = Self.withoutMemory(request)
            let row = rows[key] ?? rows.count
            rows[key] = row
            return row
        }
        self.scores = Array(
            repeating: Array(repeating: Self.unknown, count: trace.nodes.count), count: rows.count)
    }

    /// Requests that differ only in memory count as equal. Among equally frequent requests larger ones come first.
    private static func typicalPods(_ requests: [ReplayCluster.Request]) -> [TypicalPod] {
        var counts: [ReplayCluster.Request: Int] = [:]
        for request in requests {
            counts[Self.withoutMemory(request), default: 0] += 1
        }
        let sizes = { (request: ReplayCluster.Request) in
            (request.cpuMillis, request.gpuMillis, request.gpuCount, request.models)
        }
        let frequent = counts.sorted { lhs, rhs in
            lhs.value != rhs.value ? lhs.value > rhs.value : sizes(lhs.key) > sizes(rhs.key)
        }
        var covered = 0
        var chosen: [(request: ReplayCluster.Request, count: Int)] = []
        for (request, count) in frequent where Double(covered) < Self.coverage * Double(requests.count) {
            covered += count
            chosen.append((request, count))
        }
        return chosen.map { TypicalPod(request: $0.request, frequency: Double($0.count) / Double(covered)) }
    }

    private static func withoutMemory(_ request: ReplayCluster.Request) -> ReplayCluster.Request {
        ReplayCluster.Request(
            cpuMillis: request.cpuMillis, memoryMiB: 0, gpuCount: request.gpuCount, gpuMillis: request.gpuMillis,
            models: request.models)
    }

    // MARK: Placing

    public mutating func place(arrival: Int, pod: Int) -> ReplayPlacement? {
        let request = self.cluster.requests[pod]
        let row = self.scoreRowByPod[pod]
        var best: Int?
        var bestScore = Int.min
        for node in self.order where self.cluster.fits(request, on: node) {
            if self.scores[row][node] == Self.unknown { self.scores[row][node] = self.score(request, on: node).0 }
            let score = self.scores[row][node]
            if score > bestScore { (best, bestScore) = (node, score) }
        }
        guard let best else { return nil }
        let gpus = self.score(request, on: best).1
        self.cluster.place(request, on: best, gpus: gpus)
        self.forgetScores(of: best)
        return ReplayPlacement(node: best, gpus: gpus)
    }

    package mutating func remove(arrival: Int, pod: Int, from placement: ReplayPlacement) {
        self.cluster.remove(pod, from: placement)
        self.forgetScores(of: placement.node)
    }

    private mutating func forgetScores(of node: Int) {
        self.fragmentation[node] = nil
        for row in self.scores.indices { self.scores[row][node] = Self.unknown }
    }

    /// The score of the node, and the GPUs that lead to it.
    private mutating func score(_ request: ReplayCluster.Request, on index: Int) -> (Int, [Int]) {
        let node = self.cluster.nodes[index]
        let before = self.fragmentation[index] ?? self.fragmentation(of: node)
        self.fragmentation[index] = before
        guard request.isShared else {
            let gpus = ReplayCluster.idleGPUs(request, on: node)
            return (self.score(before, after: node, taking: request, gpus), gpus)
        }
        var best = (score: Int.min, gpus: [Int]())
        for gpu in node.gpuMillis.indices where node.gpuMillis[gpu] >= request.gpuMillis {
            let score = self.score(before, after: node, taking: request, [gpu])
            if score > best.score { best = (score, [gpu]) }
        }
        return best
    }

    private func score(
        _ before: Double, after node: ReplayCluster.Node, taking request: ReplayCluster.Request, _ gpus: [Int]
    ) -> Int {
        var next = node
        next.take(request, gpus: gpus)
        let gain = (before - self.fragmentation(of: next)) / 1000
        return Int(1 / (1 + exp(-gain)) * 100)
    }

    private func fragmentation(of node: ReplayCluster.Node) -> Double {
        let free = node.freeGPUMillis
        guard free > 0 else { return 0 }
        var sum = 0.0
        for pod in self.typical { sum += pod.frequency * Double(Self.unusable(pod.request, on: node, free: free)) }
        return sum
    }

    /// The node's free GPU capacity that the request cannot use, in thousandths. If the request does not fit, this is
    /// all free capacity. Otherwise it is the free capacity of the GPUs that have too little left.
    private static func unusable(_ request: ReplayCluster.Request, on node: ReplayCluster.Node, free: Int) -> Int {
        guard request.gpuCount > 0, node.cpuMillis >= request.cpuMillis, ReplayCluster.allows(request, node) else {
            return free
        }
        var usable = 0
        var count = 0
        for millis in node.gpuMillis where millis >= request.gpuMillis {
            usable += millis
            count += 1
        }
        return count >= request.gpuCount ? free - usable : free
    }
}
