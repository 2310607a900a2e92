import SchedulingModel

/// The one owner of evictions. Methods only search, and this table decides whether and when the calls are made.
///
/// - A pod, and a gang, is in at most one `Disruption`. A more urgent cause ends that, and any other waits.
/// - One validation runs before each stage. If it fails, the disruption is called off. Only calls and notices in
///   progress, and committed gangs, outlast that.
/// - Pods of a node that the cloud takes skip all stages. A blind leader makes no call, and a paused one begins nothing else.
///
/// Only the leader has disruptions. A new one finishes the scale-down of tainted nodes without running work, and opens the others.
struct Disruptions: Sendable {
    /// By pod UID: when the hour of its last warning ends. A take-back that is called off and begins again gives no second hour.
    private(set) var warningEnds: [String: Instant] = [:]

    /// Only the first warning counts, until it has been over for an hour.
    mutating func noteWarning(of pod: ObservedPod, until end: Instant, _ now: Instant) {
        self.warningEnds = self.warningEnds.filter { now < $0.value + Disruption.warningMillis }
        self.warningEnds[pod.uid] = self.warningEnds[pod.uid] ?? end
    }

    /// What the loop does for a disruption.
    enum Step {
        case keepPlaces([Assignment])
        /// Lets plans count the pod as leaving.
        case assume(PodKey, EvictionReason)
        /// Notes that a move's nodes are closed, so that its pods begin to go.
        case start(Move)
        case notify(ObservedPod, EvictionReason, by: Instant, stopsService: Bool)
        case call(ObservedPod, EvictionReason)
        /// Notes that a move for this gang does not begin, so that the search goes on to other gangs.
        case decline(moveFor: PodGroupKey)
        /// Undoes `assume`.
        case drop(PodKey)
        /// Notes that the eviction is not tried again for a while.
        case leaveAlone(PodKey, message: String)
        /// Reports that a replica stays, because its service has not recovered.
        case reportStall(ObservedPod)
        /// Opens the nodes of a move that was called off.
        case open(Disruption)
        case delete(NodeState, NodeFate)
        case requestCycle
    }

    var entries: [Int: Disruption] = [:]
    var services: ServiceTurns = ServiceTurns()
    /// The replicas that wait for their turn. Plans count them as leaving, but they still serve.
    var waitingPods: Set<PodKey> = []
    private(set) var numberByPod: [PodKey: Int] = [:]
    private(set) var numberByNode: [NodeName: Int] = [:]
    /// The disruptions that have a `room`.
    private var roomNumbers: Set<Int> = []
    private var lastNumber: Int = 0

    var isIdle: Bool { self.entries.isEmpty && self.services.nextLook == nil }

    func deadlines(_ configuration: ControlLoopConfiguration) -> [Instant] {
        self.entries.values.flatMap { $0.deadlines(configuration) } + [self.services.nextLook].compactMap(\.self)
    }

    // MARK: What follows from the table

    /// The disruption that has closed the node.
    func freeing(_ node: NodeName) -> Disruption? { self.numberByNode[node].flatMap { self.entries[$0] } }

    /// Sorted.
    func nodes(with fate: NodeFate) -> [NodeName] {
        self.numberByNode.keys.filter { self.freeing($0)?.fateOfNodes == fate }.sorted()
    }

    /// Sorted by gang.
    var rooms: [Disruption.Room] {
        self.roomNumbers.compactMap { self.entries[$0]?.room }.sorted { $0.move.gang < $1.move.gang }
    }

    /// Whether the pod is in a disruption, and its eviction has not been requested.
    func awaitsCall(_ key: PodKey) -> Bool { self.wave(of: key)?.isCalled == false }

    /// Whether replicas of the service wait for a turn that could have come by this time.
    func hasQueue(of service: ServiceKey, by time: Instant) -> Bool {
        !self.waitingPods.isEmpty
            && self.entries.values.contains {
                $0.turns.start <= time && $0.waves.contains { $0.stage == .turn && $0.service == service }
            }
    }

    func wave(of key: PodKey) -> Disruption.Wave? {
        self.numberByPod[key].flatMap { self.entries[$0] }?.waves.first { $0.pods[key] != nil }
    }

    // MARK: The beginning

