/// Runs a trace with a policy and records the benchmark's results.
///
/// Pods arrive one by one. A pod that fits must be placed, and no pod leaves or moves.
public struct Replay {
    private let trace: OpenbTrace
    private let sequence: ArrivalSequence

    public init(_ trace: OpenbTrace, _ sequence: ArrivalSequence) {
        self.trace = trace
        self.sequence = sequence
    }

    /// - Parameters:
    ///   - nanoseconds: A clock for measuring the time per placement.
    ///   - onPlacement: Receives each arrival's number, pod and placement.
    /// - Throws: `ReplayFault` if the policy returns an invalid or occupied placement, or refuses a pod that fits.
    public func run(
        _ policy: inout some ReplayPolicy, nanoseconds: () -> Int64,
        onPlacement: (_ arrival: Int, _ pod: Int, ReplayPlacement?) -> Void = { _, _, _ in }
    ) throws(ReplayFault) -> ReplayFigures {
        var cluster = ReplayCluster(self.trace)
        var figures = ReplayFigures(clusterGPUMillis: self.trace.gpuMillisOfCluster)
        for (arrival, pod) in self.sequence.pods.enumerated() {
            let start = nanoseconds()
            let placement = policy.place(arrival: arrival, pod: pod)
            let elapsed = nanoseconds() - start
            if let placement {
                guard cluster.nodes.indices.contains(placement.node),
                    cluster.fits(cluster.requests[pod], on: placement.node, gpus: placement.gpus)
                else { throw ReplayFault(arrival: arrival, pod: pod, placement: placement) }
                cluster.place(cluster.requests[pod], on: placement.node, gpus: placement.gpus)
            } else if cluster.nodes.indices.contains(where: { cluster.fits(cluster.requests[pod], on: $0) }) {
                throw ReplayFault(arrival: arrival, pod: pod, placement: nil)
            }
            figures.record(
                self.trace.pods[pod], isPlaced: placement != nil, placement: elapsed)
            onPlacement(arrival, pod, placement)
        }
        return figures
    }
}

/// A policy broke the rules: it overcommitted a node or refused a pod that fits. This is a bug in Berth.
public struct ReplayFault: Error, Hashable, Sendable {
    public let arrival: Int
    public let pod: Int
    /// Nil if the policy refused a pod that fits.
    public let placement: ReplayPlacement?
}
