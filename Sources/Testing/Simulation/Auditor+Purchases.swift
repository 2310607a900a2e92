import CapacityPlanner
import ControlLoop
import SchedulingCycle
import SchedulingModel

/// Checks with independent, simple code that nothing is bought twice.
extension Auditor {
    /// Checks that a replica buys no node for pods that fit on nodes which are already bought and have not joined yet.
    /// Only purchases that the replica has seen count.
    mutating func checkPurchases(_ actions: [PoolAction], of replica: SimulatedReplica, _ world: ChaosWorld) {
        guard world.now > self.forgiveUntilMillis, replica.isBuying(actions),
            let published = replica.loop.published, let purchases = published.purchases?.purchases, !purchases.isEmpty
        else { return }
        self.checkOrdinaryPods(in: purchases, of: replica, world)
        // A replica that takes over a launch claim restarts the wait for its machines, so allow twice the join time.
        let settled = world.now - 2 * replica.loop.configuration.joinMillis
        for purchase in purchases {
            // The wait also restarts if the replica learns late that a launch is complete.
            let isAwaited = replica.view.claims.values.contains {
                $0.offering == purchase.offering && $0.phase == .launched && $0.sinceMillis > settled
            }
            guard
                let finding = Self.vainPurchase(
                    purchase, by: published.snapshot, world.cloud, settledBefore: isAwaited ? .min : settled)
            else { continue }
            self.report("\(finding) at \(world.now)")
        }
        var replica = replica
        // A launch whose claim is deleted in the same step no longer counts.
        replica.purchases.note(actions.filter { if case .forget = $0.kind { true } else { false } })
        let taken = replica.takenNodes.union(replica.purchases.interrupted.filter { replica.view.nodes[$0] != nil })
        let spot = SpotRule(pools: replica.view.pools, interruptions: replica.loop.configuration.interruptions)
        let pods = Self.futurePods(published, taken, moving: replica.loop.movingGangs, spot)
        // A purchase is only reported if it is unnecessary under every assumption.
        let futures = Assumptions.all(in: world).map { assumptions in
            ClusterSnapshot(
                nodes: Self.expectedNodes(replica, published, taken, world, assumptions),
                pods: pods, groups: published.snapshot.groups, topology: published.snapshot.topology)
        }
        // Use the loop's planner configuration, so that the same pod wins when two pods compete for the same capacity.
        let planner = Planner(configuration: replica.loop.lookingAhead)
        let plans = futures.compactMap { try? planner.plan($0) }
        let placed = plans.map { Set($0.assignments.map(\.pod)) }
        for purchase in purchases where !purchase.pods.isEmpty {
            guard placed.allSatisfy({ purchase.pods.allSatisfy($0.contains) }) else { continue }
            // A purchase is also useful if its pods fit only by displacing other pods, which could use the new nodes.
            let bought = Self.nodes(of: purchase, world)
            let isOfUse = zip(futures, placed).contains { future, placed in
                // The planner may put a gang on the nodes of an earlier launch, which only another gang needs.
                let earlier = future.nodes.map(\.name).filter { published.snapshot.nodeIndex(of: $0) == nil }
                let guided = future.pods.map {
                    $0.group != nil && $0.group == purchase.group ? $0.avoiding(earlier) : $0
                }
                func count(_ pods: [PodState], on nodes: [NodeState]) -> Int {
                    let trial = ClusterSnapshot(
                        nodes: nodes, pods: pods, groups: future.groups, topology: future.topology)
                    return (try? planner.plan(trial))?.assignments.count ?? 0
                }
                return count(future.pods, on: future.nodes + bought) > placed.count
                    || count(guided, on: future.nodes + bought) > max(placed.count, count(guided, on: future.nodes))
            }
            if isOfUse { continue }
            self.report("\(purchase.offering) is bought twice for \(purchase.pods) at \(world.now)")
        }
    }

    /// What the replica may have assumed when it decided to buy. The auditor cannot see that, so it tries all
    /// combinations.
    private struct Assumptions {
        /// Whether the replica may place pods on nodes that it is emptying.
        let usesEmptyingNodes: Bool
        /// Whether the replica still expects to use machines that missed their join timeout or will soon expire, and
        /// nodes that are being scaled down.
        let countsUncertainNodes: Bool
        /// Whether the replica expects the DaemonSet pods that existing nodes lack. It does so only while a node starts.
        let expectsDaemonPods: Bool
        let trust: Trust

