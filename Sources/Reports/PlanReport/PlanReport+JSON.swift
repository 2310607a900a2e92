import SchedulingModel

extension PlanReport {
    /// The plan as `berth.dev/v1alpha1` JSON with a line break at the end; `docs/reference/plan-output.md` describes
    /// every key.
    ///
    /// Each top-level key and each element of a top-level list has its own line, so that plans can be compared with
    /// `diff` and searched with `grep`.
    public func json() -> String { self.document().text(lineDepth: 2) + "\n" }

    func document() -> ReportValue {
        var members: [ReportValue.Member] = [
            .init("apiVersion", .string("berth.dev/v1alpha1")),
            .init("kind", .string("Plan")),
        ]
        if !self.warnings.isEmpty { members.append(.init("warnings", .array(self.warnings.map(\.value)))) }
        members += [
            .init("placements", .array(self.placementsInOrder().map(self.value(of:)))),
            .init("groups", .array(self.plan.groups.map(self.value(of:)))),
            .init("pending", .array(self.pendingValues())),
            .init("summary", self.summaryValue()),
        ]
        members += self.queuedMembers
        members += self.queueMembers
        if let savings { members.append(.init("savings", savings.value)) }
        if let packing { members.append(.init("packing", packing.value)) }
        let openings = self.openings()
        if !openings.isEmpty { members.append(.init("openings", .array(openings))) }
        if !self.plan.closedNodes.isEmpty {
            members.append(.init("closedNodes", .array(self.plan.closedNodes.map(Self.value(of:)))))
        }
        members += self.healthMembers() + self.moveMembers + self.shareMembers()
        if !self.plan.preemptions.isEmpty {
            members.append(.init("preemptions", .array(self.plan.preemptions.map(self.value(of:)))))
        }
        if let purchases { members += purchases.members() }
        members += self.checkpointMembers
        if !self.keptNodes.isEmpty { members.append(.init("keptNodes", .array(self.keptNodes.map(Self.value(of:))))) }
        return .object(members)
    }

    /// By namespace, then group, rank and pod name; a pod without a group or rank comes before those with one.
    func placementsInOrder() -> [(assignment: Assignment, group: PodGroupKey?)] {
        self.plan.assignments
            .map { (assignment: $0, group: self.topLevelGroup(of: $0.pod)) }
            .sorted { lhs, rhs in
                let (left, right) = (lhs.assignment, rhs.assignment)
                if left.pod.namespace != right.pod.namespace { return left.pod.namespace < right.pod.namespace }
                // Names are enough to compare, because a pod and its group are in the same namespace.
                let (leftGroup, rightGroup) = (lhs.group?.name ?? "", rhs.group?.name ?? "")
                if leftGroup != rightGroup { return leftGroup < rightGroup }
                return (left.rank ?? -1, left.pod.name) < (right.rank ?? -1, right.pod.name)
            }
    }

    private func value(of placement: (assignment: Assignment, group: PodGroupKey?)) -> ReportValue {
        let assignment = placement.assignment
        let claimed = ClaimedDeviceText(assignment, in: self.snapshot)
        return .object(
            [
                .init("namespace", .string(assignment.pod.namespace)),
                .init("pod", .string(assignment.pod.name)),
                .init("group", .optional(placement.group?.description)),
                .init("rank", .optional(assignment.rank.map(Int64.init))),
                .init("node", .string(assignment.node.rawValue)),
                .init("devices", .array(assignment.devices.map(Self.value(of:)))),
            ] + (claimed.devices.isEmpty ? [] : [.init("claimedDevices", claimed.value)])
                + self.stopMembers(of: assignment.pod))
    }

    private static func value(of device: DeviceAssignment) -> ReportValue {
        var members: [ReportValue.Member] = [
            .init("resource", .string(device.resource.rawValue)),
            .init("index", .integer(device.index)),
            .init("kind", .string(device.kind.name)),
            .init("memoryMiB", .optional(device.memoryMiB)),
            .init("assumed", .bool(device.isAssumed)),
        ]
        if case .mig(let profile) = device.kind { members.append(.init("migProfile", .string(profile))) }
        if let thousandths = device.thousandths { members.append(.init("thousandths", .integer(thousandths))) }
        return .object(members)
    }

    private func value(of group: GroupPlacement) -> ReportValue {
        let waits = group.placedCount < group.memberCount
        let fitting: [ReportValue.Member] = [
            .init("fittingNodeCount", .integer(group.fittingNodeCount)),
            .init("fittingNodes", .strings(group.fittingNodes.map(\.rawValue))),
        ]
        return .object(
            [
                .init("name", .string(group.group.description)),
                .init("members", .integer(group.memberCount)),
                .init("minMember", .integer(group.minPods)),
                .init("placed", .integer(group.placedCount)),
                .init("level", .optional(group.axis.map(self.snapshot.topology.name(of:)))),
                .init("domains", .array(group.domains.map { .strings($0.path) })),
                .init("crossDomainHops", .integer(group.crossDomainHops)),
                .init("allReduce", group.allReduce.map(Self.value(of:)) ?? .null),
                .init("notes", .strings(group.notes)),
            ] + (waits ? fitting : []))
    }

    static func value(of prediction: AllReducePrediction) -> ReportValue {
        .object([
            .init("payloadBytes", .integer(prediction.payloadBytes)),
            .init("seconds", .number(prediction.seconds)),
            .init("boundSeconds", .number(prediction.boundSeconds)),
        ])
    }

