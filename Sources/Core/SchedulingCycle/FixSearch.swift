import PlacementSolver
import SchedulingModel

/// Searches for the smallest change that lets pending pods fit, by trying small changes first.
///
/// It has its own copy of the state and rolls back every change. It tries only a limited number of nodes and victims,
/// so it can miss a fix that exists.
struct FixSearch {
    var state: SolverState
    let rules: QueueRules
    lazy var ledger = EvictionLedger(
        budgets: self.snapshot.budgets, minRunSeconds: self.rules.policy.minRunSeconds, atSeconds: self.rules.now)
    /// What is left of `PlannerConfiguration.fixStepLimit`. The search only counts; its caller decides when to stop.
    var stepsLeft = 0
    /// Why the most recently examined pod may not run on each node, in the state before any trial.
    private var judged: (pod: Int, rejections: NodeRejections)?
    /// For each fix that was found, the nodes that it makes usable, ascending.
    private var openedNodes: [Fix: [Int]] = [:]

    /// The maximum number of nodes examined for moving or evicting pods.
    static let nodeLimit = 32
    /// The maximum number of pods to move.
    static let moveLimit = 3
    /// The maximum number of node types that are tried for a pod whose constraints depend on other pods. Each trial
    /// reads the whole cluster.
    private static let newNodeTrials = 2
    /// The step limit of the exhaustive search each time a gang is tried on a changed state.
    static let gangStepLimit = 2_000
    /// The steps for removing the pods of one node in a trial.
    private static let emptyingSteps = 32

    init(state: SolverState, rules: QueueRules) {
        self.state = state
        self.rules = rules
    }

    var snapshot: ClusterSnapshot { self.state.snapshot }

    /// Why each node rejects the pod. The result is cached, so call this only when all trial changes have been rolled
    /// back.
    mutating func rejections(_ pod: Int) -> NodeRejections {
        if let judged, judged.pod == pod { return judged.rejections }
        let rejections = self.state.rejectionsByNode(pod)
        self.judged = (pod, rejections)
        return rejections
    }

    /// The names of the nodes that a fix makes usable by relaxing a constraint. Empty for other kinds of fixes.
    func nodes(openedBy fix: Fix) -> [NodeName] {
        (self.openedNodes[fix] ?? []).prefix(Plan.listedNodeLimit).map { self.snapshot.nodes[$0].name }
    }

    /// Records the nodes that the fix makes usable, and returns the fix.
    ///
    /// - Parameter nodes: Node indexes, ascending.
    mutating func opening(_ nodes: [Int], by fix: Fix) -> Fix {
        self.openedNodes[fix] = nodes
        return fix
    }

    // MARK: One pod

    mutating func fix(for pod: Int, _ explanation: Diagnosis.Explanation) -> Fix? {
        self.stepsLeft -= self.state.nodeCount
        switch explanation.reason {
        case .insufficientGPUMemory where explanation.evidence.awaitsStarts: return nil
        case .untoleratedTaint:
            return self.toleration(pod) ?? self.relaxed(pod, .nodeUnschedulable) ?? self.relaxed(pod, .nodeNotReady)
        case .topologySpreadViolated where explanation.evidence.unreachableDomain != nil:
            return self.honoringTaints(pod) ?? self.relaxed(pod, explanation.reason)
        case .podAffinityUnsatisfied, .podAntiAffinityViolated:
            return self.relaxed(pod, explanation.reason).flatMap { _ in self.withoutAffinity(pod, explanation.reason) }
        case .nodeAffinityMismatch, .hostPortConflict, .volumeNodeAffinityMismatch, .topologySpreadViolated,
            .nodeUnschedulable, .nodeNotReady, .nodeUnhealthy, .kubeletRefused, .missingNodeFeature:
            return self.relaxed(pod, explanation.reason)
        case .insufficientGPUs, .insufficientCPU, .insufficientMemory, .insufficientResource, .insufficientGPUMemory,
            .tooManyPods, .unsuitableGPUs, .tooManyVolumes, .volumeInUse, .insufficientDevices,
            .insufficientDeviceCounters, .insufficientDeviceCapacity, .numaMisaligned:
            return self.moreCapacity(pod) ?? self.lowerDemand(pod, explanation)
        case .noMatchingDevices: return self.fewerDevices(pod)
        case .volumeUnavailable, .invalidRequest, .groupInvalid, .claimMissing, .deviceClassMissing,
            .deviceSelectorFailed:
            return .correctObject
        case .nodesReserved, .aboveGuarantee: return nil
        case .tooManyDevices: return self.fewerDevices(pod) ?? .correctObject
        case .pinnedNodeUnavailable, .noNodes, .searchLimitReached, .topologyDomainTooSmall, .domainOccupied,
            .tooFewMembers, .siblingsUnplaced, .deviceConstraintUnsatisfied,
            .untoleratedDeviceTaint, .incompleteDevicePool, .claimBeingDeleted, .claimAllocatedElsewhere,
            .deviceSelectorUndecided, .placementRefused, .startTimedOut:
            return nil
        }
    }

