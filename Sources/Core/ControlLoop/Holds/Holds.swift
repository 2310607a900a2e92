import CapacityPlanner
import SchedulingCycle
import SchedulingModel

/// The pods for which capacity is kept although they do not exist, or cannot use it yet.
///
/// Each is a nominated pod or stand-in in the snapshot. The planner reserves their capacity, and the verifier checks
/// that. Nominations, spares and the `LaunchHolds` follow from the cluster, so a restarted process finds them again.
/// The rest is in the `HoldMemory`.
struct Holds: Sendable {
    /// A pod that has gone or is being moved, and the node on which its successor is expected.
    private struct Successor {
        let pod: PodState
        let node: NodeName
        var end: Instant
        /// Whether the pod has stopped before its eviction, so that there may be no successor.
        var isInDoubt: Bool = false
        /// Known only for replicas.
        var hasStopped: Bool = false

        /// A StatefulSet creates a successor only when the pod is gone.
        func comesSoonOrNever(_ view: ClusterView) -> Bool { self.isInDoubt && view.pods[self.pod.key] == nil }
    }

    /// How far the move of a gang is.
    private enum MoveStage: Equatable {
        case runs
        /// Members have gone before their eviction. Their job may have ended or been deleted.
        case exits
        /// - Parameter owner: The UID of the owner that will replace the members, once that is known.
        case stops(owner: String?)
    }

    var nominations = Nominations()
    var spares = Spares()
    private(set) var crashed = CrashedGangs()
    private var successors: [StandIn: [Successor]] = [:]
    private var moveStages: [PodGroupKey: MoveStage] = [:]
    /// The moves that were recalled since the last review.
    private var recalled: Set<StandIn> = []
    /// The launches that wait for the pods of the nodes that they replace.
    private var replacements: Set<String> = []
    private var restarts: [PodGroupKey: HoldMemory.Restart] = [:]

    /// How long a controller may take to replace a pod, after a Job's back-off.
    private static let successorMillis: Int64 = 120_000
    /// How long moved work that has gone by itself may take to return, if no owner is known to replace it.
    private static let returnMillis: Int64 = 30_000
    /// Kueue's longest pause before it admits a workload again, by default, and some time for the pods.
    private static let requeueMillis: Int64 = 3_900_000
    /// How long a restarted gang may have no pods, at least.
    private static let restartSeconds: Int64 = 600
    /// The most successors that are stored. They take about half of what a ConfigMap may hold.
    private static let storedLimit = 1500

    var deadlines: [Instant] {
        self.successors.values.joined().map(\.end)
    }

    // MARK: Events

    /// Keeps the capacity of a member that has gone, in case its gang is now below its minimum.
    ///
    /// - Parameter created: When the successor can first be created.
    mutating func noteLoss(of pod: ObservedPod, from gang: PodGroupKey, _ created: Instant) {
        let standIn = StandIn(for: .gang(gang), because: .lostMember)
        guard let node = pod.state.node, pod.isRecreated, pod.wasPlacedByUs, pod.state.usesDevices,
            self.successors[standIn]?.contains(where: { $0.pod == pod.state }) != true
        else { return }
        self.successors[standIn, default: []].append(
            Successor(pod: pod.state, node: node, end: created + Self.successorMillis))
    }

