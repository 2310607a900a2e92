import SchedulingModel

/// Finds the started gangs that broken nodes affect.
struct ImpairedGangs: Sendable {
    private struct Loss {
        var group: PodGroupKey
        var node: NodeName
        var time: Instant
    }

    /// Members that were removed from a broken node, as long as their gang may be below its minimum.
    private var losses: [PodKey: Loss] = [:]

    /// - Parameter node: The pod's node; nil if that is gone.
    mutating func podRemoved(_ pod: PodState, from node: NodeState?, _ now: Instant) {
        guard let group = pod.group, let name = pod.node, node.map(Self.isBroken) ?? true else { return }
        self.losses[pod.key] = Loss(group: group, node: name, time: now)
    }

    /// Takes over the loss that an earlier process has reported on a member. The lost pod may no longer exist.
    mutating func recallLoss(from member: ObservedPod, _ now: Instant) {
        guard let lost = member.lostMember, let group = member.state.group else { return }
        self.losses[lost.pod] = Loss(group: group, node: lost.node, time: now)
    }

    /// Forgets the losses that an analysis of the cluster at `time` no longer reports.
    mutating func keep(_ reported: [ImpairedGang], asOf time: Instant) {
        guard !self.losses.isEmpty else { return }
        let pods = Set(reported.flatMap(\.members).map(\.pod))
        self.losses = self.losses.filter { $0.value.time >= time || pods.contains($0.key) }
    }

    private static func isBroken(_ node: NodeState) -> Bool {
        node.isDown || node.healthFacts.reports.contains { $0.kind.isFailure && !$0.isDoubted }
    }

    /// The affected gangs after the plan is carried out, sorted by key.
    ///
    /// - Parameter unhealthy: The only nodes whose pods are examined.
    func find(on unhealthy: Set<NodeName>, _ plan: Plan, _ view: ClusterView) -> [ImpairedGang] {
        var affected: [(group: PodGroupKey, member: ImpairedGang.Member)] = []
        for node in unhealthy.compactMap({ view.nodes[$0] }) where Self.isBroken(node) {
            for pod in view.cluster.pods(on: node.name) where pod.state.node != nil {
                guard let group = pod.state.group, let fate = Self.fate(of: pod, on: node, view) else { continue }
                affected.append((group, .init(pod: pod.state.key, node: node.name, fate: fate)))
            }
        }
        let present = Set(affected.map(\.member.pod))
        for (pod, loss) in self.losses where !present.contains(pod) {
            affected.append((loss.group, .init(pod: pod, node: loss.node, fate: .gone)))
        }
        guard !affected.isEmpty else { return [] }
        let placed = Set(plan.assignments.map(\.pod))
        return Dictionary(grouping: affected) { view.gangs.gang(of: $0.group) }.sorted { $0.key < $1.key }
            .compactMap { Self.gang($0, view.gangs.groups(of: $0), affected: $1.map(\.member), placed: placed, view) }
    }

    private static func fate(of pod: ObservedPod, on node: NodeState, _ view: ClusterView) -> ImpairedGang.Member.Fate?
    {
        if node.isDown { return pod.state.isTerminating ? .stuckTerminating : .onDownNode }
        // A pod that came after the node had lost a device cannot hold that device.
        let isLater =
            node.closingReport == nil && node.health.sinceSeconds.map { pod.state.creationSeconds > $0 } ?? false
        // The kubelet may still refuse a pod that it has not admitted.
        let holdsDevices = pod.state.usesDevices && pod.state.stall?.cause != .notAdmitted
        return holdsDevices && !view.isLeaving(pod) && !isLater ? .onFaultyNode : nil
    }

    /// Nil if the gang has recovered from its losses.
    ///
    /// - Parameter groups: The gang's top-level group and all groups below it.
    private static func gang(
        _ key: PodGroupKey, _ groups: [PodGroup], affected: [ImpairedGang.Member], placed: Set<PodKey>,
        _ view: ClusterView
    ) -> ImpairedGang? {
        guard let top = groups.firstIndex(where: { $0.key == key }) else { return nil }
        let running = groups.flatMap { view.cluster.members(of: $0.key) }.filter { pod in
            let isUp = view.place(of: pod).flatMap { view.nodes[$0] }.map { !$0.isDown }
            return pod.standInOwner == nil && !view.isLeaving(pod) && isUp ?? placed.contains(pod.state.key)
        }.map(\.state)
        let lost: Set<PodKey> = Set(view.members(of: key).map(\.state.key)).subtracting(running.map(\.key))
        let worst = affected.map(\.fate).max() ?? .onFaultyNode
        // A gang that holds nothing and has no member left on a broken node simply waits to start again.
        let isShort =
            running.isEmpty
            ? groups[top].isMinimumDeclared && worst > .gone
            : view.state(of: key, without: lost, placing: placed) == .broken
        let isStalled = isShort && worst > .onFaultyNode
        let members = isStalled ? affected : affected.filter { $0.fate == .onFaultyNode || $0.fate == .onDownNode }
        let state: ImpairedGang.State =
            isStalled ? .stalled : members.contains { $0.fate == .onDownNode } ? .reduced : .atRisk
        return ImpairedGang(
            key, state, members: members, running: running.map(\.key),
            minPods: GroupHierarchy(groups).podMinimum(of: top),
            heldDevices: running.reduce(0) { $0 + $1.deviceCount })
    }
}
