import PlacementSolver
import SchedulingModel

/// Finds the main reason why a pod fits on none of the nodes that it could use.
struct ReasonFunnel {
    /// The rejection reasons of all nodes. An answer is one list of reasons, shared by all nodes that have that list.
    /// The candidates in this type are indexes into `rejections.answers`.
    let rejections: NodeRejections

    /// The checks, in the order in which they exclude nodes.
    ///
    /// - A node without the requested devices is excluded early, whatever else it lacks.
    /// - Taints dedicate nodes on purpose, so they are checked before the requested amounts. The exception is a request
    ///   that is too large for every node, tainted or not.
    /// - Claimed devices are checked before taints. If only tainted nodes have free devices, the reason is the taint.
    private enum Stage: Int, CaseIterable {
        case volumeClaim, selection, missingDevices, unsuitableDevices, neverEnoughAnywhere, claimedDevices, taints,
            neverEnough
        case devicePools, amounts, devices
        case ports, volumes, spread, podAffinity
    }

    /// The reason of the first stage that excludes all remaining nodes, and the answers that passed all earlier stages.
    ///
    /// - Parameter ignoresAllocation: Whether to report what the nodes of an allocated claim lack, and not the claim.
    func dominant(ignoresAllocation: Bool) -> (ReasonCode, candidates: [Int]) {
        let holders: [Int]? = self.holdersOfClaim()
        if let holders, !ignoresAllocation { return (.claimAllocatedElsewhere, holders) }
        var candidates: [Int] = holders ?? Array(self.rejections.answers.indices)
        for stage in Stage.allCases {
            let passing = candidates.filter { answer in
                !self.rejections.answers[answer].contains { Self.fails($0, stage) }
            }
            if passing.isEmpty { return (self.commonest(stage, candidates), candidates) }
            if stage != .neverEnoughAnywhere { candidates = passing }
        }
        return (.searchLimitReached, candidates)
    }

    /// The code under which a node with these reasons is counted: that of the first, except that a lack of devices
    /// comes before a lack of other resources.
    static func countedCode(of reasons: [RejectionReason]) -> ReasonCode? {
        guard case .insufficient? = reasons.first else { return reasons.first?.code }
        return (reasons.first { $0.isAboutDevices || $0.deviceShortage != nil } ?? reasons[0]).code
    }

    var isTiedByClaim: Bool { self.holdersOfClaim() != nil }

    /// If some nodes cannot reach the devices of an allocated claim, returns the answers of the nodes that can, or all
    /// answers if no node can. Otherwise nil.
    private func holdersOfClaim() -> [Int]? {
        let all = Array(self.rejections.answers.indices)
        let holders = all.filter { answer in
            !self.rejections.answers[answer].contains { if case .claimAllocatedElsewhere = $0 { true } else { false } }
        }
        if holders.count == all.count { return nil }
        return holders.isEmpty ? all : holders
    }

    private static func fails(_ reason: RejectionReason, _ stage: Stage) -> Bool {
        switch (reason, stage) {
        case (.volumeUnavailable, .volumeClaim), (.nodeAffinityMismatch, .selection), (.untoleratedTaint, .taints),
            (.nodeUnhealthy, .taints), (.kubeletRefused, .taints), (.missingNodeFeature, .selection),
            (.hostPortConflict, .ports),
            (.volumeNodeAffinityMismatch, .volumes),
            (.volumeInUse, .volumes), (.noFreeVolume, .volumes), (.tooManyVolumes, .volumes),
            (.topologySpreadViolated, .spread), (.podAffinityUnsatisfied, .podAffinity),
            (.podAntiAffinityViolated, .podAffinity), (.claimUnavailable, .volumeClaim):
            true
        case (.devicesUnavailable(let shortage), .missingDevices): shortage.cause == .noMatch
        case (.devicesUnavailable(let shortage), .unsuitableDevices): shortage.cause.isForGood
        case (.devicesUnavailable(let shortage), .claimedDevices): shortage.cause.isUpToOthers
        // Device taints and missing ResourceSlices may be temporary, and may hide devices that could serve the request.
        case (.devicesUnavailable, .devicePools): true
        // Individual devices are checked only on nodes with enough free devices or slots. A node that has free slots
        // but too little memory on each card is closer to a fit than a node without free slots.
        case (.insufficient, .amounts), (.unsuitableDevices, .devices), (.insufficientDeviceMemory, .devices),
            (.numaMisaligned, .devices):
            true
        case (.insufficient, .unsuitableDevices), (.unsuitableDevices, .unsuitableDevices),
            (.insufficientDeviceMemory, .unsuitableDevices), (.numaMisaligned, .unsuitableDevices):
            !reason.isResolvableByPreemption && reason.isAboutDevices
        case (.insufficient, .neverEnough), (.insufficient, .neverEnoughAnywhere): !reason.isResolvableByPreemption
        default: false
        }
    }

