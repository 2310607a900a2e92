import CapacityPlanner
import SchedulingModel

/// The waiting pods that Berth places on no spot node, because `SpotRule` would buy other machines for them, and
/// those that avoid nodes with a known end.
struct SpotAvoidance: Sendable {
    private(set) var pods: Set<PodKey> = []
    private(set) var ends: EndAvoidance = EndAvoidance()
    /// See `StopCost.acceptsSpot`.
    private(set) var excused: Set<PodKey> = []
    /// The replicas with devices that have no node, and those of them that are anchors.
    private var replicas: Set<PodKey> = []
    private var anchors: Set<PodKey> = []
    /// The pools for which `pods` was decided.
    private var pools: [NodePool] = []

    /// Decides again for these pods and their gangs, or for all pods if the pools have changed.
    ///
    /// - Returns: The pods for which the answer has changed.
    mutating func review(_ changed: Set<PodKey>, _ waits: PurchaseWaits, _ view: ClusterView) -> [PodKey] {
        let hasSamePools = exchange(&self.pools, with: view.templates.declared) == view.templates.declared
        var (gangs, flipped) = (Set<PodGroupKey>(), [PodKey]())
        lazy var rule = view.spotRule
        let pods = hasSamePools ? changed.compactMap { view.pods[$0] } : Array(view.pods.values)
        flipped += self.ends.review(pods, waits, view)
        guard !hasSamePools || !self.pools.isEmpty else { return flipped }
        for pod in pods + self.reviewAnchors(after: pods, view) {
            let gang = view.gangs.gang(of: pod.state)
            guard pod.state.node == nil, gang.map({ gangs.insert($0).inserted }) ?? true else { continue }
            let members = gang.map(view.stayingMembers) ?? [pod]
            var states = members.map(\.state).sorted { $0.key < $1.key }
            for index in states.indices { view.history.apply(to: &states[index]) }
            // A pod without accelerators may be the driver whose loss fails a job that has some.
            let mayBeDriver = gang == nil && pod.state.stopCost.ownCause == .noRetries
            let avoidsSpot = (mayBeDriver || states.contains(where: \.usesDevices)) && rule.avoidsSpot(states)
            let loners = states.filter { $0.stopCost.peerLoss == .goesOn }
            let lonersAvoidSpot = avoidsSpot && rule.avoidsSpot(loners)
            for member in members {
                let isAtRisk = member.state.stopCost.peerLoss == .goesOn ? lonersAvoidSpot : avoidsSpot
                let key = member.state.key
                let isForeign: Bool = view.configuration.isForeign(member)
                let avoids = (isAtRisk || self.anchors.contains(key)) && !isForeign && !waits.takesSpot(key)
                if avoids ? self.pods.insert(key).inserted : self.pods.remove(key) != nil { flipped.append(key) }
                if isAtRisk, waits.lacksChoice(key), member.state.stopCost.kind == .repeats,
                    self.excused.insert(key).inserted
                {
                    flipped.append(key)
                }
            }
        }
        return flipped
    }

    /// - Returns: The waiting pods that have become anchors, or no longer are.
    private mutating func reviewAnchors(after changed: [ObservedPod], _ view: ClusterView) -> [ObservedPod] {
        for pod in changed.map(\.state) where pod.usesDevices && pod.replica != nil {
            if pod.node == nil { self.replicas.insert(pod.key) } else { self.replicas.remove(pod.key) }
        }
        let before = exchange(&self.anchors, with: [])
        if !self.replicas.isEmpty, let anchors = Anchors(view) {
            let services = Set(self.replicas.compactMap { view.pods[$0]?.replica?.service })
            let waiting = services.flatMap(anchors.candidates).compactMap(\.first).filter { $0.standing == .waiting }
            self.anchors = Set(waiting.flatMap(\.pods).map(\.key))
        }
        return self.anchors.symmetricDifference(before).compactMap { view.pods[$0] }
    }

    /// The pods that are to take the nodes which they avoid, because no other can be bought in time, or because their claim is
    /// allocated there. Work that would end stays off spot if its machines are only late or sold out for now.
    func podsWithoutChoice(
        _ supplies: [PodKey: Supply], among pending: [PendingPod], late: Set<PodKey>, _ view: ClusterView
    ) -> [PodKey] {
        let tied: Set<PodKey> = Set(pending.lazy.filter { $0.reason == .claimAllocatedElsewhere }.map(\.pod))
        let lasting: Set<PodKey> = Set(self.ends.wishes.filter { $1.leastEndSeconds != nil }.keys)
        return self.pods.union(lasting).filter { pod in
            let mayGiveIn: Bool = lasting.contains(pod) || view.pods[pod]?.state.stopCost.endsWithNode == false
            guard case .unavailable(let unserved)? = supplies[pod] else { return mayGiveIn && late.contains(pod) }
            return switch unserved.reason {
            case .notForLackOfNodes: tied.contains(pod)
            case .offeringsExhausted: !unserved.fullPools.isEmpty || mayGiveIn
            default: true
            }
        }.sorted()
    }

    mutating func forget(_ pod: PodKey) {
        self.pods.remove(pod)
        self.replicas.remove(pod)
        self.excused.remove(pod)
        self.ends.forget(pod)
    }
}
