public import SchedulingModel

extension SolverState {
    /// Finds a required topology spread constraint whose emptiest domains the pod cannot use, because of their taints or
    /// their size. These domains still count for the skew, so they can block all other nodes. Returns one such domain.
    public mutating func unreachableSpreadDomain(of pod: Int) -> Evidence.UnreachableDomain? {
        let shape = self.shape(of: pod)
        let constraints = self.classes.shapes[shape].constraints
        let suitable: NodeBitset = self.suitableNodes(of: pod)
        for (index, constraint) in zip(self.classes.shapes[shape].spreadCounters, constraints.topologySpread)
        where constraint.isRequired {
            let counter = self.counters.counters[index]
            guard let fewest = counter.eligibleDomains.lazy.map({ counter.countByDomain[$0] }).min() else { continue }
            let emptiest = Set(counter.eligibleDomains.filter { counter.countByDomain[$0] == fewest })
            let domains = self.counters.labelDomains[counter.labelRow].domainByNode
            var found: Evidence.UnreachableDomain?
            var isOpen = false
            for node in 0..<self.nodeCount where emptiest.contains(Int(domains[node])) {
                guard counter.eligibleNodes?.contains(node) ?? true else { continue }
                let state = self.snapshot.nodes[node]
                let taint: Taint? = constraints.untoleratedTaint(of: state)
                guard taint != nil || !suitable.contains(node) else {
                    isOpen = true
                    break
                }
                found =
                    found
                    ?? Evidence.UnreachableDomain(
                        topologyKey: constraint.topologyKey, value: state.labels[constraint.topologyKey] ?? "",
                        matchingPods: Int(fewest), node: state.name, taint: taint)
            }
            if let found, !isOpen { return found }
        }
        return nil
    }
}
