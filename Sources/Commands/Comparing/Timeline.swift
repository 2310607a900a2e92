import ClusterHistory
import SchedulingModel

/// The use of the cluster over the time of a schedule.
struct Timeline {
    enum Measure: Int, CaseIterable {
        case waitingJobs, workingGPUs
        /// The GPUs of open nodes that did no work, up to the number that waiting jobs requested.
        case idleGPUs
        /// The nodes with a GPU pod.
        case nodesInUse
        /// The prices per hour of the idle GPUs, and of the nodes in use.
        case idleDollars, nodeDollars
        /// The price per hour of all nodes.
        case paidDollars
    }

    /// GPUs are in thousandths, so that sums return to exactly zero.
    private enum Change {
        case waiting(Int64)
        case offered(Int64, node: Int)
        case working(Int64, node: Int)
        case pod(node: Int)
        case paid(dollars: Double)
    }

    private struct Load {
        var offered: Int64 = 0
        var working: Int64 = 0
        var podCount: Int64 = 0
    }

    private static let pointLimit: Int64 = 120

    let stepSeconds: Int64
    let span: Range<Int64>
    private let prices: [(node: Double, thousandth: Double)]
    /// By measure and step: the integral over the step's seconds.
    private var sums: [[Double]]
    private var loads: [Load]
    private var waiting: (jobCount: Int64, thousandths: Int64) = (0, 0)
    private var working: Int64 = 0
    private var free: (thousandths: Int64, dollars: Double) = (0, 0)
    private var inUse: (count: Int64, dollars: Double) = (0, 0)
    private var paidDollars: Double = 0

    init(_ schedule: Schedule, _ work: ObservedWork) {
        let length = Int64(work.span.count)
        self.span = work.span
        self.stepSeconds = max(1, (length + Self.pointLimit - 1) / Self.pointLimit)
        let steps = Array(repeating: 0.0, count: Int((length + self.stepSeconds - 1) / self.stepSeconds))
        self.sums = Measure.allCases.map { _ in steps }
        self.loads = schedule.nodes.map { _ in Load() }
        self.prices = schedule.nodes.map { ($1 ?? 0, ($1 ?? 0) / Double(1000 * max(1, $0.gpuCount))) }
        var edges: [(seconds: Int64, change: Change, sign: Int64)] = []
        for (whole, change) in Self.changes(schedule, work) {
            let time = whole.clamped(to: work.span)
            edges.append((time.lowerBound, change, 1))
            edges.append((time.upperBound, change, -1))
        }
        var now = work.span.lowerBound
        for edge in edges.sorted(by: { $0.seconds < $1.seconds }) {
            self.pass(now..<edge.seconds)
            self.apply(edge.change, sign: edge.sign)
            now = edge.seconds
        }
    }

    /// The integral over the whole time, in hours: GPU-hours, node-hours or dollars.
    func total(_ measure: Measure) -> Double { self.sums[measure.rawValue].reduce(0, +) / 3600 }

    /// The mean in each step. The last step may be shorter.
    func means(_ measure: Measure) -> [Double] {
        self.sums[measure.rawValue].enumerated().map { step, sum in
            sum / Double(min(self.stepSeconds, Int64(self.span.count) - Int64(step) * self.stepSeconds))
        }
    }

    private static func changes(_ schedule: Schedule, _ work: ObservedWork) -> [(Range<Int64>, Change)] {
        var changes: [(Range<Int64>, Change)] = []
        for lease in schedule.leases {
            changes.append((lease.time, .offered(1000 * Int64(lease.openGPUCount), node: lease.node)))
            changes.append((lease.time, .paid(dollars: lease.dollarsPerHour)))
        }
        for (job, observed) in zip(schedule.jobs, work.jobs) {
            let size = observed.pods.reduce(0) { sum, pod in
                sum + work.thousandths(of: pod, on: work.number(of: pod).map { work.nodes[$0].state })
            }
            changes += job.waits.map { ($0, .waiting(size)) }
        }
        for stay in schedule.stays {
            let size = work.thousandths(of: stay.pod, on: schedule.nodes[stay.node].state)
            guard size > 0 else { continue }
            changes += [(stay.held, .pod(node: stay.node)), (stay.worked, .working(size, node: stay.node))]
        }
        return changes
    }

    private mutating func apply(_ change: Change, sign: Int64) {
        switch change {
        case .waiting(let size): self.waiting = (self.waiting.jobCount + sign, self.waiting.thousandths + sign * size)
        case .offered(let size, let node): self.update(node) { $0.offered += sign * size }
        case .working(let size, let node): self.update(node) { $0.working += sign * size }
        case .pod(let node): self.update(node) { $0.podCount += sign }
        case .paid(let dollars): self.paidDollars += Double(sign) * dollars
        }
    }

    private mutating func update(_ node: Int, by change: (inout Load) -> Void) {
        let old = self.loads[node]
        change(&self.loads[node])
        let (new, price) = (self.loads[node], self.prices[node])
        let freed = max(0, new.offered - new.working) - max(0, old.offered - old.working)
        let used = new.podCount.signum() - old.podCount.signum()
        self.working += new.working - old.working
        self.free = (self.free.thousandths + freed, self.free.dollars + Double(freed) * price.thousandth)
        self.inUse = (self.inUse.count + used, self.inUse.dollars + Double(used) * price.node)
    }

    private func value(_ measure: Measure) -> Double {
        let idle = Double(min(self.free.thousandths, self.waiting.thousandths))
        return switch measure {
        case .waitingJobs: Double(self.waiting.jobCount)
        case .workingGPUs: Double(self.working) / 1000
        case .idleGPUs: idle / 1000
        case .nodesInUse: Double(self.inUse.count)
        case .idleDollars: idle / Double(max(1, self.free.thousandths)) * self.free.dollars
        case .nodeDollars: self.inUse.dollars
        case .paidDollars: max(0, self.paidDollars)
        }
    }

    private mutating func pass(_ time: Range<Int64>) {
        var now = time.lowerBound
        while now < time.upperBound {
            let step = (now - self.span.lowerBound) / self.stepSeconds
            let next = min(time.upperBound, self.span.lowerBound + (step + 1) * self.stepSeconds)
            for measure in Measure.allCases {
                self.sums[measure.rawValue][Int(step)] += self.value(measure) * Double(next - now)
            }
            now = next
        }
    }
}
