import CapacityPlanner
import ControlLoop
import NodeOrders
import SchedulingModel

/// The NodeClaims of the cluster, and how Karpenter handles them.
///
/// It copies these behaviours of Karpenter 1.12. Each NodeClaim is handled independently, without regard to gangs. A
/// NodeClaim is deleted if the cloud has no capacity for it, or if its machine never registers. The node of a deleted
/// NodeClaim is tainted and drained first.
struct SimulatedKarpenter {
    struct Claim {
        /// The client token of the launch, from its label.
        var token: String
        var pool: String
        var offering: OfferingKey
        var bornMillis: Int64
        /// From `status.providerID`.
        var machine: MachineID?
        /// Whether the condition `Launched` reports a failure.
        var hasFailed = false
        /// Whether the condition `Launched` reports that the cloud throttled the last attempt.
        var isThrottled = false
        var throttledUntilMillis: Int64 = 0
        var isTerminating = false
    }

    /// By name.
    var claims: [String: Claim] = [:]

    func names(of token: String) -> [String] { self.claims.filter { $0.value.token == token }.keys.sorted() }

    func name(of machine: MachineID) -> String? { self.claims.first { $0.value.machine == machine }?.key }

    func ordered(_ token: String, knowsThrottling: Bool) -> [NodeClaimOrder.Claim] {
        self.names(of: token).compactMap { name in
            self.claims[name].map {
                var claim = NodeClaimOrder.Claim(
                    name: name, hasMachine: $0.machine != nil,
                    hasFailed: $0.hasFailed || $0.isThrottled && !knowsThrottling, isTerminating: $0.isTerminating)
                claim.isThrottled = $0.isThrottled && knowsThrottling
                return claim
            }
        }
    }

    /// Lists a pool as the provider does. A claim without a machine is listed under its own name.
    func list(_ pool: String) -> PoolResult {
        let claims = self.claims.filter { $0.value.pool == pool && !$0.value.isTerminating }
        return .machines(
            claims.map { name, claim in
                ListedMachine(id: claim.machine ?? MachineID(name), offering: claim.offering, token: claim.token)
            }.sorted { $0.id < $1.id })
    }
}

extension Taint {
    /// Marks a node that Karpenter is draining.
    static let disrupted = Taint(key: "karpenter.sh/disrupted", effect: .noSchedule)
    /// Marks a node that cluster-autoscaler is removing.
    static let removed = Taint(key: "ToBeDeletedByClusterAutoscaler", effect: .noSchedule)
}

// MARK: Berth's calls

/// Simulates Berth's provider for NodeClaims. It makes the same calls as the real provider, and `NodeClaimOrder` makes
/// the decisions.
extension ChaosWorld {
    mutating func orderClaims(_ launch: LaunchClaim, _ memory: inout OrderMemory, atSeconds now: Int64) -> PoolResult {
        if let refusal = memory.refusal { return self.undoClaims(of: launch.token, because: refusal) }
        let order = NodeClaimOrder(token: launch.token, count: launch.count, minCount: launch.minCount)
        let claims = self.karpenter.ordered(
            launch.token, knowsThrottling: self.options.brokenRule != .takesThrottlingForFailure)
        memory.created.formUnion(claims.map(\.name))
        switch order.next(claims, created: memory.created, waitedSeconds: now - memory.sinceSeconds) {
        case .undo(let failed, let gone):
            self.auditor.checkUndo(failed: failed, gone: gone, waitedSeconds: now - memory.sinceSeconds, self)
            memory.refusal = .noCapacity
            return self.undoClaims(of: launch.token, because: .noCapacity)
        case .complete(let launched, let failed):
            if let error = self.deleteClaims(failed) { return error }
            return .launched(launched.compactMap { self.karpenter.claims[$0]?.machine }.sorted())
        case .wait(_, let failed, let missing):
            if let error = self.deleteClaims(failed) { return error }
            for name in missing {
                if let error = self.errorInBetween() { return error }
                if self.isDeniedInBetween() {
                    memory.refusal = .denied
                    return self.undoClaims(of: launch.token, because: .denied)
                }
                self.createClaim(name, launch)
                memory.created.insert(name)
            }
            return .underWay
        }
    }

    /// - Returns: Nil if all NodeClaims were deleted; otherwise the result of the failed call.
    private mutating func deleteClaims(_ names: [String]) -> PoolResult? {
        for name in names where self.karpenter.claims[name]?.isTerminating == false {
            if let error = self.errorInBetween() { return error }
            if let machine = self.karpenter.claims[name]?.machine {
                self.auditor.checkDeletion(machine, self, atMillis: self.now)
            }
            self.endClaim(name)
        }
        return nil
    }

    private mutating func undoClaims(of token: String, because refusal: LaunchRefusal) -> PoolResult {
        if self.options.brokenRule == .keepsRestOfGang { return .refused(refusal) }
        let names = self.karpenter.names(of: token).filter { self.karpenter.claims[$0]?.isTerminating == false }
        let machines = names.compactMap { self.karpenter.claims[$0]?.machine }.sorted()
        return self.deleteClaims(names.filter { self.karpenter.claims[$0]?.machine == nil })
            ?? (machines.isEmpty ? .refused(refusal) : .launched(machines))
    }