        /// How far the replica still expects new nodes to match the pool's configuration. It learns their amounts from
        /// the first node, but waits for labels that may come late.
        enum Trust: CaseIterable { case nothing, labels, settings }

        static func all(in world: ChaosWorld) -> [Self] {
            let hasDaemonSets = !world.daemonSets.isEmpty
            var all: [Self] = []
            for trust in world.nodesFallShort || hasDaemonSets ? Trust.allCases : [.nothing] {
                for expects in hasDaemonSets ? [true, false] : [true] {
                    for (uses, counts) in [(false, false), (false, true), (true, false), (true, true)] {
                        all.append(
                            Self(
                                usesEmptyingNodes: uses, countsUncertainNodes: counts, expectsDaemonPods: expects,
                                trust: trust))
                    }
                }
            }
            return all
        }
    }

    private static func nodes(of purchase: Purchase, _ world: ChaosWorld) -> [NodeState] {
        let pool = world.realPools.first { $0.name == purchase.pool }
        return (0..<purchase.nodeCount).compactMap { index in
            pool?.expectedNode(purchase.offering, as: NodeName("(bought \(index))"), launch: "(bought)")
        }
    }

    /// The nodes that the replica can plan with: existing nodes that stay, and bought nodes that have not joined yet. A
    /// node that is being scaled down may count, because Berth can keep it until its machine is deleted.
    private static func expectedNodes(
        _ replica: SimulatedReplica, _ published: PublishedPlan, _ taken: Set<NodeName>, _ world: ChaosWorld,
        _ assumptions: Assumptions
    ) -> [NodeState] {
        var nodes = Dictionary(published.snapshot.nodes.map { ($0.name, $0) }) { $1 }
        let known = replica.purchases
        // A node that waits for its removal by cluster-autoscaler can be taken back.
        let reusesLeaving = assumptions.countsUncertainNodes && world.store.pools.contains(where: \.reusesLeavingNodes)
        let leaving =
            reusesLeaving ? [] : known.endedMachines.union(replica.view.claims.values.flatMap { $0.machines(.leaving) })
        // For each launch claim, use the newer of the watched version and the version that the replica last wrote. The
        // watch may not show the replica's own write yet.
        let claims = replica.view.claims.merging(known.asked) { $0.version > $1.version ? $0 : $1 }
        let claimed = Set(claims.values.flatMap(\.machines).map(\.id))
        for (name, node) in nodes {
            // A machine keeps its scale-down taint if it is leaving, or if it is in no launch claim. In the second case
            // another client removed the claim, so it is unknown whether the machine stays.
            let isOver = node.machine.map { leaving.contains($0) || !claimed.contains($0) } ?? false
            let isEmptying =
                known.emptying.contains(name) || replica.view.nodes[name]?.taints.contains(.emptying) == true
            let isScaledDown = node.taints.contains { $0.key == Taint.scaleDown.key }
            if isOver || isEmptying && !assumptions.usesEmptyingNodes
                || isScaledDown && !assumptions.countsUncertainNodes
            {
                continue
            }
            nodes[name]?.taints.removeAll { $0.key == Taint.scaleDown.key }
        }
        for claim in claims.values where claim.phase != .closing && !known.endedTokens.contains(claim.token) {
            let joinMillis = replica.loop.configuration.joinMillis
            let isLate = published.atMillis - claim.sinceMillis >= joinMillis
            let noticeMillis = claim.endMillis.map { $0 - min(joinMillis, ($0 - claim.sinceMillis) / 3) } ?? .max
            let expiresSoon = claim.phase == .launched && published.atMillis >= noticeMillis
            // The nodes of a replacement are kept for the pods that it was bought for.
            guard assumptions.countsUncertainNodes || !isLate && !expiresSoon && claim.replaces == nil,
                let pool = (assumptions.trust == .settings ? world.store.pools : world.cloud.pools)
                    .first(where: { $0.name == claim.pool })
            else {
                continue
            }
            // Until its start-up deadline, a node that has joined may still get the label.
            for machine in claim.machines where assumptions.trust == .labels && world.nodesFallShort && !isLate {
                nodes[NodeName(machine.id.rawValue)]?.labels[SimulatedWorkload.promisedLabel] = "yes"
            }
            // A list may have told the replica that a machine is gone, before its claim says so.
            let machines = claim.machines.filter {
                $0.phase == .expected && !known.endedMachines.contains($0.id)
                    && !known.unlistedMachines.contains($0.id)
                    && !replica.heardNotices.contains(NodeName($0.id.rawValue))
            }
            let expected = machines.map { NodeName($0.id.rawValue) }.map { replica.view.nodes[$0] == nil ? nil : $0 }
            let unknown = claim.phase == .launching ? Array(repeating: nil as NodeName?, count: claim.count) : []
            let sibling = claim.machines.lazy.compactMap { replica.view.nodes[NodeName($0.id.rawValue)] }.first
            for (index, name) in (expected + unknown).enumerated() {
                // Name the nodes as the loop does, because the planner breaks ties between nodes by name.
                let name = name ?? NodeName("(launch \(claim.token) \(index))")
                if !assumptions.countsUncertainNodes, nodes[name] != nil { continue }
                nodes[name] = pool.expectedNode(claim.offering, as: name, launch: claim.token)
                // The machines of one launch come in the same rack.
                if pool.launchLevel != nil, let sibling, sibling.topologyPath.allSatisfy({ $0 != nil }) {
                    nodes[name]?.topologyPath = sibling.topologyPath
                }
                if assumptions.trust == .labels, world.nodesFallShort {
                    nodes[name]?.labels[SimulatedWorkload.promisedLabel] = "yes"
                }
            }
        }
        for name in taken { nodes[name] = nil }
        let pods = Set(published.snapshot.pods.map(\.key))
        return nodes.values.map { node in
            guard assumptions.expectsDaemonPods || replica.view.nodes[node.name] == nil else { return node }
            return world.completed(node, beside: pods, byTemplates: assumptions.trust == .settings)
        }
    }

