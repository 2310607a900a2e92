import SchedulingModel

/// Keeps new jobs off the machines that Berth pays for, once the month's limit is reached. These then go as they empty.
///
/// Services and the successors of work that has run may still start there, and nothing is stopped.
struct SpentMonth: Sendable {
    /// The waiting pods that may take no paid machine.
    private(set) var newJobs: Set<PodKey> = []
    private var isActive: Bool = false

    /// Decides again for the changed pods and their gangs, or for all pods if the limit has just been reached.
    ///
    /// - Parameter restarted: See `Holds.restartedGangs`.
    /// - Returns: The pods for which the answer has changed.
    mutating func review(since kept: KeptSnapshot, restarted: [PodGroupKey: Int64], _ view: ClusterView) -> [PodKey] {
        let wasActive: Bool = exchange(&self.isActive, with: view.isMonthSpent)
        guard self.isActive else { return Array(exchange(&self.newJobs, with: [])) }
        var keys: Set<PodKey> = kept.changedPods
        if !wasActive || kept.isDiscarded { keys.formUnion(view.pods.values.map(\.state.key)) }
        let gangs: Set<PodGroupKey> = Set(
            keys.compactMap { view.pods[$0]?.state ?? kept.snapshot.pod($0) }.compactMap(view.gangs.gang))
        keys.formUnion(gangs.flatMap(view.members).map(\.state.key))
        let resuming: Set<PodGroupKey> = gangs.filter { restarted[$0] != nil || Self.lacksMembers($0, view) }
        return Array(keys).filter { key in
            let isNew: Bool = view.pods[key].map { Self.isNewJob($0, resuming: resuming, view) } ?? false
            return isNew ? self.newJobs.insert(key).inserted : self.newJobs.remove(key) != nil
        }
    }

    private static func isNewJob(_ pod: ObservedPod, resuming: Set<PodGroupKey>, _ view: ClusterView) -> Bool {
        let state: PodState = pod.state
        guard state.node == nil, pod.pinnedNode == nil, state.replica == nil, !state.isDaemonOrStaticPod,
            !view.configuration.isForeign(pod), !Self.isSuccessor(state, view)
        else { return false }
        guard let gang = view.gangs.gang(of: state) ?? pod.launcher.map({ view.gangs.gang(of: $0.group) }) else {
            return true
        }
        // The workers of a launcher would hold their GPUs in vain.
        return !resuming.contains(gang) && (state.usesDevices || !view.usesDevices(gang))
    }

    /// Whether the gang has run, and cannot go on without its waiting members.
    private static func lacksMembers(_ gang: PodGroupKey, _ view: ClusterView) -> Bool {
        guard !view.usesDevices(gang) else { return view.state(of: gang) == .broken }
        return view.stayingMembers(of: gang).contains { Self.isSuccessor($0.state, view) }
    }

    /// A Job's own count also covers the stops that Berth has not seen.
    private static func isSuccessor(_ pod: PodState, _ view: ClusterView) -> Bool {
        view.history.inherited[pod.key] != nil || pod.jobRetries?.lossCount ?? 0 > 0
    }
}
