import SchedulingModel

extension PlanReport {
    /// Gives one answer to each gang whose launch has joined in part. Which member will get which node is arbitrary, and
    /// none starts before the others.
    ///
    /// Call it while `newNodes` has only the members that need a new node.
    package mutating func noteJoiningGangs() {
        guard !self.newNodes.isEmpty || !self.startingNodes.isEmpty else { return }
        let buying: Set<PodGroupKey> = Set(self.purchases?.plan.purchases.compactMap(\.group) ?? [])
        for case (let gang?, let members) in Dictionary(grouping: self.plan.pending, by: \.group)
        where members.count > 1 && !buying.contains(gang) {
            let starting: [String] = Set(members.compactMap { self.startingNodes[$0.pod]?.rawValue }).sorted()
            let awaited: [OfferingKey] = members.filter { self.startingNodes[$0.pod] == nil }
                .compactMap { self.newNodes[$0.pod] }
            guard awaited.count < members.count, !awaited.isEmpty || !starting.isEmpty,
                members.allSatisfy({ self.purchases?.unserved($0.pod) == nil })
            else { continue }
            var parts: [String] = []
            if !starting.isEmpty {
                let (noun, verb) = starting.count == 1 ? ("node", "is") : ("nodes", "are")
                parts.append("\(noun) \(AmountText.list(starting)) \(verb) still starting")
            }
            if !awaited.isEmpty {
                let offerings: String = AmountText.list(Set(awaited).sorted().map(\.description))
                parts.append(
                    "the \(awaited.count == 1 ? "machine" : "machines") for \(awaited.count) of \(members.count) members "
                        + "\(awaited.count == 1 ? "has" : "have") not joined yet (\(offerings))")
            }
            self.joiningGangs[gang] = "wait until all its nodes are ready: " + parts.joined(separator: "; ")
        }
    }

    func joiningText(for pending: PendingPod) -> String? { pending.group.flatMap { self.joiningGangs[$0] } }
}
