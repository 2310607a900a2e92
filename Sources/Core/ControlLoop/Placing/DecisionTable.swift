import SchedulingModel

/// The decisions in progress by pod. Its indexes follow every write, so that no event costs a pass over all decisions.
struct DecisionTable: Sendable {
    private(set) var byPod: [PodKey: PodDecision] = [:]
    /// The pods whose placement on each node is in progress.
    private(set) var placedPods: [NodeName: Set<PodKey>] = [:]
    /// The pods whose eviction is in progress.
    private(set) var evictions: [PodKey: EvictionReason] = [:]
    /// The pods that a call has found gone, and that the watch still shows.
    private(set) var gone: Set<PodKey> = []
    /// When each pod's call is repeated. Only the few decisions that wait for a retry have an entry.
    private(set) var retries: [PodKey: Instant] = [:]
    private var changedPods: Set<PodKey> = []

    subscript(key: PodKey) -> PodDecision? {
        get { self.byPod[key] }
        set {
            let old = exchange(&self.byPod[key], with: newValue)
            self.retries[key] = newValue?.call.deadline
            guard old?.kind != newValue?.kind else { return }
            self.changedPods.insert(key)
            if newValue?.kind == .gone { self.gone.insert(key) } else if old?.kind == .gone { self.gone.remove(key) }
            self.placedPods.move(key, from: old?.assignment?.node, to: newValue?.assignment?.node)
            self.evictions[key] = if case .evict(let reason)? = newValue?.kind { reason } else { nil }
        }
    }

    /// The pods for which a decision was made, replaced or ended since the last call.
    mutating func takeChangedPods() -> Set<PodKey> { exchange(&self.changedPods, with: []) }
}
