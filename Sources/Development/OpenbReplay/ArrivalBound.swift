import PlacementSolver

/// A proven bound on the benchmark's results for one sequence of arrivals, which no policy can exceed.
///
/// The bound holds even for a policy that knows all arrivals in advance and can move pods. The benchmark's result at
/// *x* % is the mean over all arrivals at which the total requested GPUs round to *x* % of the cluster's GPUs. The
/// bound is concave in the demand (see `AllocationBound`), so it is computed once, for the mean demand at those
/// arrivals.
public struct ArrivalBound {
    private let trace: OpenbTrace
    private let sequence: ArrivalSequence
    private var state: SolverState

    public init(_ trace: OpenbTrace, _ sequence: ArrivalSequence) {
        self.trace = trace
        self.sequence = sequence
        self.state = SolverState(OpenbSnapshot(trace, sequence).snapshot)
    }

    /// The minimum unallocated share of the cluster's GPUs, in percent, after this share of demand has arrived. Nil if
    /// no arrival's share rounds to `percent`.
    public mutating func leastUnallocatedPercent(atArrived percent: Int) -> Double? {
        let window = self.arrivals(at: percent)
        guard !window.isEmpty else { return nil }
        var demand: [(pod: Int, weight: Double)] = []
        for arrival in 0..<window.upperBound {
            // The number of arrivals in the window at which this pod is present.
            let beside = window.upperBound - max(arrival, window.lowerBound)
            demand.append((arrival, Double(beside) / Double(window.count)))
        }
        let most = self.state.mostServableDevices(demand)
        let cluster = Double(max(1, self.trace.gpuMillisOfCluster)) / 1000
        return max(0, 100 - 100 * most / cluster)
    }

    private func arrivals(at percent: Int) -> Range<Int> {
        var shares = ArrivedShare(clusterGPUMillis: self.trace.gpuMillisOfCluster)
        var first: Int?
        for (arrival, pod) in self.sequence.pods.enumerated() {
            let share = shares.percent(after: self.trace.pods[pod])
            if share == percent, first == nil { first = arrival }
            if share > percent { return (first ?? arrival)..<arrival }
        }
        return (first ?? self.sequence.pods.count)..<self.sequence.pods.count
    }
}

/// The arrived demand as a percentage of the cluster's GPUs, rounded as in the benchmark.
struct ArrivedShare {
    private let clusterGPUMillis: Int
    private(set) var arrivedGPUMillis = 0

    init(clusterGPUMillis: Int) { self.clusterGPUMillis = clusterGPUMillis }

    mutating func percent(after pod: OpenbTrace.Pod) -> Int {
        self.arrivedGPUMillis += pod.totalGPUMillis
        return Int(
            (100 * Double(self.arrivedGPUMillis) / Double(max(1, self.clusterGPUMillis))).rounded(.toNearestOrEven))
    }
}
