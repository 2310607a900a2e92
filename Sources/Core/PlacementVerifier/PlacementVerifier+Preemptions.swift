import SchedulingModel

/// Rules for evictions: which pods may be evicted, for which pods, and whether the evictions are enough.
extension PlacementVerifier {
    /// - Parameter isPending: Whether the plan leaves the pod pending.
    func preemptionViolations(in plan: Plan, isPending: (PodKey) -> Bool) -> [Violation] {
        guard !plan.preemptions.isEmpty else { return [] }
        var violations: [Violation] = []
        var (victims, reserved): (Set<PodKey>, Set<PodKey>) = ([], [])
        for preemption in plan.preemptions {
            for key in preemption.reservations.map(\.pod) where !isPending(key) || !reserved.insert(key).inserted {
                violations.append(Violation(.preemptorNotPending, pod: key))
            }
            violations += self.rightViolations(preemption)
            let lowest = self.pods(preemption.reservations.map(\.pod)).map(\.priority).min() ?? .min
            for disruption in preemption.disruptions {
                violations += self.victimViolations(disruption, below: lowest)
                for key in disruption.pods where !victims.insert(key).inserted {
                    violations.append(Violation(.victimTwice, pod: key))
                }
            }
        }
        let takenBack: [PodKey] = plan.preemptions.flatMap(\.disruptions).filter(\.isForGuarantee).flatMap(\.pods)
        let deletable: [PodKey] = self.pods(takenBack).filter(\.budgetYields).map(\.key)
        violations += self.budgetViolations(victims.subtracting(deletable)) + self.tornGangs(plan, victims)
        let places = plan.preemptions.flatMap(\.reservations)
        return violations + self.roomViolations(of: places, after: plan.assignments, without: victims)
    }

    func pods(_ keys: [PodKey]) -> [PodState] {
        keys.compactMap { key in self.snapshot.podIndex(of: key).map { self.snapshot.pods[$0] } }
    }

    /// A preemption must reserve capacity for at least one pod. If it evicts pods, every pod that it serves must be
    /// allowed to preempt.
    private func rightViolations(_ preemption: Preemption) -> [Violation] {
        guard !preemption.reservations.isEmpty else { return [Violation(.evictsForNobody, group: preemption.group)] }
        guard !preemption.disruptions.isEmpty else { return [] }
        return self.pods(preemption.reservations.map(\.pod)).filter { !$0.mayPreempt }
            .map { Violation(.mustNotPreempt, pod: $0.key) }
    }

    /// - Parameter lowest: The lowest priority among the pods that preempt.
    private func victimViolations(_ disruption: Disruption, below lowest: Int32) -> [Violation] {
        let states = self.pods(disruption.pods)
        var violations: [Violation] = []
        for pod in states {
            let isFree = pod.node != nil && !pod.isTerminating && !pod.isDaemonOrStaticPod && !pod.isProtected
            if !isFree { violations.append(Violation(.victimUntouchable, pod: pod.key)) }
            let mayEnd = pod.stopCost.ownCause.kind == .ends || pod.refusesDisruption
            if disruption.isForGuarantee, mayEnd, !pod.stopCost.hasConsent, !pod.mustReturnLoan {
                violations.append(Violation(.victimUntouchable, pod: pod.key))
            }
            if disruption.isForGuarantee
                ? pod.priority > lowest && pod.isSparedByLowerPriorities : pod.priority >= lowest
            {
                violations.append(
                    Violation(.victimNotLower(priority: pod.priority, preemptor: lowest), pod: pod.key))
            }
        }
        let roots = Set(states.map { $0.group.map(self.forest.root(of:)) })
        let isRight =
            states.count == disruption.pods.count && !states.isEmpty && roots == [disruption.group]
            && disruption.priority == states.map(\.priority).max()
            && (disruption.kind == .pod) == (disruption.group == nil)
        if !isRight { violations.append(Violation(.disruptionMisstated, group: disruption.group)) }
        return violations
    }

    private func budgetViolations(_ victims: Set<PodKey>) -> [Violation] {
        let states = self.pods(victims.sorted())
        let doubly = states.filter { pod in self.snapshot.budgets.count { $0.covers(pod) } > 1 }
        return doubly.map { Violation(.victimUntouchable, pod: $0.key) }
            + self.snapshot.budgets.compactMap { budget in
                let taken = states.count(where: budget.covers)
                guard taken > 0, taken > budget.disruptionsAllowed else { return nil }
                return Violation(.budgetExceeded(budget.name, allowed: budget.disruptionsAllowed, taken: taken))
            }
    }

