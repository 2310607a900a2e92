import PlacementSolver
import SchedulingModel

/// Records what a proposal rests on, and checks later whether that still holds.
extension ClusterView {
    func step(for proposal: Proposal) -> CapacitySurvey.Step {
        var step = CapacitySurvey.Step(proposal: proposal, grounds: self.grounds(of: proposal))
        for pod in proposal.servedPods.compactMap({ self.pods[$0] }) {
            step.served[pod.state.key] = (self.facts(of: pod), pod.state)
        }
        return step
    }

    /// The step's proposal as far as it still holds; nil if it is stale. A purchase for single pods shrinks with them.
    func revised(_ step: CapacitySurvey.Step) -> Proposal? {
        guard self.grounds(of: step.proposal) == step.grounds else { return nil }
        let waiting = step.served.filter { self.pods[$0.key].map(self.facts) == $0.value.facts }
        guard waiting.count < step.served.count else { return step.proposal }
        guard !waiting.isEmpty else { return nil }
        guard case .buy(let purchase, _) = step.proposal else { return step.proposal }
        guard purchase.group == nil else { return nil }
        return .buy(
            purchase.reduced(from: step.served.values.map(\.state), to: waiting.values.map(\.state)), minCount: 1)
    }

    private func grounds(of proposal: Proposal) -> Grounds {
        var grounds = Grounds()
        switch proposal {
        case .buy(let purchase, _):
            if let gang = purchase.group {
                grounds.groups[gang] = self.groups[gang]
                grounds.answers[gang] = self.interrupted.answers[gang]
            }
        case .buyReplacement(let node, _, _): self.addWithPods(node, to: &grounds)
        case .drain(let node, let unused):
            self.addWithPods(node, to: &grounds)
            grounds.rules = unused.map { self.nodes[$0] != nil && !self.isInUse($0) }
        case .move(let move):
            let moved = self.stayingPods(move.pods)
            let gang = move.room.map { self.gangs.groups(of: $0.gang).map(\.key) } ?? []
            for pod in move.pods.compactMap({ self.pods[$0] }) { grounds.pods[pod.state.key] = self.facts(of: pod) }
            for node in Set(move.places.map(\.node)) { self.add(node, to: &grounds) }
            for node in Set(move.nodes + (move.room.map { $0.places + move.places } ?? []).map(\.node)) {
                self.addWithPods(node, to: &grounds)
            }
            self.addMembers(of: Set(gang + moved.compactMap(\.group)), to: &grounds)
            let leaving = move.nodes.isEmpty ? nil : move.nodes
            grounds.rules = [
                self.isBlind, move.purpose == .emptying && self.isEvictingBesidesEmptying,
                MoveCandidates(self).obstacle(to: moved, for: move.purpose, leaving: leaving) == nil,
            ]
        case .answer: grounds.answers = self.interrupted.answers
        case .moveGang(let gang):
            grounds.answers[gang] = self.interrupted.answers[gang]
            let members = self.holders(of: gang)
            for pod in members { grounds.pods[pod.state.key] = self.facts(of: pod) }
            grounds.rules = [self.survivesRestart(members.map(\.state))]
        case .evict(let reasons, let groups, _):
            let keys = reasons.keys.sorted()
            for pod in keys.compactMap({ self.pods[$0] }) {
                grounds.pods[pod.state.key] = self.facts(of: pod)
                if pod.state.node == nil, let node = pod.pinnedNode { self.addWithPods(node, to: &grounds) }
            }
            self.addMembers(of: Set(groups), to: &grounds)
            if case .notStarted? = reasons.values.first {
                grounds.rules += keys.map { self.pods[$0]?.state.stall?.isBeforeStart ?? false }
            }
        // Each of these proposals is either harmless when stale, or checked again when it is applied.
        case .confirmLaunch, .dropLaunch, .retryUnusableOfferings, .noteIdle, .keep, .cancelMove, .postponeNotices,
            .cleanUp:
            break
        }
        return grounds
    }

    private func facts(of pod: ObservedPod) -> Grounds.Pod {
        Grounds.Pod(
            uid: pod.uid, place: self.place(of: pod), isBound: pod.state.node != nil, isLeaving: self.isLeaving(pod),
            isInterrupted: self.place(of: pod).map { self.isTaken($0) } ?? false,
            protection: EvictionCause.move.protection(of: pod.state, isYoung: false))
    }

    private func add(_ name: NodeName, to grounds: inout Grounds) {
        grounds.nodes[name] = self.nodes[name].map {
            Grounds.Node(state: $0, fate: self.fate(of: name))
        }
    }

    private func addWithPods(_ name: NodeName, to grounds: inout Grounds) {
        self.add(name, to: &grounds)
        for pod in self.pods(on: name) where !pod.state.isDaemonOrStaticPod {
            grounds.pods[pod.state.key] = self.facts(of: pod)
        }
    }

    private func addMembers(of groups: Set<PodGroupKey>, to grounds: inout Grounds) {
        for group in groups {
            grounds.groups[group] = self.groups[group]
            for pod in self.cluster.members(of: group) { grounds.pods[pod.state.key] = self.facts(of: pod) }
        }
    }
}

extension Proposal {
    /// The pods for whose sake the proposal is given.
    fileprivate var servedPods: [PodKey] {
        switch self {
        case .buy(let purchase, _): purchase.pods
        case .confirmLaunch(_, let pods), .evict(_, _, let pods): pods
        case .buyReplacement, .dropLaunch, .retryUnusableOfferings, .noteIdle, .drain, .keep,
            .cancelMove, .move, .postponeNotices, .answer, .moveGang, .cleanUp:
            []
        }
    }
}

extension Purchase {
    /// The purchase for the pods that still wait. It shrinks by the resource of which the least is left, and is rounded
    /// down to at least one node: the next survey buys what is then missing.
    fileprivate func reduced(from all: [PodState], to waiting: [PodState]) -> Purchase {
        func total(_ pods: [PodState]) -> ResourceAmounts { pods.reduce(into: ResourceAmounts()) { $0.addPod($1) } }
        let (before, left) = (total(all), total(waiting))
        let amounts =
            before.entries.map { (Double(left[$0.name]), Double($0.amount)) }
            + [(waiting.reduce(0) { $0 + Double($1.deviceCount) }, all.reduce(0) { $0 + Double($1.deviceCount) })]
        let counts = amounts.filter { $0.1 > 0 }.map { Int(Double(self.nodeCount) * $0.0 / $0.1) }
        var purchase = self
        purchase.nodeCount = max(1, counts.min() ?? 1)
        purchase.pods = waiting.map(\.key).sorted()
        func scaled(_ price: Int64) -> Int64 { price / Int64(self.nodeCount) * Int64(purchase.nodeCount) }
        purchase.pricePerHourMicroUSD = scaled(self.pricePerHourMicroUSD)
        purchase.expectedCostPerHourMicroUSD = scaled(self.expectedCostPerHourMicroUSD)
        purchase.onDemandPricePerHourMicroUSD = self.onDemandPricePerHourMicroUSD.map(scaled)
        return purchase
    }
}
