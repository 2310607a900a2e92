import PlacementSolver
import SchedulingModel

/// Carries out a rollout on a solver state as its controller would: creates new replicas up to the surge, places them,
/// and stops old replicas as far as enough others are ready. A placed replica counts as ready.
struct RolloutTrial {
    private let rollout: Rollout
    /// The pods of each old replica, in the order in which they stop.
    private let old: [[Int]]
    /// The pods of each new replica without a node, in the order in which they are created.
    private let new: [[Int]]
    /// The number of new replicas that had their nodes before the trial.
    private let readyCount: Int
    private(set) var stoppedCount = 0
    private(set) var startedCount = 0
    private var createdCount: Int

    /// - Parameters:
    ///   - old: Pods with nodes.
    ///   - areCreated: Whether all the new pods exist already.
    init(_ rollout: Rollout, old: [Int], new: [Int], areCreated: Bool, in state: SolverState) {
        func replicas(_ pods: [Int]) -> [[Int]] {
            var positions: [Int: Int] = [:]
            var replicas: [[Int]] = []
            for pod in pods {
                let top = rollout.replacesGangs ? state.groups.topGroupByPod[pod] : -1
                if let position = positions[top] {
                    replicas[position].append(pod)
                } else {
                    if top >= 0 { positions[top] = replicas.count }
                    replicas.append([pod])
                }
            }
            return replicas
        }
        let new = replicas(new)
        self.rollout = rollout
        self.old = replicas(old)
        self.new = new.filter { $0.contains { state.node(of: $0) == nil } }
        self.readyCount = new.count - self.new.count
        self.createdCount = areCreated ? self.new.count : 0
    }

    var isComplete: Bool { self.startedCount == self.new.count }
    var stoppedPods: [Int] { self.old.prefix(self.stoppedCount).flatMap(\.self) }
    var runningOldPods: [Int] { self.old.dropFirst(self.stoppedCount).flatMap(\.self) }
    var startedPods: [Int] { self.new.prefix(self.startedCount).flatMap(\.self) }
    /// The pods that are created but have no node.
    var waitingPods: [Int] { self.new[self.startedCount..<self.createdCount].flatMap(\.self) }
    var uncreatedPods: [Int] { self.new.dropFirst(self.createdCount).flatMap(\.self) }
    /// The number of replicas of the new version that have their nodes.
    var updatedCount: Int { self.readyCount + self.startedCount }

    /// Continues until no step is possible.
    ///
    /// - Returns: Whether a replica has started or stopped.
    @discardableResult
    mutating func run(on state: inout SolverState, maxUnavailable: Int? = nil) -> Bool {
        let least = self.rollout.replicas - (maxUnavailable ?? self.rollout.maxUnavailable)
        let first = self.stoppedCount + self.startedCount
        while true {
            let left = self.old.count - self.stoppedCount
            let room = self.rollout.replicas + self.rollout.maxSurge - left - self.readyCount
            self.createdCount = max(self.createdCount, min(self.new.count, room))
            if left > 0, left + self.updatedCount > least {
                for pod in self.old[self.stoppedCount] { state.release(pod) }
                self.stoppedCount += 1
            } else if self.startedCount < self.createdCount, self.place(self.new[self.startedCount], on: &state) {
                self.startedCount += 1
            } else {
                return self.stoppedCount + self.startedCount > first
            }
        }
    }

    /// A small `maxUnavailable` with which the rollout would complete from here; nil if there is none.
    func workingMaxUnavailable(on state: inout SolverState) -> Int? {
        var count = self.rollout.maxUnavailable
        while count < self.rollout.replicas {
            count = min(self.rollout.replicas, max(1, 2 * count))
            let start = state.checkpoint
            defer { state.rollback(to: start) }
            var trial = self
            trial.run(on: &state, maxUnavailable: count)
            if trial.isComplete, trial.hasRoomForAllReplicas(on: &state) { return count }
        }
        return nil
    }

    /// Whether the replicas that the controller has yet to create fit too, once all old ones are gone. True if that
    /// cannot be counted.
    private func hasRoomForAllReplicas(on state: inout SolverState) -> Bool {
        let missing = self.rollout.replicas - self.updatedCount
        guard missing > 0, !self.rollout.replacesGangs, let pod = self.new.first?.first,
            state.areInterchangeable([pod])
        else { return true }
        for pod in self.runningOldPods { state.release(pod) }
        let pods = Array(repeating: pod, count: min(missing, Self.countedReplicaLimit))
        return state.fittingCount(ofAlike: pods, in: state.everyNode) == pods.count
    }

    private static let countedReplicaLimit = 100_000

    private func place(_ pods: [Int], on state: inout SolverState) -> Bool {
        let waiting = pods.filter { state.node(of: $0) == nil }
        guard let first = waiting.first else { return true }
        guard waiting.allSatisfy({ state.snapshot.pods[$0].schedulingPhase == .pending }) else { return false }
        if case let top = state.groups.topGroupByPod[first], top >= 0 {
            if case .satisfied = state.placeGroup(top) { return state.node(of: first) != nil }
            return false
        }
        guard let candidate = state.bestNode(for: first) else { return false }
        state.assume(first, candidate)
        return true
    }
}
