import SchedulingModel

/// Why no nodes were bought for pods. Only the first reason recorded for each pod is kept.
struct UnservedReasons {
    private var reasons: [Int: UnservedPod.Reason] = [:]
    /// The pools that could run each pod if their limits were higher.
    private var fullPools: [Int: [FullPool]] = [:]
    private var blockingMembers: [Int: PodKey] = [:]

    mutating func note(_ pods: [Int], blockedBy member: PodKey) {
        for pod in pods { self.blockingMembers[pod] = member }
    }

    mutating func note(_ pods: [Int], _ reason: UnservedPod.Reason, fullPools: [FullPool] = []) {
        for pod in pods where self.reasons[pod] == nil {
            self.reasons[pod] = reason
            if !fullPools.isEmpty { self.fullPools[pod] = fullPools }
        }
    }

    /// Finds the full pools of these unserved pods, after all purchases for them.
    mutating func noteFullPools(of pods: [Int], _ available: AvailableOfferings, _ snapshot: ClusterSnapshot) {
        let open = pods.filter { [nil, .offeringsExhausted].contains(self.reasons[$0]) && self.fullPools[$0] == nil }
        guard !open.isEmpty, available.offerings.indices.contains(where: available.isFull) else { return }
        var known: [PodDemand: [FullPool]] = [:]
        for shape in DemandShape.shapes(of: open, in: snapshot) {
            let demand: PodDemand = PodDemand(shape.pod)
            let pools = known[demand] ?? available.fullPools { CoverProblem.runs(shape.pod, on: $0.template) }
            known[demand] = pools
            if pools.contains(where: { $0.spendLimit != nil }) { self.note(shape.pods, .offeringsExhausted) }
            for pod in shape.pods where self.reasons[pod] != nil { self.fullPools[pod] = pools }
        }
    }

    /// The pools in which only a limit on spending prevents a purchase for one of these pods.
    func poolsShortOfMoney(for pods: [Int]) -> Set<FullPool> {
        Set(pods.flatMap { self.fullPools[$0] ?? [] }.filter { $0.spendLimit != nil })
    }

    func unserved(_ key: PodKey, at pod: Int) -> UnservedPod {
        let pools = self.fullPools[pod] ?? []
        var reason = self.reasons[pod] ?? .stillUnplaced
        if reason == .offeringsExhausted, pools.contains(where: { $0.spendLimit != nil }) {
            reason = .spendLimitReached
        }
        var unserved = UnservedPod(pod: key, reason: reason, fullPools: pools)
        unserved.blockingMember = self.blockingMembers[pod]
        return unserved
    }
}