    /// The most frequent reason of a stage, among the candidates with the fewest reasons in that stage. Ties go to the
    /// code that is declared first in `ReasonCode`.
    private func commonest(_ stage: Stage, _ candidates: [Int]) -> ReasonCode {
        let all = candidates.map { answer in
            (
                reasons: self.rejections.answers[answer].filter { Self.fails($0, stage) },
                nodeCount: self.rejections.nodeCounts[answer]
            )
        }
        // If evictions could help on some nodes, only those nodes count. The reasons of nodes that can never fit the
        // pod would hide what these nodes lack.
        let resolvable = all.filter { $0.reasons.allSatisfy(\.isResolvableByPreemption) }
        let failing = resolvable.isEmpty ? all : resolvable
        let fewest = failing.map(\.reasons.count).min() ?? 0
        var counts: [ReasonCode: Int] = [:]
        for (reasons, nodeCount) in failing where reasons.count == fewest {
            for code in Set(reasons.map(\.code)) { counts[code, default: 0] += nodeCount }
        }
        let most = counts.values.max() ?? 0
        return ReasonCode.allCases.first { counts[$0] == most } ?? .searchLimitReached
    }

    /// The candidate with the fewest reasons that evictions cannot resolve. Ties go to the fewest reasons, then the
    /// fewest unserved requests of claims, then the smallest shortage of devices, then of memory on one device, then
    /// the lowest node index.
    ///
    /// - Parameter reason: The main reason. If it is about claimed devices, only candidates with that reason are
    ///   compared. If it is a taint, only candidates with the most frequent taint are compared.
    func nearest(_ candidates: [Int], _ reason: ReasonCode) -> Int? {
        func rank(_ answer: Int) -> (Int, Int, Int, Int64, Int64, Int) {
            let reasons = self.rejections.answers[answer]
            return (
                reasons.count { !$0.isResolvableByPreemption }, reasons.count,
                reasons.reduce(0) { $0 + ($1.deviceShortage?.unservedRequestCount ?? 0) }, Self.shortage(reasons),
                Self.memoryShortage(reasons), self.rejections.firstNodes[answer]
            )
        }
        let telling = candidates.filter { answer in
            self.rejections.answers[answer].contains { $0.deviceShortage?.cause.code == reason }
        }
        let compared = reason == .untoleratedTaint ? self.withCommonestTaint(candidates) : telling
        return (compared.isEmpty ? candidates : compared).min { rank($0) < rank($1) }
    }

    private func withCommonestTaint(_ candidates: [Int]) -> [Int] {
        var answersByTaint: [Taint: [Int]] = [:]
        for answer in candidates {
            for case .untoleratedTaint(let taint) in self.rejections.answers[answer]
            where RejectionReason.untoleratedTaint(taint).code == .untoleratedTaint {
                answersByTaint[taint, default: []].append(answer)
            }
        }
        let counts = answersByTaint.values.map { answers in
            (answers: answers, nodes: answers.reduce(0) { $0 + self.rejections.nodeCounts[$1] })
        }
        let most = counts.map(\.nodes).max()
        return counts.filter { $0.nodes == most }.flatMap(\.answers).sorted()
    }

    private static func shortage(_ reasons: [RejectionReason]) -> Int64 {
        reasons.reduce(0) { sum, reason in
            if let shortage = reason.deviceShortage {
                let requested = shortage.requested ?? shortage.matching
                guard shortage.cause == .noMatch else { return sum + Int64(max(0, requested - shortage.free)) }
                // A node with some matching devices, even if all are in use, is closer to a fit than a node with none.
                return sum + (shortage.matching == 0 ? Int64(Int32.max) : Int64(max(0, requested - shortage.matching)))
            }
            guard case .insufficient(let resource, let requested, let free, _) = reason, resource.isAccelerator else {
                return sum
            }
            return sum.addingSaturated(requested - free)
        }
    }

    /// For a device that is too small even when empty, the shortage is relative to its total memory.
    private static func memoryShortage(_ reasons: [RejectionReason]) -> Int64 {
        reasons.reduce(0) { sum, reason in
            guard case .insufficientDeviceMemory(_, let requested, let free, let device) = reason else { return sum }
            let most = reason.isResolvableByPreemption ? free : device
            return sum.addingSaturated(requested.subtractingSaturated(most ?? 0))
        }
    }
}

extension RejectionReason {
    fileprivate var deviceShortage: DeviceShortage? {
        if case .devicesUnavailable(let shortage) = self { shortage } else { nil }
    }

    fileprivate var isAboutDevices: Bool {
        switch self {
        case .insufficient(let resource, _, _, _): resource.isAccelerator
        case .unsuitableDevices, .insufficientDeviceMemory, .numaMisaligned: true
        case .untoleratedTaint, .nodeAffinityMismatch, .hostPortConflict, .volumeUnavailable,
            .volumeNodeAffinityMismatch, .volumeInUse, .noFreeVolume, .tooManyVolumes, .missingNodeFeature,
            .topologySpreadViolated, .podAffinityUnsatisfied, .podAntiAffinityViolated, .claimUnavailable,
            .claimAllocatedElsewhere, .devicesUnavailable, .nodeUnhealthy, .kubeletRefused:
            false
        }
    }
}
