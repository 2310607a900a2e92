import CapacityPlanner
import PlacementSolver
import SchedulingCycle
import SchedulingModel

/// The spares of running gangs. A spare is the capacity of one member, on a node on which the gang has none.
///
/// Each is a nominated stand-in, so a successor finds its capacity free, or frees it by an ordinary preemption. The choice
/// follows from the cluster, so nothing has to be stored.
struct Spares: Hashable, Sendable {
    /// In the order of the choice.
    private(set) var standIns: [PodState] = []
    /// How many nodes to buy of each offering, because gangs lack spares that they could have at once.
    private(set) var missingCounts: [NodeOffering.ID: Int] = [:]

    var nodes: Set<NodeName> { Set(self.standIns.compactMap(\.nominatedNode)) }

    /// The stand-ins as bound pods, for a trial that reserves nothing.
    var running: [PodState] {
        self.standIns.map { standIn in
            var pod = standIn
            pod.schedulingPhase = standIn.nominatedNode.map { .bound($0) } ?? pod.schedulingPhase
            return pod
        }
    }

    /// The spares for the cluster as it is now. Gangs of higher priority choose first.
    ///
    /// - Parameters:
    ///   - promised: Nodes that are reserved for waiting work. They get no new spares.
    ///   - restarting: Gangs that keep their spares while no member runs.
    /// - Complexity: O(groups), plus O(nodes + pods) for each running gang that asks for spares.
    func revised(besides promised: Set<NodeName>, restarting: Set<PodGroupKey>, _ view: ClusterView) -> Spares {
        guard !self.standIns.isEmpty || view.groups.values.contains(where: { $0.spareNodes > 0 }) else {
            return Spares()
        }
        let requests = view.groups.values.filter { $0.spareNodes > 0 }.compactMap { Request($0, view) }
        let closed = view.closedNodes().union(view.nodesBeyondMonthlyLimit)
        var spares = Spares()
        spares.standIns = self.standIns.filter { spare in
            guard let gang = spare.standIn?.workload.gang, !requests.contains(where: { $0.gang.key == gang }) else {
                return false
            }
            // An owner that restarts a gang deletes its pods first.
            return restarting.contains(gang)
                || view.groups[gang]?.spareNodes ?? 0 > 0
                    && view.cluster.members(of: gang).contains {
                        $0.state.isTerminating && !$0.wasEvicted && !view.isTerminationOverdue($0.state.key, view.now)
                    }
        }
        var quotaRoom: [String: [ResourceName: Int64]] = view.cluster.quotaRoom
        for var request in requests.sorted(by: {
            ($1.example.priority, $0.gang.key) < ($0.example.priority, $1.gang.key)
        }) {
            request.keep(within: &quotaRoom[request.gang.key.namespace], view)
            guard request.count > 0 else { continue }
            let present = Set(self.standIns.filter { $0.standIn == request.standIn }.compactMap(\.nominatedNode))
            let unavailable = closed.union(request.nodes.map(\.name)).union(promised.subtracting(present))
            let nodes = view.nodes.values.filter {
                !unavailable.contains($0.name) && request.isInDomain($0) && $0.faultRisk != .unhealthy
            }
            let chosen = spares.best(of: nodes, for: request, keeping: present, view)
            let missing = request.count - chosen.count(where: \.isReady)
            if missing > 0, let offering = request.offering(view) {
                spares.missingCounts[offering, default: 0] += missing
            }
            spares.standIns += chosen.map(\.name).sorted().enumerated().map {
                request.example.standingIn(request.standIn, number: $0, on: $1, view.configuration.planner.queue)
            }
        }
        return spares
    }

    /// Nodes on which the gang could have the capacity at once come first. On other nodes it gets the capacity as pods end.
    /// Ties go to the present spares. Then a node that is ready wins if it has the lowest risk and the most devices that
    /// cannot be preempted, which keeps whole nodes free. Another node wins if it has the fewest of these.
    private func best(
        of nodes: [NodeState], for request: Request, keeping present: Set<NodeName>, _ view: ClusterView
    ) -> [(name: NodeName, isReady: Bool)] {
        let names = Set(nodes.map(\.name))
        let others = self.running.filter { $0.node.map(names.contains) ?? false }
        let running = nodes.flatMap { view.cluster.pods(on: $0.name) }.filter { $0.state.node != nil }
        let staying = running.filter { !view.isLeaving($0) && !request.mayPreempt($0.state) }.map(\.state) + others
        let ready = Set(request.fitting(nodes, beside: staying))
        let kept = Dictionary(staying.map { ($0.node, $0.deviceThousandths) }, uniquingKeysWith: +)
        let used = Dictionary(running.map { ($0.state.node, $0.state.deviceThousandths) }, uniquingKeysWith: +)
        let ranks = request.fitting(nodes, beside: staying.filter(\.runsForGood)).map { name in
            let (isReady, kept) = (ready.contains(name), kept[name] ?? 0)
            return (
                isReady ? 0 : 1, present.contains(name) ? 0 : 1, view.nodes[name]?.faultRisk ?? .usual,
                isReady ? -kept : kept, used[name] ?? 0, name
            )
        }
        return ranks.sorted(by: <).prefix(request.count).map { ($0.5, $0.0 == 0) }
    }

