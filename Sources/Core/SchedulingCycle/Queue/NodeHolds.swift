import PlacementSolver
import SchedulingModel

/// What a `Placer` knows from earlier rounds, so that a round need not look at the whole cluster.
struct QueueMemory: Sendable {
    /// Nil if the round must count them.
    var shares: OwnerShares?
    /// Those of the last round.
    var reservations: [Reservation] = []
    /// Nodes that may have become better for a reservation since the last round.
    var changedNodes: Set<NodeName> = []
    /// Whether nothing has happened since the last round that could let a workload with a reservation start.
    var isSettled = false
}

/// The reservations of one cycle that wait for running pods to end. `Reservations` books their pods.
struct NodeHolds {
    struct Hold {
        let unit: DemandUnit
        let cause: Reservation.Cause
        /// The pods that are booked.
        let pods: [Int]
        let awaited: [Int]
        /// See `Reservation.lendsUntilSeconds`.
        let lendsUntilSeconds: Int64?
        var borrowers: [Int] = []
    }

    /// In the order of the decisions.
    var all: [Hold] = []
    /// Workloads that fit nowhere even after all pods have ended that can.
    var hopeless = RefusedWorkloads()
    /// How many more searches may look at all nodes that suit a workload.
    var searchesLeft = 16
    /// The nodes that the workloads with a reservation could use. No other workload waits for the pods there, so that
    /// reservations do not idle the whole cluster.
    private var claimed: NodeBitset?
    private var suitableByShape: [Int: NodeBitset] = [:]

    /// The nodes on which a pod with devices of the unit could run if they were empty.
    mutating func suitableNodes(of unit: DemandUnit, in state: inout SolverState) -> NodeBitset {
        var nodes = NodeBitset(capacity: state.nodeCount)
        var seen: Set<Int> = []
        for pod in unit.pods where unit.ticket.thousandths == 0 || state.snapshot.pods[pod].deviceCount > 0 {
            let shape = state.shapeIdentity(of: pod)
            guard seen.insert(shape).inserted else { continue }
            let suitable = self.suitableByShape[shape] ?? state.suitableNodes(of: pod)
            self.suitableByShape[shape] = suitable
            nodes.formUnion(suitable)
        }
        return nodes
    }

    /// Whether workloads with a reservation can use all nodes that the unit can.
    mutating func areAhead(of unit: DemandUnit, in state: inout SolverState) -> Bool {
        self.claimed.map(self.suitableNodes(of: unit, in: &state).isSubset(of:)) ?? false
    }

    /// The nodes whose pods the unit may wait for.
    mutating func openNodes(for unit: DemandUnit, in state: inout SolverState) -> [Int] {
        var nodes: [Int] = []
        self.suitableNodes(of: unit, in: &state).forEach { if self.claimed?.contains($0) != true { nodes.append($0) } }
        return nodes
    }

    mutating func add(_ hold: Hold, in state: inout SolverState) {
        var nodes = self.suitableNodes(of: hold.unit, in: &state)
        if let claimed { nodes.formUnion(claimed) }
        self.claimed = nodes
        self.all.append(hold)
    }
}
