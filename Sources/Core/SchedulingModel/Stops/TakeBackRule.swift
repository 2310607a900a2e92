/// Says whether a take-back can stop a workload. Loans, the count of borrowers in the planner and the loop, and the report
/// all ask it. `EvictionLedger` then counts the chosen victims against budgets and retries.
package struct TakeBackRule {
    package enum Time: Sendable {
        /// For work above its guarantee, which later marks and edits do not protect.
        case now
        /// As long as the work runs. Any budget may then be used up, and a protection that passes does not count.
        case always
    }

    /// Why a pod cannot be stopped.
    package struct Obstacle: Hashable, Sendable {
        package let protection: Protection
        /// The pod itself, or another member of its gang.
        package let protectedPod: PodKey
    }

    private let time: Time
    private let budgets: BudgetIndex
    private let podCountByJob: [ControllerKey: Int]

    /// - Parameter podCountByJob: How many pods share each Job's retries.
    package init(_ time: Time, budgets: BudgetIndex, podCountByJob: [ControllerKey: Int]) {
        (self.time, self.budgets, self.podCountByJob) = (time, budgets, podCountByJob)
    }

    /// What protects any of these pods, which stop together; nil if nothing does. A budget is named first.
    package func obstacle(to pods: some Collection<PodState>) -> Protection? {
        if self.time == .now, pods.contains(where: \.isProtected) { return .notPreemptible }
        if pods.contains(where: self.isHeldByBudget) { return .budget }
        for pod in pods {
            if let lasting = self.time == .now ? pod.obstacleToReturn : pod.obstacleToTakeBack { return lasting }
        }
        return pods.contains {
            (self.time == .always || $0.keepsRetriesInTakeBack)
                && $0.lacksRetries(amongPodCount: self.podCountByJob[$0.controller, default: 1])
        } ? .retries : nil
    }

    private func isHeldByBudget(_ pod: PodState) -> Bool {
        !pod.budgetYields
            && self.budgets.positions(covering: pod).contains {
                self.time == .always || self.budgets.all[$0].disruptionsAllowed <= 0
            }
    }

    /// The *firm* pods: those with devices that cannot be stopped, because they or other members of their gang are protected.
    ///
    /// - Parameters:
    ///   - placed: Positions in `pods`.
    ///   - gang: The top-level group of the member at a position.
    package func firmPods(
        _ placed: some Sequence<Int>, in pods: [PodState], gang: (Int) -> PodGroupKey?,
        group: (PodGroupKey) -> PodGroup?
    ) -> [Int: Obstacle] {
        func own(_ pod: Int) -> Obstacle? {
            self.obstacle(to: CollectionOfOne(pods[pod])).map { Obstacle(protection: $0, protectedPod: pods[pod].key) }
        }
        var firm: [Int: Obstacle] = [:]
        var membersByGang: [PodGroupKey: [Int]] = [:]
        for pod in placed where !pods[pod].isTerminating {
            if let gang = gang(pod) {
                membersByGang[gang, default: []].append(pod)
            } else if !pods[pod].usesDevices {
                continue
            }
            if let obstacle = own(pod) { firm[pod] = obstacle }
        }
        for (key, members) in membersByGang {
            let protected: Set<Int> = Set(members.lazy.filter { firm[$0] != nil })
            guard let first = protected.min(by: { pods[$0].key < pods[$1].key }), let top = group(key),
                !top.isEvictedSingly
            else { continue }
            for pod in Self.needed(members, of: top, beside: protected, in: pods, group: group) where firm[pod] == nil {
                firm[pod] = firm[first]
            }
        }
        return firm.filter { pods[$0.key].usesDevices }
    }

    /// One protected member, such as a launcher, protects all that the gang cannot do without.
    private static func needed(
        _ members: [Int], of top: PodGroup, beside protected: Set<Int>, in pods: [PodState],
        group: (PodGroupKey) -> PodGroup?
    ) -> Set<Int> {
        func inRankOrder(_ members: [Int]) -> [Int] {
            members.sorted { (pods[$0].rank ?? 0, pods[$0].key) < (pods[$1].rank ?? 0, pods[$1].key) }
        }
        var needed: Set<Int> = protected
        for (key, peers) in Dictionary(grouping: members, by: { pods[$0].group }) {
            guard !top.isEvictedWhole, let leaf = key.flatMap(group), !leaf.isEvictedWhole else {
                needed.formUnion(peers)
                continue
            }
            let others: [Int] = inRankOrder(peers.filter { !protected.contains($0) })
            needed.formUnion(others.dropLast(max(0, peers.count - leaf.minMember)))
        }
        return needed.union(
            inRankOrder(members.filter { !needed.contains($0) }).prefix(max(0, top.minPods - needed.count)))
    }
}
