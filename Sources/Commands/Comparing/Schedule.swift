import ClusterHistory
import SchedulingModel
import TraceReplay

/// When and where the jobs of a history ran, in reality or in the replay. The same code measures both.
struct Schedule {
    struct Job {
        /// Before the first run, and after each eviction.
        var waits: [Range<Int64>] = []
        /// The nodes of the first run; empty if the job never started.
        var nodes: [Int] = []
        var hasStartedInPart = false
        var stops: [JobOutcome.Stop] = []

        var waitSeconds: Int { self.waits.reduce(0) { $0 + $1.count } }
    }

    /// A pod on a node.
    struct Stay {
        let pod: RecordedPod
        let node: Int
        let held: Range<Int64>
        /// The part of `held` in which the pod did not wait for its gang.
        let worked: Range<Int64>
    }

    /// A time in which a node is paid for.
    struct Lease {
        let node: Int
        let time: Range<Int64>
        let dollarsPerHour: Double
        /// 0 while it accepts no pods.
        var openGPUCount: Int = 0
    }

    /// In the order of `ObservedWork.jobs`.
    private(set) var jobs: [Job] = []
    private(set) var stays: [Stay] = []
    /// By their numbers: the history's nodes, and then the machines.
    private(set) var nodes: [(state: NodeState, dollarsPerHour: Double?)]
    private(set) var leases: [Lease] = []
    private(set) var machines: [BoughtMachine] = []

    /// Only the nodes and the fixed pods.
    private init(_ work: ObservedWork, without replaced: Set<String>) {
        self.nodes = work.nodes.map { ($0.state, $0.dollarsPerHour) }
        for (record, state) in zip(work.history.nodes, work.nodeStates) where !replaced.contains(record.name) {
            guard let node = work.nodeNumbers[record.name] else { continue }
            self.leases.append(
                Lease(
                    node: node, time: record.startSeconds..<(record.endSeconds ?? work.span.upperBound),
                    dollarsPerHour: record.dollarsPerHour ?? 0, openGPUCount: record.isClosed ? 0 : state.gpuCount))
        }
        for pod in work.fixedPods { self.add(pod, work) }
    }

    init(observed work: ObservedWork) {
        self.init(work, without: [])
        let end = work.span.upperBound
        for job in work.jobs {
            for pod in job.pods { self.add(pod, worked: job.work(of: pod, until: end), work) }
            self.jobs.append(
                Job(
                    waits: [job.wait(until: end)],
                    nodes: job.startSeconds == nil ? [] : job.pods.compactMap(work.number),
                    hasStartedInPart: job.hasStartedInPart(until: end)))
        }
        // Berth's machines count from their launch, as in the replay.
        for (number, node) in work.nodes.enumerated() where node.hasCome && node.state.labels[NodePool.label] != nil {
            guard let boot = work.autoscaling.bootSeconds, let open = node.openSeconds else { continue }
            self.pay(for: number, from: open - boot, to: node.startSeconds)
        }
    }

    init(
        replayed outcomes: [JobOutcome], of workloads: [ReplayScript.Workload], machines: [BoughtMachine],
        _ work: ObservedWork
    ) {
        self.init(work, without: work.autoscaling.replaced)
        for machine in machines { self.add(machine, work) }
        let fixedCount = self.stays.count
        for (observed, (outcome, workload)) in zip(work.jobs, zip(outcomes, workloads)) {
            let end = workload.deletionSeconds ?? work.span.upperBound
            let runs = outcome.runs.filter { $0.startSeconds <= end }
            var job = Job(nodes: runs.first?.nodes ?? [], hasStartedInPart: outcome.hasStartedInPart)
            job.stops = outcome.stops
            var since = min(observed.submitSeconds, outcome.job.submitSeconds)
            for run in runs {
                job.waits.append((since..<run.startSeconds).clamped(to: work.span))
                since = min(run.endSeconds, end)
                for (pod, (node, length)) in zip(observed.pods, zip(run.nodes, workload.runSeconds)) {
                    let held = run.startSeconds..<min(since, run.startSeconds + length)
                    self.stays.append(Stay(pod: pod, node: node, held: held, worked: held))
                }
            }
            // The job has work left, so it waits to the end.
            if runs.isEmpty || outcome.lostSeconds < 0 && since < end {
                job.waits.append((since..<end).clamped(to: work.span))
            }
            self.jobs.append(job)
        }
        guard work.autoscaling.buys else { return }
        // A node that really left stays until the replay's pods on it have ended.
        let ends = Dictionary(self.stays[fixedCount...].map { ($0.node, $0.held.upperBound) }, uniquingKeysWith: max)
        for (number, node) in work.nodes.enumerated() {
            if let left = node.endSeconds, let end = ends[number] { self.pay(for: number, from: left, to: end) }
        }
    }

    private mutating func add(_ pod: RecordedPod, worked: Range<Int64>? = nil, _ work: ObservedWork) {
        guard let node = work.number(of: pod), let bound = pod.boundSeconds else { return }
        let held = bound..<(pod.endSeconds ?? work.span.upperBound)
        self.stays.append(Stay(pod: pod, node: node, held: held, worked: worked ?? held))
    }

    private mutating func add(_ machine: BoughtMachine, _ work: ObservedWork) {
        let (offering, end) = (machine.offering, machine.endSeconds)
        let price = Double(offering.pricePerHourMicroUSD) / 1e6
        let boot = work.autoscaling.pools.first { $0.name == offering.pool }?.bootSeconds ?? 0
        let open = min(end, machine.launchSeconds + boot)
        var state = offering.template
        state.name = NodeName("machine \(machine.number)")
        self.machines.append(machine)
        self.nodes.append((state, price))
        self.pay(for: machine.number, from: machine.launchSeconds, to: open)
        self.leases.append(
            Lease(node: machine.number, time: open..<end, dollarsPerHour: price, openGPUCount: state.gpuCount))
    }

    private mutating func pay(for node: Int, from start: Int64, to end: Int64) {
        guard start < end else { return }
        self.leases.append(Lease(node: node, time: start..<end, dollarsPerHour: self.nodes[node].dollarsPerHour ?? 0))
    }
}