    /// Keeps the nodes, spares and age of a member's gang through its owner's back-off, unless Berth wants the gang gone.
    ///
    /// Call it while the view still has the member.
    mutating func noteCrash(of pod: ObservedPod, owner: String, _ view: ClusterView) {
        guard let gang = view.gangs.gang(of: pod.state), pod.state.node != nil, pod.wasPlacedByUs, pod.state.usesDevices
        else { return }
        self.moveStages[gang]? = .stops(owner: owner)
        let now = view.configuration.wallTime(at: view.now)
        switch view.decisions.evictions[pod.state.key] {
        case nil, .interrupted?: break
        default: return self.crashed.endRestart(of: gang)
        }
        guard self.crashed.noteLoss(of: pod.state, from: gang, owner: owner, now) else { return }
        if view.groups[gang]?.hasSeparateJobs == true {
            self.crashed.expect(view.gangs.groups(of: gang).count, in: gang)
        }
        let memberCount = view.gangs.groups(of: gang).reduce(1) { max($0, $1.minMember) }
        let backOff = pod.state.jobRetries.map { $0.waitSeconds(afterLosing: $0.index == nil ? memberCount : 1) } ?? 0
        self.noteLoss(of: pod, from: gang, view.now + Int64(backOff) * 1000)
        self.noteRestart(of: gang, evicting: pod.state, now)
        self.restarts[gang]?.owner = owner
    }

    mutating func noteEviction(from gang: PodGroupKey) {
        if [.runs, .exits].contains(self.moveStages[gang]) { self.moveStages[gang] = .stops(owner: nil) }
    }

    mutating func noteStop(in gang: PodGroupKey) { if self.awaitsMove(of: gang) { self.moveStages[gang] = .exits } }

    mutating func noteStop(ofReplica pod: PodState, mayBeScaledIn: Bool) {
        let standIn: StandIn = Self.moved(pod, nil)
        guard let index = self.successors[standIn]?.firstIndex(where: { $0.pod.key == pod.key }) else { return }
        self.successors[standIn]?[index].hasStopped = true
        self.successors[standIn]?[index].isInDoubt = mayBeScaledIn
    }

    /// Whether places are kept for the gang, and none of its members has stopped since.
    func awaitsMove(of gang: PodGroupKey) -> Bool { self.moveStages[gang] == .runs }

    /// Ends what is kept after a crash or for a move of the gangs of these owners.
    ///
    /// - Returns: Whether there was such a gang.
    mutating func noteEnd(ofOwners owners: Set<String>) -> Bool {
        var gangs = self.crashed.forget(owners: owners)
        for case (let gang, .stops(let owner?)) in self.moveStages where owners.contains(owner) {
            self.successors[StandIn(for: .gang(gang), because: .moved)] = nil
            gangs.append(gang)
        }
        for gang in gangs { self.restarts[gang] = nil }
        return !gangs.isEmpty
    }

    /// Keeps the reservation of a waiting pod that Kueue deletes, and those of the other members of its gang.
    ///
    /// - Parameter members: The gang's pods, or the pod alone.
    mutating func noteRequeue(of members: [PodState], in gang: PodGroupKey?, _ now: Instant) {
        guard let standIn = members.first.map({ StandIn(for: $0, in: gang, because: .requeued) }),
            gang == nil || self.successors[standIn] == nil
        else { return }
        self.successors[standIn, default: []] += members.sorted { $0.key < $1.key }.compactMap { pod in
            self.nominations[pod.key].map { Successor(pod: pod, node: $0, end: now + Self.requeueMillis) }
        }
    }

    /// Ends the hold for a single pod that Kueue has admitted again. It has its job's age, and reserves for itself.
    mutating func noteReturn(of pod: PodState) {
        _ = self.successors[StandIn(for: pod, in: nil, because: .requeued)]?.popLast()
    }

    /// - Parameter created: When the successor can first be created.
    mutating func noteMove(of pod: PodState, in gang: PodGroupKey?, to node: NodeName, _ created: Instant) {
        self.successors[Self.moved(pod, gang), default: []].append(
            Successor(pod: pod, node: node, end: created + Self.successorMillis))
    }

    /// Keeps these places for the successors of pods that are evicted at `time`.
    mutating func keep(_ places: [Assignment], forPodsEvictedAt time: Instant, _ view: ClusterView) {
        let created = view.successorTime(of: places.compactMap { view.pods[$0.pod]?.state }, evictedAt: time)
        let moved = view.stayingPods(places.map(\.pod))
        let keys = Set(moved.map(\.key))
        // An earlier move of these pods may have failed.
        for standIn in Set(moved.map { Self.moved($0, view.gangs.gang(of: $0)) }) {
            self.successors[standIn]?.removeAll { keys.contains($0.pod.key) }
            if let gang = standIn.workload.gang { self.moveStages[gang] = .runs }
        }
        for place in places {
            guard let pod = view.pods[place.pod]?.state else { continue }
            self.noteMove(of: pod, in: view.gangs.gang(of: pod), to: place.node, created)
        }
    }

