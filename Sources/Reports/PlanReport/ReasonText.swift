import SchedulingModel

/// Turns reasons and fixes into sentences for cluster users: what was found and what was needed.
///
/// Sentences start in lower case and have no full stop at the end, so that they can follow a pod's name.
struct ReasonText: Sendable {
    let snapshot: ClusterSnapshot
    let ledger: EvictionLedger
    /// For each resource, the largest allocatable amount of any node.
    let largestAllocatable: [ResourceName: Int64]
    /// Pods by node. Empty if no pod has affinity or anti-affinity to others.
    let podsByNode: [NodeName: [Int]]
    /// Nodes whose device plugin does not report their devices.
    let silentNodes: [NodeState]
    /// For each of the nodes' `emptyResources`, those nodes.
    private(set) var nodesByEmptyResource: [ResourceName: [NodeName]] = [:]
    /// Nodes with accelerators that are not healthy.
    let unhealthyNodes: [NodeState]
    let nodesOnProbation: [NodeState]
    /// Nodes whose kubelet has recently refused pods.
    let refusingNodes: [NodeState]
    let drainedNodes: [NodeState]
    let markedPods: [PodState]
    let spares: [Reservation]
    /// By name.
    let slices: [String: Slice]
    /// The usable devices of the largest domain. Only for the axes that keep a gang waiting.
    let mostDevicesByAxis: [TopologyAxis: Int]
    let hasMixedSlotSizes: Bool
    /// A suffix that names the first node whose MIG configuration has not succeeded.
    private let unfinishedMIG: String?
    /// For each driver that publishes accelerators, the first node that has one.
    private(set) var nodeByDriver: [String: NodeName] = [:]
    /// The models of the accelerators that drivers publish.
    private(set) var claimableProducts: Set<String> = []
    /// The values that nodes have for each label, sorted. Empty unless a pod's node selector matches no node.
    private(set) var labelValues: [String: [String]] = [:]
    /// The nodes with each value of a label. Only for the topology keys of required anti-affinity.
    private(set) var nodesByLabel: [String: [String: [NodeName]]] = [:]
    let stuckPodByNode: [NodeName: PendingPod]
    /// For each node, the first pod with a deferred resize. Empty unless a pod lacks CPU or memory.
    private(set) var resizingPodByNode: [NodeName: PodKey] = [:]
    private var nodeCountByTaint: [Taint: Int] = [:]
    private(set) var unmatchedLabels: [UnmatchedLabels: String] = [:]
    /// The messages of evictions, by their first victim. All members of a gang share one, and it may be long.
    private(set) var evictionMessages: [Audience: [PodKey: (fix: Fix, message: String)]] = [:]
    var audience: Audience = .administrator
    /// Whether an operator has paused Berth.
    var isPaused: Bool = false
    /// Whether Berth has pools, and is paused.
    var isBuyingPaused: Bool = false

