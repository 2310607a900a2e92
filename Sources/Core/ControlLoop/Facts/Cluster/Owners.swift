import SchedulingModel

/// How many pods each owner wants, and how many it has. Holds name an owner by its UID, so that a new object with the same
/// name inherits nothing.
struct Owners: Sendable {
    private var states: [OwnerKey: OwnerState] = [:]
    private var keys: [String: OwnerKey] = [:]
    /// See `countedOwner`.
    private var podCounts: [OwnerKey: Int] = [:]

    /// How long a successor may take once no old pod is within its grace period. It bounds the wait for unknown and stuck
    /// owners, and exceeds a Job's longest back-off.
    static let patienceMillis: Int64 = 900_000

    /// Nil if the owner is not watched, or has been deleted.
    func uid(ofOwnerOf pod: ObservedPod) -> String? { pod.owner.flatMap { self.states[$0]?.uid } }

    /// Whether the owner has ended, is suspended or was deleted. An unknown owner has not.
    func hasEnded(_ uid: String?) -> Bool {
        uid.map { self.keys[$0].map { self.states[$0]?.wantedPods == 0 } ?? true } ?? false
    }

    /// How many pods the known owners of these pods want in all.
    func wantedPods(byOwnersOf pods: [ObservedPod]) -> Int {
        Set(pods.compactMap(\.owner)).reduce(0) { $0 + Int(Int32(clamping: self.states[$1]?.wantedPods ?? 0)) }
    }

    /// How many more pods the owner will create. Nil if that is unknown.
    func missingPods(of uid: String?) -> Int? {
        guard let uid else { return nil }
        guard let key = self.keys[uid] else { return 0 }
        return self.states[key]?.wantedPods.map { max(0, $0 - self.podCounts[key, default: 0]) }
    }

    /// - Returns: Whether an owner has changed.
    mutating func take(_ update: OwnerUpdate) -> Bool {
        var isNews: Bool = !update.removed.isEmpty
        for key in update.removed { self.remove(key) }
        for (key, state) in update.states where self.states[key] != state {
            self.remove(key)
            (self.states[key], self.keys[state.uid], isNews) = (state, key, true)
        }
        return isNews
    }

    private mutating func remove(_ key: OwnerKey) {
        if let old = self.states.removeValue(forKey: key) { self.keys[old.uid] = nil }
    }

    mutating func count(_ old: ObservedPod?, replacedBy new: ObservedPod?) {
        let (before, after) = (old?.countedOwner, new?.countedOwner)
        guard before != after else { return }
        if let after { self.podCounts[after, default: 0] += 1 }
        if let before { self.podCounts[before] = self.podCounts[before].flatMap { $0 > 1 ? $0 - 1 : nil } }
    }
}

extension ObservedPod {
    /// The owner of a pod that runs, or that waits for Berth. One that waits for another gate or scheduler counts as missing.
    fileprivate var countedOwner: OwnerKey? {
        !self.state.isTerminating && (self.state.node != nil || self.state.schedulingPhase == .pending)
            ? self.owner : nil
    }
}
