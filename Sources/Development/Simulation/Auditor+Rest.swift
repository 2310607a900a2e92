import ControlLoop
import SchedulingModel

/// The rules for a world that has come to rest: what fits or is guaranteed has started, each gang is whole, gone or
/// reported, and nothing is left over.
extension Auditor {
    func finalFinding(of world: ChaosWorld) -> String? {
        let findings: [(ChaosWorld) -> String?] = [
            self.podFinding, self.holdFinding, self.waitFinding, self.gangFinding, self.unservedGuarantee,
            self.orderFinding, self.deviceFinding, self.machineFinding, self.neighbourFinding, self.purchaseFinding,
        ]
        return self.finding ?? findings.lazy.compactMap { $0(world) }.first
    }

    private func podFinding(of world: ChaosWorld) -> String? {
        for pod in world.store.podsByKey {
            if pod.state.isTerminating { return "\(pod.key) never ends" }
            guard pod.state.node == nil else { continue }
            if let pin = pod.observed.pinnedNode {
                // Its deletion would make its Job fail, so it waits for that node.
                guard self.endsJob([pod.state]) else { return "\(pod.key) is pinned to \(pin) and not bound" }
                if pin == pod.state.nominatedNode { continue }
            } else if pod.observed.mechanism == .scheduler, world.scheduler.nominated[pod.observed.uid] == nil {
                // A restarted kube-scheduler does not recognize its earlier nominations as its own, so it keeps them.
                continue
            }
            if let node = pod.state.nominatedNode {
                return "capacity is reserved for \(pod.key) on \(node), and no pod leaves it"
            }
        }
        return nil
    }

    private func holdFinding(of world: ChaosWorld) -> String? {
        let open: [CapacityRequest] =
            world.kueue?.requests.values.map(\.value).filter { !$0.status.phase.isFinal } ?? []
        if let request = open.min(by: { $0.key < $1.key }) {
            return "the request \(request.key) stays \(request.status.phase)"
        }
        let gone: Reservation? = world.shownPlan?.plan.reservations.first { held in
            held.group.map { world.store.groups[$0] == nil }
                ?? held.places.allSatisfy { world.store.pods[$0.pod] == nil }
        }
        return gone.map { "capacity is kept for \($0.name), which is gone" }
    }

    /// Finds work that fits on free capacity, on that of a broken gang, or on that of lower priorities.
    private func waitFinding(of world: ChaosWorld) -> String? {
        let store: SimulatedStore = world.store
        let restartable: [PodGroup] = store.brokenGangs.filter { gang in
            !store.isHeldByBudget(gang.key)
                && !self.endsJob(store.pods.values.map(\.state).filter { $0.group == gang.key })
        }
        let pending: [PendingPod] = world.shownPlan?.plan.pending ?? []
        for work in WaitingWork.all(in: store) {
            let (pod, isOwed): (PodState, (NodeName?) -> Bool) = (work.pod, world.nodesOwed(to: work.pod))
            // Work that may not borrow may still use the GPUs that are guaranteed to no team, unless the plan says otherwise.
            let isConfined: Bool = pending.contains { $0.pod == pod.key && $0.reason == .aboveGuarantee }
            if work.fits(in: store, on: { !isConfined || isOwed($0) }) { return "\(pod.key) fits and still waits" }
            for gang in restartable
            where gang.key != pod.group && work.fits(in: store, on: isOwed, beside: { $0.state.group != gang.key }) {
                return "gang \(gang.key) is below its minimum, and keeps \(pod.key) waiting"
            }
            if !work.isExtra, work.fits(in: store, on: isOwed, beside: { !Self.yields($0.state, to: pod, in: store) }) {
                return "\(pod.key) could preempt lower priorities and still waits"
            }
        }
        return nil
    }

    /// Whether the pod has a lower priority in the same team, and no budget covers it.
    private static func yields(_ victim: PodState, to pod: PodState, in store: SimulatedStore) -> Bool {
        victim.priority < pod.priority && !victim.isDaemonOrStaticPod
            && victim.labels[SimulatedWorkload.teamLabel] == pod.labels[SimulatedWorkload.teamLabel]
            && !store.pods.values.contains { peer in
                peer.state.workloadName == victim.workloadName && store.budgets.contains { $0.covers(peer.state) }
            }
    }

    /// The plan must give a reason for every waiting member of a gang that is below its minimum.
    private func gangFinding(of world: ChaosWorld) -> String? {
        let explained: Set<PodKey> = Set(world.shownPlan?.plan.pending.map(\.pod) ?? [])
        for gang in world.store.brokenGangs {
            let waiting: [PodKey] = world.store.podsByKey.filter { $0.state.group == gang.key && $0.state.node == nil }
                .map(\.key)
            guard world.shownPlan == nil || !explained.isSuperset(of: waiting) else { continue }
            let count: Int = world.store.boundMembers(of: gang.key).count
            return "gang \(gang.key) stands with \(count) of at least \(gang.minMember) members, and no plan says why"
        }
        return nil
    }