    /// Idle devices in the cluster come before a new node. For a pod without devices they come after it: the nodes that
    /// it does not tolerate are mostly those with GPUs, or the control plane.
    private mutating func moreCapacity(_ pod: Int) -> Fix? {
        let nodes = self.nodesShortOfRoom(pod)
        if let fix = self.termination(pod, nodes) ?? self.move(pod, nodes) ?? self.preemption(pod, nodes) { return fix }
        return self.deviceCount(pod) > 0
            ? self.moreUsableNodes(pod) ?? self.newNodes(pod)
            : self.relaxed(pod, .nodeUnschedulable) ?? self.newNodes(pod) ?? self.moreUsableNodes(pod)
    }

    /// A fix that lets the pod use more nodes: sharing devices, a toleration, or making cordoned or not-ready nodes
    /// available.
    private mutating func moreUsableNodes(_ pod: Int) -> Fix? {
        self.sharing(pod) ?? self.toleration(pod) ?? self.relaxed(pod, .nodeUnschedulable)
            ?? self.relaxed(pod, .nodeNotReady) ?? self.relaxed(pod, .nodeUnhealthy)
            ?? self.relaxed(pod, .kubeletRefused)
    }

    private mutating func lowerDemand(_ pod: Int, _ explanation: Diagnosis.Explanation) -> Fix? {
        self.smallerRequest(pod, explanation) ?? self.lessMemory(pod) ?? self.fewerDevices(pod)
            ?? self.alignedRequest(pod)
    }

    /// Toleration fixes that are sufficient alone: fewest taints first, then the fixes that make the most nodes usable.
    mutating func tolerations(_ pod: Int) -> [Fix] {
        let rejections = self.rejections(pod)
        let tainted = rejections.nodes { reasons in
            if reasons.count == 1, case .untoleratedTaint = reasons[0] { true } else { false }
        }
        let constraints = self.snapshot.pods[pod].constraints
        var nodesByTaints: [Set<Taint>: [Int]] = [:]
        for node in tainted {
            let taints = self.snapshot.nodes[node].taints.filter(constraints.refuses)
            if !taints.contains(where: \.isCondition) { nodesByTaints[Set(taints), default: []].append(node) }
        }
        let choices = nodesByTaints.keys.map { taints in
            let opened = nodesByTaints.filter { $0.key.isSubset(of: taints) }.values.joined().sorted()
            return (taints: taints.sorted { Self.order($0) < Self.order($1) }, nodes: opened)
        }
        return choices.sorted { lhs, rhs in
            if lhs.taints.count != rhs.taints.count { return lhs.taints.count < rhs.taints.count }
            if lhs.nodes.count != rhs.nodes.count { return lhs.nodes.count > rhs.nodes.count }
            return lhs.taints.lexicographicallyPrecedes(rhs.taints) { Self.order($0) < Self.order($1) }
        }.map { self.opening($0.nodes, by: .addTolerations($0.taints, nodeCount: $0.nodes.count)) }
    }

    private static func order(_ taint: Taint) -> (String, String, String) {
        (taint.key, taint.value, taint.effect.rawValue)
    }

    /// A fix that drops the one constraint that `code` names. Nil if the pod would still fit on no node.
    mutating func relaxed(_ pod: Int, _ code: ReasonCode) -> Fix? {
        let constraints = self.snapshot.pods[pod].constraints
        let nodes = self.rejections(pod).nodes { !$0.isEmpty && $0.allSatisfy { $0.code == code && $0.isUpToThePod } }
            .filter { node in
                // The rejection reason names only the first of several taints.
                self.snapshot.nodes[node].taints.allSatisfy { taint in
                    !constraints.refuses(taint) || RejectionReason.untoleratedTaint(taint).code == code
                }
            }
        return nodes.isEmpty ? nil : self.opening(nodes, by: .relaxConstraint(code, nodeCount: nodes.count))
    }

