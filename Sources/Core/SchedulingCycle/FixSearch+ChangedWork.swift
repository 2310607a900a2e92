import PlacementSolver
import SchedulingModel

/// Fixes that change the pods' own requests and constraints, tried on the whole gang.
extension FixSearch {
    /// The maximum number of variants of one fix that are tried for a gang.
    private static let changeLimit = 8

    // MARK: Gangs

    /// The taints that all pending members would have to tolerate.
    mutating func groupToleration(_ top: Int) -> Fix? {
        guard let member = self.pending(top).first else { return nil }
        for fix in self.tolerations(member).prefix(Self.changeLimit) {
            guard case .addTolerations(let taints, _) = fix else { continue }
            if self.places(top, changing: { $0.constraints.tolerations += Self.tolerating(taints) }) { return fix }
        }
        return nil
    }

    fileprivate static func tolerating(_ taints: [Taint]) -> [Toleration] {
        taints.map { Toleration(key: $0.key, match: .equal($0.value), effect: $0.effect) }
    }

    /// Removes one constraint from all pending members.
    mutating func groupRelaxed(_ top: Int, _ code: ReasonCode) -> Fix? {
        guard let member = self.firstPending(top), let fix = self.relaxed(member, code) else { return nil }
        return self.places(top, changing: { $0.constraints.relax(code) }) ? fix : nil
    }

    /// Lets all pending members accept devices that other pods may share.
    mutating func groupSharing(_ top: Int) -> Fix? {
        guard let member = self.firstPending(top), let fix = self.sharing(member) else { return nil }
        return self.places(top, changing: { $0.acceptSharing() }) ? fix : nil
    }

    /// The largest request of the scarce resource with which all members fit.
    mutating func groupSmallerRequest(_ top: Int, _ explanation: Diagnosis.Explanation) -> Fix? {
        guard let resource = Self.shortResource(explanation),
            let member = self.pending(top).first(where: { self.snapshot.pods[$0].requests[resource] > 0 })
        else { return nil }
        for amount in self.smallerAmounts(of: resource, for: member).prefix(Self.changeLimit)
        where self.places(top, changing: { $0.ask(for: resource, atMost: amount) }) {
            return .lowerRequest(resource: resource, to: amount)
        }
        return nil
    }

    /// The most claimed devices with which all members fit.
    mutating func groupFewerDevices(_ top: Int) -> Fix? {
        guard let member = self.pending(top).first(where: { self.snapshot.pods[$0].claimsDevices }) else { return nil }
        return self.lowerDeviceCount(of: member) { $0.fitsWithGang(member, after: $1) }
    }

    /// The most devices on one NUMA node with which all members fit.
    mutating func groupAlignedRequest(_ top: Int) -> Fix? {
        guard let member = self.pending(top).first(where: { self.deviceCount($0) > 0 }) else { return nil }
        return self.alignedRequests(of: member).first { self.fitsWithGang(member, after: $0) }
    }

    /// Whether a fix found for one member lets it join the running members. The gang may have to stay within their
    /// domain.
    mutating func letsJoin(_ fix: Fix, _ pod: Int, _ top: Int) -> Bool {
        guard fix.changesTheWork else { return self.makesRoom(fix, forGroup: top) }
        var trial = self.trial(for: pod, changing: [pod]) { $0.change(as: fix) }
        return trial.place().contains(trial.pod)
    }

    /// Whether the gang fits after this change to every pending member.
    private mutating func places(_ top: Int, changing change: (inout PodState) -> Void) -> Bool {
        let members = self.pending(top)
        guard let first = members.first else { return false }
        var trial = self.trial(for: first, changing: Set(members), by: change)
        return !trial.place().isEmpty
    }

    // MARK: Single pods

    /// The fewest taints that the pod would have to tolerate. If the pod's topology spread honors taints, a new
    /// toleration also changes the spread, so each choice is checked with a trial placement.
    mutating func toleration(_ pod: Int) -> Fix? {
        let choices = self.tolerations(pod)
        let spread = self.snapshot.pods[pod].constraints.topologySpread
        guard spread.contains(where: { $0.isRequired && $0.honorsNodeTaints }) else { return choices.first }
        return choices.prefix(Self.changeLimit).first { fix in
            guard case .addTolerations(let taints, _) = fix else { return false }
            return self.fits(pod) { $0.constraints.tolerations += Self.tolerating(taints) }
        }
    }

