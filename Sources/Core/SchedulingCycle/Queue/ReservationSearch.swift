import PlacementSolver
import SchedulingModel

/// Searches for the nodes on which a waiting workload will fit soonest.
///
/// Each pod that can end gets the time by which it and the earlier pods of its node are expected to be gone. The search
/// removes pods in the order of these times until the workload fits. Without stated run times that picks the nodes on
/// which the fewest pods must end. A gang takes the fewest possible racks if that costs no time.
///
/// A reservation that moves gives up the devices that are idle already. So its own nodes count with three quarters of a
/// stated wait, and with half of a guessed one.
struct ReservationSearch {
    struct Result {
        /// In the order of placement.
        var places: [(pod: Int, node: Int)]
        /// The pods on these nodes that must be gone first.
        var awaited: [Int]
    }

    let unit: DemandUnit
    let rules: QueueRules
    /// The nodes that the workload may use; nil for all.
    let allowed: NodeBitset?
    /// The nodes that the workload has reserved so far. They win ties.
    let favoured: NodeBitset
    /// Pods that are booked for other waiting workloads.
    let reserved: PodBitset
    /// The stand-ins of lost members, each with the running members of its gang.
    /// A stand-in's capacity is free when these have ended.
    let survivors: [Int: [Int]]
    var rule: WaitRule
    /// Whether pods wait for kube-scheduler. It gives them free devices before a new reservation reaches it.
    let hasRivals: Bool

    /// - Parameter nodes: The nodes whose pods may be awaited. Capacity that is free counts on every allowed node.
    /// - Returns: Nil if the workload does not fit even after all these pods have ended.
    /// - Complexity: O(*p* log *p*) for *p* pods on `nodes`, and O(log *p*) trial placements. A gang that can be
    ///   counted needs one.
    func run(on nodes: [Int], _ state: inout SolverState) -> Result? {
        let ending = self.endingPods(on: self.addingExclusiveGangs(to: nodes, state), state)
        guard let soonest = self.soonestFit(after: ending, &state) else { return nil }
        let kept: Fit =
            self.sharingFit(asSoonAs: soonest, after: ending, &state)
            ?? self.favouredFit(asSoonAs: soonest, after: ending, &state) ?? soonest
        let best = self.closerFit(than: kept, after: ending, &state) ?? kept
        return Result(
            places: self.keepingNominations(best.places, &state),
            awaited: Self.pods(of: ending[..<best.enough], inTheWayOf: best.places, &state))
    }

    /// Whether `run` would find places.
    func succeeds(on nodes: [Int], _ state: inout SolverState) -> Bool {
        let ending = self.endingPods(on: self.addingExclusiveGangs(to: nodes, state), state)
        guard let counter = self.counter(&state) else { return self.soonestFit(after: ending, &state) != nil }
        let start = state.checkpoint
        defer { state.rollback(to: start) }
        return Self.release(ending, until: counter, &state) != nil
    }

    private func isExclusive(in state: SolverState) -> Bool {
        self.unit.pods.contains { !state.exclusiveAxes(of: $0).isEmpty }
    }

    /// Adds the other nodes of the exclusive gangs on these nodes, if the workload may need their domains.
    private func addingExclusiveGangs(to nodes: [Int], _ state: SolverState) -> [Int] {
        guard self.isExclusive(in: state) else { return nodes }
        let pods = nodes.flatMap { state.pods(on: $0) }.filter { !state.exclusiveAxes(of: $0).isEmpty }
        let members = Set(pods.map { state.groups.topGroupByPod[$0] }).flatMap { state.groups.pods(below: $0) }
        return Array(Set(nodes + members.compactMap(state.node(of:))))
    }

    /// The pods on the nodes of these places, and those whose gangs have an exclusive domain that the places need.
    private static func pods(
        of ending: ArraySlice<Ending>, inTheWayOf places: [(pod: Int, node: Int)], _ state: inout SolverState
    ) -> [Int] {
        var nodes = NodeBitset(capacity: state.nodeCount)
        for place in places { nodes.insert(place.node) }
        var domains: [TopologyAxis: Set<Int32>] = [:]
        for (pod, node) in places {
            for axis in state.exclusiveAxes(of: pod) {
                domains[axis, default: []].insert(state.domainNumber(of: node, on: axis))
            }
        }
        return ending.filter { entry in
            nodes.contains(entry.node)
                || !domains.isEmpty
                    && state.exclusiveAxes(of: entry.pod).contains {
                        domains[$0]?.contains(state.domainNumber(of: entry.node, on: $0)) == true
                    }
        }.map(\.pod)
    }

    /// The places that the workload gets once the first `enough` pods have ended.
    private typealias Fit = (enough: Int, places: [(pod: Int, node: Int)])

    private func soonestFit(after ending: [Ending], _ state: inout SolverState) -> Fit? {
        guard let counter = self.counter(&state) else { return self.firstFit(after: ending[...], &state) { _ in true } }
        let start = state.checkpoint
        defer { state.rollback(to: start) }
        guard let enough = Self.release(ending, until: counter, &state),
            case let places = self.place(on: self.allowed, &state),
            !places.isEmpty
        else { return nil }
        return (enough, places)
    }

