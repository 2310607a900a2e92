import SchedulingModel

extension ReasonText {
    /// The fix as a sentence, followed by any caveats, such as a disruption budget that currently forbids it.
    func fixMessage(_ pending: PendingPod) -> String? {
        if case .preempt(let pods, _)? = pending.fix, !pending.fixTakesPlannedRoom,
            let known = pods.first.flatMap({ self.evictionMessages[self.audience]?[$0] }), known.fix == pending.fix
        {
            return known.message
        }
        return pending.fix.map { fix in
            let advice: String =
                self.shareAdvice(fix, pending) ?? self.avoidanceAdvice(fix, pending) ?? self.correction(fix, pending)
                ?? self.topologyWaitAdvice(fix, pending) ?? self.computeDomainAdvice(fix, pending)
                ?? self.reclaimAdvice(fix, pending) ?? self.message(for: self.written(fix, pending))
            return self.smallerSubgroups(pending) + advice + self.scope(of: fix, pending)
                + (pending.fixTakesPlannedRoom ? "; other pending workloads may then wait instead" : "")
                + self.objection(to: fix) + self.brokenSlices(fix) + self.moveAdvice(fix)
                + self.inferredGangAdvice(fix, pending)
        }
    }

    /// The fix for pods that must run together only because they share a volume claim. They have no pod affinity that
    /// could be relaxed.
    private func shareAdvice(_ fix: Fix, _ pending: PendingPod) -> String? {
        guard case .relaxConstraint(.podAffinityUnsatisfied, _) = fix, self.sharedClaim(of: pending) != nil else {
            return nil
        }
        return "give each pod a claim of its own"
    }

    /// Only a guarantee evicts pods that have no lower priority.
    func reclaimAdvice(_ fix: Fix, _ pending: PendingPod) -> String? {
        guard case .preempt(let pods, let nodes) = fix, let priority = self.pods([pending.pod]).first?.priority,
            self.pods(pods).contains(where: { $0.priority >= priority })
        else { return nil }
        return "evict \(self.audience.list(pods)) from \(Self.list(nodes)), to take back borrowed GPUs"
    }

    /// The fix for a gang whose preferred domain counts as required for now.
    private func topologyWaitAdvice(_ fix: Fix, _ pending: PendingPod) -> String? {
        guard case .widenTopology = fix, let gang = pending.group.flatMap(self.snapshot.group),
            let end = gang.topologyWaitEndSeconds
        else { return nil }
        let advice =
            "wait until \(WaitText.time(end)), or remove berth.dev/topology-wait: "
            + "the gang may then start outside its preferred domain"
        let requiresMore = gang.topology.count(where: \.isRequired) > 1
        return requiresMore ? "\(advice); if that is not enough, \(self.message(for: fix))" : advice
    }

    /// The fix for a gang that Berth keeps in one NVLink domain although its manifest does not require that.
    private func computeDomainAdvice(_ fix: Fix, _ pending: PendingPod) -> String? {
        guard case .widenTopology = fix, let index = self.snapshot.podIndex(of: pending.pod) else { return nil }
        var path: [PodGroup] = []
        var next = self.snapshot.pods[index].group
        while let group = next.flatMap(self.snapshot.group), !path.contains(group) {
            path.append(group)
            next = group.parent
        }
        guard let top = path.last else { return nil }
        // The pod may be a member without a channel, whose own subgroup has no constraint.
        let groups = path + self.snapshot.groups.filter { $0.parent == top.key }
        guard groups.contains(where: { $0.isNVLinkInferred }) else { return nil }
        let advice =
            "annotate its pods with berth.dev/topology-preferred: nvlink, so that their ComputeDomain may span "
            + "NVLink domains"
        let statesOthers = groups.contains { $0.topology.contains { $0.isRequired && $0.axis != .nvlink } }
        return statesOthers ? "\(advice), and \(self.message(for: fix))" : advice
    }

    /// What the fix's stops cost, and the budget that forbids them.
    func objection(to fix: Fix) -> String {
        guard case let stopped = fix.stoppedPods, !stopped.isEmpty else { return "" }
        let budget =
            switch self.ledger.budgetObjection(to: self.pods(stopped)) {
            case .exhausted(let budgets)?: "; disruption budget \(self.list(budgets)) currently forbids this"
            case .overlapping(let budgets)?:
                "; the API server does not evict pods with two disruption budgets (\(self.list(budgets)))"
            case nil: ""
            }
        let isPreemption: Bool = if case .preempt = fix { true } else { false }
        return budget + self.stopCost(of: stopped, byBerth: isPreemption)
    }

