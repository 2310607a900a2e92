import PlacementSolver
import SchedulingModel

/// Pods that are placed together: a single pod, or all pending members of a top-level group.
///
/// It is a class because the queue is filtered and sorted many times in each cycle.
final class DemandUnit {
    enum Subject: Hashable {
        case pod(Int)
        case group(Int)
    }

    let subject: Subject
    /// Pending pods, at least one. In ring order for a group.
    let pods: [Int]
    let ticket: QueueTicket
    /// Whether the allowed nodes depend on the nodes of other pods.
    let dependsOnOthers: Bool
    /// The turn of the unit unless it gets its guarantee. See `PlanningCycle.giveTurns`.
    var turn: Turn
    var priority: Int { self.order.priority }
    /// Whether the gang runs with fewer members than its minimum.
    var isBegun: Bool { self.order.isBegun }
    /// Whether a pod has a nominated node.
    var isNominated: Bool { self.order.isNominated }
    var hasBoughtNode: Bool { self.order.hasBoughtNode }
    private let order: Order
    private let keys: WorkloadKeys
    /// Nil until `key` is first called.
    private var knownKey: WorkloadKey??

    /// The order of packing. Highest priority first. Within a priority: gangs that have partly started, the successors of lost
    /// replicas, nominated pods, then larger before smaller units (best-fit decreasing), then older ones, then by name.
    private struct Order {
        var priority = Int.min
        /// Whether the gang runs with fewer members than its minimum. Such a gang comes first, so that no other pod
        /// takes the capacity that it needs.
        var isBegun = false
        var replacesReplica = false
        var isNominated = false
        var hasBoughtNode: Bool = false
        var unitThousandths = 0
        var podThousandths = 0
        var deviceMemoryMiB: Int64 = 0
        var cpuMillis: Int64 = 0
        var memoryBytes: Int64 = 0
        /// The age of the oldest pod.
        var ageSeconds = Int64.min
        /// The position of a pod without a gang in the order in which its controller creates pods.
        var ordinal = 0
        /// The least key of its pods.
        var key: PodKey

        mutating func add(_ pod: Int, _ size: PodSize, in pods: [PodState], atSeconds now: Int64) {
            self.priority = max(self.priority, Int(pods[pod].priority))
            self.isNominated = self.isNominated || pods[pod].nominatedNode != nil
            self.hasBoughtNode = self.hasBoughtNode || pods[pod].boughtNode != nil
            self.unitThousandths += size.thousandths
            self.podThousandths = max(self.podThousandths, size.thousandths)
            self.deviceMemoryMiB = max(self.deviceMemoryMiB, size.deviceMemoryMiB)
            self.cpuMillis = max(self.cpuMillis, size.cpuMillis)
            self.memoryBytes = max(self.memoryBytes, size.memoryBytes)
            self.ageSeconds = max(self.ageSeconds, now.subtractingSaturated(pods[pod].creationSeconds))
            if pods[pod].group == nil { self.ordinal = pods[pod].rank ?? 0 }
            if pods[pod].key < self.key { self.key = pods[pod].key }
        }

        func precedes(_ other: Order) -> Bool {
            if self.priority != other.priority { return self.priority > other.priority }
            if self.isBegun != other.isBegun { return self.isBegun }
            if self.replacesReplica != other.replacesReplica { return self.replacesReplica }
            if self.isNominated != other.isNominated { return self.isNominated }
            if self.unitThousandths != other.unitThousandths { return self.unitThousandths > other.unitThousandths }
            if self.podThousandths != other.podThousandths { return self.podThousandths > other.podThousandths }
            if self.deviceMemoryMiB != other.deviceMemoryMiB { return self.deviceMemoryMiB > other.deviceMemoryMiB }
            if self.cpuMillis != other.cpuMillis { return self.cpuMillis > other.cpuMillis }
            if self.memoryBytes != other.memoryBytes { return self.memoryBytes > other.memoryBytes }
            if self.ageSeconds != other.ageSeconds { return self.ageSeconds > other.ageSeconds }
            return (self.ordinal, self.key) < (other.ordinal, other.key)
        }
    }

    /// - Parameter pods: Must not be empty.
    private init(
        subject: Subject, pods: [Int], isBegun: Bool = false, _ rules: QueueRules, _ state: inout SolverState,
        _ sizes: inout PodSizes, _ keys: WorkloadKeys
    ) {
        self.keys = keys
        self.subject = subject
        self.pods = pods
        var hasLostMembers = isBegun
        if case .group(let top) = subject, !state.groups.groups[top].isMinimumDeclared { hasLostMembers = false }
        let all = state.snapshot.pods
        self.ticket = QueueTicket(pods.lazy.map { all[$0] }, hasLostMembers: hasLostMembers, rules.policy)
        var order = Order(key: all[pods[0]].key)
        (order.isBegun, order.replacesReplica) = (isBegun, self.ticket.loss != nil)
        var dependsOnOthers = false
        for pod in pods {
            let size = sizes.size(of: pod, in: &state)
            order.add(pod, size, in: all, atSeconds: rules.now)
            dependsOnOthers = dependsOnOthers || size.dependsOnOthers
        }
        self.order = order
        self.turn = Turn(claim: .priority, priority: order.priority)
        self.dependsOnOthers = dependsOnOthers
    }

