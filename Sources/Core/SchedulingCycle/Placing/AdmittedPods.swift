import SchedulingModel

/// Keeps track of the pods without a node that belong in a `Placer`'s solver state: those of the active workloads.
///
/// A workload that stays active and unchanged costs one lookup, whatever its size.
struct AdmittedPods: Sendable {
    private var byWorkload: [Workload: [PodState]] = [:]
    /// Pods in the state that the next update removes, unless they are in an active workload.
    private var outdated: [PodKey: PodState] = [:]

    /// The pods of an active workload, as of the last update.
    subscript(workload: Workload) -> [PodState] { self.byWorkload[workload] ?? [] }

    /// Notes that a pod or group of the workload has changed.
    mutating func noteChange(of workload: Workload) {
        for pod in self.byWorkload.removeValue(forKey: workload) ?? [] { self.outdated[pod.key] = pod }
    }

    /// Notes a pod of the state that had a node, and has none now or is gone.
    mutating func noteUnbound(_ pod: PodState) { self.outdated[pod.key] = pod }

    /// Adds the changes of pods that bring the state's snapshot up to date.
    ///
    /// - Parameters:
    ///   - changes: On entry, it lists the changed pods that have a node.
    ///   - active: The workloads that have nothing to place are removed from it.
    mutating func update(_ changes: inout SnapshotChanges, active: inout Set<Workload>, _ directory: WorkloadDirectory)
    {
        for workload in self.byWorkload.keys.filter({ !active.contains($0) }) { self.noteChange(of: workload) }
        for pod in changes.pods { self.outdated[pod.key] = nil }
        for workload in active where self.byWorkload[workload] == nil {
            let pods: [PodState] = directory.unboundPods(of: workload)
            guard pods.contains(where: \.takesPartInPlacing) else {
                active.remove(workload)
                continue
            }
            self.byWorkload[workload] = pods
            for pod in pods where self.outdated.removeValue(forKey: pod.key) != pod { changes.pods.append(pod) }
        }
        changes.pods.sort { $0.key < $1.key }
        changes.removedPods = Array(exchange(&self.outdated, with: [:]).keys)
    }
}

extension PodState {
    /// Whether the pod is placed by this planner, is a stand-in, or has a nomination from another scheduler.
    fileprivate var takesPartInPlacing: Bool {
        switch self.schedulingPhase {
        case .pending: true
        case .foreignScheduler: self.nominatedNode != nil
        case .gatedElsewhere: self.standIn != nil
        case .bound, .invalid: false
        }
    }
}