    /// Removes the pod's affinity or anti-affinity to other pods, and counts the nodes on which it then fits. This
    /// needs a trial, because another pod's anti-affinity may also exclude it.
    mutating func withoutAffinity(_ pod: Int, _ code: ReasonCode) -> Fix? {
        let state = self.snapshot.pods[pod]
        let labels = self.state.selectedLabels(of: pod)
        // All pending pods of the workload are changed together. Running pods stay unchanged.
        let alike = self.snapshot.pods.indices.filter { index in
            let other = self.snapshot.pods[index]
            return other.schedulingPhase == .pending && other.key.namespace == state.key.namespace
                && other.boxedConstraints == state.boxedConstraints && self.state.selectedLabels(of: index) == labels
        }
        var trial = self.trial(for: pod, changing: Set(alike)) { $0.constraints.relax(code) }
        let nodes = trial.fittingNodes()
        return nodes.isEmpty ? nil : self.opening(nodes, by: .relaxConstraint(code, nodeCount: nodes.count))
    }

    /// Tries `nodeTaintsPolicy: Honor`, so that topology spread ignores nodes with untolerated taints. Nil if that is
    /// not enough.
    mutating func honoringTaints(_ pod: Int) -> Fix? {
        self.fits(pod) { $0.constraints.honorNodeTaints() } ? .honorNodeTaints : nil
    }

    /// Accepts devices that other pods may share, if that alone is enough.
    mutating func sharing(_ pod: Int) -> Fix? {
        let wouldDo = self.rejections(pod).answers.contains { reasons in
            !reasons.isEmpty && reasons.allSatisfy { if case .unsuitableDevices = $0 { true } else { false } }
        }
        guard wouldDo else { return nil }
        var trial = self.trial(for: pod, changing: [pod]) { $0.acceptSharing() }
        let nodes = trial.fittingNodes()
        return nodes.isEmpty ? nil : self.opening(nodes, by: .shareDevices(nodeCount: nodes.count))
    }

    /// The most memory that a device has free for this pod, among nodes with no other obstacle.
    mutating func lessMemory(_ pod: Int) -> Fix? {
        let rejections = self.rejections(pod)
        var best: (resource: ResourceName, freeMiB: Int64)?
        for reasons in rejections.answers where reasons.count == 1 {
            guard case .insufficientDeviceMemory(let resource, _, let free?, _) = reasons[0], free > 0 else { continue }
            if free > best?.freeMiB ?? 0 { best = (resource, free) }
        }
        guard let best else { return nil }
        let fix = Fix.lowerDeviceMemory(resource: best.resource, toMiB: best.freeMiB)
        return self.fits(pod) { $0.change(as: fix) } ? fix : nil
    }

    /// The most claimed devices with which the pod fits.
    mutating func fewerDevices(_ pod: Int) -> Fix? {
        self.lowerDeviceCount(of: pod) { search, fix in search.fits(pod) { $0.change(as: fix) } }
    }

    /// The most devices on one NUMA node with which the pod fits.
    mutating func alignedRequest(_ pod: Int) -> Fix? {
        self.alignedRequests(of: pod).first { fix in self.fits(pod) { $0.change(as: fix) } }
    }

    /// Fixes that lower the request to what one NUMA node has free, largest first, among nodes with no other obstacle.
    private mutating func alignedRequests(of pod: Int) -> [Fix] {
        var amounts: [ResourceName: Set<Int>] = [:]
        for reasons in self.rejections(pod).answers where reasons.count == 1 {
            guard case .numaMisaligned(let conflict) = reasons[0] else { continue }
            amounts[conflict.resource, default: []].formUnion(
                conflict.free.filter { 0 < $0 && $0 < conflict.requested })
        }
        let choices = amounts.flatMap { resource, counts in counts.map { (count: $0, resource: resource) } }
        return choices.sorted(by: >).prefix(Self.changeLimit).map {
            .lowerRequest(resource: $0.resource, to: Int64($0.count))
        }
    }

    /// Whether the pod, or its gang if it has one, fits after a fix that changes its own request.
    mutating func fitsWithGang(_ pod: Int, after fix: Fix) -> Bool {
        let top = self.state.groups.topGroupByPod[pod]
        return top < 0 ? self.fits(pod) { $0.change(as: fix) } : self.places(top, changing: { $0.change(as: fix) })
    }

    /// Whether the pod fits on some node after the change, regardless of its gang.
    private mutating func fits(_ pod: Int, after change: (inout PodState) -> Void) -> Bool {
        var trial = self.trial(for: pod, changing: [pod], by: change)
        return trial.fitsAlone()
    }

    /// A fix that lowers the device count of one request in the pod's claims. It takes the unmet request on the node
    /// with the most free matching devices, and bisects for the largest count that `works` accepts.
    private mutating func lowerDeviceCount(of pod: Int, works: (inout FixSearch, Fix) -> Bool) -> Fix? {
        let claims = self.snapshot.pods[pod].constraints.deviceClaims.filter { $0.replacedResource == nil }
        let shortages = self.rejections(pod).answers.compactMap { reasons -> DeviceShortage? in
            guard reasons.count == 1, case .devicesUnavailable(let shortage) = reasons[0] else { return nil }
            return claims.contains { $0.name == shortage.claim } ? shortage : nil
        }
        // If several alternatives select the same devices, the last one is the fallback, so its count is lowered.
        guard let shortage = shortages.max(by: { $0.free < $1.free }),
            let claim = claims.first(where: { $0.name == shortage.claim }),
            let request = claim.requests.first(where: { $0.name == shortage.request }),
            let alternative = request.alternatives.last(where: {
                $0.selection == shortage.selection && $0.count != nil
            }),
            let requested = alternative.count
        else { return nil }
        var best: Fix?
        var (least, most) = (1, min(requested - 1, shortage.free))
        while least <= most {
            let count = (least + most + 1) / 2
            let fix = Fix.lowerDeviceCount(claim: claim.name, request: request.fullName(of: alternative), to: count)
            if works(&self, fix) { (best, least) = (fix, count + 1) } else { most = count - 1 }
        }
        return best
    }
}

