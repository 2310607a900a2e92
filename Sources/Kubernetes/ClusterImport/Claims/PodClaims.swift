import KubernetesAPI
import SchedulingModel

/// Reads a pod's ResourceClaims and the devices that are allocated to them.
struct PodClaims {
    let objects: ObjectDirectory
    /// The drivers whose devices Berth allocates.
    let ownedDrivers: Set<String>

    struct Result: Equatable {
        var claims: [DeviceClaim] = []
        var devices: [ClaimedDevice] = []
    }

    /// Whether the input shows which devices can be claimed. If files contain a DeviceClass but no ResourceSlice, the
    /// cluster is taken to have no such devices.
    var knowsDevices: Bool {
        !self.objects.saysNothing(about: .resourceSlice)
            || !self.objects.isLive && !self.objects.saysNothing(about: .deviceClass)
    }

    /// - Parameters:
    ///   - node: The node that the pod runs on; nil for a pending pod.
    ///   - requests: The pod's resource requests, which a device class may serve.
    func claims(of pod: Pod, on node: ImportedNode?, _ requests: ResourceAmounts) -> Result {
        var result = Result()
        // Only kube-scheduler creates claims for extended resources that a DeviceClass serves, not Berth.
        let isBoundByUs = node == nil && pod.spec.schedulerName == BerthConfiguration.bindingSchedulerName
        let asksForResources = !isBoundByUs && requests.entries.contains { $0.name.isExtended }
        // Most pods claim nothing.
        let classes = asksForResources ? self.objects.extendedResources : [:]
        guard !pod.spec.resourceClaims.isEmpty || !classes.isEmpty, self.knowsDevices else { return result }
        for claim in pod.spec.resourceClaims { self.add(claim, of: pod, on: node, to: &result) }
        for entry in requests.entries where !classes.isEmpty {
            guard entry.amount > 0, let deviceClass = classes[entry.name] else { continue }
            self.add(entry.name, servedBy: deviceClass, of: pod, on: node, entry.amount, to: &result)
        }
        return result
    }

    // MARK: Claims of the pod

    private func add(_ claim: PodResourceClaim, of pod: Pod, on node: ImportedNode?, to result: inout Result) {
        let namespace = pod.metadata.planNamespace
        let made = pod.claimStatus?.generatedClaims[claim.name]
        // Kubernetes decided that the pod needs no claim for this entry.
        if case .some(.none) = made { return }
        let groupClaim = GroupClaim(claim, of: pod, self.objects)
        let name = claim.resourceClaimName ?? made.flatMap(\.self) ?? groupClaim?.claimName
        if let name, let object: ResourceClaim = self.objects.read(.resourceClaim, namespace, name) {
            let isShared =
                claim.resourceClaimName != nil || groupClaim != nil || node == nil && object.allocation != nil
            var demand = self.demand(object.spec, name: claim.name, of: pod)
            if isShared { demand.sharedName = "\(namespace)/\(name)" }
            demand.isReservedByUs = node == nil && self.isReservedByUs(object, for: pod)
            if node == nil, object.metadata.isTerminating { demand.problem = .beingDeleted }
            if let node, let inventory = node.state.claimableDevices, let allocation = object.allocation {
                result.devices += allocation.devices(
                    in: inventory, on: node.state.name, of: object.spec, claim: result.claims.count)
            }
            return result.claims.append(demand)
        }
        let template: ResourceClaimTemplate? = claim.resourceClaimTemplateName.flatMap {
            self.objects.read(.resourceClaimTemplate, namespace, $0)
        }
        // The claim may not exist yet, or the input may lack it.
        let mayBeMissing = name == nil || node != nil || !pod.existsInCluster
        if let template, mayBeMissing || self.objects.saysNothing(about: .resourceClaim) {
            var demand = self.demand(template.spec, name: claim.name, of: pod)
            demand.sharedName = groupClaim?.sharedName
            return result.claims.append(demand)
        }
        if template == nil, mayBeMissing, let name = claim.resourceClaimTemplateName,
            self.objects.computeDomain(ofTemplate: name, in: namespace) != nil
        {
            return result.claims.append(self.channel(named: claim.name, of: pod))
        }
        result.claims.append(DeviceClaim(name: claim.name, problem: node == nil ? .missing : nil))
    }

    private func isReservedByUs(_ claim: ResourceClaim, for pod: Pod) -> Bool {
        guard pod.spec.schedulerName == BerthConfiguration.bindingSchedulerName, !self.ownedDrivers.isEmpty,
            let allocation = claim.allocation, claim.reservedFor.contains(where: { $0.uid == pod.metadata.uid })
        else { return false }
        return allocation.results.allSatisfy { self.ownedDrivers.contains($0.driver) }
    }