    /// The pods as they will be after the plan. Assigned pods are on their nodes, and preempting pods are on the nodes
    /// reserved for them. Victims and terminating pods are gone. Pods on interrupted nodes are pending again, and so
    /// are all members of the gangs in `moving`. A pod that waits behind a reservation cannot use its nodes.
    private static func futurePods(
        _ published: PublishedPlan, _ taken: Set<NodeName>, moving: Set<PodGroupKey>, _ spot: SpotRule
    ) -> [PodState] {
        let places = Dictionary(published.plan.assignments.map { ($0.pod, $0) }) { $1 }
        let preemptions = published.plan.preemptions
        let rooms = Dictionary(published.plan.clearedPlaces.map { ($0.pod, $0.node) }) { $1 }
        let victims = Set(preemptions.flatMap(\.victims))
        let blocked = Set(published.plan.pending.filter { $0.reason == .nodesReserved }.map(\.pod))
        let reserved = published.plan.queueReservations.filter { $0.standIn == nil }.flatMap(\.nodes)
        return published.snapshot.pods.compactMap { state in
            if state.isDaemonOrStaticPod, state.node.map(taken.contains) ?? false { return nil }
            if victims.contains(state.key) || state.node != nil && state.isTerminating && !state.isTerminationOverdue {
                return nil
            }
            var pod = blocked.contains(state.key) ? state.avoiding(reserved) : state
            if let room = rooms[pod.key] { pod.schedulingPhase = .bound(room) }
            if let place = places[pod.key] {
                pod.schedulingPhase = .bound(place.node)
                pod.holdDevices(of: place)
            }
            let isMoving = pod.group.map(moving.contains) ?? false
            guard let node = pod.node, isMoving || taken.contains(node) else { return pod }
            if pod.isTerminating { return nil }
            let stopping = published.snapshot.pods.filter {
                $0.key == pod.key
                    || pod.group != nil && $0.group == pod.group
                        && $0.node.map { isMoving || taken.contains($0) } == true
            }
            if published.anchors.contains(pod.key)
                || spot.successorsAvoidSpot(stopping, atSeconds: published.wallSeconds)
            {
                pod.constraints.avoidsSpot = true
            }
            pod.schedulingPhase = .pending
            pod.dropDevices()
            return pod
        }
    }
}