    private func counter(_ state: inout SolverState) -> GangCounter? {
        guard case .group(let top) = self.unit.subject else { return nil }
        return GangCounter(top, PreemptionSearch.query(on: self.allowed), &state)
    }

    /// Removes the pods in their order until the gang fits, and returns how many that took. Nil if all are too few.
    private static func release(
        _ ending: [Ending], until counter: consuming GangCounter, _ state: inout SolverState
    ) -> Int? {
        for (position, entry) in ending.enumerated() {
            state.release(entry.pod)
            counter.recount(entry.node, state)
            if counter.fits { return position + 1 }
        }
        return nil
    }

    private func place(on nodes: NodeBitset?, _ state: inout SolverState) -> [(pod: Int, node: Int)] {
        self.unit.subject.place(on: &state, PreemptionSearch.query(on: nodes))
            .compactMap { pod in state.node(of: pod).map { (pod, $0) } }
    }

    /// The same fit on the workload's own nodes, if there is one. Their pods are expected to end first, so the tightest
    /// place would be on another node in each search.
    private func favouredFit(asSoonAs fit: Fit, after ending: [Ending], _ state: inout SolverState) -> Fit? {
        guard fit.places.count > 1, !self.favoured.isEmpty, !fit.places.allSatisfy({ self.favoured.contains($0.node) })
        else { return nil }
        return self.sameFit(as: fit, on: self.favoured, after: ending, &state)
    }

    /// The same fit on the nodes of the ending pods that use the workload's claims. Without these pods it fits on any
    /// free node, but a reservation waits only for the pods on its own nodes.
    private func sharingFit(asSoonAs fit: Fit, after ending: [Ending], _ state: inout SolverState) -> Fit? {
        let pods: [PodState] = state.snapshot.pods
        func claims(of pod: Int) -> [String] {
            pods[pod].claimsDevices ? pods[pod].constraints.deviceClaims.compactMap(\.sharedName) : []
        }
        let own: Set<String> = Set(self.unit.pods.flatMap(claims))
        guard !own.isEmpty else { return nil }
        var nodes: NodeBitset = NodeBitset(capacity: state.nodeCount)
        for entry in ending[..<fit.enough] where !own.isDisjoint(with: claims(of: entry.pod)) {
            nodes.insert(entry.node)
        }
        return nodes.isEmpty ? nil : self.sameFit(as: fit, on: nodes, after: ending, &state)
    }

    private func sameFit(as fit: Fit, on nodes: NodeBitset, after ending: [Ending], _ state: inout SolverState) -> Fit?
    {
        let start = state.checkpoint
        defer { state.rollback(to: start) }
        for entry in ending[..<fit.enough] { state.release(entry.pod) }
        if self.isExclusive(in: state) { state.reclaimExclusiveDomains() }
        let places: [(pod: Int, node: Int)] = self.place(on: self.allowed.intersection(nodes), &state)
        return places.count >= fit.places.count ? (fit.enough, places) : nil
    }

    /// A fit in the fewest possible racks that is expected no later than `fit`. Nil if there is none, or if `fit` is one
    /// already. Idle nodes in other racks can then run other work.
    private func closerFit(than fit: Fit, after ending: [Ending], _ state: inout SolverState) -> Fit? {
        let last = ending[fit.enough - 1].rank
        let noLater = ending.prefix { $0.rank.lacksDevices == 0 && $0.rank.seconds <= last.seconds }
        guard fit.places.count > 1, noLater.count > fit.enough, let racks = Racks(for: fit.places[0].pod, &state),
            racks.areSpread(fit.places.map(\.node))
        else { return nil }
        return self.firstFit(after: noLater, beyond: fit.enough, &state) { !racks.areSpread($0) }
    }

    /// Removes the pods in their order until the workload gets nodes that suit. All changes are rolled back.
    ///
    /// - Parameter tooFew: The removal of this many pods is known not to be enough.
    private func firstFit(
        after ending: ArraySlice<Ending>, beyond tooFew: Int = 0, _ state: inout SolverState,
        where suit: ([Int]) -> Bool
    ) -> Fit? {
        let start = state.checkpoint
        defer { state.rollback(to: start) }
        // The first `gone` pods are removed, and are not enough. The first `enough` are known to be.
        var (gone, step) = (0, 1)
        var best: Fit?
        let isExclusive = self.isExclusive(in: state)
        while gone < best.map({ $0.enough - 1 }) ?? ending.count {
            let count = best.map { (gone + $0.enough) / 2 } ?? min(gone + step, ending.count)
            let before = state.checkpoint
            for entry in ending[gone..<count] { state.release(entry.pod) }
            if isExclusive { state.reclaimExclusiveDomains() }
            let emptied = state.checkpoint
            let places = count > tooFew ? self.place(on: self.allowed, &state) : []
            if !places.isEmpty, suit(places.map(\.1)) {
                best = (count, places)
                state.rollback(to: before)
            } else {
                (gone, step) = (count, step * 2)
                state.rollback(to: emptied)
            }
        }
        return best
    }