    /// - Parameter pending: The pods for which messages will be needed.
    init(snapshot: ClusterSnapshot, pending: [PendingPod] = [], reservations: [Reservation] = []) {
        self.snapshot = snapshot
        self.unfinishedMIG = snapshot.nodes.first { $0.labels[Self.migStateLabel] ?? "success" != "success" }.map {
            "; node \($0.name) has \(Self.migStateLabel)=\($0.labels[Self.migStateLabel] ?? "")"
        }
        self.ledger = EvictionLedger(budgets: snapshot.budgets)
        self.spares = reservations.filter { $0.cause == .spare }
        let looksAtOthers = snapshot.pods.contains { $0.looksAtOtherPods || $0.keepsOthersAway }
        let bound = looksAtOthers ? snapshot.pods.indices.filter { snapshot.pods[$0].node != nil } : []
        self.podsByNode = Dictionary(grouping: bound) { snapshot.pods[$0].node ?? NodeName("") }
        var largest: [ResourceName: Int64] = [:]
        for entry in snapshot.nodes.lazy.flatMap(\.allocatable.entries) {
            largest[entry.name] = max(largest[entry.name] ?? 0, entry.amount)
        }
        // Nodes do not list the cores of Ascend cards.
        for pool in snapshot.nodes.lazy.flatMap(\.devicePools) where pool.kind != .exclusive && pool.resource.isAscend {
            if let cores = pool.resource.compute { largest[cores] = max(largest[cores] ?? 0, 100) }
        }
        self.largestAllocatable = largest
        self.hasMixedSlotSizes = Self.hasMixedSlotSizes(snapshot, pending: pending)
        self.markedPods = pending.isEmpty ? [] : Self.markedPods(in: snapshot)
        self.slices = pending.isEmpty ? [:] : Self.slices(in: snapshot)
        self.mostDevicesByAxis = Self.mostDevicesByAxis(for: pending, in: snapshot)
        self.stuckPodByNode = Self.stuckPods(among: pending, in: snapshot)
        self.silentNodes = snapshot.nodes.filter { $0.unreportedDevices != nil }
        self.unhealthyNodes = snapshot.nodes.filter { $0.health.state != .healthy && $0.hasAccelerators }
        self.nodesOnProbation = snapshot.nodes.filter { $0.isOnProbation && !$0.isClosed }
        self.refusingNodes = snapshot.nodes.filter { !$0.healthFacts.pauses.isEmpty }
        self.drainedNodes = snapshot.nodes.filter { $0.drainSeconds != nil }
        let terms = snapshot.pods.lazy.filter(\.keepsOthersAway).flatMap(\.constraints.requiredPodAntiAffinity)
        let topologyKeys = Set(terms.map(\.topologyKey))
        for node in snapshot.nodes {
            for key in topologyKeys {
                if let value = node.labels[key] {
                    self.nodesByLabel[key, default: [:]][value, default: []].append(node.name)
                }
            }
            for resource in node.emptyResources { self.nodesByEmptyResource[resource, default: []].append(node.name) }
            for taint in Set(node.taints) { self.nodeCountByTaint[taint, default: 0] += 1 }
            for device in node.claimableDevices?.devices ?? []
            where self.nodeByDriver[device.driver] == nil && device.isAccelerator {
                self.nodeByDriver[device.driver] = node.name
            }
        }
        if pending.contains(where: { $0.reason == .noMatchingDevices }) {
            let devices = snapshot.nodes.lazy.flatMap { $0.claimableDevices?.devices ?? [] }
            self.claimableProducts = Set(devices.compactMap(\.product))
        }
        if pending.contains(where: { [.insufficientCPU, .insufficientMemory].contains($0.reason) }) {
            for pod in snapshot.pods.reversed() where pod.origins.hasDeferredResize {
                if let node = pod.node { self.resizingPodByNode[node] = pod.key }
            }
        }
        if pending.contains(where: { $0.reason == .nodeAffinityMismatch }) {
            self.labelValues = Self.labelValues(of: snapshot.nodes)
        }
        for pending in pending {
            guard let fix = pending.fix, case .preempt(let pods, _) = fix, let first = pods.first else { continue }
            // The administrator comes last, and so stays the audience.
            for audience: Audience in [.tenant(of: pending.pod.namespace), .administrator] {
                self.audience = audience
                guard self.evictionMessages[audience]?[first]?.fix != fix else { continue }
                let advice: String = self.reclaimAdvice(fix, pending) ?? self.message(for: fix)
                let message: String = advice + self.objection(to: fix)
                self.evictionMessages[audience, default: [:]][first] = (fix, message)
            }
        }
        for pending in pending where pending.reason == .nodeAffinityMismatch {
            guard let index = snapshot.podIndex(of: pending.pod) else { continue }
            let labels = UnmatchedLabels(of: snapshot.pods[index])
            if self.unmatchedLabels[labels] == nil { self.unmatchedLabels[labels] = labels.text(self) }
        }
    }

    /// Why a pod is pending, in at most `lengthLimit` characters.
    ///
    /// - Parameters:
    ///   - gang: The result for the pod's top-level group; nil if it is in none.
    ///   - waitsForTurn: Whether the pod starts when others end. Broken nodes are then named only if their repair is
    ///     the fix.
    func message(for pending: PendingPod, in gang: GroupPlacement?, waitsForTurn: Bool = false) -> String {
        Self.shortened(self.wholeMessage(for: pending, in: gang, waitsForTurn: waitsForTurn))
    }