    // MARK: Capacity freed by other pods

    /// Nodes that only lack amounts or devices that evictions could free, smallest shortage first.
    private mutating func nodesShortOfRoom(_ pod: Int) -> [Int] {
        let rejections = self.rejections(pod)
        let shortages = rejections.answers.map(Self.shortage)
        let found = rejections.nodes { reasons in
            !reasons.isEmpty
                && reasons.allSatisfy { reason in
                    switch reason {
                    case .insufficient, .insufficientDeviceMemory, .hostPortConflict, .tooManyVolumes, .volumeInUse,
                        .devicesUnavailable, .numaMisaligned:
                        reason.isResolvableByPreemption
                    default: false
                    }
                }
        }.map { (node: $0, shortage: shortages[Int(rejections.answerByNode[$0])]) }
        return found.sorted { ($0.shortage, $0.node) < ($1.shortage, $1.node) }.prefix(Self.nodeLimit).map(\.node)
    }

    private static func shortage(_ reasons: [RejectionReason]) -> Int64 {
        reasons.reduce(0) { sum, reason in
            guard case .insufficient(let resource, let requested, let free, _) = reason else { return sum }
            return sum.addingSaturated(
                resource.isAccelerator ? (requested - free).multipliedReportingOverflow(by: 1000).partialValue : 1)
        }
    }

    private mutating func termination(_ pod: Int, _ nodes: [Int]) -> Fix? {
        for node in nodes {
            let leaving = self.state.pods(on: node).filter { self.snapshot.pods[$0].isTerminating }
            if let needed = self.smallestRelease(leaving, lettingIn: pod, on: node) {
                return .waitForTermination(pods: self.keys(needed), nodes: [self.snapshot.nodes[node].name])
            }
        }
        return nil
    }

    private mutating func preemption(_ pod: Int, _ candidates: [Int]) -> Fix? {
        EvictionRule(for: self.snapshot.pods[pod], self.rules).cheapestFix(in: self.snapshot) {
            self.preemption(pod, candidates, under: $0)
        }
    }

    private mutating func preemption(_ pod: Int, _ candidates: [Int], under rule: EvictionRule) -> Fix? {
        var best: (victims: [Int], node: Int, cost: (Int64, Int))?
        for node in candidates {
            let lower = self.victims(on: node) { rule.mayEvict(self.snapshot.pods[$0]) }
            guard let needed = self.smallestRelease(lower, lettingIn: pod, on: node) else { continue }
            let cost = (self.price(of: needed), needed.count)
            if best.map({ cost < $0.cost }) ?? true { best = (needed, node, cost) }
        }
        guard let best else { return nil }
        return rule.fix(evicting: self.keys(best.victims), from: [self.snapshot.nodes[best.node].name])
    }

    /// Bound pods that may be evicted, least valuable first: by priority, then fewest devices, then youngest.
    func victims(on node: Int, where isEligible: (Int) -> Bool) -> [Int] {
        let pods = self.snapshot.pods
        let eligible = self.state.pods(on: node).filter { pod in
            pods[pod].node != nil && !pods[pod].isDaemonOrStaticPod && self.goesAlone(pod) && isEligible(pod)
        }
        return eligible.map {
            (pods[$0].priority, pods[$0].deviceCount, -pods[$0].creationSeconds, pods[$0].key, pod: $0)
        }
        .sorted(by: <).map(\.pod)
    }

    /// Whether the pod can be evicted without affecting a gang: it has no gang, or it is the only member of a gang
    /// without a required or exclusive topology.
    private func goesAlone(_ pod: Int) -> Bool {
        guard self.snapshot.pods[pod].group != nil else { return true }
        let groups = self.state.groups
        let leaf = groups.leafByPod[pod]
        guard leaf >= 0, groups.parentByGroup[leaf] < 0, groups.membersByGroup[leaf].count == 1 else { return false }
        return groups.groups[leaf].exclusiveAxis == nil && !groups.groups[leaf].topology.contains(where: \.isRequired)
    }

    func deviceCount(_ pod: Int) -> Int {
        self.snapshot.pods[pod].deviceCount
    }

