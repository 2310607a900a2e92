import SchedulingModel

/// Whether a gang can work. It follows from the members alone, whatever has happened to the missing ones.
enum GangState: Hashable, Sendable {
    /// No member holds a node.
    case gone
    /// The running members reach the minimum, or the gang declares none.
    case whole
    /// They reach it together with the members that are being placed.
    case mending
    /// Members hold nodes, and are too few. `GangRecovery` restarts such a gang, or reports it.
    case broken

    /// - Parameters:
    ///   - groups: The gang's top-level group, and then all groups below it.
    ///   - running: The leaf group of each bound member.
    ///   - coming: The same for the members that are being placed.
    init(_ groups: [PodGroup], running: [PodGroupKey], coming: [PodGroupKey]) {
        self =
            running.isEmpty && coming.isEmpty
            ? .gone
            : !running.isEmpty && Self.hasMinimum(groups, running)
                ? .whole : Self.hasMinimum(groups, running + coming) ? .mending : .broken
    }

    private static func hasMinimum(_ groups: [PodGroup], _ members: [PodGroupKey]) -> Bool {
        guard let top = groups.first, top.isMinimumDeclared else { return true }
        let counts: [PodGroupKey: Int] = members.reduce(into: [:]) { $0[$1, default: 0] += 1 }
        let children: [PodGroupKey?: [PodGroup]] = Dictionary(grouping: groups.dropFirst(), by: \.parent)
        func judge(_ group: PodGroup) -> (podCount: Int, isMet: Bool) {
            let below: [(podCount: Int, isMet: Bool)] = children[group.key, default: []].map(judge)
            let podCount: Int = below.reduce(counts[group.key, default: 0]) { $0 + $1.podCount }
            let count: Int = below.isEmpty ? podCount : below.count { $0.isMet }
            return (podCount, count >= group.minMember && podCount >= group.minPods)
        }
        return judge(top).isMet
    }

    /// The state of each gang that holds a node once the plan is carried out.
    ///
    /// - Parameters:
    ///   - stands: Whether a member counts.
    ///   - groups: Returns a gang's groups.
    static func all(
        in snapshot: ClusterSnapshot, after plan: Plan, _ gangs: GangDirectory,
        where stands: (PodState) -> Bool = { _ in true },
        groups: ((PodGroupKey) -> [PodGroup])? = nil
    ) -> [PodGroupKey: GangState] {
        let placed: Set<PodKey> = Set(plan.assignments.map(\.pod))
        var members: [PodGroupKey: (running: [PodGroupKey], coming: [PodGroupKey])] = [:]
        for pod in snapshot.pods {
            guard let group = pod.group, stands(pod) else { continue }
            if pod.node != nil {
                members[gangs.gang(of: group), default: ([], [])].running.append(group)
            } else if placed.contains(pod.key) {
                members[gangs.gang(of: group), default: ([], [])].coming.append(group)
            }
        }
        return members.reduce(into: [:]) { states, gang in
            states[gang.key] = GangState(
                (groups ?? gangs.groups)(gang.key), running: gang.value.running, coming: gang.value.coming)
        }
    }
}

extension PodLocations {
    /// The gang's state as plans see it: without the members that are leaving, or whose nodes are gone.
    ///
    /// - Parameters:
    ///   - kept: Members that count although Berth is about to evict them.
    ///   - lost: Members that do not count.
    ///   - placed: Further members that are about to get a node.
    func state(
        of gang: PodGroupKey, keeping kept: Set<PodKey> = [], without lost: Set<PodKey> = [],
        placing placed: Set<PodKey> = []
    ) -> GangState {
        var (running, coming): ([PodGroupKey], [PodGroupKey]) = ([], [])
        for pod in self.members(of: gang) where !pod.state.isTerminating && !lost.contains(pod.state.key) {
            guard let group = pod.state.group, !self.isLeaving(pod) || kept.contains(pod.state.key),
                self.place(of: pod).map({ self.nodes[$0] != nil }) ?? placed.contains(pod.state.key)
            else { continue }
            if pod.state.node == nil { coming.append(group) } else { running.append(group) }
        }
        return GangState(self.gangs.groups(of: gang), running: running, coming: coming)
    }

    /// The members of a top-level group, in no particular order.
    func members(of gang: PodGroupKey) -> [ObservedPod] {
        self.gangs.groups(of: gang).flatMap { self.cluster.members(of: $0.key) }
    }

    /// The members that are neither terminating nor being evicted.
    func stayingMembers(of gang: PodGroupKey) -> [ObservedPod] { self.members(of: gang).filter { !self.isLeaving($0) } }
}
