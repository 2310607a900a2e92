import SchedulingModel

/// Sentences about devices that pods claim through ResourceClaims.
extension ReasonText {
    /// Why a pod's claims cannot be served.
    func claims(_ pending: PendingPod) -> String {
        let evidence = pending.evidence
        if pending.reason == .claimAllocatedElsewhere {
            guard let node = evidence.bestNode, let first = evidence.bestNodeReasons.first,
                first.code != pending.reason
            else { return "one of its claims has devices that none of the suitable nodes can reach" }
            return
                "one of its claims has devices on \(node), where the pod cannot run: \(self.sentence(for: first))"
        }
        guard let reason = evidence.bestNodeReasons.first(where: { $0.code == pending.reason }) else {
            return Self.words(for: pending.reason) + self.nodeCount(pending.reason, evidence)
        }
        if case .claimUnavailable = reason { return self.sentence(for: reason) }
        // No node has such a device, so naming a best node would be misleading.
        if case .devicesUnavailable(let shortage) = reason, shortage.cause == .noMatch, shortage.matching == 0 {
            return (self.unmatchedAlternatives(shortage, of: pending) ?? self.sentence(for: reason))
                + self.products(besides: shortage.selection)
        }
        return self.sentence(for: reason) + (evidence.bestNode.map { " (best node \($0))" } ?? "")
    }

    /// The sentence for a prioritized list (`firstAvailable`); nil for a request with one alternative.
    private func unmatchedAlternatives(_ shortage: DeviceShortage, of pending: PendingPod) -> String? {
        let claims = self.snapshot.podIndex(of: pending.pod).map { self.snapshot.pods[$0].constraints.deviceClaims }
        let request = claims?.first { $0.name == shortage.claim }?.requests.first { $0.name == shortage.request }
        guard let alternatives = request?.alternatives, alternatives.count > 1 else { return nil }
        return "claim \(shortage.claim): no node has the devices for any of the alternatives "
            + AmountText.list(alternatives.map(\.name))
    }

    /// A suffix with the models that nodes have, for a selection whose conditions no device meets.
    private func products(besides selection: DeviceSelection) -> String {
        guard !selection.conditions.isEmpty, !self.claimableProducts.isEmpty else { return "" }
        return "; nodes have " + AmountText.list(self.claimableProducts.sorted(), limit: 3)
    }

    static func sentence(for problem: DeviceClaim.Problem, of claim: String) -> String {
        switch problem {
        case .missing:
            return "missing ResourceClaim or ResourceClaimTemplate for claim \(claim)"
        case .beingDeleted: return "claim \(claim): the ResourceClaim is being deleted"
        case .missingClass(let name): return "missing DeviceClass for claim \(claim): \(name) does not exist"
        case .undecided(let feature):
            return
                "claim \(claim): Berth does not model \(feature), so kube-scheduler has to place the pod; use the gate, and not schedulerName: berth"
        case .unreadable(let condition, let why):
            return "claim \(claim): a selector is not a valid CEL expression: `\(condition)`: \(why)"
        }
    }

    /// For example `too few free devices for claim gpu: 8 devices match class gpu.nvidia.com, 2 are free; requested 4`.
    static func sentence(for shortage: DeviceShortage) -> String {
        // A claim that kube-scheduler creates for an extended resource has the resource's name.
        let isResource = shortage.claim.utf8.contains(UInt8(ascii: "/"))
        let cause = Self.cause(of: shortage).map { "\($0) for " } ?? ""
        return "\(cause)\(isResource ? "" : "claim ")\(shortage.claim): \(Self.finding(of: shortage))"
    }

    /// Nil if the finding begins with the cause.
    private static func cause(of shortage: DeviceShortage) -> String? {
        switch shortage.cause {
        case .taken, .counters: "too few free devices"
        case .noMatch: shortage.matching == 0 ? nil : "too few suitable devices"
        case .constraint: "unsatisfied constraint"
        case .incompletePool: "incomplete device pool"
        case .capacity, .tainted, .tooMany: Self.words(for: shortage.cause.code)
        case .selectorFailed, .undecided: nil
        }
    }

    private static func finding(of shortage: DeviceShortage) -> String {
        let requested = "requested \(shortage.requested.map(String.init) ?? "all")"
        let matching = Self.matching(shortage)
        switch shortage.cause {
        case .taken:
            if let attribute = shortage.unmetConstraint {
                return
                    "\(matching), \(Self.free(shortage)), but do not satisfy the constraint on \(attribute); \(requested)"
            }
            let rest = shortage.isShortForAll ? ", too few for all requests of the pod" : ""
            return "\(matching), \(Self.free(shortage))\(rest); \(requested)"
        case .noMatch:
            if let capacity = shortage.unknownCapacity {
                return "\(matching), none has a capacity named `\(capacity)`; \(requested)"
            }
            if shortage.isShortForAll { return "\(matching), not enough for all requests of the pod; \(requested)" }
            let isTooSmall = shortage.matching > 0 && shortage.matching >= shortage.requested ?? 1
            return "\(matching)\(isTooSmall ? ", none with the requested capacity" : ""); \(requested)"
        case .constraint(let attribute):
            return "\(matching), but no set of them satisfies the constraint on \(attribute); \(requested)"
        case .counters: return "\(matching), but devices that share its hardware are in use"
        case .capacity: return "\(matching), but too little of its capacity is left"
        case .tainted(let taint): return "\(matching), but the claim does not tolerate taint \(Self.text(of: taint))"
        case .incompletePool(let driver):
            return
                "the node's ResourceSlices of driver \(driver) are incomplete, or two devices have the same name; \(requested)"
        case .selectorFailed(let error):
            return "a selector ends with an error, so kube-scheduler does not place the pod on any node: \(error)"
        case .undecided(let why):
            return "Berth cannot evaluate a selector (\(why)), so kube-scheduler has to place the pod"
        case .tooMany:
            return "\(matching); \(requested), and a claim holds at most \(DeviceClaim.maximumDeviceCount)"
        }
    }

    private static func matching(_ shortage: DeviceShortage) -> String {
        let conditions = shortage.selection.conditions.map { "`\($0)`" }
        let what = AmountText.list(["class \(shortage.selection.deviceClass)"] + conditions)
        return switch shortage.matching {
        case 0: "no device matches \(what)"
        case 1: "1 device matches \(what)"
        default: "\(shortage.matching) devices match \(what)"
        }
    }

    private static func free(_ shortage: DeviceShortage) -> String {
        switch shortage.free {
        case 0: shortage.matching == 1 ? "it is in use" : "all are in use"
        case 1: "1 is free"
        default: "\(shortage.free) are free"
        }
    }
}

extension PlanReport {
    static func data(of shortage: DeviceShortage) -> [ReportValue.Member] {
        [
            .init("claim", .string(shortage.claim)), .init("request", .string(shortage.request)),
            .init("deviceClass", .string(shortage.selection.deviceClass)),
            .init("selectors", .strings(shortage.selection.conditions)),
            .init("requested", .optional(shortage.requested.map(Int64.init))),
            .init("matching", .integer(shortage.matching)), .init("free", .integer(shortage.free)),
        ]
    }
}
