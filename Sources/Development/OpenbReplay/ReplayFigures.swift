/// The results of one replay.
public struct ReplayFigures: Sendable {
    /// The kinds of pods by which failures are counted.
    public enum PodKind: String, Sendable, CaseIterable {
        case withoutGPU = "cpuOnly"
        case shared = "sharedGPU"
        case one = "oneGPU"
        case several = "multiGPU"

        init(_ pod: OpenbTrace.Pod) {
            if pod.gpuCount == 0 {
                self = .withoutGPU
            } else if pod.isShared {
                self = .shared
            } else {
                self = pod.gpuCount == 1 ? .one : .several
            }
        }
    }

    public let clusterGPUMillis: Int
    private var arrivedShare: ArrivedShare
    public private(set) var allocatedGPUMillis = 0
    public private(set) var arrivals = 0
    public private(set) var placed = 0
    public private(set) var failures: [PodKind: Int] = [:]
    /// The time of each placement, in order.
    public private(set) var nanoseconds: [Int64] = []
    /// The data for the means in `allocatedPercent(atArrived:)`. The index is the GPUs requested so far, as a rounded
    /// percentage of the cluster's GPUs. Each arriving pod adds 1 to `count`, and the percentage of GPUs then allocated
    /// to `allocated`.
    private var sums: [(allocated: Double, count: Int)] = []

    init(clusterGPUMillis: Int) {
        self.clusterGPUMillis = clusterGPUMillis
        self.arrivedShare = ArrivedShare(clusterGPUMillis: clusterGPUMillis)
    }

    public var arrivedGPUMillis: Int { self.arrivedShare.arrivedGPUMillis }

    mutating func record(_ pod: OpenbTrace.Pod, isPlaced: Bool, placement: Int64) {
        self.arrivals += 1
        let percent = self.arrivedShare.percent(after: pod)
        self.nanoseconds.append(placement)
        if isPlaced {
            self.placed += 1
            self.allocatedGPUMillis += pod.totalGPUMillis
        } else {
            self.failures[PodKind(pod), default: 0] += 1
        }
        let cluster = Double(max(1, self.clusterGPUMillis))
        while self.sums.count <= percent { self.sums.append((0, 0)) }
        self.sums[percent].allocated += 100 * Double(self.allocatedGPUMillis) / cluster
        self.sums[percent].count += 1
    }

    /// The percentage of the cluster's GPUs that is allocated when the GPUs requested so far round to `percent` % of
    /// the cluster's GPUs. If several arrivals round to `percent`, their mean; nil if none does.
    public func allocatedPercent(atArrived percent: Int) -> Double? {
        guard self.sums.indices.contains(percent), self.sums[percent].count > 0 else { return nil }
        return self.sums[percent].allocated / Double(self.sums[percent].count)
    }

    public func unallocatedPercent(atArrived percent: Int) -> Double? {
        self.allocatedPercent(atArrived: percent).map { 100 - $0 }
    }
}