    /// The message at any length: the cause first, and the least important detail last.
    func wholeMessage(for pending: PendingPod, in gang: GroupPlacement?, waitsForTurn: Bool = false) -> String {
        var pending: PendingPod = pending
        if self.audience != .administrator, let detail = pending.evidence.tenantDetail {
            pending.evidence.detail = detail
        }
        let refusals = pending.reason == .kubeletRefused ? "" : self.refusals(pending)
        let hardware = self.brokenHardware(pending) + refusals
        let partial = self.partialFit(pending, in: gang)
        var (cause, details) = (partial ?? self.reasonAlone(pending, in: gang), waitsForTurn ? refusals : hardware)
        if let avoided = self.avoidance(pending) {
            let isOnlyCause =
                pending.reason == .nodeAffinityMismatch
                && self.pods([pending.pod]).allSatisfy { pod in
                    self.waitsForNextMonth(pod)
                        || pod.constraints.nodeSelector.isEmpty && pod.constraints.requiredNodeAffinity == nil
                }
            cause = isOnlyCause ? avoided : "\(cause); \(avoided)"
        }
        // If repairs would let the pod start, the shortage is only a consequence.
        if case .relaxConstraint(let code, _)? = pending.fix, [.nodeUnhealthy, .kubeletRefused].contains(code),
            pending.reason != code, !hardware.isEmpty
        {
            (cause, details) = (String(hardware.trimmingPrefix("; ")), "; on the other nodes: \(cause)")
        }
        return Self.rolloutCause(pending) + cause + details + self.probation(pending) + self.spare(pending)
            + self.stuckPod(inTheWayOf: pending) + (partial == nil ? self.gangShortage(pending) : "")
            + self.protection(pending) + self.zoneForEFA(pending) + self.drainedNode(pending)
    }

    /// A prefix for a pod that lacks capacity only because the old pods of its own workload hold it.
    private static func rolloutCause(_ pending: PendingPod) -> String {
        switch pending.reason == .siblingsUnplaced ? nil : pending.fix {
        case .waitForRollout(let workload)?: "the rollout of \(workload) is in progress: "
        case .changeRollout(let workload, _, _)?: "the rollout of \(workload) blocks itself: "
        default: ""
        }
    }

    /// A suffix for the pod's reason that says how many members of its gang fit. Empty unless the gang is short of
    /// members because one pod fits on no node.
    private func gangShortage(_ pending: PendingPod) -> String {
        guard pending.group != nil, pending.reason.concernsOnePod, Self.rolloutCause(pending).isEmpty,
            let best = pending.evidence.domains.first,
            best.fittingMembers < best.neededMembers
        else { return "" }
        let level = self.noun(for: best.domain)
        let place = level == Self.wholeCluster ? "the cluster" : "\(level) \(Self.text(of: best.domain))"
        let members = pending.evidence.subgroup.map { "waiting members of subgroup \($0)" }
        return "; \(place) fits \(best.fittingMembers) of "
            + (members.map { "\(best.neededMembers) \($0)" } ?? AmountText.count(best.neededMembers, "waiting member"))
    }

