import ControlLoop
import SchedulingModel

/// For each process, the offerings whose launches were refused, and when by that process's clock. A process that
/// becomes leader again starts with an empty record.
struct RefusalRecord {
    struct Refused {
        var count = 0
        var atMillis: Int64 = 0
        /// The same moment by the world's clock.
        var worldMillis: Int64 = 0
        /// The size of the last refused launch, if the pods could have used a smaller one; otherwise 0.
        var divisibleCount = 0
        /// When the last refusal came, also one that did not count.
        var lastMillis: Int64 = 0
        var lastWorldMillis: Int64 = .min
    }

    private var asked: [String: [ActionID: LaunchClaim]] = [:]
    private var refused: [String: [OfferingKey: Refused]] = [:]
    /// When each process was last denied a launch, by pool. That begins a back-off for all of the pool's offerings.
    private var denialMillis: [String: [String: Int64]] = [:]
    /// When each purchase was decided, by the world's clock.
    private var decidedMillis: [String: Int64] = [:]
    /// When a process first heard that each launch was refused, by the world's clock. A new call clears it.
    private(set) var refusedMillis: [String: Int64] = [:]
    private var launchedTokens: Set<String> = []
    /// Whether the launches are orders to cluster-autoscaler.
    var takesOrders = false

    mutating func noteAsked(_ action: PoolAction, by process: String) {
        if case .launch(let claim) = action.kind {
            self.asked[process, default: [:]][action.id] = claim
            self.launchedTokens.insert(claim.token)
            self.refusedMillis[claim.token] = nil
        }
        if case .record(let claim) = action.kind, claim.version == 0, claim.phase == .launching,
            !self.launchedTokens.contains(claim.token)
        {
            self.asked[process, default: [:]][action.id] = claim
        }
    }

    mutating func noteAnswer(
        _ id: ActionID, _ result: PoolResult, by process: String, atMillis time: Int64, worldMillis: Int64
    ) {
        guard let claim = self.asked[process]?.removeValue(forKey: id) else { return }
        if case .refused = result { self.refusedMillis[claim.token] = self.refusedMillis[claim.token] ?? worldMillis }
        // Smaller launches may follow the refusal of a gang at once.
        let isForGang =
            claim.offering.capacityType == .spot && claim.minCount > 1
            && (claim.minCount == claim.count || claim.replaces != nil)
        switch result {
        case .launched(let machines) where machines.count >= claim.count: self.refused[process]?[claim.offering] = nil
        case .refused(.noCapacity) where isForGang: break
        // A launch whose first record is rejected begins a back-off too.
        case .launched, .refused,
            .rejected where claim.version == 0:
            var entry = self.refused[process]?[claim.offering] ?? Refused()
            entry.divisibleCount = claim.minCount < claim.count ? claim.count : 0
            defer { self.refused[process, default: [:]][claim.offering] = entry }
            // Launches that were decided together report the same shortage.
            let backoffMillis: Int64 = max(
                entry.count == 0 ? .min : entry.lastMillis, self.denialMillis[process]?[claim.pool] ?? .min)
            entry.lastMillis = time
            if case .refused(.denied) = result { self.denialMillis[process, default: [:]][claim.pool] = time }
            // The claim may have its time from the clock of an earlier leader.
            let before: Int64 = exchange(&entry.lastWorldMillis, with: worldMillis)
            guard claim.sinceMillis > backoffMillis,
                entry.count == 0 || self.decidedMillis[claim.token] ?? .max > before
            else { return }
            // An order that is repeated with fewer nodes does not lengthen the back-off.
            if entry.divisibleCount == 0 || !self.takesOrders { entry.count += 1 }
            (entry.atMillis, entry.worldMillis) = (time, worldMillis)
        default: break
        }
    }

    func refused(_ offering: OfferingKey, by process: String) -> Refused? { self.refused[process]?[offering] }

    /// - Returns: Whether the purchase has not been seen before.
    mutating func isNew(_ claim: LaunchClaim, worldMillis: Int64) -> Bool {
        guard self.decidedMillis[claim.token] == nil else { return false }
        self.decidedMillis[claim.token] = worldMillis
        return true
    }

    mutating func forget(_ process: String) {
        self.asked[process] = nil
        self.refused[process] = nil
        self.denialMillis[process] = nil
    }
}

/// Checks the back-off after refused purchases.
extension Auditor {
    /// A refused offering must not be bought again before half of its back-off has passed. The back-off doubles with
    /// each refusal.
    mutating func checkRefusals(
        _ actions: [PoolAction], from process: String, atMillis time: Int64, _ world: ChaosWorld
    ) {
        self.refusals.takesOrders = world.cloud.seller == .autoscaler
        for action in actions {
            self.refusals.noteAsked(action, by: process)
            guard case .record(let claim) = action.kind, claim.version == 0, claim.phase == .launching,
                self.refusals.isNew(claim, worldMillis: world.now),
                let refused = self.refusals.refused(claim.offering, by: process)
            else { continue }
            if self.refusals.takesOrders, claim.count < refused.divisibleCount { continue }
            let (first, longest) = ChaosWorld.backoffSeconds
            let wait = min(longest, first << Int64(min(max(0, refused.count - 1), 8)))
            // The process counts in whole seconds, so up to one second may be missing.
            // A clock that jumps back does not undo the time that has passed.
            let passed: Int64 = max(time - refused.atMillis, world.now - refused.worldMillis)
            guard passed <= (wait / 2 - 1) * 1000 else { continue }
            self.report("\(claim.offering) is bought again \(passed) ms after refusal \(refused.count) at \(world.now)")
        }
    }
}