    /// A gang that loses members must either lose all of them or keep its minimums: that of the top-level group, and
    /// that of each leaf group that still has a member. The gang must not get new members in the same plan.
    ///
    /// A group that is already below its minimum may stay there, but must not fall further.
    private func tornGangs(_ plan: Plan, _ victims: Set<PodKey>) -> [Violation] {
        let forest = self.forest
        let roots = Set(self.pods(victims.sorted()).compactMap(\.group).map(forest.root(of:)))
        let fed = Set(self.pods(plan.assignments.map(\.pod)).compactMap(\.group).map(forest.root(of:)))
        var violations = roots.intersection(fed).sorted().map { Violation(.victimGangGrows, group: $0) }
        func runs(_ index: Int) -> Bool {
            self.snapshot.pods[index].node != nil && !self.snapshot.pods[index].isTerminating
        }
        func stays(_ index: Int) -> Bool { runs(index) && !victims.contains(self.snapshot.pods[index].key) }
        for root in roots.sorted() where forest[root]?.isEvictedSingly != true {
            let left = forest.members(under: root).filter(stays)
            guard !left.isEmpty else { continue }
            if let fewest = forest[root]?.minPods, left.count < fewest {
                violations.append(Violation(.gangTorn(left: left.count, minMember: fewest), group: root))
            }
            for key in [root] + Set(left.compactMap { self.snapshot.pods[$0].group }).sorted() {
                let count = forest.isRooted(key) ? forest.satisfiedCount(of: key, isPlaced: stays) : 0
                let minimum = forest[key]?.minMember ?? 0
                if count < minimum, !forest.isRooted(key) || count < forest.satisfiedCount(of: key, isPlaced: runs) {
                    violations.append(Violation(.gangTorn(left: count, minMember: minimum), group: key))
                }
            }
        }
        return violations
    }

    /// Placeholder devices for a bound pod that has no free device on an overcommitted node. The placeholder stops the
    /// verifier from assuming that the pod takes a device that a victim frees, because it is unknown which device that
    /// would be. No pool has index -1, so the placeholder occupies no device.
    private static func none(of pod: PodState) -> [DeviceAssignment] {
        pod.deviceRequests.prefix(1).map { DeviceAssignment(resource: $0.resource, index: -1, kind: $0.kind) }
    }

    /// Checks that pods fit on their reserved nodes once the `gone` and the terminating pods are gone. The assigned pods
    /// count as running.
    ///
    /// Which device a plugin will pick is not checked, because other pods may start or end before then.
    func roomViolations(
        of reserved: [Assignment], after assigned: [Assignment], without gone: Set<PodKey>
    ) -> [Violation] {
        // Devices on other nodes do not matter here.
        let nodes = Set(reserved.map(\.node))
        let named: Set<PodKey> = Set(reserved.map(\.pod))
        let guessed = self.snapshot.pods.filter { $0.node != nil && $0.knownDevices.isEmpty && !gone.contains($0.key) }
        let held = HeldDevices(self.snapshot, on: nodes.intersection(guessed.compactMap(\.node))).byPod
        let placed = Dictionary(assigned.map { ($0.pod, $0) }) { first, _ in first }
        let pods = self.snapshot.pods.indices.compactMap { index -> PodState? in
            var pod = self.snapshot.pods[index]
            if gone.contains(pod.key) { return nil }
            if let assignment = placed[pod.key] {
                pod.schedulingPhase = .bound(assignment.node)
                pod.holdDevices(of: assignment)
                return pod
            }
            if pod.standIn != nil, pod.node == nil { pod.schedulingPhase = .pending }
            // Another waiting pod can only matter through its claims or volumes.
            guard let node = pod.node else { return named.contains(pod.key) || pod.boxedConstraints != nil ? pod : nil }
            if pod.isTerminating && !pod.isTerminationOverdue { return nil }
            guard nodes.contains(node), pod.knownDevices.isEmpty else { return pod }
            pod.knownDevices = held[index] ?? []
            if pod.knownDevices.isEmpty { pod.knownDevices = Self.none(of: pod) }
            return pod
        }
        let future = ClusterSnapshot(
            nodes: self.snapshot.nodes, pods: pods, groups: self.snapshot.groups, topology: self.snapshot.topology)
        return PlacementVerifier(snapshot: future).violations(of: reserved).filter {
            if case .deviceNotByPluginRule = $0.kind { false } else { true }
        }
    }
}