    private func reasonAlone(_ pending: PendingPod, in gang: GroupPlacement?) -> String {
        let evidence = pending.evidence
        switch pending.reason {
        case .insufficientGPUs, .insufficientCPU, .insufficientMemory, .insufficientResource, .tooManyPods,
            .unsuitableGPUs, .insufficientGPUMemory, .hostPortConflict, .volumeUnavailable, .volumeInUse,
            .tooManyVolumes, .missingNodeFeature, .numaMisaligned:
            return self.shortage(pending) + self.origins(of: pending)
        case .insufficientDevices, .noMatchingDevices, .deviceConstraintUnsatisfied, .insufficientDeviceCounters,
            .insufficientDeviceCapacity, .untoleratedDeviceTaint, .incompleteDevicePool, .deviceSelectorFailed,
            .tooManyDevices, .claimMissing, .claimBeingDeleted, .deviceClassMissing, .claimAllocatedElsewhere,
            .deviceSelectorUndecided:
            return self.claims(pending)
        case .nodeUnschedulable:
            return self.closed("cordoned", pending)
        case .nodeNotReady:
            return self.closed("not ready", pending)
        case .nodeUnhealthy: return self.closed("unhealthy", pending)
        case .kubeletRefused: return self.shortage(pending)
        case .untoleratedTaint: return self.taint(pending)
        case .nodeAffinityMismatch: return self.selector(pending)
        case .volumeNodeAffinityMismatch:
            return self.volumeElsewhere(pending) + self.nodeCount(.volumeNodeAffinityMismatch, evidence)
        case .topologySpreadViolated, .podAffinityUnsatisfied, .podAntiAffinityViolated:
            return self.company(pending)
        case .topologyDomainTooSmall: return self.domainTooSmall(evidence, gang)
        case .domainOccupied:
            return evidence.detail ?? "every domain in which the gang fits is used exclusively by another group"
        case .tooFewMembers: return self.tooFewMembers(evidence, gang)
        case .groupInvalid, .invalidRequest, .pinnedNodeUnavailable:
            return evidence.detail ?? "its declaration is not valid"
        case .startTimedOut: return evidence.detail ?? "its gang did not start in time, and waits for its next try"
        case .siblingsUnplaced: return self.siblings(evidence, gang)
        case .aboveGuarantee: return evidence.detail ?? "its owner has used up its guarantee"
        case .nodesReserved: return evidence.detail ?? "the free capacity is reserved for another workload"
        case .noNodes: return evidence.detail ?? "the input has no nodes"
        case .searchLimitReached:
            return evidence.detail ?? "the search reached its limit before it found a node; there may be one"
        case .placementRefused: return evidence.detail ?? "Berth's verifier refused the placement that Berth found"
        }
    }

    // MARK: One pod

    /// The message for a pod that is blocked by nodes that take no new pods. Says whether the pod would otherwise fit
    /// on them.
    private func closed(_ state: String, _ pending: PendingPod) -> String {
        let count = self.nodeCount(pending.reason, pending.evidence)
        guard let other = pending.evidence.bestNodeReasons.first(where: { $0.code != pending.reason }) else {
            return "every node that fits is \(state)\(count)"
        }
        let node = pending.evidence.bestNode.map { " (best node \($0))" } ?? ""
        return "the remaining nodes are \(state)\(count), and would not fit either: \(self.sentence(for: other))\(node)"
    }

    /// Describes a resource shortage. Uses the first of these that exists: a request that exceeds every node, the
    /// shortage on the best node, a shortfall in the evidence, the number of nodes with this shortage.
    private func shortage(_ pending: PendingPod) -> String {
        let evidence = pending.evidence
        if evidence.bestNodeReasons.contains(where: { $0.code == .unsuitableGPUs }),
            self.pods([pending.pod]).contains(where: { $0.deviceRequests.contains(where: \.needsSingleDevice) })
        {
            return "GKE gives a container several MPS shares only on a node with one GPU"
        }
        let shortfalls = evidence.shortfalls.filter { Self.code(of: $0.resource) == pending.reason }
        if let hopeless = shortfalls.lazy.compactMap(self.sentence(ifHopeless:)).first { return hopeless }
        if let onBest = evidence.bestNodeReasons.first(where: { $0.code == pending.reason }) {
            return self.sentence(for: onBest) + (evidence.bestNode.map { " (best node \($0))" } ?? "")
                + self.pluginChoice(behind: onBest, on: evidence.bestNode)
        }
        // Nodes without GPUs may decide the code, but the best node shows why the existing GPUs do not help.
        if pending.reason == .insufficientGPUs, shortfalls.allSatisfy({ $0.largestAllocatable == 0 }),
            let node = evidence.bestNode,
            let onBest = evidence.bestNodeReasons.first(where: {
                [.unsuitableGPUs, .insufficientGPUMemory].contains($0.code)
            })
        {
            return "\(self.sentence(for: onBest)) (best node \(node))"
        }
        if let shortfall = shortfalls.first { return Self.sentence(for: shortfall) }
        return evidence.detail ?? Self.words(for: pending.reason) + self.nodeCount(pending.reason, evidence)
    }

