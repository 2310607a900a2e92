import SchedulingModel

/// The nodes that leave the cluster, earliest first, and those that may leave at any time.
struct NodeEnds: Sendable {
    private var ends: [(seconds: Int64, node: Int)] = []
    /// The drained and drifted ones, in ascending order.
    private var planned: [Int] = []
    private var departures = NodeTable<NodeDeparture?>(empty: nil)

    /// The nodes that are not spot.
    private(set) var steady: NodeBitset

    init(_ nodes: [NodeState]) {
        self.steady = NodeBitset(capacity: nodes.count) { !nodes[$0].isSpot }
        for node in nodes.indices {
            guard case let departure = nodes[node].departure, let seconds = departure.seconds else { continue }
            self.departures[node] = departure
            self.ends.append((seconds, node))
            if departure.plannedSeconds != nil { self.planned.append(node) }
        }
        self.ends.sort(by: <)
    }

    var isEmpty: Bool { self.ends.isEmpty }

    var hasSpot: Bool { self.steady.count < self.steady.capacity }

    /// The nodes that end in this time, from the latest, in sets that double.
    func widening(endingIn seconds: Range<Int64>) -> [[Int]] {
        var rest: ArraySlice<Int> = self.ends.filter { seconds.contains($0.seconds) }.map(\.node)[...]
        var sets: [[Int]] = []
        while !rest.isEmpty {
            sets.append(rest.suffix(1 << min(sets.count, 30)))
            rest.removeLast(sets[sets.count - 1].count)
        }
        return sets
    }

    /// - Parameter seconds: Nil for work of unknown length. It is not kept off a machine that is paid for until its end.
    func nodes(endingBefore seconds: Int64?) -> [Int] {
        seconds.map { seconds in self.ends.prefix { $0.seconds < seconds }.map(\.node) } ?? self.planned
    }

    /// An inserted node has no end.
    mutating func apply(_ shift: IndexShift) {
        self.departures.apply(shift)
        self.steady.apply(shift)
        self.ends = self.ends.compactMap { seconds, node in shift.moved(node).map { (seconds, $0) } }
        self.planned = self.planned.compactMap { shift.moved($0) }
    }

    /// - Complexity: O(1) if the node's departure is unchanged, otherwise O(*n*).
    mutating func update(_ node: Int, to state: NodeState) {
        self.steady.set(node, to: !state.isSpot)
        let departure: NodeDeparture = state.departure
        guard case let new = departure.seconds == nil ? nil : departure, self.departures[node] != new else { return }
        self.departures[node] = new
        self.ends.removeAll { $0.node == node }
        self.planned.removeAll { $0 == node }
        guard let seconds = departure.seconds else { return }
        self.ends.insert((seconds, node), at: self.ends.firstIndex { $0 > (seconds, node) } ?? self.ends.count)
        guard departure.plannedSeconds != nil else { return }
        self.planned.insert(node, at: self.planned.firstIndex { $0 > node } ?? self.planned.count)
    }
}

extension SolverState {
    /// The nodes that these pods try first: the healthy ones that last as long as the pods want, and for unsaved work no spot.
    ///
    /// - Returns: Nil if no node is left out for that.
    package func lastingNodes(for pods: some Collection<Int>) -> NodeBitset? {
        let avoidsSpot: Bool = pods.contains { self.snapshot.pods[$0].outlastsSpot } && self.cluster.nodeEnds.hasSpot
        let ending: [Int] =
            self.cluster.nodeEnds.isEmpty || self.nowSeconds <= 0
            ? [] : self.cluster.nodeEnds.nodes(endingBefore: self.wantedEnd(of: pods))
        guard avoidsSpot || !ending.isEmpty else { return nil }
        var nodes = self.cluster.riskTiers.healthy ?? self.everyNode
        if avoidsSpot { nodes.formIntersection(self.cluster.nodeEnds.steady) }
        for node in ending { nodes.remove(node) }
        return nodes
    }

    /// What unsaved work tries after `lastingNodes`: ever more of the nodes that end, from the latest. Spot may last, so it
    /// comes before a node that ends within the stated run time, or else within four hours.
    func longerLastingNodes(for pods: some Collection<Int>, than lasting: NodeBitset) -> [NodeBitset] {
        let (ends, states): (NodeEnds, [PodState]) = (self.cluster.nodeEnds, pods.map { self.snapshot.pods[$0] })
        guard !ends.isEmpty, self.nowSeconds > 0, let end = self.wantedEnd(of: pods),
            states.contains(where: { $0.isUnsaved || $0.replica?.isOnly == true })
        else { return [] }
        let isStated: Bool = states.contains { $0.runTime.expectedEnd(atSeconds: self.nowSeconds) != nil }
        let soon: Int64 = isStated ? end : min(end, self.nowSeconds + PodState.spotSeconds)
        let doomed: Set<Int> = Set(ends.nodes(endingBefore: soon))
        let steps: [[Int]] =
            states.contains(where: \.outlastsSpot) && ends.hasSpot
            ? ends.widening(endingIn: soon..<end).map { $0.filter(ends.steady.contains) }
                + [(0..<self.nodeCount).filter { !ends.steady.contains($0) && !doomed.contains($0) }]
                + ends.widening(endingIn: .min..<soon)
            : ends.widening(endingIn: .min..<end)
        var nodes: NodeBitset = lasting
        return steps.filter { !$0.isEmpty }.map { more in
            for node in more { nodes.insert(node) }
            return nodes
        }
    }

    private func wantedEnd(of pods: some Collection<Int>) -> Int64? {
        pods.compactMap { self.snapshot.pods[$0].wantedEnd(atSeconds: self.nowSeconds) }.max()
    }
}
