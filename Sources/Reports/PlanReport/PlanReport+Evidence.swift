import SchedulingModel

extension PlanReport {
    /// Sorted by the number of nodes, the largest first, then by code.
    static func inOrder(_ nodesByReason: [ReasonCode: Int]) -> [(reason: ReasonCode, nodeCount: Int)] {
        nodesByReason.map { (reason: $0.key, nodeCount: $0.value) }
            .sorted { ($1.nodeCount, $0.reason.rawValue) < ($0.nodeCount, $1.reason.rawValue) }
    }

    func value(of evidence: Evidence) -> ReportValue {
        .object(
            self.usualMembers(of: evidence)
                + [
                    evidence.subgroup.map { .init("subgroup", .string($0.description)) },
                    evidence.unreachableDomain.map { .init("unreachableDomain", Self.value(of: $0)) },
                ].compactMap(\.self))
    }

    private static func value(of domain: Evidence.UnreachableDomain) -> ReportValue {
        .object([
            .init("topologyKey", .string(domain.topologyKey)), .init("value", .string(domain.value)),
            .init("matchingPods", .integer(domain.matchingPods)), .init("node", .string(domain.node.rawValue)),
            .init("taint", domain.taint.map { Self.value(of: $0) } ?? .null),
        ])
    }

    /// The JSON keys that every evidence object has.
    private func usualMembers(of evidence: Evidence) -> [ReportValue.Member] {
        [
            .init(
                "nodesByReason",
                .object(Self.inOrder(evidence.nodesByReason).map { .init($0.reason.rawValue, .integer($0.nodeCount)) })
            ),
            .init("bestNode", .optional(evidence.bestNode?.rawValue)),
            .init("bestNodeReasons", .array(evidence.bestNodeReasons.map(self.value(of:)))),
            .init("shortfalls", .array(evidence.shortfalls.map(Self.value(of:)))),
            .init("domains", .array(evidence.domains.map(self.value(of:)))),
            .init("detail", .optional(evidence.detail)),
        ]
    }

    private static func value(of shortfall: Evidence.Shortfall) -> ReportValue {
        .object([
            .init("resource", .string(shortfall.resource.rawValue)),
            .init("requested", .integer(shortfall.requested)),
            .init("bestFree", .integer(shortfall.bestFree)),
            .init("largestAllocatable", .integer(shortfall.largestAllocatable)),
        ])
    }

    private func value(of fit: Evidence.DomainFit) -> ReportValue {
        .object([
            .init("level", .string(self.reasons.levelName(of: fit.domain))),
            .init("domain", .strings(fit.domain.path)),
            .init("fittingMembers", .integer(fit.fittingMembers)),
            .init("neededMembers", .integer(fit.neededMembers)),
            .init("freeGPUs", .integer(fit.freeAccelerators)),
            .init("neededGPUs", .integer(fit.neededAccelerators)),
        ])
    }

    private func value(of rejection: RejectionReason) -> ReportValue {
        var members: [ReportValue.Member] = [
            .init("reason", .string(rejection.code.rawValue)),
            .init("message", .string(self.reasons.sentence(for: rejection))),
        ]
        members += Self.data(of: rejection)
        return .object(members)
    }

    private static func data(of rejection: RejectionReason) -> [ReportValue.Member] {
        switch rejection {
        case .untoleratedTaint(let taint): [.init("taint", Self.value(of: taint))]
        case .nodeAffinityMismatch, .volumeNodeAffinityMismatch: []
        case .hostPortConflict(let port):
            [
                .init("address", .string(port.address)), .init("port", .integer(port.port)),
                .init("protocol", .string(port.transport)),
            ]
        case .insufficient(let resource, let requested, let free, let allocatable):
            [
                .init("resource", .string(resource.rawValue)), .init("requested", .integer(requested)),
                .init("free", .integer(free)), .init("allocatable", .integer(allocatable)),
            ]
        case .unsuitableDevices(let resource, let requested, let suitable):
            [
                .init("resource", .string(resource.rawValue)), .init("requested", .integer(requested)),
                .init("suitable", .integer(suitable)),
            ]
        case .insufficientDeviceMemory(let resource, let requested, let bestFree, let device):
            [
                .init("resource", .string(resource.rawValue)), .init("requestedMiB", .integer(requested)),
                .init("bestFreeMiB", .optional(bestFree)), .init("deviceMiB", .optional(device)),
            ]
        case .numaMisaligned(let conflict):
            [
                .init("policy", .string(conflict.policy)), .init("resource", .string(conflict.resource.rawValue)),
                .init("requested", .integer(conflict.requested)),
                .init("freeByNUMANode", .array(conflict.free.map { .integer($0) })),
            ]
        case .volumeInUse(let volume): [.init("volume", .string(volume))]
        case .noFreeVolume(let storageClass): [.init("storageClass", .string(storageClass))]
        case .tooManyVolumes(let driver, let requested, let free, let limit):
            [
                .init("driver", .string(driver)), .init("requested", .integer(requested)),
                .init("free", .integer(free)),
                .init("limit", .integer(limit)),
            ]
        case .nodeUnhealthy(let report): [.init("report", .string(report))]
        case .kubeletRefused(let quote, let until):
            [.init("report", .string(quote)), .init("until", .string(WaitText.time(until)))]
        case .missingNodeFeature(let feature): [.init("feature", .string(feature))]
        case .volumeUnavailable(let claim, let why):
            [.init("claim", .string(claim)), .init("why", .string(why))]
        case .topologySpreadViolated(let key), .podAffinityUnsatisfied(let key):
            [.init("topologyKey", .string(key))]
        case .podAntiAffinityViolated(let key, let isByExisting):
            [.init("topologyKey", .string(key)), .init("byExisting", .bool(isByExisting))]
        case .claimUnavailable(let claim, _), .claimAllocatedElsewhere(let claim): [.init("claim", .string(claim))]
        case .devicesUnavailable(let shortage): Self.data(of: shortage)
        }
    }