    /// Finds the candidates that must leave for the pod to fit on the node. Removes all of them, then restores each
    /// candidate that can stay, most valuable first. Nil if removing all is not enough, or if none has to leave.
    private mutating func smallestRelease(_ candidates: [Int], lettingIn pod: Int, on node: Int) -> [Int]? {
        guard !candidates.isEmpty else { return nil }
        self.stepsLeft -= Self.emptyingSteps
        let start = self.state.checkpoint
        defer { self.state.rollback(to: start) }
        let places = candidates.map { self.state.candidate(of: $0) }
        for candidate in candidates { self.state.release(candidate) }
        guard self.state.fit(pod, on: node) != nil else { return nil }
        var needed: [Int] = []
        for (candidate, place) in zip(candidates, places).reversed() {
            guard let place else { continue }
            let before = self.state.checkpoint
            self.state.assume(candidate, place)
            if self.state.fit(pod, on: node) != nil { continue }
            self.state.rollback(to: before)
            needed.append(candidate)
        }
        return needed.isEmpty ? nil : needed
    }

    /// The price of stopping these pods by hand. The loss of local data counts as more than any.
    private func price(of pods: [Int]) -> Int64 {
        pods.map { self.snapshot.pods[$0] }.reduce(0) { sum, pod in
            pod.stopCost.hasLocalData
                ? .max
                : sum.addingSaturated(
                    self.rules.stopPrices.price(of: [pod], withNotice: false, atSeconds: self.rules.now))
        }
    }

    /// Moves up to `moveLimit` pods off one node to others where they fit.
    private mutating func move(_ pod: Int, _ nodes: [Int]) -> Fix? {
        EvictionRule(for: self.snapshot.pods[pod], self.rules).cheapestFix(in: self.snapshot) {
            self.move(pod, nodes, under: $0)
        }
    }

    private mutating func move(_ pod: Int, _ nodes: [Int], under rule: EvictionRule) -> Fix? {
        var moves: [(pods: [Int], node: Int)] = []
        let ledger = self.ledger
        for node in nodes {
            let movable = self.victims(on: node) { rule.mayMove(self.snapshot.pods[$0], ledger) }
            guard let needed = self.smallestRelease(movable, lettingIn: pod, on: node) else { continue }
            if needed.count <= Self.moveLimit { moves.append((needed, node)) }
        }
        let costs = moves.indices.map { (self.price(of: moves[$0].pods), moves[$0].pods.count, $0) }
        for (_, _, move) in costs.sorted(by: <) {
            let node = moves[move].node
            guard let fix = self.move(pod, to: node, moves[move].pods),
                self.holdsAfterMoving(fix, { $0.state.fit(pod, on: node) != nil })
            else { continue }
            return fix
        }
        return nil
    }

    private mutating func move(_ pod: Int, to node: Int, _ needed: [Int]) -> Fix? {
        let start = self.state.checkpoint
        defer { self.state.rollback(to: start) }
        for moved in needed { self.state.release(moved) }
        guard let candidate = self.state.fit(pod, on: node) else { return nil }
        self.state.assume(pod, candidate)
        return self.moves(needed) { $0 != node }
    }

    /// Finds another node for each pod that the search has removed from its node, largest pod first. Nil if one of
    /// these pods fits nowhere.
    ///
    /// - Parameter isAllowed: Whether pods may move to a node. A pod never moves to its original node.
    mutating func moves(_ released: [Int], where isAllowed: (Int) -> Bool = { _ in true }) -> Fix? {
        let pods = released.map { self.snapshot.pods[$0] }
        guard self.ledger.obstacle(to: pods, for: .advice) == nil else { return nil }
        var targets: [PodKey: NodeName] = [:]
        let sizes = zip(released, pods).map { (devices: $1.deviceCount, cpu: $1.requests[.cpu], key: $1.key, pod: $0) }
        for moved in sizes.sorted(by: { ($1.devices, $1.cpu, $0.key) < ($0.devices, $0.cpu, $1.key) }).map(\.pod) {
            let own = self.snapshot.pods[moved].node.flatMap(self.snapshot.nodeIndex)
            let elsewhere = NodeBitset(capacity: self.state.nodeCount) { isAllowed($0) && $0 != own }
            guard let target = self.state.bestNode(for: moved, in: elsewhere) else { return nil }
            self.state.assume(moved, target)
            targets[self.snapshot.pods[moved].key] = self.snapshot.nodes[target.node].name
        }
        let keys = self.keys(released)
        return .movePods(pods: keys, to: keys.compactMap { targets[$0] })
    }

    // MARK: New nodes and smaller requests