    /// One member, which keeps the turn of its gang.
    private init(_ pod: Int, of gang: DemandUnit) {
        self.subject = .pod(pod)
        self.pods = [pod]
        self.ticket = gang.ticket
        self.dependsOnOthers = gang.dependsOnOthers
        self.order = gang.order
        self.turn = gang.turn
        self.keys = gang.keys
    }

    /// Nil for a gang that is unlike any other, as it is once a member has a node.
    func key(in state: inout SolverState) -> WorkloadKey? {
        if self.singlePod == nil {
            for pod in self.pods where state.node(of: pod) != nil { return nil }
        }
        if let knownKey { return knownKey }
        let key: WorkloadKey? = self.keys.key(of: self, in: &state)
        self.knownKey = .some(key)
        return key
    }

    /// Nil for a gang.
    var singlePod: Int? { if case .pod(let pod) = self.subject { pod } else { nil } }

    func precedes(_ other: DemandUnit) -> Bool { self.order.precedes(other.order) }

    /// One unit for each pod, the highest priority first, if the pods do not need each other. Otherwise only this unit.
    func independentParts(in state: SolverState) -> [DemandUnit] {
        guard case .group(let top) = self.subject, state.groups.groups[top].hasIndependentMembers else { return [self] }
        let pods = state.snapshot.pods
        return self.pods.sorted { (pods[$1].priority, pods[$0].key) < (pods[$0].priority, pods[$1].key) }.map {
            DemandUnit($0, of: self)
        }
    }

    /// The top-level group; nil for a single pod.
    func group(in state: SolverState) -> PodGroupKey? {
        if case .group(let top) = self.subject { state.groups.groups[top].key } else { nil }
    }

    /// Whether the pod is a member of the unit's gang.
    func isOwn(_ pod: Int, in state: SolverState) -> Bool { self.subject == .group(state.groups.topGroupByPod[pod]) }

    /// The nominated stand-ins, one unit for each workload and cause. The highest priority is last.
    static func standIns(_ state: inout SolverState, _ rules: QueueRules, _ keys: WorkloadKeys) -> [DemandUnit] {
        let pods = state.snapshot.pods
        var sizes = PodSizes()
        let standIns: [Int] = state.podsWithoutNode { pods[$0].standIn != nil }
        guard !standIns.isEmpty else { return [] }
        return Dictionary(grouping: standIns) { pods[$0].standIn }
            .values.map { DemandUnit(subject: .pod($0[0]), pods: $0, rules, &state, &sizes, keys) }
            .sorted { ($0.priority, $1.order.key) < ($1.priority, $0.order.key) }
    }

    /// The units with a pending pod that has no node yet, in the order of packing.
    static func all(_ state: inout SolverState, _ rules: QueueRules, _ keys: WorkloadKeys) -> [DemandUnit] {
        var sizes = PodSizes()
        var units: [DemandUnit] = []
        for index in state.singleDemand() {
            units.append(DemandUnit(subject: .pod(index), pods: [index], rules, &state, &sizes, keys))
        }
        for top in state.gangsWithDemand() {
            var pending: [Int] = state.groups.pods(below: top)
            let memberCount: Int = pending.count
            pending.removeAll { state.snapshot.pods[$0].schedulingPhase != .pending }
            let isBegun: Bool = pending.count < memberCount && state.isBegun(top)
            units.append(DemandUnit(subject: .group(top), pods: pending, isBegun: isBegun, rules, &state, &sizes, keys))
        }
        units.sort { $0.precedes($1) }
        return units
    }
}

extension SolverState {
    /// Whether the top-level group has members with a node, and waits for others to reach its minimum.
    func isBegun(_ top: Int) -> Bool {
        let members = self.groups.pods(below: top)
        let running = members.count { self.snapshot.pods[$0].node != nil }
        return running > 0 && running < members.count && running < self.groups.podMinimum(of: top)
            && members.contains { self.snapshot.pods[$0].schedulingPhase == .pending }
    }
}

/// The parts of a pod's requests that decide the order of placement. Pods that the solver treats as interchangeable
/// (the same shape) have the same size.
private struct PodSize {
    let thousandths: Int
    var deviceMemoryMiB: Int64 = 0
    let cpuMillis: Int64
    let memoryBytes: Int64
    /// Whether the allowed nodes depend on the nodes of other pods.
    let dependsOnOthers: Bool

    init(_ pod: PodState) {
        for request in pod.deviceRequests {
            self.deviceMemoryMiB = max(self.deviceMemoryMiB, request.memoryMiBPerDevice ?? 0)
        }
        self.thousandths = pod.deviceThousandths
        self.cpuMillis = pod.requests[.cpu]
        self.memoryBytes = pod.requests[.memory]
        self.dependsOnOthers = pod.followsOtherPods
    }
}

/// Caches one `PodSize` for each set of interchangeable pods (`shapeIdentity`).
private struct PodSizes {
    private var sizes: [PodSize?] = []

    mutating func size(of pod: Int, in state: inout SolverState) -> PodSize {
        let shape = state.shapeIdentity(of: pod)
        while self.sizes.count <= shape { self.sizes.append(nil) }
        if let known = self.sizes[shape] { return known }
        let size = PodSize(state.snapshot.pods[pod])
        self.sizes[shape] = size
        return size
    }
}
