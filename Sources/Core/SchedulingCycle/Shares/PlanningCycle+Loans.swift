import PlacementSolver
import SchedulingModel

/// Why a workload may not borrow.
struct LoanRefusal {
    let hasBudget: Bool
    /// What its owner may hold for good.
    let mostThousandths: Int
}

/// The nodes of the GPU models that a workload may use, and why it may not use the others.
struct Confinement {
    let modelNodes: NodeBitset
    /// Those of `modelNodes` that the workload may use in this plan.
    var nodes: NodeBitset
    let refusal: LoanRefusal
}

/// Lends guarantees only to work that Berth can stop, with exceptions for brief jobs, surge pods and last tries.
extension PlanningCycle {
    /// Keeps the units that Berth could not stop off the guarantees of others.
    mutating func refuseLoans(to units: [DemandUnit]) {
        let units: [DemandUnit] = units.filter { !$0.ticket.isOutsideGuarantees }
        guard !units.isEmpty else { return }
        var refusals: [DemandUnit.Subject: LoanRefusal] = [:]
        var allowed: [DemandUnit.Subject: [NodeBitset?]] = [:]
        for scope in self.scopes() {
            let suited: [DemandUnit] = self.units(units, suiting: scope.model)
            let found = self.refusals(ofLoansTo: suited, self.sharesAfterPreemption(in: scope))
            refusals.merge(found) { $0.mostThousandths >= $1.mostThousandths ? $0 : $1 }
            for unit in suited where scope.model != nil && found[unit.subject] == nil {
                allowed[unit.subject, default: []].append(scope.nodes)
            }
        }
        for unit in units {
            self.guarantees.confined[unit.subject] = nil
            guard let refusal = refusals[unit.subject] else { continue }
            guard let sets = allowed[unit.subject] else {
                self.refuseLoan(to: unit, refusal)
                continue
            }
            let nodes: NodeBitset = self.union(of: sets)
            self.guarantees.confined[unit.subject] = Confinement(modelNodes: nodes, nodes: nodes, refusal: refusal)
        }
    }

    /// The units that may still borrow, after the guaranteed work and the earlier loans.
    mutating func permittingLoans(_ units: ArraySlice<DemandUnit>) -> ArraySlice<DemandUnit> {
        self.refuseLoans(
            to: units.filter { self.isBoundByGuarantees($0) && self.preemption.bookedPods[$0.subject] == nil })
        return units.filter { self.guarantees.refused[$0.subject] == nil }[...]
    }

    /// - Parameter sets: Nil stands for all nodes.
    func union(of sets: [NodeBitset?]) -> NodeBitset {
        NodeBitset(capacity: self.state.nodeCount) { node in sets.contains { $0?.contains(node) ?? true } }
    }

    /// Gives the units that may use only some GPU models their turn. They reserve only once overdue, and do not backfill.
    ///
    /// - Returns: The other units, and those that reserve only after them, because their owner has an older one.
    mutating func placingConfined(
        _ units: ArraySlice<DemandUnit>
    ) -> (others: ArraySlice<DemandUnit>, younger: [DemandUnit]) {
        guard !self.guarantees.confined.isEmpty else { return (units, []) }
        let others: [DemandUnit] = units.filter { self.guarantees.confined[$0.subject] == nil }
        let reserved: NodeBitset = self.reservedNodes(of: others)
        let oldest: [String: Int64] = Dictionary(
            others.filter { self.rules.isOverdue($0.ticket) }.map { ($0.ticket.owner, $0.ticket.sinceSeconds) },
            uniquingKeysWith: min)
        var younger: [DemandUnit] = []
        self.currentShares().offer(Array(units)) { unit in
            guard let confinement = self.guarantees.confined[unit.subject] else { return false }
            let nodes: NodeBitset = NodeBitset(capacity: self.state.nodeCount) {
                confinement.nodes.contains($0) && !reserved.contains($0)
            }
            if self.start(unit, on: nodes) { return true }
            if !self.explainIfNothingFits(unit) { self.refuseLoan(to: unit, confinement.refusal, isFinal: false) }
            if self.preempting([unit], on: nodes).isEmpty { return true }
            let cause: Reservation.Cause? = self.rules.cause(for: unit.ticket)
            guard cause == .longWait || cause == .lostMember && self.rules.isOverdue(unit.ticket) else { return false }
            self.guarantees.confined[unit.subject]?.nodes = nodes
            if cause == .longWait, oldest[unit.ticket.owner] ?? .max < unit.ticket.sinceSeconds,
                self.reservedNodes(of: [unit]).isEmpty
            {
                younger.append(unit)
                return false
            }
            return self.reserveNodes(for: unit, becauseOf: .longWait)
        }
        return (others[...], younger)
    }

