import CapacityPlanner
import SchedulingCycle
import SchedulingModel

/// The pods for which capacity is kept although they do not exist, or cannot use it yet.
///
/// Each is a nominated pod or stand-in in the snapshot. The planner reserves their capacity, and the verifier checks
/// that. Nominations, spares and the `LaunchHolds` follow from the cluster, so a restarted process finds them again.
/// The rest is in the `HoldMemory`.
struct Holds: Sendable {
    var nominations = Nominations()
    var spares = Spares()
    private(set) var crashed = CrashedGangs()
    private var successors: [StandIn: [Successor]] = [:]
    /// The pods that have succeeded, until the next review.
    private(set) var succeeded: Set<PodKey> = []
    /// The moves that were recalled since the last review.
    private var recalled: Set<StandIn> = []
    /// The launches that wait for the pods of the nodes that they replace.
    private var replacements: Set<String> = []
    private var restarts: [PodGroupKey: HoldMemory.Restart] = [:]

    /// Kueue's longest pause before it admits a workload again, by default, and some time for the pods.
    private static let requeueMillis: Int64 = 3_900_000
    /// The most successors that are stored. They take about half of what a ConfigMap may hold.
    private static let storedLimit = 1500

    var awaitsOwners: Bool { !self.successors.isEmpty || !self.restarts.isEmpty }

    var deadlines: [Instant] {
        self.successors.values.joined().map(\.end)
    }

    // MARK: Events

    /// Keeps the capacity of a member that has gone, in case its gang is now below its minimum.
    mutating func noteLoss(of pod: ObservedPod, from gang: PodGroupKey, _ owners: Owners, _ now: Instant) {
        let standIn = StandIn(for: .gang(gang), because: .lostMember)
        guard !self.succeeded.contains(pod.state.key), let node = pod.state.node, pod.isRecreated, pod.wasPlacedByUs,
            pod.state.usesDevices, !self.crashed.isLooping(pod.state, in: gang),
            self.successors[standIn]?.contains(where: { $0.pod == pod.state }) != true
        else { return }
        self.successors[standIn, default: []].append(
            Successor(pod: pod.state, node: node, owner: owners.uid(ofOwnerOf: pod), end: now))
        self.renew(standIn, now) { _ in true }
    }

    /// Keeps the nodes, spares and age of a member's gang until it runs again, unless Berth wants the gang gone.
    ///
    /// Call it while the view still has the member.
    ///
    /// - Parameter mayBeOurs: Whether another replica of Berth may have evicted the pod.
    mutating func noteCrash(of pod: ObservedPod, mayBeOurs: Bool, _ view: ClusterView) {
        guard let gang = view.gangs.gang(of: pod.state), pod.state.node != nil, pod.wasPlacedByUs,
            pod.state.usesDevices, case let owner = view.cluster.owners.uid(ofOwnerOf: pod),
            !view.cluster.owners.hasEnded(owner)
        else { return }
        switch view.decisions.evictions[pod.state.key] {
        case nil where !mayBeOurs, .interrupted?: break
        default: return self.crashed.awaitedCounts[gang] = nil
        }
        self.crashed.countRun(of: pod.state, in: gang, owner: owner, view.wallSeconds)
        // An unknown owner may have ended, so its gang keeps places only beside members that still run.
        guard owner != nil, self.crashed.awaitRestart(of: gang, view) else { return }
        self.noteLoss(of: pod, from: gang, view.cluster.owners, view.now)
        self.noteRestart(of: gang, evicting: pod.state, view.configuration.wallTime(at: view.now))
        self.restarts[gang]?.owner = owner
    }

    /// A pod that has succeeded gets no successor, and its gang needs one member less.
    mutating func noteSuccess(of pod: ObservedPod, in gang: PodGroupKey?) {
        self.cancelMove(of: pod.state, in: gang)
        self.succeeded.insert(pod.state.key)
        guard let gang else { return }
        if let count = self.crashed.awaitedCounts[gang] { self.crashed.awaitedCounts[gang] = max(1, count - 1) }
    }

    /// Call it when a pod with a node begins to terminate, or is gone.
    mutating func noteStop(of pod: PodState, in gang: PodGroupKey?, _ now: Instant) {
        guard !self.successors.isEmpty else { return }
        self.renew(Self.moved(pod, gang), now) { gang != nil || $0.pod.key == pod.key }
    }

    private mutating func renew(_ standIn: StandIn, _ now: Instant, where matches: (Successor) -> Bool) {
        for (index, successor) in self.successors[standIn, default: []].enumerated() where matches(successor) {
            self.successors[standIn]?[index].end = now + Owners.patienceMillis
        }
    }

