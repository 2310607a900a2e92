import KueueAdmission
import SchedulingModel

/// Queues with quota for GPUs, and their workloads. Each ClusterQueue has a LocalQueue of the same name in `ml`.
struct Queues {
    var system = QueueSystem()
    var workloads: [QueuedWorkload] = []

    init(sharesFairly: Bool? = false) { self.system.settings.sharesFairly = sharesFairly }

    mutating func queue(
        _ name: String, _ gpus: KeyValuePairs<String, Int128>, cohort: String? = nil, borrows: Int128? = nil,
        lends: Int128? = nil, _ change: (inout ClusterQueue) -> Void = { _ in }
    ) {
        var queue = ClusterQueue()
        queue.cohort = cohort
        queue.namespaceSelector = LabelSelector([])
        queue.resourceGroups = [.init(resources: [.nvidiaGPU], flavors: gpus.map(\.key))]
        for (flavor, count) in gpus {
            queue.quotas[FlavorResource(flavor, .nvidiaGPU)] = Quota(
                nominal: count, borrowingLimit: borrows, lendingLimit: lends)
        }
        change(&queue)
        self.system.clusterQueues[name] = queue
        self.system.localQueues[.init(namespace: "ml", name: name)] = LocalQueue(clusterQueue: name)
    }

    /// Adds a workload with one pod set for each element of `gpus`, of that many pods with one GPU.
    mutating func submit(
        _ name: String, to queue: String, gpus: Int..., priority: Int32 = 0,
        _ change: (inout QueuedWorkload) -> Void = { _ in }
    ) {
        let sets = gpus.enumerated().map { PodSet(name: "set-\($0)", count: $1, requests: .init([.nvidiaGPU: 1])) }
        var workload = QueuedWorkload(
            name: WorkloadName(kind: "Job", namespace: "ml", name: name), localQueue: queue, podSets: sets)
        workload.priority = priority
        workload.queuedSeconds = Int64(self.workloads.count)
        change(&workload)
        self.workloads.append(workload)
    }

    /// Adds a workload that holds quota. Later ones were admitted later.
    mutating func run(_ name: String, in queue: String, gpus: Int, flavor: String = "a", priority: Int32 = 0) {
        let usage = [FlavorResource(flavor, .nvidiaGPU): Int128(gpus)]
        self.submit(name, to: queue, gpus: gpus, priority: priority) {
            $0.state = .holding(.init(clusterQueue: queue, usage: usage, sinceSeconds: $0.queuedSeconds))
        }
    }

    func answer(_ name: String) -> AdmissionAnswer? {
        AdmissionForecast(self.system, self.workloads).answers().values.first { $0.name.name == name }
    }

    /// The answer in a few words, such as `a borrows 4 preempts sweep`.
    func outcome(_ name: String = "new") -> String {
        switch self.answer(name)?.verdict {
        case .admitted(let admission):
            let borrowed = admission.borrowed.values.map { "borrows \($0)" }
            let victims = admission.victims.map { "preempts \($0.name.name)" }.sorted()
            return (admission.podSets.flatMap(\.flavors) + borrowed + victims).joined(separator: " ")
        case .waits(let wait):
            let missing = wait.rejections.compactMap { rejection in
                if case .shortage(let key, let needed, let free) = rejection {
                    "\(needed - free) \(key.flavor)"
                } else {
                    nil
                }
            }
            return (["waits for"] + missing + [wait.blocker?.name].compactMap(\.self)).joined(separator: " ")
        case .blocked: return "never"
        case nil: return "no answer"
        }
    }
}