    /// The units for whose pods a node or a pool has devices of this model.
    private func units(_ units: [DemandUnit], suiting model: String?) -> [DemandUnit] {
        guard model != nil else { return units }
        let nodes: [NodeState] = self.nodesAndTemplates(of: model, among: self.guarantees.modelByNode)
        var suited: [PodDemand: Bool] = [:]
        return units.filter { unit in
            unit.pods.map { self.snapshot.pods[$0] }.contains { pod in
                let demand: PodDemand = PodDemand(pod)
                let suits: Bool = suited[demand] ?? (pod.usesDevices && nodes.contains(where: pod.couldUseDevices))
                suited[demand] = suits
                return suits
            }
        }
    }

    /// The units that may not start on the GPUs that these shares count.
    mutating func refusals(ofLoansTo units: [DemandUnit], _ before: OwnerShares) -> [DemandUnit.Subject: LoanRefusal] {
        var jobPodCounts = before.podCountByJob
        var obstacles: [DemandUnit.Subject: Protection] = [:]
        // Loans that cannot be recalled must not keep another owner from its guarantee.
        let owed: Set<String> = self.configuration.trial?.owedOwners ?? self.guarantees.owedOwners
        let brief: Set<DemandUnit.Subject> = Set(
            units.filter { $0.pods.allSatisfy { self.snapshot.pods[$0].isBriefJob } }.map(\.subject))
        for unit in units where !(brief.contains(unit.subject) && owed.isSubset(of: [unit.ticket.owner])) {
            obstacles[unit.subject] = self.obstacleToRecall(of: unit, jobPodCounts)
            for pod in unit.pods { jobPodCounts[self.snapshot.pods[pod].controller, default: 0] += 1 }
        }
        guard !obstacles.isEmpty else { return [:] }
        let (models, model, policy) = (self.guarantees.models, before.model, self.rules.policy)
        let pools: [BuyableDevices] = self.configuration.buyableDevices.filter {
            $0.templates.contains { GPUModels.model(of: $0, policy) == model }
        }
        let present: Int = self.state.cardCount { models[$0.name] == model }
        let fixed: Int =
            pools.isEmpty
            ? present : self.state.cardCount { models[$0.name] == model && $0.labels[NodePool.label] == nil }
        var found: [DemandUnit.Subject: LoanRefusal] = [:]
        var totals: [PodDemand: Int] = [:]
        let open: NodeBitset? = self.scopes().first { $0.model == model }?.nodes
        let nodes: [Int] = open?.members ?? Array(self.snapshot.nodes.indices)
        var suited: [PodDemand: Bool] = [:]
        func suitsSomeNode(_ pod: PodState) -> Bool {
            let demand: PodDemand = PodDemand(pod)
            let suits: Bool = suited[demand] ?? (pod.usesDevices && nodes.contains { self.suits(pod, ifEmptied: $0) })
            suited[demand] = suits
            return suits
        }
        var (shares, refusals) = (self.countingFirmPods(in: before), RefusedWorkloads())
        var counted: [String: Int] = [:]
        let hasBuyers: Bool =
            self.configuration.trial == nil && !before.servingThousandthsByOwner.isEmpty
            && units.contains(where: \.hasBoughtNode)
        let replicas: [PodState] =
            hasBuyers
            ? self.snapshot.pods.filter {
                $0.node != nil && models[$0.node] == model && $0.usesDevices && $0.replica != nil && !self.hasBudget($0)
            }
            : []
        let firm: [DemandUnit] = units.filter { obstacles[$0.subject] != nil }
        let formerBorrowers: Set<DemandUnit.Subject> = Set(
            firm.filter { owed.isEmpty && self.isFormerBorrower($0, jobPodCounts) }.map(\.subject))
        before.offerNominatedFirst(firm) { unit in
            let (size, owner) = (unit.ticket.thousandths, unit.ticket.owner)
            // A pool that the unit cannot use does not make up for the GPUs that it takes.
            let members: [PodState] = unit.pods.map { self.snapshot.pods[$0] }
            let demand: PodDemand = PodDemand(members.first(where: \.usesDevices) ?? members[0])
            let total: Int = totals[demand] ?? 1000 * max(present, fixed + pools.count(usableBy: demand.example))
            totals[demand] = total
            let needed: Int = self.loanThousandths(
                of: unit, shares, counted: counted[owner, default: 0], jobPodCounts, replicas)
            guard
                total > 0 && shares.unguaranteed(of: total) == total
                    || shares.spares(needed, for: owner, of: total)
                    || formerBorrowers.contains(unit.subject)
            else {
                let most: Int = shares.guarantee(of: owner) + shares.unguaranteed(of: total)
                found[unit.subject] = LoanRefusal(hasBudget: obstacles[unit.subject] == .budget, mostThousandths: most)
                return false
            }
            // A workload that can get no room must not keep the others waiting.
            let mayMakeRoom: Bool = self.rules.goesFirst(unit.ticket) || self.mayPreemptNow(unit)
            guard
                unit.isNominated || unit.hasBoughtNode
                    || mayMakeRoom && (unit.ticket.standing == .awaitsNewNode || members.contains(where: suitsSomeNode))
                    || refusals.attempt(
                        unit, in: &self.state, { PreemptionSearch.fits(unit.subject, on: &$0, among: open) })
            else { return false }
            shares.add(size, to: owner, at: .firm)
            if unit.ticket.standing == .awaitsNewNode { counted[owner, default: 0] += size }
            return true
        }
        return found
    }