    /// A running gang that asks for spares.
    private struct Request {
        let gang: PodGroup
        /// A gang gets no more spares than it has nodes, and than the policy and its quota allow.
        private(set) var count: Int
        private let preempts: Bool
        /// The member with the most devices.
        let example: PodState
        /// The nodes of the members.
        let nodes: [NodeState]
        /// The domains that the gang requires or prefers, and that its members share.
        private let domains: [TopologyDomain]

        /// Nil if no member has a node.
        init?(_ gang: PodGroup, _ view: ClusterView) {
            let members = view.stayingMembers(of: gang.key)
            let nodes = Set(members.compactMap(view.place)).compactMap { view.nodes[$0] }
            guard !nodes.isEmpty,
                let example = members.map(\.state).max(by: { ($0.deviceCount, $1.key) < ($1.deviceCount, $0.key) })
            else { return nil }
            self.gang = gang
            self.count = min(gang.spareNodes, nodes.count, view.configuration.health.maxSpares ?? .max)
            self.preempts = view.configuration.planner.preempts && example.mayPreempt
            self.example = example.withOwnClaims(among: members.map(\.state))
            self.nodes = nodes
            self.domains = gang.topology.compactMap { constraint in
                let domains = Set(nodes.map { $0.domain(on: constraint.axis) })
                return domains.count == 1 ? domains.first : nil
            }
        }

        /// Lowers `count` to what the namespace's quotas allow, and takes that from their room.
        mutating func keep(within room: inout [ResourceName: Int64]?, _ view: ClusterView) {
            guard let limits = room else { return }
            // A successor inherits the quota of the member that it replaces.
            let leavingCount: Int64 = Int64(view.cluster.members(of: self.gang.key).count(where: \.state.isTerminating))
            for (name, left) in limits where self.example.requests[name] > 0 {
                self.count = Int(
                    min(Int64(self.count), (left / self.example.requests[name]).addingSaturated(leavingCount)))
            }
            for (name, left) in limits {
                room?[name] = max(0, left - self.example.requests[name].multipliedSaturated(by: Int64(self.count)))
            }
        }

        var standIn: StandIn { StandIn(for: .gang(self.gang.key), because: .spare) }

        func mayPreempt(_ pod: PodState) -> Bool {
            self.preempts && pod.isEvictable && pod.priority < self.example.priority
        }

        /// What Berth has bought for the largest member. Nil if it has not bought that node, or if a new node of the
        /// same kind might not be a spare: it would be scaled down, and bought again.
        func offering(_ view: ClusterView) -> NodeOffering.ID? {
            // If all the gang's nodes have a report, a new one would probably get it too.
            guard self.nodes.contains(where: { $0.faultRisk != .unhealthy }),
                let node = view.pods[self.example.key].flatMap(view.place).flatMap({ view.nodes[$0] }),
                let claim = view.claim(of: node),
                let new = view.templates.pool(named: claim.pool)?.expectedNode(
                    claim.offering, as: NodeName("(spare)"), launch: "(spare)"),
                self.isInDomain(new), !self.fitting([new], beside: []).isEmpty
            else { return nil }
            return NodeOffering.ID(pool: claim.pool, key: claim.offering)
        }

        func isInDomain(_ node: NodeState) -> Bool { self.domains.allSatisfy { node.domain(on: $0.axis) == $0 } }

        /// The nodes on which a successor would fit beside these bound pods.
        func fitting(_ nodes: [NodeState], beside pods: [PodState]) -> [NodeName] {
            var successor = self.example
            successor.startAgain()
            successor = PodDemand(successor).podAlone
            let others = pods.filter { $0.key != successor.key }.map { pod in
                var pod = pod
                pod.group = nil
                return pod
            }
            let snapshot = ClusterSnapshot(nodes: nodes, pods: others + [successor])
            guard let pod = snapshot.podIndex(of: successor.key) else { return [] }
            var solver = SolverState(snapshot)
            return snapshot.nodes.indices.filter { solver.fit(pod, on: $0) != nil }.map { snapshot.nodes[$0].name }
        }
    }
}

extension PodState {
    /// The pod without the names of the claims that are used only on its node. Such a claim stays allocated there while
    /// the pod runs, so a spare has to reserve equal devices.
    fileprivate func withOwnClaims(among members: [PodState]) -> PodState {
        let elsewhere: Set<String?> = Set(
            members.filter { $0.node != nil && $0.node != self.node }.flatMap(\.constraints.deviceClaims).map(
                \.sharedName))
        var pod: PodState = self
        for (index, claim) in self.constraints.deviceClaims.enumerated() where !elsewhere.contains(claim.sharedName) {
            pod.constraints.deviceClaims[index].sharedName = nil
        }
        return pod
    }
}