    /// Ends the hold for the successor of a pod that stays after all.
    mutating func cancelMove(of pod: PodState, in gang: PodGroupKey?) {
        let standIn = Self.moved(pod, gang)
        let left = self.successors[standIn, default: []].filter { $0.pod.key != pod.key }
        self.successors[standIn] = left.isEmpty ? nil : left
    }

    /// The node that is kept for the successor of a pod that is being moved.
    func destination(of pod: PodState, in gang: PodGroupKey?) -> NodeName? {
        self.successors[Self.moved(pod, gang)]?.last { $0.pod.key == pod.key }?.node
    }

    /// Ends the wait for one moved pod of the same workload, if possible the one that was expected on this node.
    mutating func notePlacement(of pod: PodState, in gang: PodGroupKey?, on node: NodeName) {
        guard !self.successors.isEmpty, case let standIn = Self.moved(pod, gang), var moved = self.successors[standIn]
        else { return }
        let taken: Successor = moved.remove(at: moved.firstIndex { $0.node == node } ?? 0)
        // A deleted replica's successor may have taken the place of one that has yet to move.
        if !taken.hasStopped, let index = moved.firstIndex(where: \.isInDoubt) {
            (moved[index].isInDoubt, moved[index].end) = (false, taken.end)
        }
        self.successors[standIn] = moved.isEmpty ? nil : moved
    }

    static func moved(_ pod: PodState, _ gang: PodGroupKey?) -> StandIn {
        StandIn(for: pod, in: gang, because: .moved)
    }

    /// Call it for each member that Berth evicts in order to start the gang again.
    mutating func noteRestart(of gang: PodGroupKey, evicting member: PodState, _ now: WallTime) {
        let since = min(member.creationSeconds, self.restarts[gang]?.waitingSinceSeconds ?? .max)
        let backOff = member.jobRetries == nil ? 0 : Int64(JobRetries.longestWaitSeconds)
        self.restarts[gang] = HoldMemory.Restart(
            waitingSinceSeconds: since, endSeconds: now.seconds + backOff + Self.restartSeconds)
    }

    // MARK: A change of the leader

    func memory(_ configuration: ControlLoopConfiguration) -> HoldMemory {
        var memory = HoldMemory()
        memory.restarts = self.restarts
        func rank(_ key: StandIn) -> (String, String, Int) {
            (key.workload.description, key.cause.rawValue, key.workload.gang == nil ? 0 : 1)
        }
        for (standIn, successors) in self.successors.sorted(by: { rank($0.key) < rank($1.key) }) {
            for successor in successors.prefix(Self.storedLimit - memory.successors.count) {
                var stored = HoldMemory.Successor(
                    standIn, on: successor.node, endSeconds: configuration.wallTime(at: successor.end).seconds)
                stored.takeDemand(of: successor.pod, configuration.planner.queue)
                memory.successors.append(stored)
            }
        }
        return memory
    }

    mutating func forgetMoves() { self.successors = self.successors.filter { $0.key.cause != .moved } }

