import SchedulingModel

/// Places the members of one leaf group along their ring. Used if the members have different shapes and do not depend
/// on each other.
///
/// The ring is divided into pieces, one per domain. Each piece is the longest that any remaining domain can hold, and
/// is divided in turn among the domains below. The search tries several starting points, both directions, and every
/// domain that could hold the whole gang. The result with the fewest hops wins.
struct RingSearch {
    /// Pending members in ring order.
    let ring: [Int]
    /// The free units that each member needs, by position in the ring.
    let units: [Int]
    /// The topology levels and NVLink domains inside the domain that holds the gang, widest first.
    let divisions: [AxisDomains]
    /// The number of remaining trial placements.
    var fitsLeft: Int

    /// Randomizes some choices after the first attempts. The seed depends only on the number of members, so the result
    /// is reproducible.
    var generator: SeededGenerator
    var isChancy = false

    /// One pass around the ring, as positions in `ring`.
    typealias Walk = [Int]

    /// A full pass that starts at one position.
    func walk(from start: Int, backwards: Bool) -> Walk {
        let forwards = Array(start..<self.ring.count) + Array(0..<start)
        return backwards ? forwards.reversed() : forwards
    }

    /// Passes in both directions from each position where the shape of the members changes.
    func firstWalks(_ shapes: [Int]) -> [Walk] {
        let cuts = shapes.indices.filter { shapes[$0] != shapes[($0 + shapes.count - 1) % shapes.count] }
        return cuts.prefix(Self.cutLimit).flatMap {
            [self.walk(from: $0, backwards: false), self.walk(from: $0, backwards: true)]
        }
    }

    mutating func randomWalk() -> Walk {
        let start = self.generator.int(in: 0...self.ring.count - 1)
        return self.walk(from: start, backwards: self.generator.once(in: 2))
    }

    /// The maximum number of starting positions for the first passes.
    private static let cutLimit = 6
    /// The number of random passes in each domain that could hold the gang.
    static let randomWalks = 60
}

extension GangSearch {
    /// Creates a ring search for a leaf group in mode `all`. Nil if the members are equal, depend on each other or
    /// prefer some nodes, or if no topology level lies below `axis`.
    func ringSearch(_ group: Int, below axis: TopologyAxis?, _ state: inout SolverState) -> RingSearch? {
        guard self.mode == .all, state.groups.childrenByGroup[group].isEmpty else { return nil }
        var divisions = state.domainDivisions()
        if let axis {
            guard let position = divisions.firstIndex(where: { $0.axis == axis }) else { return nil }
            divisions.removeSubrange(...position)
        }
        guard !divisions.isEmpty else { return nil }
        let ring = state.groups.membersByGroup[group].filter { state.isPlaceable($0) }
        let shapes = ring.map { state.shape(of: $0) }
        let isSimple = Set(shapes).allSatisfy { shape in
            !state.classes.rules[shape].isCoupledAcrossNodes && !state.classes.rules[shape].hasPreferences
        }
        guard Set(shapes).count > 1, isSimple, !ring.contains(where: state.mayBeKeptAway) else { return nil }
        return RingSearch(
            ring: ring, units: shapes.map { Int(state.classes.rules[$0].unitsNeeded) }, divisions: divisions,
            fitsLeft: 2 * self.query.stepLimit, generator: SeededGenerator(seed: UInt64(ring.count)))
    }
}

extension RingSearch {
    /// Places all members with the fewest hops between domains, over all cells and passes. Returns false if no
    /// arrangement was found.
    func place(in cells: TopologyCells, _ order: [Int], _ state: inout SolverState) -> Bool {
        var search = self
        let firstWalks = search.firstWalks(search.ring.map { state.shape(of: $0) })
        // Keeps the order of placement, because a device plugin allocates shared devices in order of arrival.
        var best: (hops: Int, places: [(pod: Int, place: Candidate)])?
        for (cell, least) in search.cellsByLeastHops(cells, order, state) {
            let nodes = state.cluster.nodesAlongTree.filter { cells.cellByNode[$0] == Int32(cell) }
            for attempt in 0..<firstWalks.count + Self.randomWalks {
                guard least < best?.hops ?? .max, search.fitsLeft > 0 else { break }
                search.isChancy = attempt >= firstWalks.count
                // Skips the random passes if none of the first passes placed all members: capacity is then too tight.
                if search.isChancy, best == nil { break }
                let walk = search.isChancy ? search.randomWalk() : firstWalks[attempt]
                let start = state.checkpoint
                if search.lay(walk[...], on: nodes[...], depth: 0, &state) == walk.count {
                    let hops = search.hops(&state)
                    if hops < best?.hops ?? .max {
                        let pods = state.podsPlaced(since: start)
                        best = (hops, pods.compactMap { pod in state.candidate(of: pod).map { (pod, $0) } })
                    }
                }
                state.rollback(to: start)
            }
        }
        guard let best else { return false }
        for (pod, place) in best.places { state.assume(pod, place) }
        return true
    }

    private func hops(_ state: inout SolverState) -> Int {
        self.divisions.reduce(0) { $0 + state.crossDomainHops(ring: self.ring, on: $1.axis) }
    }

    // MARK: Cells

