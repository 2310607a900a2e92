import ControlLoop
import SchedulingModel

/// Checks that no team loses work within its guarantee, and that none waits within it in the end.
extension Auditor {
    /// What is wrong with a take-back or a preemption between teams, by what the replica has seen.
    static func guaranteeFault(
        ofEvicting victim: PodState, _ reason: EvictionReason, by replica: SimulatedReplica, _ policy: QueuePolicy
    ) -> String? {
        guard !policy.guarantees.isEmpty else { return nil }
        if case .aboveGuarantee(let key) = reason, let claimant = replica.state(of: key) {
            var shares: TeamShares = replica.teamShares(policy)
            // The claimant may turn its own team's later work into borrowers.
            for var member in replica.view.pods.values.map(\.state)
            where member.node == nil && (member.key == key || member.group != nil && member.group == claimant.group) {
                guard let node = victim.node else { break }
                member.schedulingPhase = .bound(node)
                shares.holders.append(member)
            }
            return Self.fault(ofTakingBack: victim, for: claimant, shares)
        }
        guard case .preempted(let key) = reason, let job = replica.pod(key), job.mayReserve,
            policy.owner(of: job.state) != policy.owner(of: victim), victim.usesDevices,
            !replica.teamShares(policy).borrows(victim)
        else { return nil }
        return "\(key) evicts \(victim.key) within the guarantee of \(policy.owner(of: victim))"
    }

    /// - Parameter shares: With the victim.
    static func fault(ofTakingBack victim: PodState, for claimant: PodState, _ shares: TeamShares) -> String? {
        let (loser, winner) = (shares.policy.owner(of: victim), shares.policy.owner(of: claimant))
        guard shares.borrows(victim) else { return "\(victim.key) is evicted within the guarantee of \(loser)" }
        guard shares.borrowsInOrder(victim) else {
            return "\(victim.key) is evicted, although only later work of \(loser) borrows"
        }
        if victim.refusesDisruption, !victim.stopCost.hasConsent, !shares.borrowsWhileFirm(victim) {
            return "\(victim.key) has do-not-disrupt, and is evicted within the guarantee of \(loser)"
        }
        let keepsPlace: Bool = victim.replica != nil && victim.stopCost.startTerms == .unrecorded
        guard victim.priority > claimant.priority, keepsPlace || loser == winner else { return nil }
        return "\(victim.key) is taken back for \(claimant.key), although its higher priority counts"
    }

    /// Reports a single pod that waits within its guarantee, although the stop of one borrowing job would let it start.
    func unservedGuarantee(of world: ChaosWorld) -> String? {
        guard world.hasTeams, case let shares = world.teamShares else { return nil }
        let borrowers: [PodState] = shares.holders.filter {
            $0.isPlainJob && $0.group == nil && $0.succession == .placedByBerth && shares.certainlyBorrows($0)
                && world.store.guards[$0.key] == nil
        }
        for pod in world.store.podsByKey.filter(\.observed.mayReserve).map(\.state)
        where pod.schedulingPhase == .pending && pod.group == nil && pod.deviceRequests.map(\.kind) == [.whole] {
            let team: String = shares.policy.owner(of: pod)
            let victim: PodState? = borrowers.first { victim in
                guard let node = victim.node.flatMap({ shares.nodes[$0] }), case let model = shares.model(of: node.name)
                else { return false }
                return shares.pods(of: team, on: model).cardThousandths + pod.cardThousandths
                    <= shares.guaranteed(to: team, on: model)
                    && node.taints.isEmpty && pod.couldUseDevices(of: node)
                    && node.takes(pod, beside: shares.holders.filter { $0.node == node.name && $0.key != victim.key })
            }
            if let victim {
                return "\(pod.key) waits within its guarantee, although \(victim.key) borrows"
            }
        }
        return nil
    }
}

extension SimulatedReplica {
    /// The shares as the replica has seen them, with the pods that it has sent to a node or promised one to Kueue.
    fileprivate func teamShares(_ policy: QueuePolicy) -> TeamShares {
        let holders: [PodState] = self.view.pods.values.compactMap { pod in
            var state: PodState = pod.state
            if state.node == nil, let node = pod.pinnedNode ?? self.destinations[pod.uid] {
                state.schedulingPhase = .bound(node)
            }
            return !state.isTerminating && state.node != nil ? state : nil
        }
        let late: [PodState] =
            self.published?.snapshot.pods.filter {
                $0.node != nil && (self.lateMembers[$0.key] != nil || $0.standIn?.cause == .admitted)
            } ?? []
        return TeamShares(
            holders: holders + late, policy: policy, nodes: self.view.nodes, budgets: self.view.budgets,
            groups: self.view.groups)
    }
}

extension ChaosWorld {
    var teamPolicy: QueuePolicy {
        var policy: QueuePolicy = QueuePolicy()
        policy.ownerLabel = SimulatedWorkload.teamLabel
        if self.hasTeams { self.addGuarantees(to: &policy) }
        return policy
    }

    var teamShares: TeamShares {
        TeamShares(
            holders: self.store.podsByKey.map(\.state).filter { $0.node != nil && !$0.isTerminating },
            policy: self.teamPolicy, nodes: self.store.nodes, budgets: self.store.budgets, groups: self.store.groups)
    }

    /// The nodes on which a waiting pod has a right to start; nil stands for a new node.
    ///
    /// Work that Berth could not stop again may not borrow. It has that right only where its workload fits in its
    /// team's guarantee, beside the team's running services and firm work.
    func nodesOwed(to pod: PodState) -> (NodeName?) -> Bool {
        guard self.hasTeams, let team = pod.labels[SimulatedWorkload.teamLabel] else { return { _ in true } }
        let pods: [PodState] = self.store.pods.values.map(\.state).filter {
            $0.labels[SimulatedWorkload.teamLabel] == team
        }
        guard pod.isFirm(among: pods, self.store.budgets) else { return { _ in true } }
        let shares: TeamShares = self.teamShares
        return { node in
            let model: String? = shares.model(of: node)
            // Such a gang grows only on the model on which it runs.
            let peers: [PodState] = pods.filter { $0.group != nil && $0.group == pod.group && $0.node != nil }
            guard peers.allSatisfy({ shares.model(of: $0.node) == model }) else { return false }
            let wanted: [PodState] = pods.filter { other in
                guard other.node != nil else { return other.controller == pod.controller }
                let goesFirst: Bool =
                    pod.replica == nil
                    ? other.fillsGuaranteeFirst(among: pods, shares.budgets) : other.isFirm(among: pods, shares.budgets)
                return shares.model(of: other.node) == model && (goesFirst || other.controller == pod.controller)
            }
            return wanted.cardThousandths <= shares.guaranteed(to: team, on: model)
        }
    }
}