extension RejectionReason {
    /// Whether a change to the pod can remove the obstacle, and not only a change to other pods.
    var isUpToThePod: Bool {
        if case .podAntiAffinityViolated(_, let isByExisting) = self { !isByExisting } else { true }
    }
}

extension SchedulingConstraints {
    /// `nodeTaintsPolicy: Honor` in every required topology spread constraint.
    fileprivate mutating func honorNodeTaints() {
        for index in self.topologySpread.indices where self.topologySpread[index].isRequired {
            self.topologySpread[index].honorsNodeTaints = true
        }
    }

    /// Removes the constraints that the reason is about.
    fileprivate mutating func relax(_ code: ReasonCode) {
        switch code {
        case .nodeAffinityMismatch:
            self.nodeSelector = [:]
            self.requiredNodeAffinity = nil
        case .hostPortConflict: self.hostPorts = []
        case .volumeNodeAffinityMismatch: self.volumes = .none
        case .missingNodeFeature: self.nodeFeatures = []
        case .topologySpreadViolated: self.topologySpread = []
        case .podAffinityUnsatisfied: self.requiredPodAffinity = []
        case .podAntiAffinityViolated: self.requiredPodAntiAffinity = []
        case .nodeUnschedulable: self.tolerations.append(Toleration(key: Taint.unschedulable.key))
        case .nodeUnhealthy, .kubeletRefused: self.tolerations.append(.faults)
        case .nodeNotReady:
            self.tolerations += [Taint.notReady.key, Taint.unreachableKey].map { Toleration(key: $0) }
        default: break
        }
    }
}

extension PodState {
    /// Applies a fix that changes the pod itself.
    fileprivate mutating func change(as fix: Fix) {
        switch fix {
        case .addTolerations(let taints, _): self.constraints.tolerations += FixSearch.tolerating(taints)
        case .lowerRequest(let resource, let amount): self.ask(for: resource, atMost: amount)
        case .lowerDeviceMemory(let resource, let amount): self.declareMemory(of: resource, atMostMiB: amount)
        case .lowerDeviceCount(let claim, let request, let count): self.claim(atMost: count, by: request, of: claim)
        case .shareDevices: self.acceptSharing()
        case .relaxConstraint(let code, _): self.constraints.relax(code)
        case .honorNodeTaints: self.constraints.honorNodeTaints()
        case .waitForRollout, .changeRollout: break
        case .waitForTermination, .movePods, .preempt, .freePods, .addNodes, .widenTopology, .lowerMinMember,
            .correctObject, .createAgain, .raiseBackoffLimit:
            break
        }
    }

    fileprivate mutating func acceptSharing() {
        for index in self.deviceRequests.indices where self.deviceRequests[index].kind == .whole {
            self.deviceRequests[index].kind = .slot
        }
    }

    fileprivate mutating func ask(for resource: ResourceName, atMost amount: Int64) {
        self.requests[resource] = min(self.requests[resource], amount)
        for index in self.deviceRequests.indices where self.deviceRequests[index].resource == resource {
            self.deviceRequests[index].count = min(self.deviceRequests[index].count, Int(clamping: amount))
        }
    }

    /// - Parameter fullName: See `DeviceClaim.Request.fullName(of:)`.
    private mutating func claim(atMost count: Int, by fullName: String, of name: String) {
        guard let claim = self.constraints.deviceClaims.firstIndex(where: { $0.name == name }) else { return }
        for (position, request) in self.constraints.deviceClaims[claim].requests.enumerated() {
            guard let index = request.alternatives.firstIndex(where: { request.fullName(of: $0) == fullName }),
                let wanted = request.alternatives[index].count
            else { continue }
            self.constraints.deviceClaims[claim].requests[position].alternatives[index].count = min(wanted, count)
        }
    }

    fileprivate mutating func declareMemory(of resource: ResourceName, atMostMiB amount: Int64) {
        for index in self.deviceRequests.indices where self.deviceRequests[index].resource == resource {
            let declared = self.deviceRequests[index].memoryMiBPerDevice
            self.deviceRequests[index].memoryMiBPerDevice = declared.map { min($0, amount) }
        }
    }
}