    /// - Returns: The steps, and the positions of the proposals that wait for another disruption. Their methods find them again.
    mutating func begin(
        _ proposals: [Disruption], _ holds: Holds, _ view: ClusterView
    ) -> (steps: [Step], waiting: Set<Int>) {
        lazy var ledger: EvictionLedger = view.ledger()
        var (steps, waiting): ([Step], Set<Int>) = ([], [])
        for (position, proposal) in proposals.enumerated() where !proposal.pods.isEmpty {
            let isForced: Bool = proposal.cause == .reclaimedNode
            let rivals: [Int] = self.numbers(inTheWayOf: proposal, view)
            guard rivals.isEmpty || isForced else {
                var trial: EvictionLedger = ledger
                waiting.insert(position)
                guard rivals.allSatisfy({ self.entries[$0]?.yields(to: proposal) == true }),
                    proposal.mayBegin(&trial, holds, view)
                else { continue }
                // The proposal took their pods for gone, so it is made again without them.
                steps += rivals.flatMap { self.callOff($0, atOnce: true, view) }
                continue
            }
            guard isForced ? !view.isBlind : proposal.mayBegin(&ledger, holds, view) else {
                if let gang = proposal.room?.move.gang { steps.append(.decline(moveFor: gang)) }
                continue
            }
            steps += rivals.filter { self.entries[$0]?.cause != .reclaimedNode }.flatMap {
                self.callOff($0, atOnce: true, view)
            }
            steps += self.enter(proposal, joining: rivals.first { self.entries[$0]?.isOver == false }, view)
        }
        return (steps, waiting)
    }

    /// The disruptions that have one of the proposal's pods or nodes, or a member of a gang that it would stop. Sorted.
    private func numbers(inTheWayOf proposal: Disruption, _ view: ClusterView) -> [Int] {
        guard !self.entries.isEmpty else { return [] }
        let pods: [PodState] = view.states(of: proposal.pods.keys)
        // A pod that has never had its node is no part of its gang's work.
        let members: [ObservedPod] = Set(pods.filter { $0.node != nil }.compactMap(view.gangs.gang)).flatMap(
            view.members)
        let keys: [PodKey] = pods.map(\.key) + members.filter { $0.state.node != nil }.map(\.state.key)
        return Set(keys.compactMap { self.numberByPod[$0] } + proposal.frees.keys.compactMap { self.numberByNode[$0] })
            .sorted()
    }

    /// - Parameter other: A disruption of the same gang whose calls go on.
    private mutating func enter(_ proposal: Disruption, joining other: Int? = nil, _ view: ClusterView) -> [Step] {
        if other == nil { self.lastNumber += 1 }
        let number: Int = other ?? self.lastNumber
        var new: Disruption = proposal
        var steps: [Step] =
            new.move.map { [.keepPlaces($0.places), .requestCycle] + (new.isClosing ? [] : [.start($0)]) } ?? []
        for index in new.waves.indices {
            let wave: Disruption.Wave = new.waves[index]
            for key in wave.pods.keys { self.numberByPod[key] = number }
            if let service = wave.service {
                self.waitingPods.formUnion(wave.pods.keys)
                self.services.begin(service, moving: wave.pods, view)
            } else if new.cause == .reclaimedNode {
                steps += new.waves[index].call(view)
            } else if !new.isClosing {
                steps += new.waves[index].prepare(for: new.move, view)
            }
            if !new.waves[index].isCalled { steps += wave.pods.sorted { $0.key < $1.key }.map { .assume($0, $1) } }
        }
        for node in new.frees.keys { self.numberByNode[node] = number }
        if new.room != nil { self.roomNumbers.insert(number) }
        if other == nil { self.entries[number] = new } else { self.entries[number]?.waves += new.waves }
        return steps
    }

    /// Takes over a node that has the taint of a move, which an earlier leader may have begun.
    mutating func adopt(_ node: NodeState, _ view: ClusterView) {
        let purpose: MovePurpose = node.replacementTaint == nil ? .emptying : .cheaperNodes
        var disruption: Disruption = Disruption(Move(purpose: purpose, places: [], nodes: [node.name]), view)
        disruption.isClosing = false
        _ = self.enter(disruption, view)
    }

    // MARK: Events

    /// Notes that the pod was evicted, or has ended in another way.
    ///
    /// - Parameters:
    ///   - gang: Nil if the pod has none, or has succeeded.
    ///   - mayObeyNotice: False for work without checkpoints. If it leaves during a notice, that has another cause.
    mutating func podLeft(_ key: PodKey, from gang: PodGroupKey?, mayObeyNotice: Bool = true) {
        for number in self.entries.filter({ $1.waves.contains { $0.checks[key] != nil } }).keys {
            for index in self.entries[number]?.waves.indices ?? 0..<0 {
                self.entries[number]?.waves[index].checks[key] = nil
            }
        }
        guard let number = self.numberByPod[key] else { return }
        if let gang, let wave = self.wave(of: key), wave.isCalled || wave.hasBegun && mayObeyNotice {
            self.entries[number]?.struck.insert(gang)
        }
        self.remove([key], from: number)
    }

