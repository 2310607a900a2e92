import SchedulingModel

/// The gangs that wait for their preferred topology domain. The snapshot shows that domain as required meanwhile, so
/// placing, preempting, reserving, buying and explaining need no rule of their own.
///
/// A wait counts from the creation of the oldest member, so it survives a restart. It ends when a member has a node.
/// A gang that Berth has restarted does not wait again.
struct TopologyWaits: Sendable {
    /// By gang, in seconds since 1970.
    private var endSeconds: [PodGroupKey: Int64] = [:]

    var nextEndSeconds: Int64? { self.endSeconds.values.min() }

    /// Call it before the snapshot is updated. It looks only at the groups that have changed, or of which a member has.
    ///
    /// - Returns: The groups of the gangs whose wait has begun, moved or ended.
    mutating func review(
        since kept: KeptSnapshot, restarted: [PodGroupKey: Int64], in cluster: ObservedState, atSeconds now: Int64
    ) -> [PodGroupKey] {
        var touched: [PodGroupKey] = Array(kept.changedGroups)
        if kept.isDiscarded { touched += cluster.groups.keys }
        touched += kept.changedPods.compactMap { cluster.pods[$0]?.state.group }
        guard !touched.isEmpty || !self.endSeconds.isEmpty else { return [] }
        let due = self.endSeconds.filter { $0.value <= now }.keys
        let changed: Set<PodGroupKey> = Set(Set(touched).map(cluster.gangs.gang(of:)) + due).filter { gang in
            let end = restarted[gang] == nil ? Self.endSeconds(of: gang, in: cluster, atSeconds: now) : nil
            return exchange(&self.endSeconds[gang], with: end) != end
        }
        return changed.flatMap(cluster.gangs.groups(of:)).map(\.key)
    }

    private static func endSeconds(of gang: PodGroupKey, in cluster: ObservedState, atSeconds now: Int64) -> Int64? {
        guard let wait = cluster.groups[gang]?.topologyWait, wait != .none else { return nil }
        let members = cluster.gangs.groups(of: gang).flatMap { cluster.members(of: $0.key) }
            .filter { !$0.state.isTerminating }
        guard !members.isEmpty, members.allSatisfy({ $0.state.node == nil && $0.pinnedNode == nil }) else { return nil }
        // A dry run plans pods that do not exist yet.
        let since = members.compactMap(\.state.waitingSinceSeconds).min() ?? now
        // A Job's deadline runs during the wait, so half of the time until then is left for the work.
        let stop = members.compactMap(\.state.runTime.stopSeconds).min() ?? .max
        let end = since.addingSaturated(
            min(wait.seconds(for: members.map(\.state)), stop.subtractingSaturated(since) / 2))
        return end > now ? end : nil
    }

    /// The group as the planner must see it: while its gang waits, its first preferred level is required.
    func planned(_ group: PodGroup, among gangs: GangDirectory) -> PodGroup {
        guard !self.endSeconds.isEmpty, let end = self.endSeconds[gangs.gang(of: group.key)] else { return group }
        var group = group
        group.topologyWaitEndSeconds = end
        if let first = group.topology.firstIndex(where: { !$0.isRequired }) { group.topology[first].isRequired = true }
        return group
    }
}
