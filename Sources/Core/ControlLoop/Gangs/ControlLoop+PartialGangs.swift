import SchedulingCycle
import SchedulingModel

/// Gangs that hold capacity with fewer members than their minimum. Berth restarts such a gang if that helps a pending
/// pod or saves money.
extension ControlLoop {
    /// Chooses a gang to restart: the lowest priority first, then the youngest, then the last by key. Only one gang is
    /// restarted at a time, because its freed capacity may complete another gang.
    mutating func gangToHoldAgain(_ snapshot: ClusterSnapshot, _ now: Instant) -> PodGroupKey? {
        let due = self.partialGangs.takeDue(now)
        let hierarchy = GroupHierarchy(snapshot.groups)
        let ranks = due.filter { !self.partialGangs.isOnItsWay($0, within: self.configuration.joinMillis, now) }.map {
            group in
            let members = snapshot.pods.filter { hierarchy.gang(of: $0) == group }
            let priority = members.map(\.priority).max() ?? 0
            return (importance: (Int64(priority), -(members.map(\.creationSeconds).min() ?? 0)), group: group)
        }
        return ranks.min { $0.importance != $1.importance ? $0.importance < $1.importance : $0.group > $1.group }?.group
    }

    mutating func notePartialGangs(_ plan: Plan, _ snapshot: ClusterSnapshot, isNews: Bool, _ now: Instant) {
        // Pods whose placement the API server refused do not count: they may be planned repeatedly and never be bound.
        let status = GangStatus(snapshot, plan, besides: self.decisions.refusals.keys, stuck: self.pinned.stuck)
        let incomplete = status.incompleteTopGroups.isEmpty ? [] : self.gangsToMend(status, snapshot)
        self.partialGangs.note(incomplete, isNews: isNews, now)
        let incompleteGroups = Set(status.incompleteTopGroups)
        self.partialGangs.noteMinimums(of: snapshot.groups) {
            !incompleteGroups.contains(status.hierarchy.gang(of: $0))
        }
    }

    /// Incomplete gangs that a restart could complete: enough member pods exist, and Berth placed all members that have
    /// a node. Gangs that are incomplete only because their minimum was raised are left out.
    private func gangsToMend(_ status: GangStatus, _ snapshot: ClusterSnapshot) -> [PodGroupKey] {
        let all = GangStatus(snapshot.groups, members: snapshot.pods) { !$0.isTerminating }
        let before = snapshot.groups.map { group in
            var group = group
            group.minMember = min(group.minMember, self.partialGangs.wholeMinimums[group.key] ?? .max)
            return group
        }
        let lost = Set(status.incompleteTopGroups(of: before))
        let others = self.gangsPlacedByOthers(snapshot).union(all.incompleteTopGroups)
        return status.incompleteTopGroups.filter { lost.contains($0) && !others.contains($0) }
    }

    /// The pending pods that get a node if these pods are evicted. Empty if the eviction helps because Berth can then
    /// scale down nodes that it pays for; nil if it does not help.
    ///
    /// - Parameter comeBack: Whether controllers replace the evicted pods.
    func podsHelped(
        byFreeing members: [PodKey], comeBack: Bool, _ plan: Plan, _ snapshot: ClusterSnapshot
    ) -> [PodKey]? {
        let waiting = Set(plan.pending.map(\.pod))
        guard !members.isEmpty, !waiting.isEmpty else { return nil }
        let bought = self.boughtNodes
        if members.contains(where: { self.pods[$0]?.state.node.map(bought.contains) ?? false }) { return [] }
        let released = Set(members)
        let pods = snapshot.pods.compactMap { state -> PodState? in
            guard released.contains(state.key) else { return state }
            guard comeBack else { return nil }
            var pod = state
            pod.startAgain()
            return pod
        }
        let without = ClusterSnapshot(
            nodes: snapshot.nodes, pods: pods, groups: snapshot.groups, topology: snapshot.topology)
        let again = try? Planner(configuration: self.lookingAhead).plan(without)
        let helped = again?.assignments.map(\.pod).filter(waiting.contains) ?? []
        return helped.isEmpty ? nil : helped
    }

    /// Top-level groups with a member that Berth did not place. Berth does not restart these gangs, even if they are
    /// incomplete.
    private func gangsPlacedByOthers(_ snapshot: ClusterSnapshot) -> Set<PodGroupKey> {
        let hierarchy = GroupHierarchy(snapshot.groups)
        let groups = self.pods.values.lazy.filter { $0.state.node != nil && !$0.wasPlacedByUs }.compactMap(
            \.state.group)
        return Set(groups.map(hierarchy.gang(of:)))
    }

    // MARK: Gangs whose members are created one by one

    /// Leaf groups without a declared minimum that may still get members: a member was created recently, and no member
    /// has a node yet.
    mutating func gatheringGroups(_ now: Instant) -> Set<PodGroupKey> {
        let open = self.gathering.open(among: self.groups, now)
        guard !open.isEmpty else { return [] }
        let begun = self.pods.values.filter { pod in
            pod.state.group.map(open.contains) ?? false && self.place(of: pod) != nil
        }
        return open.subtracting(begun.compactMap(\.state.group))
    }

    // MARK: Members

    /// The gang's members that are bound or pinned to a node. Empty while the placement of any member is in progress.
    func evictableMembers(of group: PodGroupKey, _ snapshot: ClusterSnapshot) -> [PodKey] {
        let hierarchy = GroupHierarchy(snapshot.groups)
        let members = self.pods.values.filter { hierarchy.gang(of: $0.state) == group && !$0.state.isTerminating }
        let holders = members.filter { $0.state.node != nil || $0.pinnedNode != nil }
        let isSettled = members.allSatisfy { self.decisions.assignment(of: $0.state.key) == nil }
        return isSettled ? holders.map(\.state.key).sorted() : []
    }
}
