/// The placement of one arrival.
public struct ReplayPlacement: Sendable, Hashable {
    /// Position in the node list.
    public let node: Int
    /// Positions of the GPUs on the node, ascending.
    public let gpus: [Int]

    public init(node: Int, gpus: [Int]) {
        self.node = node
        self.gpus = gpus
    }
}

/// Decides where pods run. It receives arrivals one by one and cannot change earlier decisions.
public protocol ReplayPolicy {
    /// Called for each arrival before its placement, for learning and planning. Its time is measured separately.
    mutating func prepare(arrival: Int, pod: Int)

    /// Decides on the arrival with this number and records the decision.
    ///
    /// - Returns: Nil only if the pod fits nowhere.
    mutating func place(arrival: Int, pod: Int) -> ReplayPlacement?
}

extension ReplayPolicy {
    public mutating func prepare(arrival: Int, pod: Int) {}
}

/// Chooses the first node in rank order on which the pod fits.
public struct FirstFitPolicy: ReplayPolicy {
    private var cluster: ReplayCluster
    private let order: [Int]

    public init(_ trace: OpenbTrace, nodeRanks: [Int]) {
        self.cluster = ReplayCluster(trace)
        self.order = nodeRanks.indices.sorted { nodeRanks[$0] < nodeRanks[$1] }
    }

    public mutating func place(arrival: Int, pod: Int) -> ReplayPlacement? {
        let request = self.cluster.requests[pod]
        guard let node = self.order.first(where: { self.cluster.fits(request, on: $0) }) else { return nil }
        let gpus =
            request.isShared
            ? ReplayCluster.tightestGPU(request, on: self.cluster.nodes[node]).map { [$0] } ?? []
            : ReplayCluster.idleGPUs(request, on: self.cluster.nodes[node])
        self.cluster.place(request, on: node, gpus: gpus)
        return ReplayPlacement(node: node, gpus: gpus)
    }
}

/// Chooses the node with the least free capacity after the placement. Free capacity is the mean of free cores / 128 and
/// free GPUs / 8, compared in whole hundredths. Ties are broken by rank. A request for part of a GPU gets the fullest
/// GPU on which it fits.
///
/// This is the baseline of the benchmark's authors.
public struct BestFitPolicy: ReplayPolicy {
    private var cluster: ReplayCluster
    private let order: [Int]

    public init(_ trace: OpenbTrace, nodeRanks: [Int]) {
        self.cluster = ReplayCluster(trace)
        self.order = nodeRanks.indices.sorted { nodeRanks[$0] < nodeRanks[$1] }
    }

    public mutating func place(arrival: Int, pod: Int) -> ReplayPlacement? {
        let request = self.cluster.requests[pod]
        var best: Int?
        var bestScore = Int.min
        for node in self.order where self.cluster.fits(request, on: node) {
            let score = self.score(request, on: node)
            if score > bestScore {
                best = node
                bestScore = score
            }
        }
        guard let best else { return nil }
        let gpus =
            request.isShared
            ? ReplayCluster.tightestGPU(request, on: self.cluster.nodes[best]).map { [$0] } ?? []
            : ReplayCluster.idleGPUs(request, on: self.cluster.nodes[best])
        self.cluster.place(request, on: best, gpus: gpus)
        return ReplayPlacement(node: best, gpus: gpus)
    }

    private func score(_ request: ReplayCluster.Request, on index: Int) -> Int {
        let node = self.cluster.nodes[index]
        let cpuLeft = Double(node.cpuMillis - request.cpuMillis) / 128_000 * 0.5
        let gpuLeft = Double(node.freeGPUMillis - request.gpuCount * request.gpuMillis) / 8_000 * 0.5
        return Int((1 - (cpuLeft + gpuLeft)) * 100)
    }
}
