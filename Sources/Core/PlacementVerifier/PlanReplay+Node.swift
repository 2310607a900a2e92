import SchedulingModel

/// Checks one pod against one node.
extension PlanReplay {
    /// The pod's constraints. Reading them through `PodState.constraints` would copy both the pod and the constraints.
    func constraints(of pod: Int) -> ConstraintsBox { self.snapshot.pods[pod].boxedConstraints ?? .empty }

    /// As `PodState.replacedResources`, without copying the pod.
    func replacedResources(of pod: Int) -> [ResourceName] {
        self.constraints(of: pod).value.deviceClaims.compactMap(\.replacedResource)
    }

    /// Taints, selectors, host ports and volumes.
    func nodeViolations(of pod: Int, on node: Int) -> [Violation.Kind] {
        // A pod without constraints can only be refused by a taint or by the node's health.
        if self.constraints(of: pod) === ConstraintsBox.empty, self.snapshot.nodes[node].taints.isEmpty,
            self.snapshot.nodes[node].healthFacts.reports.isEmpty, self.snapshot.nodes[node].healthFacts.pauses.isEmpty
        {
            return []
        }
        let (constraints, state) = (self.constraints(of: pod).value, self.snapshot.nodes[node])
        var kinds: [Violation.Kind] = []
        for taint in state.taints where taint.effect != .preferNoSchedule {
            if let seconds = taint.drainSeconds {
                if seconds < constraints.earliestDrainSeconds { kinds.append(.untoleratedTaint(taint)) }
            } else if !constraints.tolerations.contains(where: { $0.tolerates(taint) }) {
                kinds.append(.untoleratedTaint(taint))
            }
        }
        if let report = self.snapshot.pods[pod].excludingReport(of: state) {
            kinds.append(.nodeUnhealthy(report: report.text))
        }
        if let pause = self.snapshot.pods[pod].excludingPause(of: state) {
            kinds.append(.kubeletRefused(quote: pause.last.quote))
        }
        if !Self.allows(constraints, state) { kinds.append(.nodeAffinityMismatch) }
        kinds += Set(constraints.nodeFeatures).subtracting(state.declaredFeatures).sorted().map {
            .missingNodeFeature($0)
        }
        kinds += self.portViolations(of: pod, on: node)
        switch constraints.volumes {
        case .none: break
        case .unavailable(let claim, _): kinds.append(.volumeUnavailable(claim: claim))
        case .nodes(let selectors):
            if !selectors.allSatisfy({ $0.matches(name: state.name, labels: state.labels) }) {
                kinds.append(.volumeNodeAffinityMismatch)
            }
        }
        return kinds + self.volumeUseViolations(of: pod, on: node)
    }

    static func allows(_ constraints: SchedulingConstraints, _ node: NodeState) -> Bool {
        !(constraints.avoidsSpot && node.isSpot) && !(constraints.avoidsPaidNodes && node.isBeyondMonthlyLimit)
            && node.lastSeconds >= constraints.leastEndSeconds && Self.specAllows(constraints, node)
    }

    /// Whether the node matches nodeSelector and required node affinity.
    static func specAllows(_ constraints: SchedulingConstraints, _ node: NodeState) -> Bool {
        for (key, value) in constraints.nodeSelector where node.labels[key] != value { return false }
        guard let affinity = constraints.requiredNodeAffinity else { return true }
        return affinity.matches(name: node.name, labels: node.labels)
    }

    private func portViolations(of pod: Int, on node: Int) -> [Violation.Kind] {
        let reserved = self.snapshot.nodes[node].reservedPorts
        return self.constraints(of: pod).value.hostPorts.compactMap { port in
            if reserved.contains(where: { $0.conflicts(with: port) }) { return .reservedHostPort(port) }
            let holder = self.podsOnNode[node].first { other in
                self.constraints(of: other).value.hostPorts.contains { $0.conflicts(with: port) }
            }
            return holder.map { .hostPortConflict(port, holder: self.snapshot.pods[$0].key) }
        }
    }

    func numaViolations(of pod: Int, on node: Int) -> [Violation.Kind] {
        guard let layout = self.snapshot.nodes[node].numa else { return [] }
        let others = self.podsOnNode[node].map { self.snapshot.pods[$0] }
        return layout.conflict(of: self.snapshot.pods[pod], beside: others).map { [.numaMisaligned($0)] } ?? []
    }

    /// The requested amounts must be free. If the node is already overcommitted on a resource, only pods that do not
    /// request that resource may be added.
    func amountViolations(of pod: Int, on node: Int) -> [Violation.Kind] {
        var asked = self.snapshot.pods[pod].requests
        let allocatable = self.snapshot.nodes[node].allocatable
        // On this node a claim replaces the request.
        for resource in self.replacedResources(of: pod) where allocatable[resource] == 0 {
            asked[resource] = 0
        }
        asked[.pods] = 1
        return asked.entries.compactMap { entry in
            guard entry.amount > 0 else { return nil }
            let total = self.heldAmounts[node][entry.name].addingSaturated(entry.amount)
            guard total > allocatable[entry.name] else { return nil }
            return .insufficient(entry.name, total: total, allocatable: allocatable[entry.name])
        }
    }
}