    /// Deletes the NodeClaims of these machines. A claim that has no machine yet is identified by its own name.
    mutating func deleteClaims(of machines: [MachineID], in pool: String) -> PoolResult {
        let names = self.karpenter.claims.filter { name, claim in
            claim.pool == pool && machines.contains(claim.machine ?? MachineID(name))
        }
        let isLaunched = self.karpenter.claims.contains { name, claim in
            claim.machine.map { !machines.contains($0) } ?? false && !claim.isTerminating
                && machines.contains(MachineID(name))
        }
        return self.deleteClaims(names.keys.sorted()) ?? (isLaunched ? .unavailable : .succeeded)
    }

    private mutating func createClaim(_ name: String, _ launch: LaunchClaim) {
        guard self.karpenter.claims[name] == nil else { return }
        self.note("NodeClaim \(name) is created")
        self.karpenter.claims[name] = SimulatedKarpenter.Claim(
            token: launch.token, pool: launch.pool, offering: launch.offering, bornMillis: self.now)
        self.after(100...3000, .karpenter(name))
        guard self.neighbour != nil, !self.isHealing else { return }
        let lifeMillis = SimulatedNeighbour.nodeLifeSeconds * 1000
        self.queue.schedule(.neighbour(.expire(claim: name)), atMillis: self.now + lifeMillis)
        guard self.generator.once(in: 4) else { return }
        self.count("launch throttled")
        let until = self.now + Int64(self.generator.int(in: 10_000...80_000))
        self.karpenter.claims[name]?.throttledUntilMillis = until
    }
}

// MARK: Karpenter

extension ChaosWorld {
    /// Tries to launch the claim's machine, or deletes the claim if its machine never registered.
    mutating func lookAtClaim(_ name: String) {
        guard let claim = self.karpenter.claims[name], !claim.isTerminating else { return }
        if let machine = claim.machine {
            let hasLaunched = self.now >= (self.cloud.instances[machine]?.bornMillis ?? 0) + 900_000
            if hasLaunched, self.store.nodes[NodeName(machine.rawValue)] == nil { self.endClaim(name) }
            return
        }
        self.karpenter.claims[name]?.isThrottled = self.now < claim.throttledUntilMillis
        guard self.now >= claim.throttledUntilMillis else { return self.after(2000...10_000, .karpenter(name)) }
        if !self.isHealing {
            switch self.generator.int(in: 0...19) {
            case 0:
                self.count("node class not ready")
                return self.removeClaimObject(name)
            case 1:
                self.count("NodeClaim that cannot be launched")
                self.karpenter.claims[name]?.hasFailed = true
                // Karpenter tries again, and gives up after five minutes.
                guard self.now - claim.bornMillis < 300_000 else { return self.removeClaimObject(name) }
                return self.after(10_000...30_000, .karpenter(name))
            case 2:
                // The claim stays unserved until the faults are over.
                return self.count("NodeClaim that nobody serves")
            default: break
            }
        }
        guard
            let machine = self.cloud.make(
                claim.offering, of: claim.pool, token: claim.token, atMillis: self.now)
        else {
            self.count("no capacity")
            return self.removeClaimObject(name)
        }
        self.karpenter.claims[name]?.machine = machine
        self.karpenter.claims[name]?.hasFailed = false
        self.note("NodeClaim \(name) has \(machine)")
        self.auditor.checkLaunch(claim.token, of: claim.pool, self, atMillis: self.now)
        if !self.start(machine) { self.queue.schedule(.karpenter(name), atMillis: self.now + 900_000) }
    }

    /// Deletes the claim: at once if it has no machine, otherwise when its node is drained.
    mutating func endClaim(_ name: String) {
        guard let claim = self.karpenter.claims[name], !claim.isTerminating else { return }
        self.note("NodeClaim \(name) is deleted")
        guard let machine = claim.machine else { return self.removeClaimObject(name) }
        self.karpenter.claims[name]?.isTerminating = true
        self.close(machine, .disrupted)
        self.close(machine, .beingDeleted)
        self.after(100...5000, .drain(machine))
    }

    private mutating func removeClaimObject(_ name: String) {
        self.note("NodeClaim \(name) is gone")
        self.karpenter.claims[name] = nil
    }

    /// Evicts the pods of the node within their budgets, except those with `do-not-disrupt`. Deletes the machine when
    /// the node is empty or the grace period is over.
    mutating func drain(_ machine: MachineID) {
        guard self.cloud.instances[machine]?.isGone == false else { return }
        let pods = self.store.workPods(on: NodeName(machine.rawValue))
        for pod in pods where !pod.state.isTerminating && !pod.state.refusesDisruption {
            _ = self.store.evict(pod.key, uid: pod.observed.uid)
        }
        let since = self.cloud.instances[machine]?.drainedSinceMillis ?? self.now
        // The 200 s simulate the NodeClaim's `terminationGracePeriod`, which is longer in a real cluster.
        guard pods.isEmpty || self.now - since > 200_000 else { return self.after(1000...5000, .drain(machine)) }
        self.endMachine(machine)
    }

    /// Removes the claim of a machine that is gone.
    mutating func forgetClaim(of machine: MachineID) {
        if let name = self.karpenter.name(of: machine) { self.removeClaimObject(name) }
    }

    /// Karpenter removes a node by itself: because of drift, expiry, or a deleted Node object.
    mutating func disruptClaim() {
        let names = self.karpenter.claims.filter { $0.value.machine != nil && !$0.value.isTerminating }.keys.sorted()
        guard !names.isEmpty else { return }
        self.count("node disrupted by Karpenter")
        self.endClaim(self.generator.pick(names))
    }
}
