import SchedulingCycle
import SchedulingModel

extension KeptSnapshot {
    /// Notes the pods that have changed with their nodes, or with the time. Call it before `update`.
    mutating func noteIndirectChanges(
        in cluster: ObservedState, _ decisions: PodDecisions, _ configuration: ControlLoopConfiguration, _ now: Instant
    ) {
        for node in self.changedNodes {
            // The positions of their claimed devices depend on the node.
            for pod in decisions.placedPods(on: node) { self.noteChange(of: pod) }
            // A pinned pod holds its node only while that exists.
            for pod in cluster.pods(on: node) where pod.state.node == nil {
                self.noteChange(of: pod.state.key)
            }
        }
        let overdue = cluster.terminations.reaching(
            configuration.leavingMillis, after: self.decided.time)
        for (pod, _) in overdue.prefix(while: { $0.time <= now }) { self.noteChange(of: pod) }
    }

    /// Brings the snapshot up to date.
    ///
    /// Most of a large cluster does not change between two cycles. An object is compared again only if the watch or a
    /// decision has changed it since the last cycle, or if it is among the `DecidedFacts` of that cycle or this one.
    ///
    /// - Returns: The changes since the last snapshot; nil if the snapshot was built from scratch.
    /// - Complexity: O(*k* log *n*) for *k* compared objects out of *n*.
    mutating func update(to planned: PlannedCluster) -> SnapshotChanges? {
        guard !self.isDiscarded else {
            let (snapshot, missing) = planned.whole()
            self.replace(by: snapshot)
            self.settle(planned.decided, missingGroups: missing)
            return nil
        }
        var changes: SnapshotChanges = self.changes(to: planned)
        self.apply(changes)
        let missing: Set<PodGroupKey> = self.missingGroups(after: changes, in: planned)
        var regrouping: SnapshotChanges = SnapshotChanges()
        for key in self.changedGroups.union(missing.symmetricDifference(self.missingGroups)) {
            let group: PodGroup? = planned.view.groups[key].map { planned.state(of: $0) }
            regrouping.note(
                missing.contains(key) ? PodGroup(missing: key) : group, for: key, before: self.snapshot.group(key))
        }
        self.apply(regrouping)
        (changes.changedGroups, changes.removedGroups) = (regrouping.changedGroups, regrouping.removedGroups)
        self.settle(planned.decided, missingGroups: missing)
        if StateChecks.areEnabled {
            precondition(
                self.snapshot.whole == planned.whole().snapshot,
                "the incrementally updated snapshot differs from a rebuilt one")
        }
        return changes
    }

    private func changes(to planned: PlannedCluster) -> SnapshotChanges {
        var changes = SnapshotChanges()
        let (snapshot, before, decided) = (self.snapshot, self.decided, planned.decided)
        var pods = self.changedPods.union(before.pods).union(decided.pods)
        if before.nominations != decided.nominations {
            for (pod, node) in before.nominations where decided.nominations[pod] != node { pods.insert(pod) }
            for pod in decided.nominations.keys where before.nominations[pod] == nil { pods.insert(pod) }
        }
        if before.hiddenNominees != decided.hiddenNominees {
            pods.formUnion(before.hiddenNominees.symmetricDifference(decided.hiddenNominees))
        }
        pods.formUnion(Array(before.standIns.keys) + decided.standIns.keys)
        pods.formUnion(decided.probation.affectedPods(since: before.probation, in: planned.view.cluster))
        pods.formUnion(before.idlePods.symmetricDifference(decided.idlePods))
        if before.drains != decided.drains {
            pods.formUnion(planned.view.pods.values.lazy.filter { $0.state.node == nil }.map(\.state.key))
        }
        let controllers = before.pausedControllers.symmetricDifference(decided.pausedControllers)
        if !controllers.isEmpty {
            pods.formUnion(
                planned.view.pods.values.filter { controllers.contains($0.state.controller) }.map(\.state.key))
        }
        for key in pods {
            let before = snapshot.pod(key)
            let state = planned.view.pods[key].flatMap { planned.state(of: $0) } ?? decided.standIns[key]
            guard state != before else { continue }
            if let state { changes.pods.append(state) } else { changes.removedPods.append(key) }
        }
        var nodes = self.changedNodes.union(before.closedNodes).union(decided.closedNodes)
        nodes.formUnion(decided.nodesBeyondMonthlyLimit.symmetricDifference(before.nodesBeyondMonthlyLimit))
        let (ends, formerEnds) = (decided.endSecondsByMachine, before.endSecondsByMachine)
        if ends != formerEnds {
            let machines = (Array(ends.keys) + formerEnds.keys).filter { ends[$0] != formerEnds[$0] }
            nodes.formUnion(machines.compactMap { planned.view.cluster.nodeByMachine[$0] })
        }
        if decided.spotMachines != before.spotMachines {
            nodes.formUnion(
                decided.spotMachines.symmetricDifference(before.spotMachines).compactMap {
                    planned.view.cluster.nodeByMachine[$0]
                })
        }
        for name in nodes {
            let before = snapshot.node(name)
            let state = planned.view.nodes[name].map { planned.state(of: $0) }
            guard state != before else { continue }
            if let state { changes.nodes.append(state) } else { changes.removedNodes.append(name) }
        }
        if snapshot.topology != planned.view.topology { changes.topology = planned.view.topology }
        if case let budgets = planned.budgets, snapshot.budgets != budgets { changes.budgets = budgets }
        return changes
    }

    /// The groups that pods in the snapshot name, but that do not exist.
    private func missingGroups(after changes: SnapshotChanges, in planned: PlannedCluster) -> Set<PodGroupKey> {
        let snapshot = self.snapshot
        let named = self.missingGroups.union(self.changedGroups).union(changes.pods.compactMap(\.group))
        guard !named.isEmpty else { return [] }
        return named.filter { group in
            planned.view.groups[group] == nil
                && planned.view.cluster.members(of: group).contains { snapshot.pod($0.state.key)?.group == group }
        }
    }
}
