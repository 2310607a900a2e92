/// The results of a `ChurnReplay`, after its first quarter.
package struct ChurnFigures: Sendable {
    /// The GPUs of all nodes in use, as a mean over time.
    package fileprivate(set) var occupiedGPUs: Double = 0
    package fileprivate(set) var allocatedGPUs: Double = 0
    /// The GPUs that all arriving pods requested.
    package fileprivate(set) var requestedGPUs: Double = 0
    /// The GPUs of the pods that fitted no node.
    package fileprivate(set) var refusedGPUs: Double = 0

    /// 1 is perfect.
    package var occupiedPerAllocated: Double { self.allocatedGPUs > 0 ? self.occupiedGPUs / self.allocatedGPUs : 1 }
    package var refusedPercent: Double { self.requestedGPUs > 0 ? 100 * self.refusedGPUs / self.requestedGPUs : 0 }
}

/// Runs a `ChurnStream` with a policy. There is no queue: a pod that fits no node is refused, and the policy never sees it.
package struct ChurnReplay: Sendable {
    private let trace: OpenbTrace
    private let arrivals: [ChurnStream.Arrival]

    package init(_ trace: OpenbTrace, _ stream: ChurnStream) {
        self.trace = trace
        self.arrivals = stream.arrivals
    }

    /// - Throws: `ReplayFault` if the policy overfills a node, or refuses a pod that fits.
    package func run(_ policy: consuming some ChurnPolicy) throws(ReplayFault) -> ChurnFigures {
        var cluster: ReplayCluster = ReplayCluster(self.trace)
        var placements: [ReplayPlacement?] = Array(repeating: nil, count: self.arrivals.count)
        var figures: ChurnFigures = ChurnFigures()
        var use: (occupiedGPUs: Int, allocatedMillis: Int) = (0, 0)
        func count(_ node: ReplayCluster.Node, sign: Int) {
            let allocated: Int = 1000 * node.gpuMillis.count - node.freeGPUMillis
            use.allocatedMillis += sign * allocated
            if allocated > 0 { use.occupiedGPUs += sign * node.gpuMillis.count }
        }
        let start: Double = self.arrivals[self.arrivals.count / 4].seconds
        let end: Double = self.arrivals[self.arrivals.count - 1].seconds
        var measured: Double = start
        for (seconds, arrival, isEnd) in self.events where seconds <= end {
            if seconds > measured {
                let weight: Double = (seconds - measured) / (end - start)
                figures.occupiedGPUs += weight * Double(use.occupiedGPUs)
                figures.allocatedGPUs += weight * Double(use.allocatedMillis) / 1000
                measured = seconds
            }
            let pod: Int = self.arrivals[arrival].pod
            let request: ReplayCluster.Request = cluster.requests[pod]
            if !isEnd {
                let fits: Bool = cluster.nodes.indices.contains { cluster.fits(request, on: $0) }
                let gpus: Double = seconds >= start ? Double(request.gpuCount * request.gpuMillis) / 1000 : 0
                figures.requestedGPUs += gpus
                guard fits else {
                    figures.refusedGPUs += gpus
                    continue
                }
                placements[arrival] = policy.place(arrival: arrival, pod: pod)
                guard let placement = placements[arrival],
                    cluster.fits(request, on: placement.node, gpus: placement.gpus)
                else { throw ReplayFault(arrival: arrival, pod: pod, placement: placements[arrival]) }
            }
            guard let placement = placements[arrival] else { continue }
            count(cluster.nodes[placement.node], sign: -1)
            if isEnd {
                cluster.remove(pod, from: placement)
                policy.remove(arrival: arrival, pod: pod, from: placement)
            } else {
                cluster.place(request, on: placement.node, gpus: placement.gpus)
            }
            count(cluster.nodes[placement.node], sign: 1)
        }
        return figures
    }

    private var events: [(seconds: Double, arrival: Int, isEnd: Bool)] {
        self.arrivals.enumerated().flatMap { [($1.seconds, $0, false), ($1.endSeconds, $0, true)] }.sorted {
            $0.0 < $1.0
        }
    }
}
