import ControlLoop
import SchedulingModel

/// A ResourceQuota for the whole GPUs of the workloads' namespace. Pending and terminating pods count too.
struct SimulatedQuota {
    /// Nil if there is no quota.
    var limit: Int64?
    /// What the quota's status shows as left.
    var room: Int64?
    /// The workloads whose pods were refused. They try again once there is more room.
    var refused: Set<Int> = []
}

extension ChaosWorld {
    private var quotaRoom: Int64? {
        self.quota.limit.map { limit in self.store.pods.values.reduce(limit) { $0 - $1.state.requests[.nvidiaGPU] } }
    }

    mutating func setQuota() { self.quota.limit = 8 * Int64(self.random(in: 1...5, for: .quota)) }

    mutating func endQuota() { self.quota.limit = nil }

    /// Whether the API server lets the workload create this pod.
    mutating func quotaAdmits(_ pod: PodState, of workload: Int) -> Bool {
        guard let room = self.quotaRoom, pod.requests[.nvidiaGPU] > room else { return true }
        if self.quota.refused.insert(workload).inserted { self.count("pod that a quota refuses") }
        return false
    }

    /// Updates the quota's status, and passes it to the watches.
    mutating func spreadQuota() {
        guard case let room = self.quotaRoom, room != self.quota.room else { return }
        let hasGrown: Bool = room ?? .max > self.quota.room ?? .max
        self.quota.room = room
        for index in self.replicas.indices { self.after(1...300, .showQuota(index), for: .quota) }
        guard hasGrown else { return }
        for workload in exchange(&self.quota.refused, with: []).sorted() {
            self.after(100...10_000, .reconcile(workload), for: .quota)
        }
    }

    /// The next step of the loop uses the quota.
    mutating func showQuota(to index: Int) {
        self.replicas[index].quotaRoom = self.quota.room
        self.replicas[index].loop.use(quotaRoom: self.quota.room.map { ["ml": [.nvidiaGPU: $0]] } ?? [:])
    }
}

extension Auditor {
    /// Finds the move of a single job whose successor has no room in the quota. Another pod could take what it frees.
    static func quotaFault(ofEvicting pod: PodState, _ reason: EvictionReason, by replica: SimulatedReplica) -> String?
    {
        guard let room = replica.quotaRoom, pod.replica == nil, pod.group == nil, pod.requests[.nvidiaGPU] > room
        else { return nil }
        switch reason {
        case .consolidated, .replaced, .moved:
            return "\(pod.key) is evicted as \(reason), although its quota has \(room) GPUs left"
        case .pinnedToLostNode, .pinnedWithoutRoom, .gangIncomplete, .gangBroken, .preempted, .interrupted, .gangMoves,
            .notStarted, .overran, .leavesSpot, .aboveGuarantee:
            return nil
        }
    }
}
