package import SchedulingModel

/// The offerings that must not be bought for a pod or a gang, although they could run it.
struct PurchaseScope: Hashable, Comparable {
    /// Excludes machines with accelerators.
    var needsNoAccelerator = false
    /// Excludes the pools beside another autoscaler.
    var isSeenByAutoscaler = false
    /// Excludes machines that end earlier, counted from now; 0 if none does.
    var runSeconds: Int64 = 0
    /// Excludes spot machines. Such work is bought for first, so that it takes none that are bought for other work.
    var avoidsSpot = false

    static let all = PurchaseScope()

    static func < (lhs: Self, rhs: Self) -> Bool {
        (lhs.needsNoAccelerator ? 1 : 0, lhs.avoidsSpot ? 0 : 1, lhs.isSeenByAutoscaler ? 1 : 0, rhs.runSeconds)
            < (rhs.needsNoAccelerator ? 1 : 0, rhs.avoidsSpot ? 0 : 1, rhs.isSeenByAutoscaler ? 1 : 0, lhs.runSeconds)
    }
}

/// Decides the scope of pods. A scope has only the restrictions that exclude some offering, so that most pods share
/// one scope and are planned together.
struct PurchaseScopes {
    private let snapshot: ClusterSnapshot
    private let available: AvailableOfferings
    private let seenByAutoscaler: Set<PodKey>
    private let sparesAccelerators: Bool
    private let spotRule: SpotRule

    /// The lifetimes of the offerings that have one, ascending.
    private let lifetimes: [Int64]

    init(_ snapshot: ClusterSnapshot, _ available: AvailableOfferings, _ planner: CapacityPlanner) {
        self.snapshot = snapshot
        self.available = available
        self.spotRule = SpotRule(pools: available.pools, interruptions: planner.interruptions)
        self.seenByAutoscaler = available.pools.contains(where: \.isBesideAutoscaler) ? planner.seenByAutoscaler : []
        self.sparesAccelerators = planner.sparesAccelerators && available.offerings.contains { $0.deviceCount > 0 }
        self.lifetimes = Set(available.offerings.indices.compactMap(available.lifeSeconds)).sorted()
    }

    /// - Parameter pods: Pods that share a purchase, as positions in the snapshot.
    func scope(of pods: [Int]) -> PurchaseScope {
        let states = pods.map { self.snapshot.pods[$0] }
        var scope = PurchaseScope(avoidsSpot: states.contains(where: \.isAnchor) || self.spotRule.avoidsSpot(states))
        scope.needsNoAccelerator = self.sparesAccelerators && !states.contains(where: \.justifiesAccelerators)
        scope.isSeenByAutoscaler = states.allSatisfy { self.seenByAutoscaler.contains($0.key) }
        guard !self.lifetimes.isEmpty, let wanted = states.compactMap(\.wantedSeconds).max(), self.lifetimes[0] < wanted
        else { return scope }
        let longest: Int64 =
            self.available.offerings.indices.filter { offering in
                self.available.allows(offering, scope)
                    && states.allSatisfy { CoverProblem.runs($0, on: self.available.offerings[offering].template) }
            }.map { self.available.lifeSeconds(of: $0) ?? .max }.max() ?? 0
        // If no machine lives long enough, the work runs on one that does not, and is interrupted with notice. But it gets
        // none of those that it would refuse if they were free.
        let avoidsEnds: Bool = states.contains { $0.constraints.leastEndSeconds != .min }
        let least: Int64 = longest >= wanted ? wanted : avoidsEnds ? longest / 2 : 0
        scope.runSeconds = self.lifetimes.last { $0 < least }.map { $0 + 1 } ?? 0
        return scope
    }

    /// Why nothing may be bought for the pod; nil if its scope has an offering that runs it, or if no offering does.
    func refusal(of pod: PodState, _ scope: PurchaseScope) -> UnservedPod.Reason? {
        guard scope.needsNoAccelerator || scope.isSeenByAutoscaler else { return nil }
        let fitting = self.available.offerings.indices.filter {
            CoverProblem.runs(pod, on: self.available.offerings[$0].template)
        }
        guard !fitting.isEmpty, !fitting.contains(where: { self.available.allows($0, scope) }) else { return nil }
        let hasNoUse = scope.needsNoAccelerator && fitting.allSatisfy { self.available.offerings[$0].deviceCount > 0 }
        return hasNoUse ? .needsNoAccelerator : .leftToAutoscaler
    }
}

extension PodState {
    /// Whether a machine with accelerators may be bought or kept for the pod: it requests some, or selects a pool.
    package var justifiesAccelerators: Bool {
        !self.deviceRequests.isEmpty || self.claimsDevices
            || self.requests.entries.contains(where: \.name.isAccelerator)
            || self.requests[ResourceName("aws.amazon.com/neuroncore")] > 0
            || self.constraints.nodeSelector[NodePool.label] != nil
    }

    fileprivate var wantedSeconds: Int64? {
        self.runTime.estimateSeconds ?? self.deadline?.runSeconds ?? self.runTime.limitSeconds
            ?? (self.isUnsaved || self.replica?.isOnly == true ? Self.horizonSeconds : nil)
    }
}
