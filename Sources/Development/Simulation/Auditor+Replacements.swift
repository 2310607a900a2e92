import ControlLoop
import SchedulingModel

/// Checks moves to cheaper machines: they save money, take a gang as a whole, and soon end the double payment.
extension Auditor {
    /// How long a replacement may stand unused beside the machine that it replaces. Berth waits for late machines, gives
    /// a notice, and keeps an idle node for a while if it calls the move off.
    static let doublePaymentMillis: Int64 = 45 * 60_000

    /// Checks that no protected pod is evicted for a cheaper node, and no gang in part.
    mutating func checkReplacements(_ actions: [Action], of replica: SimulatedReplica, atMillis now: Int64) {
        var evicted: Set<PodKey> = []
        for case .evict(let target, _) in actions.map(\.kind) { evicted.insert(target.key) }
        for case .evict(let target, .replaced(let node)) in actions.map(\.kind) where !replica.hasEvicted(target.uid) {
            guard let pod = replica.loop.pod(target.key)?.state else { continue }
            if pod.refusesDisruption { self.report("\(target.key) is moved off \(node) against its mark at \(now)") }
            if pod.stopCost.kind == .repeats { self.report("\(target.key) repeats its work to save money at \(now)") }
            guard let gang = pod.group else { continue }
            let left = replica.view.pods.values.filter {
                $0.state.group == gang && $0.state.node != nil && !$0.state.isTerminating
                    && !evicted.contains($0.state.key) && !replica.hasEvicted($0.uid)
            }
            if let key = self.leftBehind(left, by: evicted.compactMap { replica.view.pods[$0] }, of: replica) {
                self.report("gang \(gang) is moved without \(key) at \(now)")
            }
        }
    }

    /// Checks that a replacement costs less than what it replaces: by the machine, by the device or by the gang. Berth may
    /// leave spot machines for dearer ones only if the cloud has taken such machines away, or refused them. A
    /// drifted node is replaced at any price.
    mutating func checkSaving(of claim: LaunchClaim, _ world: ChaosWorld) {
        guard let old = claim.replaces.flatMap({ world.cloud.instances[MachineID($0.rawValue)] }),
            let offerings = world.cloud.pools.first(where: { $0.name == claim.pool })?.offerings,
            let from = offerings.first(where: { $0.key == old.offering }),
            let to = offerings.first(where: { $0.key == claim.offering })
        else { return }
        self.replacementTokens.insert(claim.token)
        guard !world.explainsMoveByDrift(of: NodeName(old.id.rawValue)) else { return }
        let (before, after) = (from.pricePerHourMicroUSD, to.pricePerHourMicroUSD)
        let pods = world.store.pods.values.map(\.state)
        let gangs = Set(pods.filter { $0.node == claim.replaces }.compactMap(\.group))
        let gangPrices = Set(pods.filter { $0.group.map(gangs.contains) ?? false }.compactMap(\.node)).compactMap {
            node in
            offerings.first { $0.key == world.cloud.instances[MachineID(node.rawValue)]?.offering }?
                .pricePerHourMicroUSD
        }
        let isCheaper =
            after < before || after * from.deviceCount < before * to.deviceCount
            || after * Int64(claim.count) < gangPrices.reduce(0, +)
        let hasEnded = world.cloud.instances.values.contains { $0.offering == old.offering && $0.isGone }
        if !isCheaper, old.offering.capacityType != .spot || !hasEnded {
            self.report("\(claim.token) replaces \(old.id) by \(claim.offering), which saves nothing, at \(world.now)")
        }
    }

    mutating func checkDoublePayment(_ world: ChaosWorld) {
        guard !self.replacementTokens.isEmpty, let leader = world.leaseHolder.map({ world.replicas[$0] }),
            leader.isAlive
        else { return self.paidTwiceSince = [:] }
        var since: [String: Int64] = [:]
        for claim in world.store.claims.values {
            guard let old = claim.replaces, world.cloud.instances[MachineID(old.rawValue)]?.isGone == false,
                let pool = world.cloud.pools.first(where: { $0.name == claim.pool }),
                pool.minNodes + pool.warmNodes == 0
            else { continue }
            let new = claim.machines.map(\.id).filter { world.cloud.instances[$0]?.isGone == false }
            let areUnused = new.allSatisfy { world.store.workPods(on: NodeName($0.rawValue)).isEmpty }
            if !new.isEmpty, areUnused { since[claim.token] = self.paidTwiceSince[claim.token] ?? world.now }
        }
        self.paidTwiceSince = since
        if let token = since.filter({ world.now - $0.value > Self.doublePaymentMillis }).keys.min() {
            self.report("\(token) and the machine that it replaces are both paid for, since \(since[token] ?? 0)")
        }
    }
}

extension NodeOffering {
    fileprivate var deviceCount: Int64 {
        Int64(self.template.devicePools.first?.deviceCount ?? self.template.claimableDevices?.devices.count ?? 0)
    }
}
