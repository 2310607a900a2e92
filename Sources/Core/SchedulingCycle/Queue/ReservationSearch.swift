import PlacementSolver
import SchedulingModel

/// Searches for the nodes on which a waiting workload will fit soonest.
///
/// Each pod that can end gets the time by which it and the earlier pods of its node are expected to be gone. The search
/// removes pods in the order of these times until the workload fits. Without stated run times that picks the nodes on
/// which the fewest pods must end. A reservation moves only if other nodes are expected to be free sooner. A move gives up the
/// devices that are idle already, so a guess must promise to halve the wait.
struct ReservationSearch {
    struct Result {
        /// In the order of placement.
        var places: [(pod: Int, node: Int)]
        /// The pods on these nodes that must be gone first.
        var awaited: [Int]
    }

    let unit: DemandUnit
    let rules: QueueRules
    /// The nodes that the workload has reserved so far. They win ties.
    let favoured: Set<Int>
    /// Pods that are booked for other waiting workloads.
    let reserved: Set<Int>
    var rule: WaitRule
    /// Whether pods wait for kube-scheduler. It gives them free devices before a new reservation reaches it.
    let hasRivals: Bool

    /// - Parameter nodes: The nodes whose pods may be awaited. Capacity that is free counts on every node.
    /// - Returns: Nil if the workload does not fit even after all these pods have ended.
    /// - Complexity: O(*p* log *p*) for *p* pods on `nodes`, and O(log *p*) trial placements.
    func run(on nodes: [Int], _ state: inout SolverState) -> Result? {
        let start = state.checkpoint
        defer { state.rollback(to: start) }
        let ending = self.endingPods(on: nodes, state)
        // The first `gone` pods are removed, and are not enough. The first `enough` are known to be.
        var (gone, step) = (0, 1)
        var best: (enough: Int, places: [(pod: Int, node: Int)])?
        while gone < best.map({ $0.enough - 1 }) ?? ending.count {
            let count = best.map { (gone + $0.enough) / 2 } ?? min(gone + step, ending.count)
            let before = state.checkpoint
            for entry in ending[gone..<count] { state.release(entry.pod) }
            let placed = self.unit.subject.place(on: &state)
            if placed.isEmpty {
                (gone, step) = (count, step * 2)
            } else {
                best = (count, placed.compactMap { pod in state.node(of: pod).map { (pod, $0) } })
                state.rollback(to: before)
            }
        }
        guard let best else { return nil }
        let used = Set(best.places.map(\.node))
        return Result(
            places: self.keepingNominations(best.places, &state),
            awaited: ending[..<best.enough].filter { used.contains($0.node) }.map(\.pod))
    }

    private struct Ending {
        let pod: Int
        let node: Int
        /// Pods without devices come last, because they are seldom in the way. Then the time, then the nodes' order.
        let rank: (lacksDevices: Int, seconds: Int64, isNew: Int, busyness: Int)
    }

    private func endingPods(on nodes: [Int], _ state: SolverState) -> [Ending] {
        var (ending, test) = ([Ending](), EndingTest())
        for node in nodes.sorted() {
            let pods = state.pods(on: node).compactMap {
                pod -> (pod: Int, size: Int, seconds: Int64, isStated: Bool)? in
                let running = state.snapshot.pods[pod]
                let size = running.deviceThousandths
                guard !self.reserved.contains(pod), !self.unit.isOwn(pod, in: state) else { return nil }
                if running.isLeaving || self.rule.canEvict(running) { return (pod, size, 0, true) }
                guard test.willEnd(pod, in: state) else { return nil }
                guard let end = self.rule.limiting(running).runTime.expectedEnd(atSeconds: self.rules.now) else {
                    return (pod, size, self.rules.assumedSeconds(of: running), false)
                }
                return (pod, size, end - self.rules.now, true)
            }.sorted { lhs, rhs in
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
                let rank = (
                    size == 0 ? 1 : 0, stated.addingSaturated(isNew == 1 ? unknown : unknown / 2), isNew, busyness
                )
                ending.append(Ending(pod: pod, node: node, rank: rank))
            }
        }
        return ending.sorted { $0.rank < $1.rank }
    }

    /// Lets equal members exchange their nodes, so that each keeps the node to which it is nominated. Otherwise one
    /// changed node could change all nominations of a gang.
    private func keepingNominations(
        _ places: [(pod: Int, node: Int)], _ state: inout SolverState
    ) -> [(pod: Int, node: Int)] {
        let kinds = Set(places.map { [state.independentShape(of: $0.pod), state.groups.leafByPod[$0.pod]] })
        guard kinds.count == 1, kinds.first?.contains(nil) == false else { return places }
        var openCounts = Dictionary(places.map { ($0.node, 1) }, uniquingKeysWith: +)
        func take(_ node: Int) -> Bool {
            guard let count = openCounts[node], count > 0 else { return false }
            openCounts[node] = count - 1
            return true
        }
        let kept = places.map { place in
            state.snapshot.pods[place.pod].nominatedNode.flatMap(state.snapshot.nodeIndex).flatMap {
                take($0) ? $0 : nil
            }
        }
        var rest = places.map(\.node).filter(take)[...]
        return zip(places, kept).map { place, node in (place.pod, node ?? rest.popFirst() ?? place.node) }
    }
}
