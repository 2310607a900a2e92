import CapacityPlanner
import SchedulingCycle
package import SchedulingModel

/// Gangs that lose members to an interruption: they shrink, get replacements, or move as a whole.
extension ControlLoop {
    /// Decides for each gang with members on an interrupted node whether it shrinks, gets replacements or moves as a
    /// whole. A decision to move is final.
    mutating func answerInterruptions(_ snapshot: ClusterSnapshot) {
        let taken = Set(self.interruptions.notices.keys)
        let gangs =
            taken.isEmpty ? nil : InterruptedGangs(snapshot, taken: taken, restartsWithGang: self.restartsWithGang)
        self.issue(.answer(gangs?.answers ?? [:]))
    }

    /// Whether the pod's gang must restart as a whole when it loses a member: the pod declares that, or runs on a TPU
    /// slice.
    private func restartsWithGang(_ key: PodKey) -> Bool {
        guard let pod = self.pods[key] else { return false }
        return pod.restartsWithGang || self.place(of: pod).flatMap { self.nodes[$0]?.slice } != nil
    }

    mutating func record(_ answer: InterruptionAnswer, of gang: PodGroupKey, _ now: Instant) {
        let nodes = self.holders(of: gang).compactMap(\.state.node).filter { self.interruptions.notices[$0] != nil }
        guard let node = nodes.min() else { return }
        self.outbox.record(
            NoticeRecord(
                atMillis: self.configuration.wallTime(at: now).millis, node: node, source: "berth", gangs: [gang],
                kind: .answered(answer)))
    }

    /// The existing nodes that pods will move to when the cloud reclaims their own node.
    ///
    /// - Parameter ahead: The plan for the cluster without the interrupted nodes.
    func nodesForInterruptedPods(_ ahead: Plan) -> Set<NodeName> {
        guard !self.interruptions.notices.isEmpty else { return [] }
        let moving = ahead.assignments.filter { self.pods[$0.pod].flatMap(self.place) != nil }
        return Set(moving.map(\.node))
    }

    /// The gang's members that are bound to a node, and are neither terminating nor being evicted.
    func holders(of gang: PodGroupKey) -> [ObservedPod] {
        let hierarchy = GroupHierarchy(self.groups.values)
        let groups = Set(self.groups.keys.filter { hierarchy.gang(of: $0) == gang } + [gang])
        return groups.flatMap(self.cluster.members).filter { pod in
            pod.state.node != nil && !pod.state.isDaemonOrStaticPod && !self.isLeaving(pod)
        }
        .sorted { $0.state.key < $1.state.key }
    }

    /// Evicts each gang that moves as a whole and has a member on this node. The gang's members on other nodes are
    /// evicted, too.
    mutating func evictMovingGangs(from name: NodeName) {
        for gang in self.interruptions.answers.keys.sorted() where self.interruptions.answers[gang] == .move {
            let members = self.holders(of: gang)
            guard members.contains(where: { $0.state.node == name }) else { continue }
            self.interruptions.moved(gang)
            for pod in members {
                let isThere = pod.state.node == name
                self.evict(pod, because: isThere ? .interrupted(name) : .gangMoves(gang, from: name))
            }
        }
    }

    /// If the members that a gang loses cannot be replaced, plans purchases for moving the whole gang instead.
    /// Replacement is impossible if the gang's topology domain has no capacity and no launch is sure to be in that
    /// domain. The result is used only if the whole gang gets nodes and fewer pods are left without a node.
    ///
    /// - Throws: `RefusedPlan` if the verifier rejects a trial, which is a bug in Berth.
    mutating func moveInstead(
        of purchases: PurchasePlan, _ plan: Plan, _ snapshot: ClusterSnapshot, _ planner: CapacityPlanner,
        _ now: Instant
    ) throws(RefusedPlan) -> PurchasePlan? {
        let unserved = Set(purchases.unserved.map(\.pod))
        for gang in self.interruptions.answers.keys.sorted() where self.interruptions.answers[gang] == .replace {
            let members = self.holders(of: gang)
            let keys = Set(members.map(\.state.key))
            guard !keys.isDisjoint(with: unserved), !self.areReplaced(members.map(\.state.key)).contains(false) else {
                continue
            }
            self.interruptions.decide(.move, for: gang)
            let future = FutureCluster(self, plan, snapshot)
            self.interruptions.decide(.replace, for: gang)
            let ahead = try Planner(configuration: planner.configuration).plan(future.snapshot)
            let moved = try planner.plan(
                future.snapshot, leaving: ahead,
                pools: self.countedPools.blocking(self.launches.backoff.blocked(atSeconds: now.seconds)),
                atSeconds: self.wallSeconds)
            if moved.unserved.count < purchases.unserved.count, keys.isDisjoint(with: moved.unserved.map(\.pod)) {
                self.issue(.moveGang(gang))
                return moved
            }
        }
        return nil
    }

    /// Gangs that leave all of their nodes because the cloud reclaims one of those nodes.
    package var movingGangs: Set<PodGroupKey> { Set(self.interruptions.answers.filter { $0.value == .move }.keys) }

    /// Notes which gangs below their minimum will be complete once the bought nodes have joined and terminating pods
    /// are gone.
    mutating func noteGangsOnTheirWay(_ future: ClusterSnapshot, _ ahead: Plan) {
        guard !self.partialGangs.isEmpty else { return self.partialGangs.noteNoneOnTheirWay() }
        self.partialGangs.noteOnTheirWay(besides: Set(GangStatus(future, ahead).incompleteTopGroups))
    }
}