    /// The fix as an instruction.
    func message(for fix: Fix) -> String {
        switch fix {
        case .waitForTermination(let pods, let nodes):
            return "wait for \(self.audience.list(pods)) to terminate on \(Self.list(nodes)); then it fits"
        case .waitForRollout: return "wait for the rollout to stop more old pods as new ones become ready; then it fits"
        case .changeRollout(_, let field?, let count):
            return "set \(field) to \(count), so that old pods stop before the new ones are ready"
        case .changeRollout(let workload, nil, _):
            return "delete \(workload) and create it again, because it stops no old pod before the new ones are ready"
        case .movePods(let pods, let targets): return "move " + self.moves(pods, targets)
        case .preempt(let pods, let nodes):
            return "evict \(self.audience.list(pods)) of lower priority from \(Self.list(nodes))"
        case .freePods(let pods, let nodes):
            let cause: String =
                self.isPaused
                ? "Berth preempts nothing until berth resume"
                : "preemptionPolicy is Never, Berth does not place the pod, or preemption is paused after earlier evictions"
            return "evict \(self.audience.list(pods)) from \(Self.list(nodes)) by hand: \(cause)"
        case .addTolerations(let taints, let nodeCount):
            return "tolerate \(Self.text(of: taints)); \(Self.opened(nodeCount))"
        case .addNodes(let count, let like):
            if let node = self.snapshot.nodeIndex(of: like), self.snapshot.nodes[node].slice != nil {
                return "add TPU slices like that of \(like), with \(AmountText.count(count, "host")) in all"
            }
            return (self.isBuyingPaused ? "let Berth buy nodes again with berth resume, or " : "")
                + "add \(AmountText.count(count, "empty node")) like \(like)"
        case .widenTopology(let axis?):
            return
                "relax the required topology to \(self.snapshot.topology.name(of: axis)): the gang fits at that level"
        case .widenTopology(nil): return "remove the required topology: the gang fits if it may spread"
        case .lowerMinMember(let minMember):
            return "lower its minimum to \(AmountText.count(minMember, "member")) (berth.dev/min-member), which fit"
        case .lowerRequest(let resource, let amount):
            return "lower the request for \(resource) to \(AmountText.amount(amount, of: resource))"
        case .lowerDeviceCount(let claim, let request, let count):
            return
                "lower the count of request \(request) in claim \(claim) to \(count); that needs a new ResourceClaim or template"
        case .lowerDeviceMemory(let resource, let amount):
            return "lower the memory declared for each \(resource) to \(amount) MiB"
        case .shareDevices(let nodeCount):
            return "allow it to share GPUs (berth.dev/gpu-sharing: allowed); \(Self.opened(nodeCount))"
        case .relaxConstraint(let reason, let nodeCount):
            return "\(Self.relaxation(of: reason)); \(Self.opened(nodeCount))"
        case .honorNodeTaints:
            return
                "set nodeTaintsPolicy: Honor in the topology spread constraint: nodes with taints that the pod does not "
                + "tolerate no longer count"
        case .correctObject: return "correct the object"
        case .createAgain(let pods):
            return
                "delete \(self.audience.list(pods)) and create \(pods.count == 1 ? "it" : "them") again, because no controller will"
        case .raiseBackoffLimit(let job):
            return "raise the backoffLimit of Job \(job), so that the Job replaces the pod instead of failing"
        }
    }

    private static func opened(_ nodeCount: Int) -> String {
        "\(AmountText.count(nodeCount, "node")) would then fit"
    }

    static func text(of taints: [Taint]) -> String { AmountText.list(taints.map { self.text(of: $0) }) }

    /// Continues "disruption budget".
    private func list(_ budgets: [DisruptionBudget]) -> String {
        let own: [String] = budgets.filter { self.audience.sees($0.namespace) }.map { "\($0.namespace)/\($0.name)" }
        return own.isEmpty ? "of another namespace" : AmountText.list(own)
    }

    private static func list(_ nodes: [NodeName]) -> String {
        AmountText.list(NameFolding.fold(Set(nodes.map(\.rawValue)).sorted()))
    }

    private func moves(_ pods: [PodKey], _ targets: [NodeName]) -> String {
        AmountText.list(zip(pods, targets).map { "\(self.audience.list([$0])) to \($1)" })
    }

    /// What to change so that the constraint no longer applies.
    private static func relaxation(of reason: ReasonCode) -> String {
        switch reason {
        case .nodeUnschedulable: "uncordon nodes"
        case .nodeNotReady: "bring nodes back to Ready"
        case .nodeUnhealthy: "repair nodes"
        case .kubeletRefused: "correct what the kubelet reports"
        case .nodeAffinityMismatch: "relax the nodeSelector or node affinity"
        case .untoleratedTaint: "tolerate the taint"
        case .hostPortConflict: "use another host port"
        case .volumeUnavailable, .volumeNodeAffinityMismatch: "use volumes that more nodes can reach"
        case .missingNodeFeature: "remove the need for the node feature"
        case .topologySpreadViolated: "relax the topology spread constraint"
        case .podAffinityUnsatisfied: "relax the pod affinity"
        case .podAntiAffinityViolated: "relax the pod anti-affinity"
        case .domainOccupied: "remove the exclusive topology"
        case .nodesReserved: "state a run time that ends before the reservation does"
        case .aboveGuarantee: "let it borrow with the pod annotation \(StopCost.consentKey): \"true\""
        case .insufficientGPUs, .insufficientGPUMemory, .unsuitableGPUs, .insufficientCPU, .insufficientMemory,
            .insufficientResource, .tooManyPods, .tooManyVolumes, .volumeInUse, .topologyDomainTooSmall, .tooFewMembers,
            .groupInvalid, .siblingsUnplaced, .invalidRequest, .pinnedNodeUnavailable, .noNodes, .searchLimitReached,
            .insufficientDevices, .noMatchingDevices, .deviceConstraintUnsatisfied, .insufficientDeviceCounters,
            .insufficientDeviceCapacity, .untoleratedDeviceTaint, .incompleteDevicePool, .deviceSelectorFailed,
            .tooManyDevices, .claimMissing, .claimBeingDeleted, .deviceClassMissing, .claimAllocatedElsewhere,
            .deviceSelectorUndecided, .placementRefused, .numaMisaligned, .startTimedOut:
            "relax the constraint that causes this: \(ReasonText.words(for: reason))"
        }
    }
}