    /// Keeps the reservation of a waiting pod that Kueue deletes, and those of the other members of its gang.
    ///
    /// - Parameter members: The gang's pods, or the pod alone.
    mutating func noteRequeue(of members: [PodState], in gang: PodGroupKey?, _ now: Instant) {
        guard let standIn = members.first.map({ StandIn(for: $0, in: gang, because: .requeued) }),
            gang == nil || self.successors[standIn] == nil
        else { return }
        self.successors[standIn, default: []] += members.sorted { $0.key < $1.key }.compactMap { pod in
            self.nominations[pod.key].map { Successor(pod: pod, node: $0, owner: nil, end: now + Self.requeueMillis) }
        }
    }

    /// Ends the hold for a single pod that Kueue has admitted again. It has its job's age, and reserves for itself.
    mutating func noteReturn(of pod: PodState) {
        _ = self.successors[StandIn(for: pod, in: nil, because: .requeued)]?.popLast()
    }

    /// Keeps these places for the successors of pods that are about to be evicted. The hold for a pod that stays after all ends by itself.
    mutating func keep(_ places: [Assignment], _ view: ClusterView) {
        let moved = view.stayingPods(places.map(\.pod))
        let keys = Set(moved.map(\.key))
        // An earlier move of these pods may have failed.
        for standIn in Set(moved.map { Self.moved($0, view.gangs.gang(of: $0)) }) {
            self.successors[standIn]?.removeAll { keys.contains($0.pod.key) }
        }
        for place in places {
            guard let pod = view.pods[place.pod] else { continue }
            let (owner, end) = (view.cluster.owners.uid(ofOwnerOf: pod), view.now + Owners.patienceMillis)
            self.successors[Self.moved(pod.state, view.gangs.gang(of: pod.state)), default: []].append(
                Successor(pod: pod.state, node: place.node, owner: owner, end: end))
        }
    }

    private mutating func cancelMove(of pod: PodState, in gang: PodGroupKey?) {
        let standIn = Self.moved(pod, gang)
        let left = self.successors[standIn, default: []].filter { $0.pod.key != pod.key }
        self.successors[standIn] = left.isEmpty ? nil : left
    }

    /// The node that is kept for the successor of a pod that is being moved.
    func destination(of pod: PodState, in gang: PodGroupKey?) -> NodeName? {
        self.successors[Self.moved(pod, gang)]?.last { $0.pod.key == pod.key }?.node
    }

    /// The nodes to which pods are being moved.
    var destinations: [NodeName] { self.successors.flatMap { $0.cause == .moved ? $1.map(\.node) : [] } }

    /// The successors of the pods that are moved off the node.
    func successors(from node: NodeName) -> [Successor] {
        self.successors.flatMap { $0.cause == .moved ? $1.filter { $0.pod.node == node } : [] }
    }

    /// Ends the wait for one moved pod of the same workload, if possible the one that was expected on this node.
    ///
    /// - Returns: The node which that pod has left; nil if the placed pod is no successor.
    mutating func notePlacement(
        of pod: PodState, in gang: PodGroupKey?, on node: NodeName, _ pods: PodTable
    ) -> NodeName? {
        guard !self.successors.isEmpty, case let standIn = Self.moved(pod, gang), var moved = self.successors[standIn]
        else { return nil }
        // A further pod is no successor. If it fills the destination, the move is cancelled.
        guard let stopped = moved.firstIndex(where: { $0.runningPod(pods) == nil }) else { return nil }
        var index: Int = moved.firstIndex { $0.node == node } ?? stopped
        // A replica that has yet to move gets the place that this pod has left unused.
        if moved[index].runningPod(pods) != nil {
            (moved[index].node, index) = (moved[stopped].node, stopped)
        }
        let taken: Successor = moved.remove(at: index)
        self.successors[standIn] = moved.isEmpty ? nil : moved
        return taken.pod.node
    }

    static func moved(_ pod: PodState, _ gang: PodGroupKey?) -> StandIn {
        StandIn(for: pod, in: gang, because: .moved)
    }

