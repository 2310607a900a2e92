import PlacementSolver
import SchedulingModel

/// What a `Placer` knows from earlier rounds, so that a round need not look at the whole cluster.
struct QueueMemory: Sendable {
    /// Nil if the round must count them.
    var shares: OwnerShares?
    /// See `RunningFirmPods`. Nil if the round must find them.
    var firmPods: FirmPods?
    /// The number of evictable pods of each priority that has any. Nil if the round must count them.
    var evictableCounts: [Int32: Int]?
    var victimBounds = VictimBounds()
    var failedSearches: FailedSearches = FailedSearches()
    /// See `Backlog.oldestTickets`. Empty without guarantees.
    var backlog: [(priority: Int, ticket: QueueTicket)] = []
    /// Those of the backlog.
    var needs: [WaitingNeed] = []
    /// Those of the last round.
    var reservations: [Reservation] = []
    /// Nodes that may have become better for a reservation since the last round.
    var changedNodes: Set<NodeName> = []
    /// Whether nothing has happened since the last round that could let a workload with a reservation start.
    var isSettled = false
    /// Whether the reservations were isolated, and no change since the last round has an effect beyond its own node.
    var areIsolated: Bool = false
    /// Nodes that may have become worse for a reservation since the last round.
    var disturbedNodes: Set<NodeName> = []
}

/// The reservations of one cycle. `Reservations` books their pods.
struct NodeHolds {
    struct Hold {
        let unit: DemandUnit
        let cause: Reservation.Cause
        /// Nil if the pods exist.
        let standIn: StandIn?
        /// The pods that are booked, and the node of each.
        var pods: [Int]
        var nodes: [Int]
        var awaited: [Int]
        /// See `Reservation.lendsUntilSeconds`.
        let lendsUntilSeconds: Int64?
        var disruptions: [Disruption] = []
        /// The nodes that a preemptor could have used; nil for all.
        var openNodes: NodeBitset?
        var borrowers: [Int] = []
        /// Whether an earlier reservation may still move to these nodes.
        var mayBeDisplaced = false
    }

    /// In the order of the decisions.
    var all: [Hold] = []
    /// Workloads that fit nowhere even after all pods have ended that can.
    var hopeless = RefusedWorkloads()
    /// Those that do not fit on the capacity of spares either.
    var hopelessWithoutSpares = RefusedWorkloads()
    /// How many more searches may look at all nodes that suit a workload.
    var searchesLeft = 16
    /// See `RunTime.borrowedUntilSeconds`. By pod.
    var borrowedUntilSeconds: [Int: Int64] = [:]
    /// The nodes that a workload with a reservation could use.
    private var wanted: NodeBitset?
    /// Element *k* has the nodes that more than *k* such workloads could use, counting those that are expected to start
    /// soon.
    private var draining: [NodeBitset?] = Array(repeating: nil, count: NodeHolds.holderLimit)
    private var suitableByShape: [Int: NodeBitset] = [:]

    /// The most workloads that wait for the pods on one kind of nodes. With fewer the longest wait grows, and with more
    /// the mean wait does.
    static let holderLimit = 3

    /// The nodes on which no further workload may wait for pods.
    private var claimed: NodeBitset? { self.draining[Self.holderLimit - 1] }

    /// The nodes on which a pod with devices of the unit could run if they were empty.
    mutating func suitableNodes(of unit: DemandUnit, in state: inout SolverState) -> NodeBitset {
        var nodes: NodeBitset?
        var (lastShape, seen): (Int?, Set<Int>) = (nil, [])
        for pod in unit.pods {
            let shape: Int = state.shapeIdentity(of: pod)
            guard exchange(&lastShape, with: shape) != shape, nodes == nil || seen.insert(shape).inserted,
                unit.ticket.thousandths == 0 || state.snapshot.pods[pod].deviceCount > 0
            else { continue }
            if let known = self.suitableByShape[shape] {
                nodes.formUnion(known)
            } else {
                let suitable: NodeBitset = state.suitableNodes(of: pod)
                self.suitableByShape[shape] = suitable
                nodes.formUnion(suitable)
            }
        }
        return nodes ?? NodeBitset(capacity: state.nodeCount)
    }

    /// Whether earlier reservations leave no node whose pods the unit may wait for.
    mutating func areAhead(of unit: DemandUnit, in state: inout SolverState) -> Bool {
        guard let claimed else { return false }
        return self.suitableNodes(of: unit, in: &state).isSubset(of: claimed)
    }

    /// The nodes whose pods the unit may wait for.
    ///
    /// - Parameter isExempt: Whether earlier reservations keep the unit only from their own capacity.
    mutating func openNodes(for unit: DemandUnit, isExempt: Bool, in state: inout SolverState) -> [Int] {
        var nodes: [Int] = self.suitableNodes(of: unit, in: &state).members
        if !isExempt, let claimed { nodes.removeAll(where: claimed.contains) }
        return nodes
    }

    /// - Parameter startsSoon: False if the workload may wait so long that others must not queue behind it.
    mutating func add(_ hold: Hold, startsSoon: Bool, in state: inout SolverState) {
        var hold = hold
        defer { self.all.append(hold) }
        guard hold.standIn == nil else { return }
        let nodes = self.suitableNodes(of: hold.unit, in: &state)
        hold.mayBeDisplaced = self.wanted.map { hold.nodes.contains(where: $0.contains) } ?? false
        self.wanted.formUnion(nodes)
        guard startsSoon, !hold.cause.isUrgent else { return }
        for count in self.draining.indices.dropFirst().reversed() {
            guard var shared = self.draining[count - 1] else { continue }
            shared.formIntersection(nodes)
            self.draining[count].formUnion(shared)
        }
        self.draining[0].formUnion(nodes)
    }
}

extension NodeBitset? {
    fileprivate mutating func formUnion(_ other: NodeBitset) {
        if self == nil { self = other } else { self?.formUnion(other) }
    }
}
