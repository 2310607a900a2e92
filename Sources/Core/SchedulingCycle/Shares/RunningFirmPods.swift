import PlacementSolver
import SchedulingModel

/// The `FirmPods` among the pods that have a node. It is kept between plans, and judges a pod again only if the pod, its
/// gang, its Job or the budgets' selectors have changed.
struct RunningFirmPods: Sendable {
    private(set) var firm: FirmPods = FirmPods()
    /// The pods of each Job, which share its retries.
    private var podsByJob: [ControllerKey: Set<PodKey>] = [:]

    /// - Complexity: O(pods).
    init(in state: SolverState, _ shares: OwnerShares) {
        guard !shares.policy.guarantees.isEmpty else { return }
        let pods: [PodState] = state.snapshot.pods
        self.judge(pods.indices.filter { pods[$0].node != nil }, in: state, shares)
    }

    /// Applies the changes to the state, and follows them.
    ///
    /// - Parameter shares: Those after the changes.
    mutating func update(_ state: inout SolverState, with changes: SnapshotChanges, _ shares: OwnerShares) {
        guard !shares.policy.guarantees.isEmpty else { return _ = state.update(changes) }
        let keepsSelectors: Bool = changes.budgets.map(state.budgets.hasSelectors) ?? true
        let (changed, removed): ([PodGroup], [PodGroupKey]) = changes.groupDifferences(from: state.snapshot)
        let (pods, groups): ([PodKey], [PodGroupKey]) = (
            changes.pods.map(\.key) + changes.removedPods, changed.map(\.key) + removed
        )
        var stale: Set<PodKey> = self.affected(by: pods, groups, in: state)
        state.update(changes)
        guard keepsSelectors else { return self = RunningFirmPods(in: state, shares) }
        stale.formUnion(self.affected(by: pods, groups, in: state))
        let running: [Int] = Self.running(Array(stale), in: state)
        let judged: Set<Int> = Set(running + state.runningPeers(of: running))
        for key in stale.union(judged.map { state.snapshot.pods[$0].key }) { self.firm.remove(key, shares.policy) }
        self.judge(Array(judged), in: state, shares)
        if StateChecks.areEnabled {
            precondition(self.firm.pods == RunningFirmPods(in: state, shares).firm.pods, "the kept firm pods are stale")
        }
    }

    /// The running ones of these pods, and the other running pods of their Jobs and of all their gangs.
    private mutating func affected(by keys: [PodKey], _ groups: [PodGroupKey], in state: SolverState) -> Set<PodKey> {
        let (pods, named): ([PodState], [Int]) = (state.snapshot.pods, Self.running(keys, in: state))
        let members: [Int] = groups.compactMap(state.snapshot.groupIndex).map(state.groups.top).flatMap(
            state.groups.pods)
        var affected: Set<PodKey> = Set(
            (named + state.runningPeers(of: named) + members).filter { pods[$0].node != nil }.map { pods[$0].key })
        for job in Set(named.filter { pods[$0].jobRetries != nil }.map { pods[$0].controller }) {
            let siblings: [PodKey] = Self.running(Array(self.podsByJob[job] ?? []), in: state).map { pods[$0].key }
            // `judge` lists those again that still run.
            self.podsByJob[job] = nil
            affected.formUnion(siblings)
        }
        return affected
    }

    private static func running(_ keys: [PodKey], in state: SolverState) -> [Int] {
        let pods: [PodState] = state.snapshot.pods
        return state.snapshot.podIndexes(of: keys).compactMap(\.self).filter { pods[$0].node != nil }
    }

    /// - Parameter running: Includes all running members of its gangs.
    private mutating func judge(_ running: [Int], in state: SolverState, _ shares: OwnerShares) {
        let pods: [PodState] = state.snapshot.pods
        for pod in running where pods[pod].jobRetries != nil {
            self.podsByJob[pods[pod].controller, default: []].insert(pods[pod].key)
        }
        for pod in state.firmPods(among: running, podCountByJob: shares.podCountByJob) {
            self.firm.insert(pods[pod], shares.policy)
        }
    }
}

extension SolverState {
    /// Those of these pods that no take-back could ever stop, ascending.
    func firmPods(among placed: [Int], podCountByJob: [ControllerKey: Int]) -> [Int] {
        let tree: GroupTree = self.groups
        return TakeBackRule(.always, budgets: self.budgets, podCountByJob: podCountByJob).firmPods(
            placed, in: self.snapshot.pods,
            gang: { tree.topGroupByPod[$0] < 0 ? nil : tree.groups[tree.topGroupByPod[$0]].key },
            group: self.snapshot.group
        ).keys.sorted()
    }

    /// The members of these pods' gangs that have a node in the snapshot.
    func runningPeers(of pods: [Int]) -> [Int] {
        let (tree, all): (GroupTree, [PodState]) = (self.groups, self.snapshot.pods)
        let gangs: Set<Int> = Set(pods.map { tree.topGroupByPod[$0] }).subtracting([-1])
        return gangs.flatMap(tree.pods).filter { all[$0].node != nil }
    }
}
