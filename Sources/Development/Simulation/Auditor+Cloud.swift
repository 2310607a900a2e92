import CapacityPlanner
import ControlLoop
import SchedulingCycle
import SchedulingModel

/// Checks purchases: what is bought, for which pods, and whether it is scaled down in the end.
extension Auditor {
    // MARK: Steps

    /// Checks a launch whose machines have just been created.
    mutating func checkLaunch(_ token: String, of name: String, _ world: ChaosWorld, atMillis now: Int64) {
        if self.launched.insert(token).inserted {
            self.launchCount += 1
            if let purpose = self.machineUse.purpose(of: token) {
                self.census.countPurchase(purpose, from: world.cloud.seller)
            }
        }
        guard now > self.forgiveUntilMillis else { return }
        guard let pool = world.cloud.pools.first(where: { $0.name == name }) else { return }
        let bought = world.boughtMachines(of: name)
        if bought.count > pool.maxNodes {
            self.report("\(token) makes \(bought.count) machines of at most \(pool.maxNodes) in \(name) at \(now)")
        }
        self.checkLimits(of: pool, with: bought, token, atMillis: now)
        let price = Self.price(of: bought, in: pool)
        for limit in pool.spendLimits where price > limit.maxPerHourMicroUSD {
            self.report(
                "\(token) raises the price of \(name) to \(price), above \(limit.maxPerHourMicroUSD), at \(now)")
        }
        if let allowed = world.month?.allowedPrices[token], price > allowed {
            self.report("\(token) raises the price to \(price), although \(allowed) are left for the month, at \(now)")
        }
        if world.store.claims[token] == nil, !self.removedClaims.contains(token) {
            self.report("\(token) is launched without a launch claim at \(now)")
        }
    }

    static func price(of machines: [SimulatedCloud.Instance], in pool: NodePool) -> Int64 {
        machines.reduce(0) { sum, machine in
            sum + (pool.offerings.first { $0.key == machine.offering }?.pricePerHourMicroUSD ?? 0)
        }
    }

    /// cluster-autoscaler copies a node's taints into its group's template, except those with the prefix for statuses.
    /// Any other taint of Berth would stop the group from growing for ordinary pods.
    mutating func checkTaint(_ taint: Taint, on node: NodeName, atMillis now: Int64) {
        guard !taint.key.hasPrefix(Taint.statusPrefix) else { return }
        self.report("cluster-autoscaler would copy the taint \(taint.key) of \(node) at \(now)")
    }

    mutating func checkDeletion(_ machine: MachineID, _ world: ChaosWorld, atMillis now: Int64) {
        guard now > self.forgiveUntilMillis else { return }
        let name = NodeName(machine.rawValue)
        guard let node = world.store.nodes[name] else { return }
        // A pod that is only pinned to an interrupted node would never start there.
        let countsPins = !node.taints.contains { $0.key == Taint.interruptionKey }
        let pods = world.store.pods.values.filter { pod in
            !pod.state.isTerminating && !pod.state.isDaemonOrStaticPod
                && (pod.state.node ?? (countsPins ? pod.observed.pinnedNode : nil)) == name
        }
        if let pod = pods.min(by: { $0.key < $1.key }) {
            self.report("\(machine) is deleted under \(pod.key) at \(now)")
        }
    }

    // MARK: Final state