    private func purchaseFinding(of world: ChaosWorld) -> String? {
        for work in WaitingWork.all(in: world.store) where world.nodesOwed(to: work.pod)(nil) {
            if let offering = work.offering(in: world) { return "\(offering) would serve \(work.pod.key), which waits" }
        }
        return nil
    }

    // MARK: Machines

    private func machineFinding(of world: ChaosWorld) -> String? {
        let records: [LaunchClaim] = world.store.claims.values.sorted { $0.token < $1.token }
        let phases = Dictionary(records.flatMap(\.machines).map { ($0.id, $0.phase) }) { $1 }
        for machine in world.cloud.living where !world.isOrdinary(machine) {
            let name: NodeName = NodeName(machine.id.rawValue)
            let isEmpty: Bool = world.store.workPods(on: name).isEmpty
            guard let phase = phases[machine.id] else {
                // Berth cannot tell the successor of an unrecorded machine from a stranger's, and must not adopt it.
                guard machine.predecessor != nil, self.hasUnrecordedMachine else {
                    return "machine \(machine.id) of \(machine.token) is in no claim"
                }
                guard isEmpty, world.store.nodes[name] != nil, world.shownPlan?.unownedEmptyNodes.contains(name) != true
                else { continue }
                return "machine \(name) is empty and in no claim, and no plan says so"
            }
            guard let node = world.store.nodes[name] else { return "machine \(machine.id) never became a node" }
            // A decision to delete a machine is final: pods that were bound before its node was tainted may finish
            // there. The node keeps the taints that closed it.
            if node.isHiddenFromKarpenter, phase != .leaving, !isEmpty {
                return "\(name) is in use, and stays hidden from Karpenter"
            }
            let closing: [Taint] = node.taints.filter {
                $0 == .scaleDown || $0.key == Taint.interruptionKey && $0.value.hasPrefix("replaced-")
            }
            if let taint = node.taints.first(where: { phase != .leaving || !closing.contains($0) }) {
                return "\(name) keeps \(taint.key)"
            }
        }
        for pool in world.cloud.pools {
            if let finding = self.keptFinding(of: pool, phases, world) { return finding }
        }
        let ids: Set<MachineID> = Set(world.cloud.living.map(\.id))
        for claim in records {
            if claim.machines.isEmpty { return "claim \(claim.token) stands for nothing" }
            if let machine = claim.machines.first(where: { !ids.contains($0.id) }) {
                return "claim \(claim.token) has \(machine.id), which is gone"
            }
        }
        for node in world.store.nodes.values.sorted(by: { $0.name < $1.name }) {
            if let machine = node.machine, !ids.contains(machine) { return "node \(node.name) has no machine" }
            if node.machine == nil, let taint = node.taints.first { return "\(node.name) keeps \(taint.key)" }
        }
        return nil
    }

    /// Returns a finding if the pool has more or fewer empty nodes than `warmNodes` and `minNodes` require.
    private func keptFinding(
        of pool: NodePool, _ phases: [MachineID: LaunchClaim.Machine.Phase], _ world: ChaosWorld
    ) -> String? {
        let living: [MachineID] = world.cloud.living.filter { $0.pool == pool.name && !world.isOrdinary($0) }.map(\.id)
        let empty: [MachineID] = living.filter { world.store.workPods(on: NodeName($0.rawValue)).isEmpty }
        // A machine that is leaving does not count towards the minimum, even while pods finish on it.
        let usedCount: Int = living.count { !empty.contains($0) && phases[$0] != nil && phases[$0] != .leaving }
        let kept: Int = max(pool.warmNodes, pool.minNodes - usedCount)
        // A pod that cannot be replaced waits for the node to which it is pinned. The plan must name that node.
        let awaited: Set<NodeName> = Set(
            world.store.pods.values.filter { $0.state.node == nil }.compactMap(\.observed.pinnedNode)
        ).intersection(world.shownPlan?.keptNodes.map(\.node) ?? [])
        let idle: [MachineID] = empty.filter { phases[$0] != nil && !awaited.contains(NodeName($0.rawValue)) }
        if idle.count > kept, let machine = idle.first { return "machine \(machine) is empty and was not scaled down" }
        // Berth counts the machines that it has not adopted towards the pool's size.
        guard living.count < pool.maxNodes, living.count(where: { empty.contains($0) || phases[$0] == nil }) < kept
        else { return nil }
        return "\(pool.name) has \(living.count) nodes, \(empty.count) of them empty, and keeps \(kept)"
    }
}
