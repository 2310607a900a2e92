package import SchedulingModel

/// The members that a controller creates only after their gang's leader has a node.
///
/// While the leader exists, they take part in plans like pods, so the gang waits, reserves and buys as a whole. Placing
/// one makes it a bound stand-in, and the real pod takes over its capacity. The import derives them from the workload, so
/// a restarted process plans them again, first of their priority.
struct LateMembers: Sendable {
    private var pods: [PodKey: ObservedPod] = [:]
    private var keysByGroup: [PodGroupKey: Set<PodKey>] = [:]
    /// Leaf groups whose late members may have to be shown or hidden.
    private var staleGroups: Set<PodGroupKey> = []
    /// Until when the capacity of each gang is kept.
    private var ends: [PodGroupKey: Instant] = [:]
    /// The gangs whose members have not come in time.
    private var lapsed: Set<PodGroupKey> = []

    /// A leader may have to load a model before its workers are created.
    private static let patienceMillis: Int64 = 900_000

    var deadline: Instant? { self.ends.values.min() }

    /// Notes that a member of the group has come, gone or changed.
    mutating func noteChange(in group: PodGroupKey?) {
        if let group, !self.pods.isEmpty { self.staleGroups.insert(group) }
    }

    /// - Returns: The late member that had this key.
    @discardableResult
    private mutating func replace(_ key: PodKey, by pod: ObservedPod?) -> ObservedPod? {
        let old = exchange(&self.pods[key], with: pod)
        self.keysByGroup.move(key, from: old?.state.group, to: pod?.state.group)
        self.staleGroups.formUnion([old?.state.group, pod?.state.group].compactMap(\.self))
        return old
    }

    // MARK: The import

    /// Takes the late members out of a full list, in place of all earlier ones.
    private mutating func take(from cluster: inout ObservedCluster) {
        for key in Array(self.pods.keys) { self.replace(key, by: nil) }
        for pod in cluster.pods where pod.isLateMember { self.replace(pod.state.key, by: pod) }
        cluster.pods.removeAll(where: \.isLateMember)
    }

    /// Takes the late members out of an event.
    ///
    /// - Returns: What is left of the event, and the late member that the event has replaced or removed.
    mutating func take(from event: Event) -> (rest: Event?, former: ObservedPod?) {
        switch event {
        case .observed(var cluster):
            self.take(from: &cluster)
            return (.observed(cluster), nil)
        case .podChanged(let pod) where pod.isLateMember: return (nil, self.replace(pod.state.key, by: pod))
        case .podChanged(let pod): return (event, self.replace(pod.state.key, by: nil))
        case .podRemoved(let key, _): return (event, self.replace(key, by: nil))
        case .topologyChanged, .poolsChanged, .nodeChanged, .nodeRemoved, .podRefused, .groupChanged, .groupRemoved,
            .budgetsChanged, .claimChanged, .claimRemoved, .noticed, .leadershipGained, .leadershipLost, .finished,
            .poolFinished, .tick:
            return (event, nil)
        }
    }

    // MARK: Plans

    func needsReview(_ now: Instant) -> Bool { !self.staleGroups.isEmpty || self.deadline ?? .max <= now }

    /// Shows the late members of the gangs whose leader Berth places, and hides the others.
    mutating func review(_ view: ClusterView) -> [Command] {
        let due: Set<PodGroupKey> = Set(self.ends.filter { $0.value <= view.now }.keys)
        let stale: Set<PodGroupKey> = due.union(exchange(&self.staleGroups, with: []).map(view.gangs.gang(of:)))
        return stale.sorted().flatMap { self.review($0, isDue: due.contains($0), view) }
    }

    private mutating func review(_ gang: PodGroupKey, isDue: Bool, _ view: ClusterView) -> [Command] {
        let keys: [PodKey] = view.gangs.groups(of: gang).flatMap { self.keysByGroup[$0.key] ?? [] }
        let late: [ObservedPod] = keys.sorted().compactMap { self.pods[$0] }
        let real: [ObservedPod] = late.isEmpty ? [] : view.stayingMembers(of: gang).filter { !$0.isLateMember }
        let leader: ObservedPod? = real.filter { view.place(of: $0) != nil }.min { $0.state.key < $1.state.key }
        var commands: [Command] = []
        if isDue || real.isEmpty { self.ends[gang] = nil }
        if leader == nil || real.contains(where: { view.place(of: $0) == nil }) { self.lapsed.remove(gang) }
        if isDue, let leader {
            self.lapsed.insert(gang)
            let hold: LapsedHold = LapsedHold(
                leader: leader.target, gang: gang, missingCount: late.count, waitedSeconds: Self.patienceMillis / 1000)
            commands.append(.reportLapse(hold))
        }
        let areShown: Bool =
            !real.isEmpty && !self.lapsed.contains(gang)
            && real.allSatisfy { $0.mechanism != .scheduler || $0.isPinnedByUs }
        for pod in late {
            let known: ObservedPod? = view.pods[pod.state.key]
            let hides: Bool = known?.isLateMember == true && (isDue || !areShown)
            if hides { commands.append(.hideStandIn(pod)) }
            if areShown, hides || known == nil { commands.append(.showStandIn(pod)) }
        }
        return commands
    }

    mutating func take(_ decision: StandInDecision, _ view: ClusterView) -> [Command] {
        guard var pod = view.pods[decision.key], pod.isLateMember, let gang = view.gangs.gang(of: pod.state) else {
            return []
        }
        switch decision.kind {
        case .keep(let assignment):
            pod.state.keep(assignment, as: StandIn(for: .gang(gang), because: .leaderFirst))
            self.ends[gang] = self.ends[gang] ?? view.now + Self.patienceMillis
        case .nominate(let node): pod.state.nominatedNode = node
        case .drop:
            self.noteChange(in: pod.state.group)
            return [.hideStandIn(pod)]
        }
        return [.showStandIn(pod), .requestCycle]
    }
}

extension ObservedPod {
    /// A member that its controller creates after the leader has a node. It has no UID yet.
    package init(lateMember state: PodState) {
        self.init(state: state, uid: "", version: 0, mechanism: .binding)
        self.standInOwner = .lateMembers
    }

    package var isLateMember: Bool { self.standInOwner == .lateMembers }

    /// Whether the two versions of a member differ in nothing that matters for its gang's late members.
    func takesSamePart(as other: ObservedPod) -> Bool {
        (self.uid, self.mechanism, self.pinnedNode, self.state.node, self.state.group, self.state.isTerminating)
            == (
                other.uid, other.mechanism, other.pinnedNode, other.state.node, other.state.group,
                other.state.isTerminating
            )
    }
}
