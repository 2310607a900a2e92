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
    fileprivate var staleGroups: Set<PodGroupKey> = []
    /// Until when the capacity of each gang is kept.
    fileprivate var ends: [PodGroupKey: Instant] = [:]
    /// The gangs whose members have not come in time.
    fileprivate var lapsed: Set<PodGroupKey> = []
    /// The actions on late members, which the loop performs itself at its next step.
    fileprivate var actions: [Action] = []

    /// A leader may have to load a model before its workers are created.
    static let patienceMillis: Int64 = 900_000

    var deadline: Instant? { self.actions.isEmpty ? self.ends.values.min() : .min }

    /// Notes that a member of the group has come, gone or changed.
    mutating func noteChange(in group: PodGroupKey?) {
        if let group, !self.pods.isEmpty { self.staleGroups.insert(group) }
    }

    /// - Returns: The late member that had this key.
    @discardableResult
    fileprivate mutating func replace(_ key: PodKey, by pod: ObservedPod?) -> ObservedPod? {
        let old = exchange(&self.pods[key], with: pod)
        self.keysByGroup.move(key, from: old?.state.group, to: pod?.state.group)
        self.staleGroups.formUnion([old?.state.group, pod?.state.group].compactMap(\.self))
        return old
    }

    fileprivate var keys: [PodKey] { Array(self.pods.keys) }

    fileprivate func members(of groups: [PodGroup]) -> [ObservedPod] {
        groups.flatMap { self.keysByGroup[$0.key] ?? [] }.sorted().compactMap { self.pods[$0] }
    }
}

/// A gang whose controller has not created the other members, so that their capacity is no longer kept.
package struct LapsedHold: Hashable, Sendable {
    package let leader: PodTarget
    package let gang: PodGroupKey
    package let missingCount: Int
    package let waitedSeconds: Int64
}

extension ObservedPod {
    private static let lateUID = "(not created)"

    /// A member that its controller creates after the leader has a node.
    package init(lateMember state: PodState) {
        self.init(state: state, uid: Self.lateUID, version: 0, mechanism: .binding)
    }

    package var isLateMember: Bool { self.version == 0 && self.uid == Self.lateUID }

    /// Whether the two versions of a member differ in nothing that matters for its gang's late members.
    func takesSamePart(as other: ObservedPod) -> Bool {
        (self.uid, self.mechanism, self.pinnedNode, self.state.node, self.state.group, self.state.isTerminating)
            == (
                other.uid, other.mechanism, other.pinnedNode, other.state.node, other.state.group,
                other.state.isTerminating
            )
    }
}

extension ControlLoop {
    /// Takes the late members out of an event. Nil if nothing is left of it.
    mutating func takingLateMembers(from event: Event) -> Event? {
        switch event {
        case .observed(var cluster):
            for key in self.lateMembers.keys { self.lateMembers.replace(key, by: nil) }
            for pod in cluster.pods where pod.isLateMember { self.lateMembers.replace(pod.state.key, by: pod) }
            cluster.pods.removeAll(where: \.isLateMember)
            return .observed(cluster)
        case .podChanged(let pod):
            self.replaceLateMember(pod.state.key, by: pod.isLateMember ? pod : nil)
            return pod.isLateMember ? nil : event
        case .podRemoved(let key, _):
            self.replaceLateMember(key, by: nil)
            return event
        default: return event
        }
    }

    private mutating func replaceLateMember(_ key: PodKey, by pod: ObservedPod?) {
        guard let old = self.lateMembers.replace(key, by: pod) else { return }
        if self.forget(key, uid: old.uid) { self.outbox.requestCycle() }
    }

    /// Shows the late members of the gangs whose leader Berth places, and hides the others.
    mutating func showLateMembers(_ now: Instant) {
        let due = self.lateMembers.ends.filter { $0.value <= now }.keys
        let stale = Set(self.lateMembers.staleGroups.map(self.gangs.gang(of:))).union(due)
        for gang in stale.sorted() { self.showLateMembers(of: gang, isDue: due.contains(gang), now) }
        self.lateMembers.staleGroups = []
    }

    private mutating func showLateMembers(of gang: PodGroupKey, isDue: Bool, _ now: Instant) {
        let late = self.lateMembers.members(of: self.gangs.groups(of: gang))
        let real = late.isEmpty ? [] : self.stayingMembers(of: gang).filter { !$0.isLateMember }
        let leader = real.filter { self.place(of: $0) != nil }.min { $0.state.key < $1.state.key }
        if isDue || real.isEmpty { self.lateMembers.ends[gang] = nil }
        if leader == nil { self.lateMembers.lapsed.remove(gang) }
        if isDue, let leader {
            self.lateMembers.lapsed.insert(gang)
            self.outbox.record(
                LapsedHold(
                    leader: leader.target, gang: gang, missingCount: late.count,
                    waitedSeconds: LateMembers.patienceMillis / 1000))
        }
        let areShown =
            !real.isEmpty && !self.lateMembers.lapsed.contains(gang)
            && real.allSatisfy { $0.mechanism != .scheduler || $0.isPinnedByUs }
        for pod in late {
            if isDue || !areShown, self.forget(pod.state.key, uid: pod.uid) { self.outbox.requestCycle() }
            if areShown, self.pods[pod.state.key] == nil, self.see(pod, now) { self.outbox.requestCycle() }
        }
    }

    /// Keeps the actions on late members for `performOnLateMembers`, and returns the others.
    mutating func divertingLateMembers(_ actions: [Action]) -> [Action] {
        actions.filter { action in
            guard let pod = self.pods[action.target.key], pod.isLateMember, pod.uid == action.target.uid else {
                return true
            }
            self.lateMembers.actions.append(action)
            return false
        }
    }

    mutating func performOnLateMembers(_ now: Instant) {
        for action in exchange(&self.lateMembers.actions, with: []) {
            guard var pod = self.pods[action.target.key], let gang = self.gangs.gang(of: pod.state) else {
                self.finish(action.id, .notFound, now)
                continue
            }
            self.finish(action.id, .succeeded, now)
            switch action.kind {
            case .bind(_, let assignment), .release(_, let assignment):
                pod.state.keep(assignment, as: StandIn(for: .gang(gang), because: .leaderFirst))
                self.lateMembers.ends[gang] = self.lateMembers.ends[gang] ?? now + LateMembers.patienceMillis
                self.see(pod, now)
            case .nominate(_, let node):
                pod.state.nominatedNode = node
                self.see(pod, now)
            case .evict, .read: self.forget(pod.state.key, uid: pod.uid)
            }
            self.outbox.requestCycle()
        }
    }
}

extension PodState {
    /// Makes the pod a bound stand-in with the assignment's node and devices.
    mutating func keep(_ assignment: Assignment, as standIn: StandIn) {
        (self.schedulingPhase, self.nominatedNode) = (.bound(assignment.node), nil)
        self.holdDevices(of: assignment)
        self.knownDevices.removeAll(where: \.isAssumed)
        (self.standIn, self.refusesDisruption) = (standIn, true)
    }
}