    func capacityFinding(of world: ChaosWorld) -> String? {
        if let finding = self.orderFinding(of: world) ?? self.deviceFinding(of: world) { return finding }
        let strays: Set<MachineID> = self.strayMachines(of: world)
        let living = world.cloud.living.filter { !world.isOrdinary($0) && !strays.contains($0.id) }
        for machine in living {
            let claim = world.store.claims.values.first { $0.machines.contains { $0.id == machine.id } }
            guard claim != nil else { return "machine \(machine.id) of \(machine.token) is in no claim" }
            let name = NodeName(machine.id.rawValue)
            guard let node = world.store.nodes[name] else { return "machine \(machine.id) never became a node" }
            // A decision to delete a machine is final: pods that were bound before its node was tainted may finish
            // there. The node keeps the taints that closed it.
            let isLeaving = claim?.machines.contains { $0.id == machine.id && $0.phase == .leaving } ?? false
            if node.isHiddenFromKarpenter, !isLeaving, !world.store.workPods(on: name).isEmpty {
                return "\(name) is in use, and stays hidden from Karpenter"
            }
            let closing: [Taint] = node.taints.filter {
                $0 == .scaleDown || $0.key == Taint.interruptionKey && $0.value.hasPrefix("replaced-")
            }
            if let taint = node.taints.first(where: { !isLeaving || !closing.contains($0) }) {
                return "\(name) keeps \(taint.key)"
            }
        }
        if let finding = self.untraceableFinding(of: world) { return finding }
        for pool in world.cloud.pools {
            if let finding = self.keptFinding(pool, living.filter { $0.pool == pool.name }, world) { return finding }
        }
        let ids = Set(world.cloud.living.map(\.id))
        for claim in world.store.claims.values.sorted(by: { $0.token < $1.token }) {
            if claim.machines.isEmpty { return "claim \(claim.token) stands for nothing" }
            if let machine = claim.machines.first(where: { !ids.contains($0.id) }) {
                return "claim \(claim.token) has \(machine.id), which is gone"
            }
        }
        for node in world.store.nodes.values.sorted(by: { $0.name < $1.name }) {
            if let machine = node.machine, !ids.contains(machine) { return "node \(node.name) has no machine" }
        }
        return self.neighbourFinding(of: world) ?? self.unbought(world)
    }

    /// Whether Berth cannot trace the machine to one of its launches. That happens if a launch is denied halfway or
    /// another client deletes its claim, and a machine is lost before Berth records it. Berth then cannot tell the
    /// replacement from a stranger's machine, and must not adopt it.
    private func isUntraceable(_ machine: SimulatedCloud.Instance, _ cloud: SimulatedCloud) -> Bool {
        guard let lost = machine.predecessor.flatMap({ cloud.instances[$0] }) else { return false }
        return self.forgottenMachines.contains(lost.id) || self.isUntraceable(lost, cloud)
    }

    mutating func noteRecord(of claim: LaunchClaim, in cloud: SimulatedCloud) {
        self.forgottenMachines.subtract(claim.lost.union(claim.machines.map(\.id)))
        for machine in claim.machines.compactMap({ cloud.instances[$0.id] })
        where machine.predecessor != nil && self.goneAtAdoption[machine.id] == nil {
            let gone: [SimulatedCloud.Instance] = cloud.instances.values.filter { $0.isGone && $0.pool == machine.pool }
            self.goneAtAdoption[machine.id] = Set(gone.map(\.id))
        }
    }

    /// The untraceable machines. A group does not say which machine replaces which, so Berth may have adopted one of them
    /// for a lost machine. That machine's own successor then has no claim.
    private func strayMachines(of world: ChaosWorld) -> Set<MachineID> {
        let claimed: Set<MachineID> = Set(world.store.claims.values.flatMap(\.machines).map(\.id))
        let untraceable: [MachineID] = world.cloud.living.filter { self.isUntraceable($0, world.cloud) }.map(\.id)
        let adoptions: [Set<MachineID>] = self.goneAtAdoption.filter { id, _ in
            world.cloud.instances[id].map { self.isUntraceable($0, world.cloud) } ?? false
        }.map(\.value)
        func wasPassedOver(_ machine: SimulatedCloud.Instance) -> Bool {
            guard let lost = machine.predecessor.flatMap({ world.cloud.instances[$0] }) else { return false }
            return adoptions.contains { $0.contains(lost.id) }
                || self.goneAtAdoption[lost.id] == nil && wasPassedOver(lost)
        }
        let others: [MachineID] = world.cloud.living.filter {
            wasPassedOver($0) && !claimed.contains($0.id) && !untraceable.contains($0.id)
        }.map(\.id)
        return Set(untraceable + others.prefix(adoptions.count))
    }

    /// Berth must report an empty machine that it cannot trace, so that the operator can remove it.
    private func untraceableFinding(of world: ChaosWorld) -> String? {
        let reported: [NodeName] =
            world.leaseHolder.flatMap { world.replicas[$0].loop.published?.unownedEmptyNodes } ?? []
        let claimed: Set<MachineID> = Set(world.store.claims.values.flatMap(\.machines).map(\.id))
        return self.strayMachines(of: world).subtracting(claimed).sorted().map { NodeName($0.rawValue) }
            .first { world.store.nodes[$0] != nil && world.store.workPods(on: $0).isEmpty && !reported.contains($0) }
            .map { "machine \($0) is empty and in no claim, and no plan says so" }
    }

