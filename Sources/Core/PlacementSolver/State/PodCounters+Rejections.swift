import SchedulingModel

/// Checks whether topology spread, affinity and anti-affinity allow a pod on a node, given all pods that currently have
/// nodes. A spread and an affinity must hold at the `moment` when the pod starts, and at each later one.
extension PodCounters {
    /// Whether a pod with a node may have an anti-affinity term that matches this pod.
    func mayKeepAway(_ pod: Int, in pods: [PodState]) -> Bool {
        self.hasHeldTerms && !self.heldTerms.candidates(for: pods[pod].labels).isEmpty
    }

    /// Whether it is certain that no pod with a node excludes this pod from any node.
    func allowEveryNode(_ pod: PodState, _ shape: PodShape) -> Bool {
        !pod.followsOtherPods
            && (shape.antiAffinityCounters + self.heldTerms.candidates(for: pod.labels)).allSatisfy {
                self.counters[$0].total == 0
            }
    }

    /// If the pod's anti-affinity matches pods like itself, each node's domain for that term.
    func domainsOfOne(_ pod: PodState, _ shape: PodShape) -> [Int32]? {
        let own = zip(shape.constraints.requiredPodAntiAffinity, shape.antiAffinityCounters).first {
            $0.0.matches(namespace: pod.key.namespace, labels: pod.labels)
        }
        return own.map { self.labelDomains[self.counters[$0.1].labelRow].domainByNode }
    }

    /// - Parameter shape: The pod's position in `shapes`.
    func spreadRejection(
        _ pod: Int, in pods: [PodState], _ shape: Int, of shapes: [PodShape], on node: Int
    ) -> RejectionReason? {
        // Counters and constraints are accessed by index, because copying them would take most of the time.
        for (position, index) in shapes[shape].spreadCounters.enumerated()
        where shapes[shape].constraints.topologySpread[position].isRequired {
            func allows(_ moment: Moment) -> Bool {
                !self.isChecked(index, at: moment)
                    || self.allowsSpread(pod, in: pods, position, of: shapes, shape, counter: index, on: node, moment)
            }
            if allows(.eventually), allows(.afterEvictions), allows(.now) { continue }
            return .topologySpreadViolated(topologyKey: shapes[shape].constraints.topologySpread[position].topologyKey)
        }
        return nil
    }

    private func isChecked(_ counter: Int, at moment: Moment) -> Bool {
        moment == .eventually || moment >= self.moment && self.counters[counter].changes(after: moment)
    }

    /// - Parameter position: The constraint's position among those of the shape.
    private func allowsSpread(
        _ pod: Int, in pods: [PodState], _ position: Int, of shapes: [PodShape], _ shape: Int, counter: Int,
        on node: Int, _ moment: Moment
    ) -> Bool {
        let domain = self.domain(counter, node)
        guard domain >= 0 else { return false }
        let eligible = self.counters[counter].eligibleDomains
        let isCounted = self.counters[counter].eligibleNodes?.contains(node) ?? true
        let inDomain =
            isCounted || eligible.contains(Int(domain)) ? self.counters[counter].count(in: domain, at: moment) : 0
        let maxSkew = shapes[shape].constraints.topologySpread[position].maxSkew
        if inDomain < maxSkew { return true }
        let hasEnoughDomains =
            eligible.count >= max(1, shapes[shape].constraints.topologySpread[position].minDomains ?? 1)
        let isOwn = shapes[shape].constraints.topologySpread[position].selector?.matches(pods[pod].labels) ?? false
        // The number of pods that every domain must have at least.
        let needed = inDomain + (isOwn ? 1 : 0) - maxSkew
        if needed <= 0 { return true }
        // The total tells without a search that some domain has too few, which is the usual cause of a rejection.
        return hasEnoughDomains && self.counters[counter].total / eligible.count >= needed
            && eligible.allSatisfy { self.counters[counter].count(in: Int32($0), at: moment) >= needed }
    }

    /// Checks in kube-scheduler's order, so that both report the same reason.
    func affinityRejection(
        _ pod: Int, in pods: [PodState], _ shape: Int, of shapes: [PodShape], on node: Int
    ) -> RejectionReason? {
        self.ownAffinityRejection(pod, in: pods, shape, of: shapes, on: node, .eventually)
            ?? self.ownAffinityRejection(pod, in: pods, shape, of: shapes, on: node, .afterEvictions)
            ?? self.ownAffinityRejection(pod, in: pods, shape, of: shapes, on: node, .now)
            ?? self.ownAntiAffinityRejection(shape, of: shapes, on: node)
            ?? self.heldTermRejection(pod, in: pods, on: node)
    }

    /// The pods in the node's domain that a counter counts. Nil if the node lacks the label.
    func count(_ counter: Int, around node: Int) -> Int? {
        let domain = self.domain(counter, node)
        return domain < 0 ? nil : self.counters[counter].count(in: domain)
    }

    private func domain(_ counter: Int, _ node: Int) -> Int32 {
        self.labelDomains[self.counters[counter].labelRow].domainByNode[node]
    }

    private func heldTermRejection(_ pod: Int, in pods: [PodState], on node: Int) -> RejectionReason? {
        guard self.hasHeldTerms else { return nil }
        // The order of the counters depends on earlier updates, so the least key is named.
        var key: String?
        for index in self.heldTerms.candidates(for: pods[pod].labels) where self.counters[index].total > 0 {
            guard self.count(index, around: node) ?? 0 > 0, case .holding(let term) = self.counters[index].subject,
                term.matches(namespace: pods[pod].key.namespace, labels: pods[pod].labels)
            else { continue }
            key = min(term.topologyKey, key ?? term.topologyKey)
        }
        return key.map { .podAntiAffinityViolated(topologyKey: $0, byExisting: true) }
    }

    private func ownAntiAffinityRejection(_ shape: Int, of shapes: [PodShape], on node: Int) -> RejectionReason? {
        for index in shapes[shape].antiAffinityCounters where self.count(index, around: node) ?? 0 > 0 {
            let key = self.labelDomains[self.counters[index].labelRow].key
            return .podAntiAffinityViolated(topologyKey: key, byExisting: false)
        }
        return nil
    }

    private func ownAffinityRejection(
        _ pod: Int, in pods: [PodState], _ shape: Int, of shapes: [PodShape], on node: Int, _ moment: Moment
    ) -> RejectionReason? {
        let counters = shapes[shape].affinityCounters
        guard counters.contains(where: { self.isChecked($0, at: moment) }) else { return nil }
        var unsatisfiedKey: String?
        for index in counters {
            let key = self.labelDomains[self.counters[index].labelRow].key
            let domain: Int32 = self.domain(index, node)
            guard domain >= 0 else { return .podAffinityUnsatisfied(topologyKey: key) }
            if self.counters[index].count(in: domain, at: moment) == 0 { unsatisfiedKey = unsatisfiedKey ?? key }
        }
        guard let unsatisfiedKey else { return nil }
        // The first pod of a workload with affinity to itself may start anywhere: no other pod matches yet, but the pod
        // matches its own terms.
        let isFirstOfItsKind =
            counters.allSatisfy { self.counters[$0].total(at: moment) == 0 }
            && shapes[shape].constraints.requiredPodAffinity.allSatisfy {
                $0.matches(namespace: pods[pod].key.namespace, labels: pods[pod].labels)
            }
        return isFirstOfItsKind ? nil : .podAffinityUnsatisfied(topologyKey: unsatisfiedKey)
    }
}
