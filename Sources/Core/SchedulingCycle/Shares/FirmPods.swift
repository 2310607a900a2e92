import SchedulingModel

/// Finds the pods that a take-back cannot evict, because they or other members of their gang are protected.
struct FirmPods {
    let pods: [PodState]
    let budgets: [DisruptionBudget]
    /// See `OwnerShares.podCountByJob`.
    let podCountByJob: [ControllerKey: Int]
    let group: (PodGroupKey) -> PodGroup?
    /// The top-level group of the member at this position.
    let gang: (Int) -> PodGroupKey?

    /// - Parameter placed: Positions in `pods`.
    /// - Returns: Those of them that use devices and are firm.
    func all(among placed: some Sequence<Int>) -> [Int] {
        var firm: [Int] = []
        var membersByGang: [PodGroupKey: [Int]] = [:]
        for pod in placed where !self.pods[pod].isTerminating {
            if let gang = self.gang(pod) {
                membersByGang[gang, default: []].append(pod)
            } else if self.pods[pod].usesDevices, self.isProtected(pod) {
                firm.append(pod)
            }
        }
        return firm + membersByGang.flatMap(self.firmMembers).filter { self.pods[$0].usesDevices }.sorted()
    }

    /// One protected member, such as a launcher, protects all that the gang cannot do without.
    private func firmMembers(of gang: PodGroupKey, _ members: [Int]) -> [Int] {
        let protected: Set<Int> = Set(members.filter(self.isProtected))
        guard !protected.isEmpty, let top = self.group(gang), !top.isEvictedSingly else { return Array(protected) }
        let needed: [Int] = Dictionary(grouping: members) { self.pods[$0].group }.flatMap { key, peers -> [Int] in
            guard !top.isEvictedWhole, let leaf = key.flatMap(self.group), !leaf.isEvictedWhole else { return peers }
            let others: [Int] = peers.filter { !protected.contains($0) }
            return self.inRankOrder(others).dropLast(max(0, peers.count - leaf.minMember))
        }
        var firm: Set<Int> = protected.union(needed)
        firm.formUnion(self.inRankOrder(members.filter { !firm.contains($0) }).prefix(max(0, top.minPods - firm.count)))
        return Array(firm)
    }

    private func inRankOrder(_ members: [Int]) -> [Int] {
        members.sorted { (self.pods[$0].rank ?? 0, self.pods[$0].key) < (self.pods[$1].rank ?? 0, self.pods[$1].key) }
    }

    private func isProtected(_ position: Int) -> Bool {
        let pod: PodState = self.pods[position]
        return !pod.yieldsToGuarantees && !pod.isBriefJob
            || pod.lacksRetries(amongPodCount: self.podCountByJob[pod.controller, default: 0])
            || self.budgets.contains { $0.covers(pod) }
    }
}
