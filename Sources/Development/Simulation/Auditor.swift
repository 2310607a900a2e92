import ControlLoop
import SchedulingModel

/// A second opinion on a run. It reads the world, Berth's calls and the published plan, and never asks the planner.
///
/// It judges in three ranks. Harm is a finding at once. What is not at rest when the run ends is a finding too
/// (`finalFinding`). Waste is only added up (`WasteMeter`).
struct Auditor {
    private(set) var finding: String?
    /// The auditor skips most per-step checks until this time. It is set when two replicas lead at once, because they
    /// may assign the same capacity twice. The final state is always checked.
    var forgiveUntilMillis: Int64 = -1
    var meter: WasteMeter = WasteMeter()
    var census: Census = Census()
    var healthCounts = HealthCounts()
    /// The number of filter calls that the extender answered.
    var questionCount = 0

    /// What each launch is for, by its token.
    var purposes: [String: Census.PurchasePurpose] = [:]
    /// Tokens of launches that have created machines.
    var launched: Set<String> = []
    /// Tokens of the launches whose calls have reached the provider.
    var calledLaunches: Set<String> = []
    /// Tokens of the launch claims that a client other than Berth has removed.
    var removedClaims: Set<String> = []
    /// Whether such a removal or a denied launch has left a machine without a record.
    var hasUnrecordedMachine: Bool = false
    /// What Berth has last requested for each node of a pool whose budget is zero.
    var hasScaleDownTaint: [NodeName: Bool] = [:]
    /// The nodes that have a notice, and so leave whatever Berth decides.
    var noticedNodes: Set<NodeName> = []
    var allocatable: [NodeName: [(atMillis: Int64, amounts: ResourceAmounts)]] = [:]

    /// When Berth last placed each pod.
    var placedMillis: [PodKey: Int64] = [:]
    var departures: Departures = Departures()
    /// When each last replica was told of its take-back, by UID.
    var warnedMillis: [String: Int64] = [:]
    var seenRefusals = SeenRefusals()
    /// Since when each stalled gang has been missing from the leader's plan.
    var unreportedSince: [PodGroupKey: Int64] = [:]
    /// Since when each pod that cannot start has been missing from the leader's plan, by UID.
    var unnamedSince: [String: Int64] = [:]
    /// The times of recent calls, by process and object.
    var callTimes: [String: [Int64]] = [:]

    mutating func report(_ finding: String) { self.finding = self.finding ?? finding }

    mutating func note(_ change: SimulatedStore.Change, atMillis now: Int64) {
        if case .node(let node) = change { self.noteNode(node, atMillis: now) }
        self.departures.note(change, atMillis: now)
        self.meter.note(change, atMillis: now)
    }

    /// Judges what a replica requests by what its watches have delivered.
    mutating func check(_ actions: [Action], of replica: SimulatedReplica, _ policy: QueuePolicy, atMillis now: Int64) {
        self.checkReleases(actions, of: replica, atMillis: now)
        self.checkFaults(actions, of: replica, atMillis: now)
        for case .evict(let target, let reason) in actions.map(\.kind) where !replica.hasBegunToStop(target.uid) {
            guard let victim = replica.pod(target.key), victim.uid == target.uid else { continue }
            let fault: String? =
                Self.fault(ofEvicting: victim.state, reason, by: replica)
                ?? Self.guaranteeFault(ofEvicting: victim.state, reason, by: replica, policy)
                ?? Self.quotaFault(ofEvicting: victim.state, reason, by: replica)
            if let fault { self.report("\(fault), at \(now)") }
        }
    }
}

extension ChaosWorld {
    /// The plan that a user sees: that of the replica which holds the lease.
    var shownPlan: PublishedPlan? { self.leaseHolder.flatMap { self.replicas[$0].published } }
}