    /// The message for a request that exceeds the allocatable amount of every node, so that evictions cannot help. Nil
    /// for a smaller request.
    func sentence(ifHopeless shortfall: Evidence.Shortfall) -> String? {
        let largest = self.largestAllocatable[shortfall.resource] ?? 0
        guard shortfall.requested > largest else { return nil }
        func text(_ amount: Int64) -> String { AmountText.amount(amount, of: shortfall.resource) }
        let requested = "insufficient \(shortfall.resource): requested \(text(shortfall.requested))"
        return largest > 0
            ? "\(requested), no node allocates more than \(text(largest))"
            : "\(requested), no node has any\(self.offeredResources(like: shortfall.resource))"
    }

    /// A suffix for a request that may have the wrong name. It lists the accelerators that nodes offer, and the other
    /// resources of the request's vendor.
    private func offeredResources(like resource: ResourceName) -> String {
        guard resource.isAccelerator || resource.rawValue.contains("/") else { return "" }
        let vendor = resource.rawValue.prefix { $0 != "/" } + "/"
        let offered = self.largestAllocatable.keys.filter { $0.isAccelerator || $0.rawValue.hasPrefix(vendor) }.sorted()
        let cause = resource.rawValue.hasPrefix("nvidia.com/mig-") ? self.unfinishedMIG ?? "" : ""
        guard !offered.isEmpty else { return cause }
        return "; nodes offer " + offered.prefix(Self.namedResources).map(\.rawValue).joined(separator: ", ")
            + (offered.count > Self.namedResources ? ", …" : "") + cause
    }

    private static let namedResources = 4
    private static let migStateLabel = "nvidia.com/mig.config.state"

    private static func sentence(for shortfall: Evidence.Shortfall) -> String {
        func text(_ amount: Int64) -> String { AmountText.amount(amount, of: shortfall.resource) }
        return "insufficient \(shortfall.resource): requested \(text(shortfall.requested)), "
            + "free \(text(shortfall.bestFree)) on the best node, "
            + "the largest allocates \(text(shortfall.largestAllocatable))"
    }

    static func code(of resource: ResourceName) -> ReasonCode {
        RejectionReason.insufficient(resource: resource, requested: 0, free: 0, allocatable: 0).code
    }

    /// Names the taints that the fix proposes to tolerate. Without such a fix, names a taint of the best node.
    private func taint(_ pending: PendingPod) -> String {
        if case .addTolerations(let taints, _) = pending.fix {
            let isOne = taints.count == 1
            return "taint\(isOne ? "" : "s") \(Self.text(of: taints)) \(isOne ? "is" : "are") not tolerated"
        }
        for case .untoleratedTaint(let taint) in pending.evidence.bestNodeReasons {
            let count = self.nodeCountByTaint[taint] ?? 0
            if let seconds = taint.drainSeconds {
                return
                    "\(count) of \(AmountText.count(self.snapshot.nodes.count, "node")) \(count == 1 ? "is" : "are") "
                    + Self.drain(atSeconds: seconds)
            }
            return "taint \(Self.text(of: taint)) is not tolerated"
                + " (\(count) of \(AmountText.count(self.snapshot.nodes.count, "node")))"
        }
        return "a taint is not tolerated\(self.nodeCount(.untoleratedTaint, pending.evidence))"
    }

    private func company(_ pending: PendingPod) -> String {
        if let claim = self.sharedClaim(of: pending) {
            return "claim \(claim) is shared, and its volume will be created where another of its pods runs"
                + self.nodeCount(pending.reason, pending.evidence)
        }
        if let onBest = pending.evidence.bestNodeReasons.first(where: { $0.code == pending.reason }) {
            return self.sentence(for: onBest) + self.nodeCount(pending.reason, pending.evidence)
                + self.neighbours(pending, onBest) + Self.obstacle(pending.evidence)
        }
        return Self.words(for: pending.reason) + self.nodeCount(pending.reason, pending.evidence)
            + Self.obstacle(pending.evidence)
    }

    private static func obstacle(_ evidence: Evidence) -> String {
        guard let domain = evidence.unreachableDomain else { return "" }
        let counts: String = "counts with \(AmountText.count(domain.matchingPods, "matching pod"))"
        guard let taint = domain.taint else {
            return
                "; \(domain.value) \(counts), but has no node that could run the pod: a node selector can leave it out"
        }
        return "; node \(domain.node) \(counts), but has the taint \(Self.text(of: taint))"
    }