    /// One value for each pending pod. Adjacent pods mostly have the same evidence, so they share its value.
    private func pendingValues() -> [ReportValue] {
        var last: (evidence: Evidence, value: ReportValue)?
        var listed: [PodGroupKey: PendingPod] = [:]
        return self.plan.pending.map { pending in
            let evidence =
                last.flatMap { $0.evidence == pending.evidence ? $0.value : nil } ?? self.value(of: pending.evidence)
            last = (pending.evidence, evidence)
            let newNode = self.startingNodes[pending.pod]?.rawValue ?? self.newNodes[pending.pod]?.description
            let notes = [
                ("newNode", newNode), ("launchFailure", self.launchFailures[pending.pod]),
                ("idleHolders", self.idleText(for: pending)),
            ]
            .compactMap { key, text in text.map { ReportValue.Member(key, .string($0)) } }
            return .object(
                [
                    .init("namespace", .string(pending.pod.namespace)),
                    .init("pod", .string(pending.pod.name)),
                    .init("group", .optional(pending.group?.description)),
                    .init("reason", .string(pending.reason.rawValue)),
                    .init("message", .string(self.message(for: pending))),
                    .init("evidence", evidence),
                    .init("fix", self.fixValue(of: pending, &listed)),
                ] + notes + self.members(of: self.blockedGuarantee(of: pending)) + self.stopMembers(of: pending.pod))
        }
    }

    /// Empty for a pod that was not imported.
    private func stopMembers(of pod: PodKey) -> [ReportValue.Member] {
        guard let cost = self.pod(pod)?.stopCost, cost.cause != .unstated else { return [] }
        return [.init("stop", .string(cost.kind.name))]
    }

    /// The most victims that the fix lists for every member of a gang.
    private static let repeatedVictimLimit = 64
    private static let shortListLength = 4

    /// A long list of victims is written once for each gang. Otherwise the output would grow with members times victims.
    ///
    /// - Parameter listed: For each gang, the member whose fix has the whole list.
    private func fixValue(of pending: PendingPod, _ listed: inout [PodGroupKey: PendingPod]) -> ReportValue {
        guard let fix = pending.fix else { return .null }
        guard case .preempt(let pods, let nodes) = fix, pods.count > Self.repeatedVictimLimit, let group = pending.group
        else { return self.value(of: fix, pending) }
        guard let first = listed[group], first.fix == fix else {
            listed[group] = pending
            return self.value(of: fix, pending)
        }
        let short = Fix.preempt(
            pods: Array(pods.prefix(Self.shortListLength)), nodes: Array(nodes.prefix(Self.shortListLength)))
        return self.value(of: short, pending, adding: [.init("listedFor", .string(first.pod.description))])
    }

    private func summaryValue() -> ReportValue {
        let summary = self.plan.summary
        let ignored = self.ignoredObjects.sorted { $0.key < $1.key }
        return .object(
            [
                .init("nodes", .integer(summary.nodeCount)),
                .init("gpusAllocatable", .integer(summary.acceleratorsAllocatable)),
                .init("gpusAllocatedBefore", .integer(summary.acceleratorsAllocatedBefore)),
                .init("gpusAllocatedAfter", .integer(summary.acceleratorsAllocatedAfter)),
                .init("fragmentedGPUs", .number(summary.fragmentedAccelerators)),
                .init("unusableGPUs", .integer(summary.unusableAccelerators)),
                .init("closedGPUs", .integer(summary.closedAccelerators)),
                .init("requestedGPUs", .number(Self.thousandths(summary.demand.asked))),
                .init("servedGPUs", .number(Self.thousandths(summary.demand.served))),
                .init("servableGPUsAtMost", .number(Self.thousandths(summary.demand.atMost))),
                .init("placedPods", .integer(summary.placedPods)),
                .init("pendingPods", .integer(summary.pendingPods)),
                .init("gatedElsewherePods", .integer(summary.gatedElsewhere)),
                .init("foreignSchedulerPods", .integer(summary.foreignScheduler)),
                .init("searchLimitReached", .bool(summary.searchLimitReached)),
                .init("ignoredObjects", .object(ignored.map { .init($0.key, .integer($0.value)) })),
            ] + (summary.fixLimitReached ? [.init("fixLimitReached", .bool(true))] : []))
    }

    private static func thousandths(_ value: Double) -> Double { (value * 1000).rounded() / 1000 }

    func message(for pending: PendingPod) -> String {
        let message = self.reasons.message(
            for: pending, in: pending.group.flatMap(self.placement(of:)),
            waitsForTurn: self.waitsForTurn(pending.pod))
        let getsNode = self.newNodes[pending.pod] != nil || self.startingNodes[pending.pod] != nil
        guard !getsNode, self.hiddenPods[pending.pod] == nil, case let hint = self.reasons.missingPlugin(pending),
            !hint.isEmpty,
            self.whyNotBought(pending) == nil
        else { return message }
        return ReasonText.shortened(message + hint)
    }
}

extension DeviceRequest.Kind {
    /// The name in JSON plans.
    var name: String {
        switch self {
        case .whole: "whole"
        case .slot: "slot"
        case .mig: "mig"
        case .fraction: "fraction"
        }
    }
}
