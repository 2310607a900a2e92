import ControlLoop
import SchedulingModel

/// Adds up the waste of one run from the true state of the world. It knows no causes, and so no excuses.
struct WasteMeter {
    /// An eviction that has not helped yet.
    private struct Stop {
        let victim: PodState
        let reason: EvictionReason
        /// The workload for which the victim goes; nil if it should start again itself.
        let claimant: String?
        let atMillis: Int64

        /// Whether the start of this pod is what the eviction was for.
        func isHelped(by pod: PodState) -> Bool {
            if let claimant { return pod.workloadName == claimant }
            let isSuccessor: Bool = pod.workloadName == self.victim.workloadName
            return self.reason.leftNode.map { isSuccessor && pod.node != $0 }
                ?? (isSuccessor || pod.node == self.victim.node)
        }
    }

    /// Machines and waits count for this long from the start. Otherwise a few long runs would decide the sums.
    static let windowMillis: Int64 = 600_000
    private static let sampleSeconds: Int64 = 2
    /// A wait is overdue after this time.
    private static let patienceMillis: Int64 = 15_000
    /// How soon an eviction must help: longer than a grace period and a Job's first back-offs.
    private static let helpMillis: Int64 = 300_000

    private var sums: Waste = Waste()
    private var sampledMillis: Int64 = 0
    private var stops: [Stop] = []
    /// When each pod got its node, by UID. The successors of work that runs for good keep the time of its first pod.
    private var startMillis: [String: Int64] = [:]
    private var firstStartMillis: [String: Int64] = [:]
    /// When each workload last lost a pod or began to wait, if none of its pods has started since.
    private var waitingSinceMillis: [String: Int64] = [:]
    private(set) var usedNodes: Set<NodeName> = []

    var waste: Waste {
        var waste: Waste = self.sums
        waste.vainEvictionCount = Int64(self.stops.count)
        return waste
    }

    mutating func note(_ change: SimulatedStore.Change, atMillis now: Int64) {
        if case .podGone(let key, _) = change, case let name = Self.workloadName(of: key.name) {
            self.waitingSinceMillis[name] = self.waitingSinceMillis[name] ?? now
        }
        guard case .pod(let observed) = change, case let pod = observed.state, !pod.isDaemonOrStaticPod else { return }
        guard let node = pod.node, self.startMillis[observed.uid] == nil else { return }
        let first: Int64 = self.firstStartMillis[pod.workloadName] ?? now
        self.firstStartMillis[pod.workloadName] = first
        self.startMillis[observed.uid] = pod.runTime.isService ? first : now
        self.usedNodes.insert(node)
        self.waitingSinceMillis[pod.workloadName] = nil
        self.stops.removeAll { now - $0.atMillis <= Self.helpMillis && $0.isHelped(by: pod) }
    }

    /// The pods of a machine that the cloud reclaims would stop anyway.
    mutating func noteEviction(of victim: PodState, _ reason: EvictionReason, _ world: ChaosWorld) {
        if victim.node.map(world.isReclaimed) == true { return }
        var claimant: String?
        switch reason {
        case .preempted(let key), .aboveGuarantee(let key), .overran(let key):
            claimant = Self.workloadName(of: key.name)
        case .moved(let gang): claimant = Self.workloadName(of: gang.name)
        case .pinnedToLostNode, .pinnedWithoutRoom, .gangIncomplete, .gangBroken, .notStarted, .interrupted,
            .consolidated, .gangMoves, .replaced, .leavesSpot:
            break
        }
        self.stops.append(Stop(victim: victim, reason: reason, claimant: claimant, atMillis: world.now))
    }

    /// The names of a workload's gang, its pods and Kueue's requests for it all begin with its own.
    private static func workloadName(of object: String) -> String { String(object.prefix { $0 != "-" && $0 != "." }) }

    func needsSample(untilMillis end: Int64) -> Bool {
        min(end, Self.windowMillis) >= self.sampledMillis + 1000 * Self.sampleSeconds
    }

    /// Call it before the world changes at `end`.
    mutating func sample(_ world: ChaosWorld, untilMillis end: Int64) {
        let unusedCount: Int64 = Int64(Self.unusedCount(in: world))
        let served: [Int64] = self.beginningsOfNeedlessWaits(in: world)
        while self.needsSample(untilMillis: end) {
            self.sampledMillis += 1000 * Self.sampleSeconds
            let overdueCount: Int = served.count { self.sampledMillis - $0 > Self.patienceMillis }
            self.sums.unusedMachineSeconds += unusedCount * Self.sampleSeconds
            self.sums.overdueSeconds += Int64(overdueCount) * Self.sampleSeconds
        }
    }

    /// Leaves out the empty machines that the pools are told to keep.
    private static func unusedCount(in world: ChaosWorld) -> Int {
        let broken: Set<PodGroupKey?> = Set(world.store.brokenGangs.map(\.key))
        let pods: [PodState] = world.store.pods.values.map(\.state).filter { !$0.isDaemonOrStaticPod }
        let working: Set<NodeName> = Set(pods.filter { !broken.contains($0.group) }.compactMap(\.node))
        let held: Set<NodeName> = Set(pods.compactMap(\.node)).subtracting(working)
        return world.cloud.pools.reduce(held.count) { count, pool in
            let names: [NodeName] = world.cloud.living.filter { $0.pool == pool.name }.map { NodeName($0.id.rawValue) }
            let emptyCount: Int = names.count { !working.contains($0) && !held.contains($0) }
            return count + max(0, emptyCount - max(pool.warmNodes, pool.minNodes - (names.count - emptyCount)))
        }
    }

    /// Since when each workload waits that could be bought for, or would fit if no work had overtaken it.
    private mutating func beginningsOfNeedlessWaits(in world: ChaosWorld) -> [Int64] {
        let lacking: [String] = world.workloads.filter { workload in
            !workload.isDeleted
                && (0..<workload.podCount).contains { world.store.pods[workload.podKey($0)]?.state.node == nil }
        }.map(\.name)
        self.waitingSinceMillis = Dictionary(lacking.map { ($0, self.waitingSinceMillis[$0] ?? world.now) }) { $1 }
        return WaitingWork.all(in: world.store).compactMap { work in
            guard let since = self.waitingSinceMillis[work.pod.workloadName] else { return nil }
            let isOwed: (NodeName?) -> Bool = world.nodesOwed(to: work.pod)
            let fits: Bool = work.fits(in: world.store, on: isOwed) { other in
                other.state.priority > work.pod.priority || self.startMillis[other.observed.uid] ?? 0 <= since
            }
            return fits || isOwed(nil) && work.offering(in: world) != nil ? since : nil
        }
    }
}

extension EvictionReason {
    /// The node that the pod or its gang should leave.
    fileprivate var leftNode: NodeName? {
        switch self {
        case .interrupted(let node), .consolidated(let node), .gangMoves(_, let node), .replaced(let node),
            .leavesSpot(let node):
            node
        case .pinnedToLostNode, .pinnedWithoutRoom, .gangIncomplete, .gangBroken, .preempted, .moved, .notStarted,
            .overran, .aboveGuarantee:
            nil
        }
    }
}