    func nodeCount(_ reason: ReasonCode, _ evidence: Evidence) -> String {
        guard let count = evidence.nodesByReason[reason] else { return "" }
        return " (\(count) of \(AmountText.count(self.snapshot.nodes.count, "node")))"
    }

    // MARK: One gang

    private func domainTooSmall(_ evidence: Evidence, _ gang: GroupPlacement?) -> String {
        let holder = evidence.subgroup.map { "subgroup \($0)" } ?? "the gang"
        guard evidence.detail == nil, let best = evidence.domains.first else {
            return evidence.detail ?? "no single domain of the required level fits \(holder)"
        }
        let level = self.noun(for: best.domain)
        let fit = "\(best.fittingMembers) of \(AmountText.count(best.neededMembers, "member"))"
        if let member = evidence.excludedMember {
            let cause = self.sentence(
                for: member.reason, against: PendingPod(pod: member.pod, reason: member.reason.code))
            if evidence.subgroup != nil {
                return "no single \(level) fits \(holder): member \(member.pod.name) cannot run in "
                    + "\(Self.text(of: best.domain)): \(cause)"
            }
            return "member \(member.pod.name) cannot run in \(level) \(Self.text(of: best.domain)): \(cause); "
                + "no other \(level) fits the gang"
        }
        let hasCards = best.freeAccelerators >= best.neededAccelerators
        let other = evidence.shortfalls.first.map {
            best.fittingMembers > 0
                ? "; the next lacks \($0.resource)" : "; for the next one, \(Self.sentence(for: $0))"
        }
        let cards =
            best.neededAccelerators > 0
            ? ", \(best.freeAccelerators) GPUs free, \(best.neededAccelerators) needed" : ""
        if evidence.subgroup == nil, let gang, gang.placedCount > 0, evidence.domains.count == 1 {
            return "members that have a node keep the gang in \(level) \(Self.text(of: best.domain)), which fits "
                + "\(best.fittingMembers) of \(AmountText.count(best.neededMembers, "waiting member"))"
                + (hasCards ? other ?? cards : cards)
        }
        if hasCards, let other {
            return
                "no single \(level) fits \(holder): the best, \(Self.text(of: best.domain)), fits \(fit)\(other)"
        }
        return "no single \(level) fits \(holder): the best, \(Self.text(of: best.domain)), fits \(fit)\(cards)"
            + self.missingHosts(of: best)
    }

    private func tooFewMembers(_ evidence: Evidence, _ gang: GroupPlacement?) -> String {
        if let detail = evidence.detail { return detail }
        guard let gang else { return "the gang has fewer members than it needs" }
        return
            "the gang has \(AmountText.count(gang.memberCount, "member")) and needs at least \(gang.minPods) to start"
    }

    private func siblings(_ evidence: Evidence, _ gang: GroupPlacement?) -> String {
        if let detail = evidence.detail { return detail }
        guard let gang else { return "other members of its gang do not fit" }
        return "other members do not fit, and at least \(gang.minPods) have to start together"
    }

    // MARK: Parts

    static func text(of taint: Taint) -> String {
        let value = taint.value.isEmpty ? "" : "=\(taint.value)"
        return "\(taint.key)\(value):\(taint.effect.rawValue)"
    }

    /// Used instead of a domain if a gang may spread over all nodes.
    static let wholeCluster = "cluster"

    /// The name of the domain's topology level.
    func levelName(of domain: TopologyDomain) -> String {
        domain.path == ["(cluster)"] ? Self.wholeCluster : self.snapshot.topology.name(of: domain.axis)
    }

    /// `levelName` for sentences.
    func noun(for domain: TopologyDomain) -> String {
        self.levelName(of: domain) == Self.wholeCluster
            ? Self.wholeCluster : self.snapshot.topology.noun(for: domain.axis)
    }

    /// The domain's name at its own level, such as the rack without its zone. JSON output has all levels.
    static func text(of domain: TopologyDomain) -> String { domain.path.last ?? "(none)" }