    /// Notes where the successor of a pod from a freed node has been placed.
    mutating func noteSuccessor(from left: NodeName, on node: NodeName) {
        guard let number = self.numberByNode[left], self.entries[number]?.idleNodes.contains(node) == true else {
            return
        }
        self.entries[number]?.savesNothing = true
    }

    /// Leaves a node to others: it is gone, deleted, or taken by the cloud. The pods go on with their move.
    mutating func forget(_ node: NodeName) {
        guard let number = self.numberByNode.removeValue(forKey: node) else { return }
        self.entries[number]?.frees[node] = nil
    }

    /// Calls off the moves for gangs that have started, or that the plan does not keep their nodes for.
    mutating func review(_ plan: Plan, _ view: ClusterView) -> [Step] {
        self.roomNumbers.sorted().flatMap { number -> [Step] in
            guard let entry = self.entries[number], let room = entry.room else { return [] }
            let held: Reservation? = plan.reservations.first { $0.gangForMoves == room.move.gang && $0.standIn == nil }
            let hasStopped: Bool = entry.pods.count < entry.uids.count || entry.waves.contains(where: \.isCalled)
            return held.map { hasStopped || Set($0.nodes) == Set(room.nodes.values) } == true
                ? [] : self.callOff(number, view)
        }
    }

    // MARK: The end

    mutating func callOff(freeing node: NodeName, _ view: ClusterView) -> [Step] {
        self.numberByNode[node].map { self.callOff($0, view) } ?? []
    }

    /// Opens the disruption's nodes, and lets its pods stay. The calls in progress go on, and so do committed gangs.
    ///
    /// - Parameter atOnce: Whether a checkpoint notice ends too. Otherwise it runs out, because a job that obeys it needs its place.
    /// - Returns: No steps if nothing has changed.
    mutating func callOff(_ number: Int, atOnce: Bool = false, _ view: ClusterView) -> [Step] {
        guard let entry = self.entries[number] else { return [] }
        let committed: Set<PodKey> = entry.committed(among: entry.pods, view)
        let staying: [PodKey] = entry.waves.flatMap { wave -> [PodKey] in
            if case .notice(let end) = wave.stage, wave.hasBegun, view.now < end, !atOnce { return [] }
            return wave.isCalled ? [] : wave.pods.keys.filter { !committed.contains($0) }
        }
        guard !entry.isCalledOff else { return self.drop(staying, from: number) }
        for node in entry.frees.keys { self.forget(node) }
        self.roomNumbers.remove(number)
        self.entries[number]?.room = nil
        self.entries[number]?.isCalledOff = true
        self.entries[number]?.isClosing = false
        return (entry.frees.isEmpty ? [] : [.open(entry)]) + self.drop(staying, from: number) + [.requestCycle]
    }

    mutating func drop(_ pods: [PodKey], from number: Int) -> [Step] {
        self.remove(pods, from: number)
        return pods.sorted().map(Step.drop)
    }

    private mutating func remove(_ pods: [PodKey], from number: Int) {
        for key in pods {
            self.numberByPod[key] = nil
            self.waitingPods.remove(key)
            guard let index = self.entries[number]?.waves.firstIndex(where: { $0.pods[key] != nil }) else { continue }
            self.entries[number]?.waves[index].pods[key] = nil
            self.entries[number]?.waves[index].checks[key] = nil
        }
        self.entries[number]?.waves.removeAll(where: \.pods.isEmpty)
    }

    /// Keeps only the calls in progress. The taints stay for the next leader.
    mutating func stepDown() -> [Step] {
        for node in self.numberByNode.keys { self.forget(node) }
        (self.services, self.roomNumbers) = (ServiceTurns(), [])
        let steps: [Step] = self.entries.sorted { $0.key < $1.key }.flatMap { number, entry in
            self.entries[number]?.room = nil
            return self.drop(entry.waves.filter { !$0.isCalled }.flatMap(\.pods.keys), from: number)
        }
        self.entries = self.entries.filter { !$0.value.isOver }
        return steps
    }
}