    /// Adds the stored holds of the workloads for which this process has none.
    mutating func recall(_ memory: HoldMemory, _ configuration: ControlLoopConfiguration, _ now: Instant) {
        self.restarts.merge(memory.restarts) { own, _ in own }
        // Another process may have written it with a clock that is ahead.
        let backOffMillis = Int64(JobRetries.longestWaitSeconds) * 1000
        let latest = now + Replacement.millis + Self.successorMillis + backOffMillis
        for (standIn, stored) in Dictionary(grouping: memory.successors, by: \.standIn)
        where self.successors[standIn] == nil {
            if standIn.cause == .moved { self.recalled.insert(standIn) }
            if standIn.cause == .lostMember, let gang = standIn.workload.gang, let owner = memory.restarts[gang]?.owner
            {
                self.crashed.recall(gang, owner: owner, configuration.wallTime(at: now))
            }
            self.successors[standIn] = stored.map {
                Successor(
                    pod: $0.pod(configuration.planner.queue), node: $0.node,
                    end: min(
                        standIn.cause == .requeued ? now + Self.requeueMillis : latest,
                        configuration.instant(at: WallTime(seconds: $0.endSeconds))))
            }
        }
    }

    /// Ends the recalled holds whose successors took their places after the memory was written.
    private mutating func dropArrived(_ view: ClusterView) {
        for standIn in exchange(&self.recalled, with: []) {
            var arrived: Set<PodKey> = []
            self.successors[standIn]?.removeAll { successor in
                let earliest = view.configuration.wallTime(at: successor.end - Self.successorMillis).seconds
                return view.cluster.pods(on: successor.node).map(\.state).sorted { $0.key < $1.key }.contains {
                    $0.creationSeconds >= earliest && Self.moved($0, view.gangs.gang(of: $0)) == standIn
                        && arrived.insert($0.key).inserted
                }
            }
        }
    }

    // MARK: The result

    /// The restarted gangs that wait, and since when each has waited, in seconds since 1970.
    var restartedGangs: [PodGroupKey: Int64] { self.restarts.mapValues(\.waitingSinceSeconds) }

    /// Ends the holds that are over or no longer needed.
    ///
    /// - Complexity: Linear in the busy launches, and in the members of the gangs with a hold.
    mutating func review(_ view: ClusterView) {
        self.dropArrived(view)
        // A replica may wait for its turn, and that of a StatefulSet gets its successor only when it is gone.
        // A new leader gives the notice of a replacement again.
        let mayBeLate = view.turns.nextLook != nil || !view.scaleDowns.steps.isEmpty
        let leaving = mayBeLate ? view.decisions.evictions.keys.compactMap { view.pods[$0]?.state } : []
        let late = leaving.filter {
            $0.replica != nil && view.turns.nextLook != nil || $0.node.map(view.scaleDowns.isReplaced) == true
        }
        for standIn in Set(late.map { Self.moved($0, view.gangs.gang(of: $0)) }) {
            // Renewed in large steps, because each change is stored.
            for (index, successor) in self.successors[standIn, default: []].enumerated()
            where successor.end <= view.now + Self.successorMillis && !successor.comesSoonOrNever(view) {
                self.successors[standIn]?[index].end = view.now + 2 * Self.successorMillis
            }
        }
        self.shortenDoubtfulHolds(view)
        for (standIn, successors) in self.successors {
            let gang = standIn.workload.gang
            let left = self.isNeeded(standIn, for: successors, view) ? successors.filter { $0.end > view.now } : []
            if left.isEmpty, standIn.cause == .lostMember, let gang { self.crashed.endRestart(of: gang) }
            self.successors[standIn] = left.isEmpty ? nil : left
        }
        for gang in self.moveStages.keys where self.successors[StandIn(for: .gang(gang), because: .moved)] == nil {
            // Other members may have taken the places during the notice.
            if view.boundMembers(of: gang).contains(where: { view.decisions.evictions[$0.key] != nil }) { continue }
            self.moveStages[gang] = nil
        }
        for (gang, restart) in self.restarts {
            let members = view.stayingMembers(of: gang)
            let created = members.map(\.state.creationSeconds).min() ?? view.wallSeconds
            if members.contains(where: { view.place(of: $0) != nil }) || restart.endSeconds <= created {
                self.restarts[gang] = nil
            } else if !members.isEmpty, restart.endSeconds < view.wallSeconds + Self.restartSeconds {
                // Renewed in large steps, because each change is stored.
                self.restarts[gang]?.endSeconds = view.wallSeconds + 2 * Self.restartSeconds
            }
        }
        self.replacements.formUnion(view.launches.busy.filter { $0.claim.replaces != nil }.map(\.claim.token))
        for token in self.replacements where view.launches[token].map(view.awaitsMove) != true {
            self.replacements.remove(token)
        }
    }