    /// Returns a finding if the pool has more or fewer empty nodes than `warmNodes` and `minNodes` require.
    private func keptFinding(
        _ pool: NodePool, _ living: [SimulatedCloud.Instance], _ world: ChaosWorld
    ) -> String? {
        // A pod that cannot be replaced waits for the node to which it is pinned, and `checkDeletion` protects that node.
        let awaited: [NodeName] = world.store.podsByKey.filter { $0.state.node == nil && self.endsJob([$0.state]) }
            .compactMap(\.observed.pinnedNode)
        let empty = living.filter { machine in
            let name: NodeName = NodeName(machine.id.rawValue)
            return world.store.workPods(on: name).isEmpty && !awaited.contains(name)
        }
        let reported: [NodeName] =
            world.leaseHolder.flatMap { world.replicas[$0].loop.published?.keptNodes.map(\.node) } ?? []
        for name in living.map({ NodeName($0.id.rawValue) })
        where world.store.workPods(on: name).isEmpty && awaited.contains(name) && !reported.contains(name) {
            return "machine \(name) stays empty, and no plan says why"
        }
        // A machine that is leaving does not count towards the minimum, even while pods finish on it.
        let leaving = Set(world.store.claims.values.flatMap(\.machines).filter { $0.phase == .leaving }.map(\.id))
        let used = Set(living.map(\.id)).subtracting(empty.map(\.id)).subtracting(leaving)
        let kept = max(pool.warmNodes, pool.minNodes - used.count)
        if empty.count > kept, let machine = empty.first {
            return "machine \(machine.id) is empty and was not scaled down"
        }
        // Berth counts untraceable machines towards the pool's size, although it cannot delete them.
        let untraceable = self.strayMachines(of: world).count { world.cloud.instances[$0]?.pool == pool.name }
        // A node that only a stuck pod awaits is as ready for work as any empty one.
        let idleCount: Int = living.count { world.store.workPods(on: NodeName($0.id.rawValue)).isEmpty }
        if living.count + untraceable >= pool.maxNodes || idleCount + untraceable >= kept { return nil }
        return "\(pool.name) has \(living.count) nodes, \(empty.count) of them empty, and keeps \(kept)"
    }

    /// Returns a finding if buying a node would still help a pending pod, because Berth should have bought that node.
    private func unbought(_ world: ChaosWorld) -> String? {
        let cluster = world.store.observed
        let known: ClusterSnapshot? = world.leaseHolder.flatMap { world.replicas[$0].loop.published?.snapshot }
        // Work that has lost too many runs stays off spot. Only Berth counts those.
        let pods: [PodState] = self.demand(in: cluster, world).map { state in
            var pod: PodState = state
            if let known, let index = known.podIndex(of: pod.key) {
                pod.stopCost.lostRuns = known.pods[index].stopCost.lostRuns
            }
            return pod
        }
        let snapshot = ClusterSnapshot(
            nodes: cluster.nodes, pods: pods, groups: cluster.groups, topology: cluster.topology)
        // A bought node that has registered again lacks its labels, but still counts towards the pool's limits.
        let claimed: Set<MachineID> = Set(world.store.claims.values.flatMap(\.machines).map(\.id))
        let pools = world.realPools.map { pool in
            var pool = pool
            let living = world.cloud.living.filter {
                $0.pool == pool.name && (!world.isOrdinary($0) || claimed.contains($0.id))
            }
            let price = Self.price(of: living, in: pool)
            pool.nodeCount = living.count
            pool.used = pool.capacity(of: living)
            for index in pool.spendLimits.indices { pool.spendLimits[index].usedPerHourMicroUSD = price }
            return pool
        }
        do throws(RefusedPlan) {
            let plan = try Planner().plan(snapshot)
            var planner = CapacityPlanner()
            planner.sparesAccelerators = true
            planner.seenByAutoscaler = Set(cluster.pods.filter(\.isOrdinaryAndPending).map(\.state.key))
            let purchases = try planner.plan(snapshot, leaving: plan, pools: pools)
            return purchases.purchases.first.map {
                "\($0.nodeCount) x \($0.offering) would serve \($0.pods), which wait"
            }
        } catch {
            return "the verifier refuses the last purchase: \(error.violations)"
        }
    }
}
