import SchedulingModel

/// Checks whether topology spread, affinity and anti-affinity allow a pod on a node, given all pods that currently have
/// nodes.
extension PodCounters {
    /// Whether a pod with a node may have an anti-affinity term that matches this pod.
    func mayKeepAway(_ pod: Int, in pods: [PodState]) -> Bool {
        !self.heldTerms.isEmpty && !self.heldTerms.candidates(for: pods[pod].labels).isEmpty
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
        for (position, index) in shapes[shape].spreadCounters.enumerated() {
            let constraint = shapes[shape].constraints.topologySpread[position]
            guard constraint.isRequired else { continue }
            let counter = self.counters[index]
            let domain = self.domain(counter, node)
            guard domain >= 0 else { return .topologySpreadViolated(topologyKey: constraint.topologyKey) }
            let isOwn = constraint.selector?.matches(pods[pod].labels) ?? false
            let isCounted = counter.eligibleNodes?.contains(node) ?? true
            let inDomain =
                isCounted || counter.eligibleDomains.contains(Int(domain))
                ? Int(counter.countByDomain[Int(domain)]) : 0
            // The number of pods that every domain must have at least.
            let needed = inDomain + (isOwn ? 1 : 0) - constraint.maxSkew
            guard needed > 0 else { continue }
            if counter.eligibleDomains.count < max(1, constraint.minDomains ?? 1)
                || counter.eligibleDomains.contains(where: { counter.countByDomain[$0] < needed })
            {
                return .topologySpreadViolated(topologyKey: constraint.topologyKey)
            }
        }
        return nil
    }

    /// Checks in kube-scheduler's order, so that both report the same reason.
    func affinityRejection(
        _ pod: Int, in pods: [PodState], _ shape: Int, of shapes: [PodShape], on node: Int
    ) -> RejectionReason? {
        self.ownAffinityRejection(pod, in: pods, shape, of: shapes, on: node)
            ?? self.ownAntiAffinityRejection(shape, of: shapes, on: node)
            ?? self.heldTermRejection(pod, in: pods, on: node)
    }

    /// The pods in the node's domain that a counter counts. Nil if the node lacks the label.
    func count(_ counter: Int, around node: Int) -> Int? {
        let domain = self.domain(self.counters[counter], node)
        return domain < 0 ? nil : Int(self.counters[counter].countByDomain[Int(domain)])
    }

    private func domain(_ counter: PodCounter, _ node: Int) -> Int32 {
        self.labelDomains[counter.labelRow].domainByNode[node]
    }

    private func heldTermRejection(_ pod: Int, in pods: [PodState], on node: Int) -> RejectionReason? {
        if self.heldTerms.isEmpty { return nil }
        for index in self.heldTerms.candidates(for: pods[pod].labels) where self.counters[index].total > 0 {
            let counter = self.counters[index]
            let domain = self.domain(counter, node)
            guard domain >= 0, counter.countByDomain[Int(domain)] > 0, case .holding(let term) = counter.subject,
                term.matches(namespace: pods[pod].key.namespace, labels: pods[pod].labels)
            else { continue }
            return .podAntiAffinityViolated(topologyKey: term.topologyKey, byExisting: true)
        }
        return nil
    }

    private func ownAntiAffinityRejection(_ shape: Int, of shapes: [PodShape], on node: Int) -> RejectionReason? {
        for index in shapes[shape].antiAffinityCounters {
            let counter = self.counters[index]
            let domain = self.domain(counter, node)
            if domain >= 0, counter.countByDomain[Int(domain)] > 0 {
                let key = self.labelDomains[counter.labelRow].key
                return .podAntiAffinityViolated(topologyKey: key, byExisting: false)
            }
        }
        return nil
    }

    private func ownAffinityRejection(
        _ pod: Int, in pods: [PodState], _ shape: Int, of shapes: [PodShape], on node: Int
    ) -> RejectionReason? {
        let counters = shapes[shape].affinityCounters
        guard !counters.isEmpty else { return nil }
        var unsatisfiedKey: String?
        for index in counters {
            let counter = self.counters[index]
            let domain = self.domain(counter, node)
            let key = self.labelDomains[counter.labelRow].key
            if domain < 0 { return .podAffinityUnsatisfied(topologyKey: key) }
            if counter.countByDomain[Int(domain)] == 0 { unsatisfiedKey = unsatisfiedKey ?? key }
        }
        guard let unsatisfiedKey else { return nil }
        // The first pod of a workload with affinity to itself may start anywhere: no other pod matches yet, but the pod
        // matches its own terms.
        let isFirstOfItsKind =
            counters.allSatisfy { self.counters[$0].total == 0 }
            && shapes[shape].constraints.requiredPodAffinity.allSatisfy {
                $0.matches(namespace: pods[pod].key.namespace, labels: pods[pod].labels)
            }
        return isFirstOfItsKind ? nil : .podAffinityUnsatisfied(topologyKey: unsatisfiedKey)
    }
}