    /// A fix that adds one node. The new node is a copy of the first existing node that would fit the pod if that node
    /// were empty.
    private mutating func newNodes(_ pod: Int) -> Fix? {
        let constraints = self.snapshot.pods[pod].constraints
        let top = self.state.groups.topGroupByPod[pod]
        // A new node may have to join the domain of members that already run.
        let siblings = top < 0 ? [] : self.state.groups.pods(below: top).compactMap { self.state.node(of: $0) }
        var trials = 0
        for node in siblings + self.snapshot.nodes.indices
        where self.fitsEmpty([pod], on: node) == 1 {
            let new = self.newNode(number: 1, like: node)
            guard constraints.selects(new), constraints.volumes.allow(new) else { continue }
            let isFreeOfOthers =
                top < 0 && !self.snapshot.pods[pod].looksAtOtherPods
                && !constraints.volumeUses.contains(where: \.isDecidedClusterWide)
                && (constraints.deviceClaims.isEmpty || !new.reachesSharedDevices)
                && !self.state.pods(on: node).contains { self.snapshot.pods[$0].keepsOthersAway }
            if isFreeOfOthers { return .addNodes(count: 1, like: self.snapshot.nodes[node].name) }
            if let fix = self.tryNewNodes(1, like: node, for: pod) { return fix }
            trials += 1
            if trials == Self.newNodeTrials { return nil }
        }
        return nil
    }

    /// How many of the pods fit on a node like this one if only its DaemonSet and static pods run there.
    mutating func fitsEmpty(_ pods: some Collection<Int>, on node: Int) -> Int {
        guard let first = pods.first, self.state.suits(first, node: node) else { return 0 }
        self.stepsLeft -= Self.emptyingSteps
        let start = self.state.checkpoint
        defer { self.state.rollback(to: start) }
        for other in self.state.pods(on: node) where !self.snapshot.pods[other].isDaemonOrStaticPod {
            self.state.release(other)
        }
        var count = 0
        for pod in pods {
            guard let candidate = self.state.fit(pod, on: node) else { break }
            self.state.assume(pod, candidate)
            count += 1
        }
        return count
    }

    /// The largest amount of the scarce resource that a node has free for this pod, among nodes with no other obstacle.
    private mutating func smallerRequest(_ pod: Int, _ explanation: Diagnosis.Explanation) -> Fix? {
        guard let resource = Self.shortResource(explanation) else { return nil }
        return self.smallerAmounts(of: resource, for: pod).first.map { .lowerRequest(resource: resource, to: $0) }
    }

    static func shortResource(_ explanation: Diagnosis.Explanation) -> ResourceName? {
        explanation.evidence.shortfalls.first { shortfall in
            RejectionReason.insufficient(resource: shortfall.resource, requested: 1, free: 0, allocatable: 0).code
                == explanation.reason
        }?.resource
    }

    /// The amounts of the resource that nodes have free for this pod, largest first, among nodes with no other
    /// obstacle.
    mutating func smallerAmounts(of resource: ResourceName, for pod: Int) -> [Int64] {
        let nodes = self.rejections(pod).nodes { reasons in
            reasons.allSatisfy { reason in
                switch reason {
                case .insufficient(resource, _, _, _), .unsuitableDevices(resource, _, _): true
                default: false
                }
            }
        }
        // The overhead is added to the containers' requests, so the pod's request cannot be smaller than the overhead.
        let least = self.snapshot.pods[pod].origins.overhead[resource]
        return Set(nodes.map { self.largestRequest(of: resource, by: pod, on: $0) }).filter { $0 > least }.sorted(by: >)
    }

    private func largestRequest(of resource: ResourceName, by pod: Int, on node: Int) -> Int64 {
        let free = self.state.freeAmount(of: resource, on: node)
        guard var request = self.snapshot.pods[pod].deviceRequests.first(where: { $0.resource == resource }) else {
            return free
        }
        guard let ledger = self.state.deviceLedgers(on: node).first(where: { $0.pool.resource == resource }) else {
            return 0
        }
        let largest = Int(clamping: min(free, Int64(request.count) - 1))
        for count in stride(from: largest, to: 0, by: -1) {
            request.count = count
            if ledger.choose(request) != nil { return Int64(count) }
        }
        return 0
    }

    func keys(_ pods: [Int]) -> [PodKey] { pods.map { self.snapshot.pods[$0].key }.sorted() }
}

extension Evidence {
    /// Whether the best node has enough GPU memory once its larger pods have started. That needs no fix.
    fileprivate var awaitsStarts: Bool {
        guard self.bestNodeReasons.count == 1,
            case .insufficientDeviceMemory(_, let requested, let free?, _) = self.bestNodeReasons[0]
        else { return false }
        return free >= requested
    }
}
