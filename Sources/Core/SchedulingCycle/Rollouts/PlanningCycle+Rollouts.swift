import PlacementSolver
import SchedulingModel

extension PlanningCycle {
    /// Sets the fix of each pending pod that waits for capacity which old pods of its own workload hold. It also runs if
    /// no other fixes are searched, because no node is bought for a pod that its rollout will make room for.
    mutating func explainRollouts() {
        guard self.configuration.detail == .reasons else { return }
        let pods = self.snapshot.pods
        let patient = Set(self.reservations.pods + self.reservations.patientPods)
        let waiting = self.state.podsWithoutNode().filter { pod in
            guard let rollout = pods[pod].rollout, self.state.node(of: pod) == nil else { return false }
            return !patient.contains(pod) && (rollout.replacesGangs || pods[pod].group == nil)
        }
        guard !waiting.isEmpty else { return }
        let namespaces = Set(waiting.map { pods[$0].key.namespace })
        let podsByNamespace = Dictionary(
            grouping: pods.indices.filter { namespaces.contains(pods[$0].key.namespace) }
        ) { pods[$0].key.namespace }
        let byWorkload = Dictionary(grouping: waiting) { pods[$0].rollout?.workload ?? "" }
        for (_, waiting) in byWorkload.sorted(by: { $0.key < $1.key }) {
            guard let rollout = pods[waiting[0]].rollout else { continue }
            self.explain(rollout, waiting, among: podsByNamespace[pods[waiting[0]].key.namespace] ?? [])
        }
    }

    private mutating func explain(_ rollout: Rollout, _ waiting: [Int], among neighbours: [Int]) {
        let pods = self.snapshot.pods
        let placed = self.snapshot.inKeyOrder(neighbours).filter {
            self.state.node(of: $0) != nil && !pods[$0].isTerminating
        }
        // A ReplicaSet stops its youngest pods first.
        let old = placed.filter { pods[$0].node != nil && rollout.oldPods.matches(pods[$0].labels) }
            .sorted { (pods[$1].creationSeconds, pods[$0].key) < (pods[$0].creationSeconds, pods[$1].key) }
        guard !old.isEmpty else { return }
        let new = placed.filter { rollout.newPods.matches(pods[$0].labels) } + waiting
        var state = self.state
        var trial = RolloutTrial(rollout, old: old, new: new, areCreated: true, in: state)
        trial.run(on: &state)
        if trial.stoppedCount > 0 {
            self.explainer.setFix(.waitForRollout(workload: rollout.workload), of: trial.startedPods)
        }
        guard !trial.isComplete, let count = trial.workingMaxUnavailable(on: &state) else { return }
        let fix = Fix.changeRollout(workload: rollout.workload, field: rollout.strategyField, maxUnavailable: count)
        self.explainer.setFix(fix, of: trial.waitingPods)
    }
}