    /// Call it for each member that Berth evicts in order to start the gang again.
    mutating func noteRestart(of gang: PodGroupKey, evicting member: PodState, _ now: WallTime) {
        let since = min(member.creationSeconds, self.restarts[gang]?.waitingSinceSeconds ?? .max)
        self.restarts[gang] = HoldMemory.Restart(
            waitingSinceSeconds: since, endSeconds: now.seconds + Owners.patienceMillis / 1000)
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
                stored.take(successor, configuration.planner.queue)
                if standIn.cause == .lostMember {
                    stored.awaitedCount = standIn.workload.gang.flatMap { self.crashed.awaitedCounts[$0] }
                }
                memory.successors.append(stored)
            }
        }
        return memory
    }

    mutating func forgetMoves() { self.successors = self.successors.filter { $0.key.cause != .moved } }

    /// Adds the stored holds of the workloads for which this process has none.
    mutating func recall(_ memory: HoldMemory, _ configuration: ControlLoopConfiguration, _ now: Instant) {
        self.restarts.merge(memory.restarts) { own, _ in own }
        for (standIn, stored) in Dictionary(grouping: memory.successors, by: \.standIn) {
            let crashOwner: String? = standIn.workload.gang.flatMap { memory.restarts[$0]?.owner }
            if standIn.cause == .lostMember, let gang = standIn.workload.gang, self.crashed.awaitedCounts[gang] == nil {
                self.crashed.awaitedCounts[gang] = stored[0].awaitedCount ?? crashOwner.map { _ in 1 }
            }
            guard self.successors[standIn] == nil else { continue }
            if standIn.cause == .moved { self.recalled.insert(standIn) }
            self.successors[standIn] = stored.map {
                // Another process may have written it with a clock that is ahead.
                Successor(
                    pod: $0.pod(configuration.planner.queue), node: $0.node,
                    owner: $0.ownerUID ?? (standIn.cause == .lostMember ? crashOwner : nil),
                    end: min(now + Self.requeueMillis, configuration.instant(at: WallTime(seconds: $0.endSeconds))))
            }
        }
    }

    /// Ends the recalled holds whose successors took their places after the memory was written.
    private mutating func dropArrived(_ view: ClusterView) {
        for standIn in exchange(&self.recalled, with: []) {
            var arrived: Set<PodKey> = []
            self.successors[standIn]?.removeAll { successor in
                let earliest = view.configuration.wallTime(at: successor.end - Owners.patienceMillis).seconds
                guard successor.runningPod(view.pods) == nil else { return false }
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
    mutating func review(_ view: ClusterView, isLeader: Bool) {
        self.dropArrived(view)
        self.succeeded = []
        for (standIn, successors) in self.successors {
            let isNeeded: Bool = self.isNeeded(standIn, for: successors, view)
            // A gang that has been placed may yet fail to start. Its places are remembered until its members are bound.
            let isStarting: Bool =
                !isNeeded && standIn.cause == .lostMember
                && standIn.workload.gang.map(view.stayingMembers)?.contains {
                    $0.state.node == nil && view.place(of: $0) != nil
                } == true
            var left: [Successor] = isNeeded || isStarting ? successors : []
            left =
                standIn.cause == .requeued || isStarting
                ? left.filter { $0.end > view.now } : view.due(left, of: standIn, isLeader: isLeader)
            if left.isEmpty, standIn.cause == .lostMember, let gang = standIn.workload.gang {
                self.crashed.awaitedCounts[gang] = nil
            }
            self.successors[standIn] = left.isEmpty ? nil : left
        }
        let patience: Int64 = Owners.patienceMillis / 1000
        for (gang, restart) in self.restarts {
            let members = view.stayingMembers(of: gang)
            let created = members.map(\.state.creationSeconds).min() ?? view.wallSeconds
            if members.contains(where: { view.place(of: $0) != nil }) || restart.endSeconds <= created
                || view.cluster.owners.hasEnded(restart.owner)
            {
                self.restarts[gang] = nil
            } else if let last = view.members(of: gang).compactMap(view.graceEnd).max()
                ?? (members.isEmpty ? nil : view.now),
                case let seconds = view.configuration.wallTime(at: last).seconds,
                restart.endSeconds < seconds + patience
            {
                // Renewed in large steps, because each change is stored.
                self.restarts[gang]?.endSeconds = seconds + patience + patience / 3
            }
        }
        self.replacements.formUnion(view.launches.busy.filter { $0.claim.replaces != nil }.map(\.claim.token))
        for token in self.replacements where view.launches[token].map(view.awaitsMove) != true {
            self.replacements.remove(token)
        }
    }

    private func isNeeded(_ standIn: StandIn, for successors: [Successor], _ view: ClusterView) -> Bool {
        guard let gang = standIn.workload.gang else { return standIn.cause != .lostMember }
        if standIn.cause == .requeued { return view.stayingMembers(of: gang).count < successors.count }
        if standIn.cause == .moved || view.state(of: gang) == .broken { return true }
        return view.stayingMembers(of: gang).count { view.place(of: $0) != nil } < self.crashed.awaitedCounts[gang] ?? 0
    }

    /// Call it after `review`.
    func standIns(_ view: ClusterView) -> [PodKey: PodState] {
        let policy = view.configuration.planner.queue
        var pods = self.spares.standIns
        for (standIn, successors) in self.successors where self.isNeeded(standIn, for: successors, view) {
            // A recalled stand-in tolerates every taint, and must not keep a node that is being drained.
            pods += successors.enumerated().filter { view.nodes[$1.node]?.isClosed != true }.map {
                $1.pod.standingIn(standIn, number: $0, on: $1.node, policy)
            }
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