    private struct Ending {
        let pod: Int
        let node: Int
        /// Pods without devices come last, because they are seldom in the way. Then the time, then the rack in which
        /// the fewest pods must end, then the nodes' order.
        let rank: (lacksDevices: Int, seconds: Int64, isNew: Int, rackUse: Int, busyness: Int)
    }

    private func endingPods(on nodes: [Int], _ state: SolverState) -> [Ending] {
        var (ending, test) = ([Ending](), EndingTest(reserved: self.reserved))
        let top = state.groups.topGroupByPod[self.unit.pods[0]]
        let needsDomain =
            top >= 0 && state.groups.subtree(of: top).contains { state.groups.groups[$0].requiredAxis != nil }
        var pods: [(pod: Int, size: Int, seconds: Int64, isStated: Bool)] = []
        ending.reserveCapacity(2 * nodes.count)
        for node in nodes.sorted() {
            let rackUse = needsDomain ? -state.emptyNodeCount(inRackOf: node) : 0
            pods.removeAll(keepingCapacity: true)
            for pod in state.pods(on: node) {
                guard let (seconds, isStated) = self.wait(for: pod, state, &test) else { continue }
                pods.append((pod, state.snapshot.pods[pod].deviceThousandths, seconds, isStated))
            }
            pods.sort { lhs, rhs in
                if (lhs.size == 0) != (rhs.size == 0) { return rhs.size == 0 }
                // Equal pods stay in key order.
                return (lhs.seconds, rhs.size) < (rhs.seconds, lhs.size)
            }
            let (isNew, busyness) = (self.favoured.contains(node) ? 0 : 1, -state.deviceCounts(on: node).idle)
            var (stated, unknown): (Int64, Int64) = (0, 0)
            if isNew == 1, busyness < 0, self.hasRivals, !self.favoured.isEmpty {
                unknown = self.rules.leastAssumedSeconds
            }
            for (pod, size, seconds, isStated) in pods {
                if isStated { stated = max(stated, seconds) } else { unknown = unknown.addingSaturated(seconds) }
                let wait =
                    isNew == 1 ? stated.addingSaturated(unknown) : (stated - stated / 4).addingSaturated(unknown / 2)
                ending.append(Ending(pod: pod, node: node, rank: (size == 0 ? 1 : 0, wait, isNew, rackUse, busyness)))
            }
        }
        ending.sort { $0.rank < $1.rank }
        return ending
    }

    /// How long the pod is expected to hold its capacity. Nil if the workload may not wait for it.
    private func wait(for pod: Int, _ state: SolverState, _ test: inout EndingTest) -> (seconds: Int64, isStated: Bool)?
    {
        if let members = self.survivors[pod] {
            let waits = members.compactMap { self.wait(for: $0, state, &test) }
            return waits.count == members.count ? waits.max { $0.seconds < $1.seconds } : nil
        }
        guard !self.reserved.contains(pod), !self.unit.isOwn(pod, in: state) else { return nil }
        let running = state.snapshot.pods[pod]
        if running.isLeaving { return (0, true) }
        if self.rule.canEvict(running), !test.isNeededByReservation(pod, in: state) { return (0, true) }
        guard test.willEnd(pod, in: state) else { return nil }
        guard let end = self.rule.limiting(running).runTime.expectedEnd(atSeconds: self.rules.now) else {
            return (self.rules.assumedSeconds(of: running), false)
        }
        return (end - self.rules.now, true)
    }

    /// Lets equal members exchange their nodes, so that each keeps the node to which it is nominated. Otherwise one
    /// changed node could change all nominations of a gang.
    private func keepingNominations(
        _ places: [(pod: Int, node: Int)], _ state: inout SolverState
    ) -> [(pod: Int, node: Int)] {
        guard places.count > 1, let first = places.first?.pod, let shape = state.independentShape(of: first),
            places.allSatisfy({
                state.groups.leafByPod[$0.pod] == state.groups.leafByPod[first]
                    && state.independentShape(of: $0.pod) == shape
            })
        else { return places }
        var openCounts: [Int32] = Array(repeating: 0, count: state.nodeCount)
        for place in places { openCounts[place.node] += 1 }
        func take(_ node: Int) -> Bool {
            guard openCounts[node] > 0 else { return false }
            openCounts[node] -= 1
            return true
        }
        let kept = places.map { place in
            state.snapshot.pods[place.pod].nominatedNode.flatMap { state.snapshot.nodeIndex(of: $0) }.flatMap {
                take($0) ? $0 : nil
            }
        }
        var rest = places.map(\.node).filter(take)[...]
        return zip(places, kept).map { place, node in (place.pod, node ?? rest.popFirst() ?? place.node) }
    }
}