    /// How much more the unit's owner holds for good once the unit, and the pods that await nodes, have started.
    ///
    /// - Parameters:
    ///   - counted: What `shares` has of the awaited pods already.
    ///   - replicas: The running ones that Berth can stop.
    private mutating func loanThousandths(
        of unit: DemandUnit, _ shares: OwnerShares, counted: Int, _ jobPodCounts: [ControllerKey: Int],
        _ replicas: [PodState]
    ) -> Int {
        let (owner, pods): (String, [PodState]) = (unit.ticket.owner, self.snapshot.pods)
        // A nominated unit had its share first, and may have victims.
        let awaited: Int = unit.isNominated ? 0 : max(0, self.awaitedThousandths(before: unit, shares) - counted)
        let size: Int = unit.ticket.thousandths - self.surgeThousandths(of: unit) + awaited
        if unit.pods.allSatisfy({ pods[$0].isBriefJob }) {
            return size + shares.held(by: owner) - shares.heldFirst(by: owner)
        }
        // Replicas that Berth can stop become the borrowers.
        if pods[unit.pods[0]].replica != nil { return size - shares.servingThousandthsByOwner[owner, default: 0] }
        // The unit had its share when its nodes were bought. Replicas that have started since are the borrowers.
        return size + self.siblingThousandths(of: unit, podCounts: jobPodCounts, placed: shares.podCountByJob)
            - (unit.hasBoughtNode ? self.thousandths(of: replicas, startedSince: unit) : 0)
    }

    /// Whether the pod could run on the node if only daemons were left there.
    private func suits(_ pod: PodState, ifEmptied index: Int) -> Bool {
        let node: NodeState = self.snapshot.nodes[index]
        guard pod.couldUseDevices(of: node), pod.requests[.cpu] <= node.allocatable[.cpu],
            pod.requests[.memory] <= node.allocatable[.memory]
        else { return false }
        let daemons: [PodState] = self.state.pods(on: index).map { self.snapshot.pods[$0] }
            .filter { $0.isDaemonOrStaticPod && !$0.isTerminating }
        let ports: [HostPort] = node.reservedPorts + daemons.flatMap(\.constraints.hostPorts)
        return !pod.constraints.hostPorts.contains { ports.contains(where: $0.conflicts) }
            && [ResourceName.cpu, .memory].allSatisfy { name in
                pod.requests[name] <= daemons.reduce(node.allocatable[name]) { max(0, $0 - $1.requests[name]) }
            }
    }

    /// - Parameter isFinal: False if the unit may still use another model.
    private mutating func refuseLoan(to unit: DemandUnit, _ refusal: LoanRefusal, isFinal: Bool = true) {
        let (size, owner) = (unit.ticket.thousandths, unit.ticket.owner)
        let most: Int = isFinal ? refusal.mostThousandths : .max
        self.guarantees.refused[unit.subject] = size > most ? .exceedsShare : .awaitsOwnShare
        let wait =
            size > most
            ? "it needs \((size + 999) / 1000) GPU\(size > 1000 ? "s" : ""), "
                + "and can never fit in the \(most / 1000) that \(owner) may use"
            : "it waits for the share of \(owner)"
        let remedy =
            refusal.hasBudget
            ? "take its pods out of their PodDisruptionBudget"
            : "annotate its pods with \(StopCost.consentKey): \"true\""
        let detail =
            "Berth may not stop this work, so it borrows no other team's guarantee; \(wait); to borrow, \(remedy)"
        // Some members may have taken the nodes that were held for them.
        let waiting: [Int] = unit.pods.filter { self.state.node(of: $0) == nil }
        self.explainer.note(
            waiting, Diagnosis.Explanation(reason: .aboveGuarantee, evidence: Evidence(detail: detail)))
    }