    /// The code in words: `insufficient GPUs` for `InsufficientGPUs`.
    static func words(for reason: ReasonCode) -> String {
        switch reason {
        case .nodeUnschedulable: "node cordoned"
        case .nodeNotReady: "node not ready"
        case .nodeUnhealthy: "node unhealthy"
        case .kubeletRefused: "refused by the kubelet"
        case .untoleratedTaint: "untolerated taint"
        case .nodeAffinityMismatch: "node affinity mismatch"
        case .hostPortConflict: "host port taken"
        case .insufficientGPUs: "insufficient GPUs"
        case .insufficientGPUMemory: "insufficient GPU memory"
        case .unsuitableGPUs: "unsuitable GPUs"
        case .numaMisaligned: "devices on different NUMA nodes"
        case .insufficientCPU: "insufficient cpu"
        case .insufficientMemory: "insufficient memory"
        case .insufficientResource: "insufficient resources"
        case .tooManyPods: "too many pods"
        case .volumeUnavailable: "volume unavailable"
        case .volumeNodeAffinityMismatch: "volume not reachable"
        case .volumeInUse: "volume in use"
        case .tooManyVolumes: "too many volumes"
        case .missingNodeFeature: "node feature missing"
        case .topologySpreadViolated: "topology spread violated"
        case .podAffinityUnsatisfied: "pod affinity unsatisfied"
        case .podAntiAffinityViolated: "pod anti-affinity violated"
        case .insufficientDevices: "insufficient devices"
        case .noMatchingDevices: "no matching devices"
        case .deviceConstraintUnsatisfied: "device constraint unsatisfied"
        case .insufficientDeviceCounters: "device partly in use"
        case .insufficientDeviceCapacity: "insufficient device capacity"
        case .untoleratedDeviceTaint: "untolerated device taint"
        case .incompleteDevicePool: "device pool incomplete"
        case .deviceSelectorFailed: "device selector fails"
        case .tooManyDevices: "too many devices"
        case .claimMissing: "claim missing"
        case .claimBeingDeleted: "claim being deleted"
        case .deviceClassMissing: "device class missing"
        case .claimAllocatedElsewhere: "claim allocated elsewhere"
        case .deviceSelectorUndecided: "device selector undecided"
        case .topologyDomainTooSmall: "topology domain too small"
        case .domainOccupied: "domain occupied"
        case .tooFewMembers: "too few members"
        case .groupInvalid: "group invalid"
        case .siblingsUnplaced: "siblings unplaced"
        case .invalidRequest: "invalid request"
        case .pinnedNodeUnavailable: "pinned node unavailable"
        case .nodesReserved: "nodes reserved"
        case .aboveGuarantee: "above the guarantee"
        case .noNodes: "no nodes"
        case .searchLimitReached: "search limit reached"
        case .placementRefused: "placement refused"
        case .startTimedOut: "start timed out"
        }
    }
}

extension ReasonCode {
    /// Whether the reason follows from one pod and the nodes, without its gang.
    var concernsOnePod: Bool {
        switch self {
        case .nodeUnschedulable, .nodeNotReady, .untoleratedTaint, .nodeAffinityMismatch, .hostPortConflict,
            .insufficientGPUs, .insufficientGPUMemory, .unsuitableGPUs, .insufficientCPU, .insufficientMemory,
            .insufficientResource, .tooManyPods, .volumeUnavailable, .volumeNodeAffinityMismatch, .volumeInUse,
            .tooManyVolumes, .missingNodeFeature, .topologySpreadViolated, .podAffinityUnsatisfied,
            .podAntiAffinityViolated, .insufficientDevices, .noMatchingDevices, .deviceConstraintUnsatisfied,
            .insufficientDeviceCounters,
            .insufficientDeviceCapacity, .untoleratedDeviceTaint, .incompleteDevicePool, .deviceSelectorFailed,
            .tooManyDevices, .claimMissing, .claimBeingDeleted, .deviceClassMissing, .claimAllocatedElsewhere,
            .deviceSelectorUndecided, .nodeUnhealthy, .kubeletRefused, .numaMisaligned:
            true
        case .topologyDomainTooSmall, .domainOccupied, .tooFewMembers, .groupInvalid, .siblingsUnplaced, .nodesReserved,
            .aboveGuarantee,
            .invalidRequest, .pinnedNodeUnavailable, .noNodes, .searchLimitReached, .placementRefused, .startTimedOut:
            false
        }
    }
}