    /// The cells with a lower bound on their number of hops, fewest first. Ties keep the given order.
    private func cellsByLeastHops(
        _ cells: TopologyCells, _ order: [Int], _ state: SolverState
    ) -> [(cell: Int, least: Int)] {
        let needed = self.units.reduce(0, +)
        let least = order.map { cell -> Int in
            self.divisions.reduce(0) { sum, division in
                var freeByDomain = [Int](repeating: 0, count: division.domains.count)
                for node in state.cluster.nodesAlongTree where cells.cellByNode[node] == Int32(cell) {
                    freeByDomain[Int(division.domainByNode[node])] += max(0, state.bystanderUnits(node: node) - 1)
                }
                var (count, left) = (0, needed)
                for free in freeByDomain.sorted(by: >) where left > 0 {
                    count += 1
                    left -= free
                }
                return sum + (count > 1 ? count : 0)
            }
        }
        return order.indices.sorted { (least[$0], $0) < (least[$1], $1) }.map { (order[$0], least[$0]) }
    }

    // MARK: Placing the ring

    /// Places as many members from the start of a pass as the greedy search can fit on these nodes.
    ///
    /// - Parameter nodes: The nodes of one domain, in tree order.
    /// - Returns: The number of placed members.
    private mutating func lay(
        _ walk: ArraySlice<Int>, on nodes: ArraySlice<Int>, depth: Int, _ state: inout SolverState
    ) -> Int {
        guard depth < self.divisions.count else { return self.pack(walk, on: nodes, &state) }
        let domains = DomainTree.children(of: nodes, in: self.divisions[depth])
        var left = walk
        var last: Int?
        while !left.isEmpty, self.fitsLeft > 0 {
            guard let next = self.longestPiece(left, domains, besides: last, depth: depth + 1, &state) else { break }
            left = left.dropFirst(self.lay(left, on: domains[next], depth: depth + 1, &state))
            last = next
        }
        return walk.count - left.count
    }

    /// The domain that can hold the most members from the start of `walk`. If several domains can hold all of `walk`,
    /// the one with the fewest free units wins, then the first.
    private mutating func longestPiece(
        _ walk: ArraySlice<Int>, _ domains: [ArraySlice<Int>], besides last: Int?, depth: Int,
        _ state: inout SolverState
    ) -> Int? {
        let free = domains.map { nodes in nodes.reduce(0) { $0 + max(0, state.bystanderUnits(node: $1) - 1) } }
        let bounds = free.map { Self.longest(walk, free: $0, self.units) }
        let order = domains.indices.filter { $0 != last && bounds[$0] > 0 }
            .sorted { (-bounds[$0], free[$0], $0) < (-bounds[$1], free[$1], $1) }
        var best: (domain: Int, length: Int)?
        for domain in order where bounds[domain] > best?.length ?? 0 {
            if self.isChancy, best != nil || domain != order.last, self.generator.once(in: 4) { continue }
            let start = state.checkpoint
            let length = self.lay(walk, on: domains[domain], depth: depth, &state)
            state.rollback(to: start)
            if length > best?.length ?? 0 { best = (domain, length) }
        }
        return best?.domain
    }

    /// The number of members from the start of the pass that fit together in `free` units.
    private static func longest(_ walk: ArraySlice<Int>, free: Int, _ units: [Int]) -> Int {
        var (count, left) = (0, free)
        for position in walk {
            left -= units[position]
            if left < 0 { break }
            count += 1
        }
        return count
    }

    /// Places members by best fit in the order of `walk`. If a larger member finds no node after smaller ones, the
    /// piece is repacked.
    private mutating func pack(_ walk: ArraySlice<Int>, on nodes: ArraySlice<Int>, _ state: inout SolverState) -> Int {
        let start = state.checkpoint
        var smallest = Int.max
        for (count, position) in walk.enumerated() {
            if !self.placeTightly(self.ring[position], on: nodes, &state) {
                let piece = walk.prefix(count + 1)
                guard self.units[position] > smallest, self.repack(piece, on: nodes, from: start, &state) else {
                    return count
                }
            }
            smallest = min(smallest, self.units[position])
        }
        return walk.count
    }

    /// Places the piece again, largest members first. Restores the previous placement if that fails.
    private mutating func repack(
        _ piece: ArraySlice<Int>, on nodes: ArraySlice<Int>, from start: SolverState.Checkpoint,
        _ state: inout SolverState
    ) -> Bool {
        let before = piece.dropLast().compactMap { state.candidate(of: self.ring[$0]) }
        state.rollback(to: start)
        let descending = piece.sorted { (-self.units[$0], $0) < (-self.units[$1], $1) }
        if descending.allSatisfy({ self.placeTightly(self.ring[$0], on: nodes, &state) }) { return true }
        state.rollback(to: start)
        for (position, place) in zip(piece, before) { state.assume(self.ring[position], place) }
        return false
    }

    /// Chooses the node that is left with the fewest free units, the first in tree order among equals.
    private mutating func placeTightly(_ pod: Int, on nodes: ArraySlice<Int>, _ state: inout SolverState) -> Bool {
        var best: (candidate: Candidate, units: Int)?
        for node in nodes {
            let units = state.bystanderUnits(node: node)
            if let best, units >= best.units { continue }
            self.fitsLeft -= 1
            if let candidate = state.fit(pod, on: node) { best = (candidate, units) }
        }
        if let best { state.assume(pod, best.candidate) }
        return best != nil
    }
}