    /// Why Berth could not take a borrowed guarantee back from the unit; nil if it could.
    ///
    /// - Parameter jobPodCounts: The other pods of each Job, which share its retries.
    func obstacleToRecall(of unit: DemandUnit, _ jobPodCounts: [ControllerKey: Int]) -> Protection? {
        var pods =
            unit.pods.map { self.snapshot.pods[$0] } + self.membersBelowMinimum(of: unit).filter { !$0.isTerminating }
        // Optional workers are taken back without their head.
        if pods.allSatisfy({ !$0.usesDevices || self.isOptionalWorker($0) }) { pods = pods.filter(\.usesDevices) }
        var counts: [ControllerKey: Int] = [:]
        for (job, own) in Dictionary(grouping: pods.filter { $0.jobRetries != nil }, by: \.controller) {
            counts[job] = max(own.count, own.count { $0.node == nil } + jobPodCounts[job, default: 0])
        }
        return TakeBackRule(.always, budgets: self.state.budgets, podCountByJob: counts).obstacle(to: pods)
    }

    /// The members that have a node, if the unit's gang is below its minimum.
    func membersBelowMinimum(of unit: DemandUnit) -> [PodState] {
        guard unit.isBegun, case .group(let top) = unit.subject else { return [] }
        return self.state.groups.pods(below: top).map { self.snapshot.pods[$0] }.filter { $0.node != nil }
    }

    /// What the owner's stoppable replicas hold that have started since the unit was created.
    private func thousandths(of replicas: [PodState], startedSince unit: DemandUnit) -> Int {
        let created: Int64 = self.snapshot.pods[unit.pods[0]].creationSeconds
        return OwnerShares(self.rules.policy, of: replicas.filter { $0.runningSinceSeconds >= created })
            .servingThousandthsByOwner[unit.ticket.owner] ?? 0
    }

    /// What the stoppable pods of the unit's Job hold. A pod for which the retries are too few makes them firm too.
    private func siblingThousandths(
        of unit: DemandUnit, podCounts: [ControllerKey: Int], placed: [ControllerKey: Int]
    ) -> Int {
        guard let pod = unit.singlePod.map({ self.snapshot.pods[$0] }), pod.yieldsToGuarantees, !self.hasBudget(pod),
            !pod.lacksRetries(amongPodCount: placed[pod.controller, default: 1])
        else { return 0 }
        let counts: Range<Int> = 1..<podCounts[pod.controller, default: 1]
        return counts.prefix { !pod.lacksRetries(amongPodCount: $0) }.count * pod.cardThousandths
    }

    /// Whether the unit could borrow before it lost retries. It may borrow for its last tries, or it might never start.
    private func isFormerBorrower(_ unit: DemandUnit, _ jobPodCounts: [ControllerKey: Int]) -> Bool {
        let pending: [PodState] = unit.pods.map { self.snapshot.pods[$0] }
        let started: [PodState] = self.membersBelowMinimum(of: unit).filter { !$0.isTerminating }
        func hasLostRetries(_ pod: PodState) -> Bool { pod.jobRetries?.spentCount ?? 0 > 0 }
        guard pending.allSatisfy(hasLostRetries) || started.contains(where: hasLostRetries) else { return false }
        return (pending + started).allSatisfy { pod in
            !pod.refusesDisruption && !pod.stopCost.hasJobDeadline && !self.hasBudget(pod)
                && (hasLostRetries(pod) || pod.stopCost.hasConsent || pod.stopCost.ownCause.kind != .ends)
                && !pod.lacksRetries(amongPodCount: jobPodCounts[pod.controller, default: 1], countsLost: true)
        }
    }

    /// The capacity that the rollout's old pods release once its surge pods are ready.
    ///
    /// - Complexity: One pass over the pods for each rollout in a plan.
    private mutating func surgeThousandths(of unit: DemandUnit) -> Int {
        let new: PodState = self.snapshot.pods[unit.pods[0]]
        guard let rollout = new.rollout else { return 0 }
        if let known = self.guarantees.surgeThousandths[rollout] { return known }
        let old: [PodState] = self.snapshot.pods.filter {
            $0.node != nil && !$0.isTerminating && $0.key.namespace == new.key.namespace
                && rollout.oldPods.matches($0.labels)
        }
        let sizes: [Int] = old.map(\.cardThousandths).sorted()
        let surge: Int = sizes.suffix(max(0, min(old.count, rollout.maxSurge)) * unit.pods.count).reduce(0, +)
        self.guarantees.surgeThousandths[rollout] = surge
        return surge
    }

    private func isOptionalWorker(_ pod: PodState) -> Bool {
        pod.stopCost.peerLoss == .goesOn && pod.group.flatMap(self.snapshot.group)?.minMember ?? 0 == 0
    }

    private func hasBudget(_ pod: PodState) -> Bool {
        !pod.budgetYields && !self.state.budgets.positions(covering: pod).isEmpty
    }
}
