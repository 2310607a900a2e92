import SchedulingCycle
import SchedulingModel

/// The workloads for which the last analysis has found neither a place nor victims, and the placer has not either since.
///
/// In a large backlog, a pass for purchases still tries to place them and to buy for them, in their turns. But it looks for
/// no victims for them, and repeats their expected starts.
struct RestingWork: Sendable {
    private var pods: Set<PodKey> = []
    /// By first pod.
    private var entries: [PodKey: QueueEntry] = [:]

    init() {}

    init(in plan: Plan, _ placer: Placer) {
        let hopeful: [PodKey] = plan.deferredPreemptors + plan.preemptions.flatMap(\.reservations).map(\.pod)
        self.pods = Set(plan.pending.map(\.pod).filter(placer.hasNoPlace)).subtracting(hopeful)
        for entry in plan.queue where entry.pods.allSatisfy(self.pods.contains) { self.entries[entry.pods[0]] = entry }
    }

    /// Call it once the configuration has its `knownReasons`. A pod whose reason is not repeated gets all its searches.
    func shorten(_ configuration: inout PlannerConfiguration) {
        configuration.restingPods = self.pods.intersection(configuration.knownReasons.keys)
    }

    /// Only a search for victims tells whether a workload will start by taking back its guarantee.
    func repeatStarts(in plan: inout Plan, planned configuration: PlannerConfiguration) {
        for (index, entry) in plan.queue.enumerated() where entry.pods.allSatisfy(configuration.restingPods.contains) {
            guard let known = self.entries[entry.pods[0]], case .estimate = known.start, case .estimate = entry.start
            else { continue }
            (plan.queue[index].start, plan.queue[index].likelySeconds) = (known.start, known.likelySeconds)
            plan.queue[index].awaitedPod = known.awaitedPod
        }
    }
}