    private static func value(of taint: Taint) -> ReportValue {
        .object([
            .init("key", .string(taint.key)), .init("value", .string(taint.value)),
            .init("effect", .string(taint.effect.rawValue)),
        ])
    }

    func value(of fix: Fix, _ pending: PendingPod, adding more: [ReportValue.Member] = []) -> ReportValue {
        var members: [ReportValue.Member] = [
            .init("kind", .string(fix.kindName)),
            .init("message", .string(self.reasons.fixMessage(pending) ?? "")),
        ]
        members += self.data(of: self.reasons.written(fix, pending))
        if pending.fixTakesPlannedRoom { members.append(.init("takesPlannedRoom", .bool(true))) }
        return .object(members + more)
    }

    private func data(of fix: Fix) -> [ReportValue.Member] {
        switch fix {
        case .waitForTermination(let pods, let nodes), .preempt(let pods, let nodes), .freePods(let pods, let nodes):
            [
                .init("pods", .strings(pods.map(\.description))),
                .init("nodes", .strings(nodes.map(\.rawValue))),
            ]
        case .waitForRollout(let workload): [.init("workload", .string(workload))]
        case .changeRollout(let workload, let field, let count):
            [
                .init("workload", .string(workload)), .init("field", .optional(field)),
                .init("maxUnavailable", .integer(count)),
            ]
        case .movePods(let pods, let targets):
            [
                .init("pods", .strings(pods.map(\.description))),
                .init("to", .strings(targets.map(\.rawValue))),
            ]
        case .addTolerations(let taints, let nodeCount):
            [
                .init("taint", taints.first.map(Self.value(of:)) ?? .null),
                .init("taints", .array(taints.map(Self.value(of:)))), .init("nodeCount", .integer(nodeCount)),
            ]
        case .addNodes(let count, let like):
            [.init("count", .integer(count)), .init("like", .string(like.rawValue))]
        case .widenTopology(let axis):
            [.init("level", .optional(axis.map(self.snapshot.topology.name(of:))))]
        case .lowerMinMember(let minMember): [.init("minMember", .integer(minMember))]
        case .lowerRequest(let resource, let amount):
            [.init("resource", .string(resource.rawValue)), .init("amount", .integer(amount))]
        case .lowerDeviceCount(let claim, let request, let count):
            [.init("claim", .string(claim)), .init("request", .string(request)), .init("count", .integer(count))]
        case .lowerDeviceMemory(let resource, let amount):
            [.init("resource", .string(resource.rawValue)), .init("memoryMiB", .integer(amount))]
        case .shareDevices(let nodeCount): [.init("nodeCount", .integer(nodeCount))]
        case .relaxConstraint(let reason, let nodeCount):
            [.init("reason", .string(reason.rawValue)), .init("nodeCount", .integer(nodeCount))]
        case .honorNodeTaints, .correctObject: []
        case .createAgain(let pods): [.init("pods", .array(pods.map { .string($0.description) }))]
        case .raiseBackoffLimit(let job): [.init("job", .string(job))]
        }
    }
}

extension Fix {
    /// The name of this kind of fix in JSON plans. It must not change.
    var kindName: String {
        switch self {
        case .waitForTermination: "WaitForTermination"
        case .waitForRollout: "WaitForRollout"
        case .changeRollout: "ChangeRollout"
        case .movePods: "MovePods"
        case .preempt: "Preempt"
        case .freePods: "FreePods"
        case .addTolerations: "AddToleration"
        case .addNodes: "AddNodes"
        case .widenTopology: "WidenTopology"
        case .lowerMinMember: "LowerMinMember"
        case .lowerRequest: "LowerRequest"
        case .lowerDeviceCount: "LowerDeviceCount"
        case .lowerDeviceMemory: "LowerGPUMemory"
        case .shareDevices: "ShareGPUs"
        case .relaxConstraint: "RelaxConstraint"
        case .honorNodeTaints: "HonorNodeTaints"
        case .correctObject: "CorrectObject"
        case .createAgain: "CreateAgain"
        case .raiseBackoffLimit: "RaiseBackoffLimit"
        }
    }
}
