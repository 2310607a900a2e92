package import SchedulingModel

extension SolverState {
    /// Reserves the domains of placed members for every group of the subtree that needs exclusive domains.
    package mutating func claimExclusive(_ top: Int) {
        guard self.groups.hasExclusiveGroups else { return }
        for group in self.groups.subtree(of: top) { self.claimOwnDomains(group) }
    }

    private mutating func claimOwnDomains(_ group: Int) {
        guard let axis = self.groups.groups[group].exclusiveAxis else { return }
        let nodes = self.groups.pods(below: group).compactMap { self.node(of: $0) }
        for domain in Set(nodes.map { self.domainNumber(of: $0, on: axis) }).sorted() {
            self.claim(ExclusiveDomain(axis: axis, domain: domain), for: self.groups.groups[group].key)
        }
    }

    /// One element of `domainNumbers`, which makes an array of all nodes for the host axis.
    package mutating func domainNumber(of node: Int, on axis: TopologyAxis) -> Int32 {
        axis == .host ? Int32(node) : self.domainNumbers(axis)[node]
    }

    /// Makes the gang the owner of the exclusive domains in which it has members. A former owner cannot grow there.
    package mutating func takeOverExclusiveDomains(_ top: Int) {
        let owners = exchange(&self.exclusiveOwners, with: [:])
        self.log.append(.unclaimed(owners))
        self.claimExclusive(top)
        self.exclusiveOwners.merge(owners) { new, _ in new }
    }

    /// Gives each exclusive domain to a group that has a member there now. `release` alone frees no domain.
    package mutating func reclaimExclusiveDomains() {
        self.log.append(.unclaimed(exchange(&self.exclusiveOwners, with: [:])))
        for group in self.groups.exclusiveGroups { self.claimOwnDomains(group) }
    }

    /// Like `reclaimExclusiveDomains`, for the domains of these gangs.
    package mutating func reclaimExclusiveDomains(of tops: [Int]) {
        guard self.groups.hasExclusiveGroups else { return }
        let own: Set<PodGroupKey> = Set(tops.flatMap(self.groups.subtree(of:)).map { self.groups.groups[$0].key })
        self.log.append(.unclaimed(self.exclusiveOwners))
        self.exclusiveOwners = self.exclusiveOwners.filter { !own.contains($0.value) }
        for top in tops { self.claimExclusive(top) }
    }

    /// The axes on which the pod's group, or a group above it, needs a domain for itself.
    package func exclusiveAxes(of pod: Int) -> [TopologyAxis] {
        guard self.groups.hasExclusiveGroups else { return [] }
        var (axes, group) = ([TopologyAxis](), self.groups.leafByPod[pod])
        while group >= 0 {
            if let axis = self.groups.groups[group].exclusiveAxis { axes.append(axis) }
            group = self.groups.parentByGroup[group]
        }
        return axes
    }

    /// Whether any domain is currently reserved for a group.
    public var hasExclusiveOwners: Bool { !self.exclusiveOwners.isEmpty }

    /// Removes all reservations of domains, for trials on a copy.
    public mutating func forgetExclusiveOwners() { self.exclusiveOwners.removeAll() }

    /// Gives each exclusive group the domains of its bound members. A state with fixed slots is updated in every cycle,
    /// so it has owners only while an exclusive group waits.
    mutating func claimFactsOfExclusiveGroups() {
        guard self.groups.hasExclusiveGroups else { return }
        if self.snapshot.hasFixedSlots, self.podsWithoutNode().allSatisfy({ self.exclusiveAxes(of: $0).isEmpty }) {
            return
        }
        for group in self.groups.exclusiveGroups { self.claimOwnDomains(group) }
        self.log.removeAll()
    }
}
