import SchedulingModel

/// Replays jobs on a model of kube-scheduler in its default configuration, as a baseline for `JobReplay`.
///
/// - Pods are placed one by one, oldest first. A pod that does not fit is passed, and nothing is reserved for it. The
///   pods of jobs that are submitted in the same second take turns.
/// - A pod goes to the node with the most free GPUs. That is what `LeastAllocated` does if pods request CPU and memory
///   in proportion to their GPUs. A random one of equal nodes is taken.
/// - A member of a gang holds its node while it waits for the others. The job runs once all are placed.
/// - If such members hold all nodes, the youngest of their jobs is deleted at once and submitted again.
///
/// The model flatters kube-scheduler, whose backoff mixes the pods of waiting gangs, and whose deadlocks last until
/// somebody ends them.
package struct KubeSchedulerReplay {
    /// How often a job had to be submitted again to end a deadlock.
    package private(set) var deadlockCount = 0
    /// One per job, in their order.
    package private(set) var outcomes: [JobOutcome]

    private let cluster: JobCluster
    private var generator: SeededGenerator
    /// By the node's number.
    private var freeGPUs: [Int]
    /// The job of each pod that waits, oldest first.
    private var pending: [Int] = []
    /// The nodes of the jobs of which only some pods are placed.
    private var held: [Int: [Int]] = [:]
    /// The running jobs. The next to end is last.
    private var endings: [(seconds: Int64, job: Int)] = []
    private var arrivedCount = 0

    /// - Parameter jobs: In the order of submission. The cluster's own nodes can run each of them.
    package init(_ jobs: [Job], on cluster: JobCluster, seed: UInt64) {
        self.cluster = cluster
        self.generator = SeededGenerator(seed: seed)
        self.outcomes = jobs.map(JobOutcome.init)
        self.freeGPUs = Array(repeating: cluster.gpusPerNode, count: cluster.nodeCount)
        while let now = [self.nextSubmitSeconds, self.endings.last?.seconds].compactMap(\.self).min() {
            self.endJobs(at: now)
            self.submitJobs(at: now)
            self.placePods(at: now)
            while self.endings.isEmpty, self.held.count > 1, let youngest = self.held.keys.max() {
                self.submitAgain(youngest)
                self.placePods(at: now)
            }
            for job in self.held.keys { self.outcomes[job].hasStartedInPart = true }
        }
    }

    private var nextSubmitSeconds: Int64? { self.outcomes.dropFirst(self.arrivedCount).first?.job.submitSeconds }

    private func podCount(of job: Int) -> Int { self.cluster.podCount(of: self.outcomes[job].job) }

    private func gpusPerPod(of job: Int) -> Int { self.cluster.gpusPerPod(of: self.outcomes[job].job) }

    private mutating func endJobs(at now: Int64) {
        while let (seconds, job) = self.endings.last, seconds <= now {
            self.endings.removeLast()
            for node in self.outcomes[job].runs[0].nodes { self.freeGPUs[node] += self.gpusPerPod(of: job) }
        }
    }

    private mutating func submitJobs(at now: Int64) {
        var pods: [(rank: Int, job: Int)] = []
        while self.nextSubmitSeconds == now {
            pods += (0..<self.podCount(of: self.arrivedCount)).map { ($0, self.arrivedCount) }
            self.arrivedCount += 1
        }
        self.pending += pods.sorted { $0 < $1 }.map(\.job)
    }

    private mutating func submitAgain(_ job: Int) {
        for node in self.held.removeValue(forKey: job) ?? [] { self.freeGPUs[node] += self.gpusPerPod(of: job) }
        self.pending = self.pending.filter { $0 != job } + Array(repeating: job, count: self.podCount(of: job))
        self.outcomes[job].hasStartedInPart = true
        self.deadlockCount += 1
    }

    private mutating func placePods(at now: Int64) {
        var most = self.freeGPUs.max() ?? 0
        guard most > 0 else { return }
        for job in exchange(&self.pending, with: []) {
            guard self.gpusPerPod(of: job) <= most else {
                self.pending.append(job)
                continue
            }
            let emptiest = self.freeGPUs.indices.filter { self.freeGPUs[$0] == most }
            self.bind(job, to: self.generator.pick(emptiest), at: now)
            most = self.freeGPUs.max() ?? 0
        }
    }

    private mutating func bind(_ job: Int, to node: Int, at now: Int64) {
        self.freeGPUs[node] -= self.gpusPerPod(of: job)
        self.held[job, default: []].append(node)
        guard self.held[job]?.count == self.podCount(of: job), let nodes = self.held.removeValue(forKey: job) else {
            return
        }
        let end = now + self.outcomes[job].job.durationSeconds
        self.outcomes[job].runs = [JobOutcome.Run(startSeconds: now, endSeconds: end, nodes: nodes)]
        self.endings.insert((end, job), at: self.endings.firstIndex { $0.seconds <= end } ?? self.endings.count)
    }
}
