/// A baseline that chooses the node with the highest score. Ties are broken by rank. A request for part of a GPU gets the
/// fullest GPU on which it fits.
package struct ScoringPolicy: ChurnPolicy {
    package enum Rule: Sendable {
        /// All nodes have the same score.
        case firstFit
        /// The baseline of the benchmark's authors: the lowest mean of free cores / 128 and free GPUs / 8, in whole
        /// hundredths.
        case bestFit
        /// Best fit by GPUs alone.
        case fewestGPUs
        /// kube-scheduler's strategy, with the weights 1 for CPU, 1 for memory and 10 for GPUs.
        case mostAllocated
    }

    private let rule: Rule
    private let sizes: [OpenbTrace.Node]
    private let order: [Int]
    private var cluster: ReplayCluster

    package init(_ rule: Rule, _ trace: OpenbTrace, nodeRanks: [Int]) {
        self.rule = rule
        self.sizes = trace.nodes
        self.order = nodeRanks.indices.sorted { nodeRanks[$0] < nodeRanks[$1] }
        self.cluster = ReplayCluster(trace)
    }

    package mutating func place(arrival: Int, pod: Int) -> ReplayPlacement? {
        let request: ReplayCluster.Request = self.cluster.requests[pod]
        var best: (node: Int, score: Double)?
        for node in self.order where self.cluster.fits(request, on: node) {
            let score: Double = self.score(request, on: node)
            if score > best?.score ?? -.infinity { best = (node, score) }
            if self.rule == .firstFit { break }
        }
        guard let node = best?.node else { return nil }
        let gpus: [Int] =
            request.isShared
            ? ReplayCluster.tightestGPU(request, on: self.cluster.nodes[node]).map { [$0] } ?? []
            : ReplayCluster.idleGPUs(request, on: self.cluster.nodes[node])
        self.cluster.place(request, on: node, gpus: gpus)
        return ReplayPlacement(node: node, gpus: gpus)
    }

    package mutating func remove(arrival: Int, pod: Int, from placement: ReplayPlacement) {
        self.cluster.remove(pod, from: placement)
    }

    private func score(_ request: ReplayCluster.Request, on index: Int) -> Double {
        let node: ReplayCluster.Node = self.cluster.nodes[index]
        let cpuLeft: Double = Double(node.cpuMillis - request.cpuMillis)
        let gpuLeft: Double = Double(node.freeGPUMillis - request.gpuCount * request.gpuMillis)
        switch self.rule {
        case .firstFit: return 0
        case .bestFit:
            let left: Double = cpuLeft / 128_000 * 0.5 + gpuLeft / 8_000 * 0.5
            return ((1 - left) * 100).rounded(.towardZero)
        case .fewestGPUs: return -gpuLeft
        case .mostAllocated:
            let cpu: Double = cpuLeft / Double(max(1, self.sizes[index].cpuMillis))
            let memory: Double =
                Double(node.memoryMiB - request.memoryMiB) / Double(max(1, self.sizes[index].memoryMiB))
            let gpu: Double = gpuLeft / Double(max(1, 1000 * node.gpuMillis.count))
            return -(cpu + memory + 10 * gpu)
        }
    }
}