    /// The claim that NVIDIA's driver will create for a ComputeDomain whose template does not exist yet.
    private func channel(named name: String, of pod: Pod) -> DeviceClaim {
        let selection = DeviceSelection(deviceClass: ComputeDomain.channelClass)
        var claim = DeviceClaim(
            name: name, requests: [.init(name: "channel", alternatives: [.init(selection: selection, count: 1)])])
        claim.isAllocatedByPlanner = pod.spec.schedulerName == BerthConfiguration.bindingSchedulerName
        let deviceClass: DeviceClass? = self.objects.read(.deviceClass, "", selection.deviceClass)
        if pod.spec.nodeName == nil, deviceClass == nil { claim.problem = .missingClass(selection.deviceClass) }
        return claim
    }

    private func demand(_ spec: ResourceClaimSpec, name: String, of pod: Pod) -> DeviceClaim {
        var claim = DeviceClaim(
            name: name,
            requests: spec.requests.map { request in
                DeviceClaim.Request(name: request.name, alternatives: request.alternatives.map(\.model))
            },
            constraints: spec.constraints.map { constraint in
                switch constraint.rule {
                case .matchAttribute(let name): .init(attribute: name, rule: .equal, requests: constraint.requests)
                case .distinctAttribute(let name):
                    .init(attribute: name, rule: .distinct, requests: constraint.requests)
                }
            })
        claim.isAllocatedByPlanner = pod.spec.schedulerName == BerthConfiguration.bindingSchedulerName
        if pod.spec.nodeName == nil { claim.problem = self.problem(of: spec) }
        return claim
    }

    /// A missing device class blocks the whole claim, even if another alternative does not need it.
    private func problem(of spec: ResourceClaimSpec) -> DeviceClaim.Problem? {
        for alternative in spec.requests.flatMap(\.alternatives) {
            let deviceClass: DeviceClass? = self.objects.read(.deviceClass, "", alternative.deviceClassName)
            guard let deviceClass else { return .missingClass(alternative.deviceClassName) }
            for selector in deviceClass.selectors + alternative.selectors {
                if let problem = self.objects.problem(ofSelector: selector.expression) { return problem }
            }
        }
        if let field = spec.unknownField { return .undecided(feature: "the field \(field)") }
        guard !spec.constraints.isEmpty else { return nil }
        let list: String? = ClaimInterest(spec).attributes.intersection(self.objects.listAttributes).min()
        return list.map { .undecided(feature: "a constraint on the list attribute \($0)") }
    }

    // MARK: Extended resources served by a DeviceClass

    /// Adds a claim for an extended resource that a DeviceClass serves. kube-scheduler creates such a claim on nodes
    /// that have no device plugin for the resource.
    private func add(
        _ resource: ResourceName, servedBy deviceClass: String, of pod: Pod, on node: ImportedNode?, _ amount: Int64,
        to result: inout Result
    ) {
        let selection = DeviceSelection(deviceClass: deviceClass)
        var claim = DeviceClaim(
            name: resource.rawValue,
            requests: [.init(name: "", alternatives: [.init(selection: selection, count: Int(clamping: amount))])])
        claim.replacedResource = resource
        if let node, let inventory = node.state.claimableDevices, let status = pod.claimStatus,
            let name = status.extendedResourceClaimName,
            let object: ResourceClaim = self.objects.read(.resourceClaim, pod.metadata.planNamespace, name)
        {
            let requests = Set(
                status.extendedResources.filter { $0.resourceName == resource.rawValue }.map(\.requestName))
            let results = object.allocation?.results.filter { requests.contains($0.request) } ?? []
            for found in results.compactMap({ $0.position(among: inventory.devices, on: node.state.name) }) {
                result.devices.append(ClaimedDevice(claim: result.claims.count, request: 0, device: found))
            }
        }
        result.claims.append(claim)
    }
}

extension ClaimRequest.Alternative {
    fileprivate var model: DeviceClaim.Alternative {
        var alternative = DeviceClaim.Alternative(
            name: self.name, selection: self.selection, count: self.mode == .all ? nil : Int(clamping: self.count))
        alternative.hasAdminAccess = self.hasAdminAccess
        alternative.tolerations = self.tolerations.compactMap(Toleration.init)
        alternative.capacities = self.capacityRequests.mapValues { $0.thousandths(rounding: .up) }
        return alternative
    }
}

extension Toleration {
    /// Nil for a toleration of the effect `None`, which has nothing to tolerate.
    fileprivate init?(_ toleration: DeviceToleration) {
        let effect: Taint.Effect?
        switch toleration.effect {
        case .some(.none): return nil
        case .noSchedule: effect = .noSchedule
        case .noExecute: effect = .noExecute
        case nil: effect = nil
        }
        let match: Match = toleration.operator == .exists ? .exists : .equal(toleration.value)
        self.init(key: toleration.key, match: match, effect: effect)
    }
}

extension Pod {
    /// The names of the pod's existing ResourceClaims.
    var claimNames: [String] {
        let made = self.claimStatus
        let named = self.spec.resourceClaims.compactMap { claim in
            claim.resourceClaimName ?? made?.generatedClaims[claim.name].flatMap(\.self)
        }
        return named + [made?.extendedResourceClaimName].compactMap(\.self)
    }
}