    /// Work that has gone before its eviction returns soon or never.
    private mutating func shortenDoubtfulHolds(_ view: ClusterView) {
        for (standIn, successors) in self.successors where standIn.cause == .moved {
            let hasExited: Bool =
                standIn.workload.gang.map { self.moveStages[$0] == .exits && view.groups[$0] == nil } ?? false
            for (index, successor) in successors.enumerated()
            where hasExited || successor.comesSoonOrNever(view) {
                self.successors[standIn]?[index].end = min(successor.end, view.now + Self.returnMillis)
            }
        }
    }

    private func isNeeded(_ standIn: StandIn, for successors: [Successor], _ view: ClusterView) -> Bool {
        guard let gang = standIn.workload.gang else { return standIn.cause != .lostMember }
        if standIn.cause == .requeued { return view.stayingMembers(of: gang).count < successors.count }
        if standIn.cause == .moved || view.isBelowMinimum(gang) { return true }
        guard self.crashed.restarting.contains(gang) else { return false }
        return self.crashed.lacksJob(gang, groupCount: view.gangs.groups(of: gang).count)
            || view.stayingMembers(of: gang).allSatisfy { view.place(of: $0) == nil }
    }

    /// Call it after `review`.
    func standIns(_ view: ClusterView) -> [PodKey: PodState] {
        let policy = view.configuration.planner.queue
        var pods = self.spares.standIns
        for (standIn, successors) in self.successors {
            pods += successors.enumerated().map { $1.pod.standingIn(standIn, number: $0, on: $1.node, policy) }
        }
        for claim in self.replacements.sorted().compactMap({ view.launches[$0]?.claim }) {
            pods += Self.standIns(onNodesOf: claim, from: pods.count, view)
        }
        return Dictionary(pods.map { ($0.key, $0) }) { first, _ in first }
    }

    /// Spreads the pods of the replaced nodes evenly over the machines of a replacement, as far as those have nodes.
    ///
    /// - Parameter first: The number of the first stand-in.
    private static func standIns(onNodesOf claim: LaunchClaim, from first: Int, _ view: ClusterView) -> [PodState] {
        let nodes = claim.machines.filter { $0.phase != .leaving }.compactMap { view.cluster.nodeByMachine[$0.id] }
        guard !nodes.isEmpty, let workload = view.workload(replacedBy: claim) else { return [] }
        let pods = workload.pods.filter { $0.usesDevices && $0.node.map { workload.staying[$0] == nil } ?? false }
        return pods.enumerated().compactMap { number, pod in
            let standIn = Self.moved(pod, view.gangs.gang(of: pod))
            return nodes.dropFirst(number % claim.machines.count).first.map {
                pod.standingIn(standIn, number: first + number, on: $0, view.configuration.planner.queue)
            }
        }
    }

}

extension PodLocations {
    /// The members of a top-level group that are neither terminating nor being evicted, in no particular order.
    func stayingMembers(of gang: PodGroupKey) -> [ObservedPod] {
        self.gangs.groups(of: gang).flatMap { self.cluster.members(of: $0.key) }.filter { !self.isLeaving($0) }
    }
}

extension ClusterView {
    /// Whether members of the gang have nodes, but fewer than its minimum.
    func isBelowMinimum(_ gang: PodGroupKey) -> Bool {
        let placed = self.stayingMembers(of: gang).filter { self.place(of: $0) != nil }.map(\.state)
        return !GangStatus(self.gangs.groups(of: gang), members: placed).incompleteTopGroups.isEmpty
    }
}
