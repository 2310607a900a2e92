/// Chooses the nodes for a gang from which the fewest devices must move. It only counts; `MoveSearch` tries the result.
struct Clearing {
    /// Members that must be in one domain.
    struct Part {
        let podCount: Int
        /// Nil if any nodes will do.
        let domainByNode: [Int32]?
    }

    /// Places for members on one node, which are free once some jobs have gone.
    struct Offer {
        let node: Int
        let podCount: Int
        /// Positions in `sizeByJob`.
        let jobs: [Int]
    }

    private(set) var nodes: [Int] = []
    private(set) var jobs: Set<Int> = []
    private let sizeByJob: [Int]

    /// Gives each part its cheapest domain, in their order. Nil if a part finds none.
    ///
    /// - Parameter outerByNode: All parts must be in one of these domains.
    /// - Complexity: O(*o* log *o* + *p* · *d*) for *o* offers, *p* parts and *d* domains.
    init?(_ parts: [Part], within outerByNode: [Int32]?, offers: [Offer], sizeByJob: [Int]) {
        self.sizeByJob = sizeByJob
        // The nodes of one job stay adjacent, because only the first one costs anything.
        let ranks = offers.map { ($0.jobs.reduce(0) { $0 + sizeByJob[$1] } * 64 / $0.podCount, $0.jobs.first ?? 0) }
        var open = offers.indices.sorted { ranks[$0] < ranks[$1] }
        var domains: [(offers: [Int], cost: Int?)] = []
        for (index, part) in parts.enumerated() {
            let isNarrowed = index == 1 && outerByNode != nil
            if index == 0 || isNarrowed || parts[index - 1].podCount != part.podCount
                || parts[index - 1].domainByNode != part.domainByNode
            {
                if index > 0 { open = domains.flatMap(\.offers).sorted { ranks[$0] < ranks[$1] } }
                if isNarrowed { open.removeAll { outerByNode?[offers[$0].node] != outerByNode?[self.nodes[0]] } }
                domains = Dictionary(grouping: open) { part.domainByNode?[offers[$0].node] ?? 0 }.sorted {
                    $0.key < $1.key
                }.map { ($1, self.price(of: part, from: $1, offers)?.cost) }
            }
            guard let best = domains.indices.min(by: { domains[$0].cost ?? .max < domains[$1].cost ?? .max }),
                let taken = self.price(of: part, from: domains[best].offers, offers)?.offers
            else { return nil }
            for offer in taken {
                self.nodes.append(offers[offer].node)
                self.jobs.formUnion(offers[offer].jobs)
            }
            domains[best].offers.removeAll(where: Set(taken).contains)
            domains[best].cost = self.price(of: part, from: domains[best].offers, offers)?.cost
        }
    }

    /// The offers of a domain that the part takes, and how many further devices move. Nil if the offers are too few.
    private func price(of part: Part, from domain: [Int], _ offers: [Offer]) -> (offers: [Int], cost: Int)? {
        var (surplus, count, moved) = (-part.podCount, 0, Set<Int>())
        // The last job may free more nodes than are missing.
        while count < domain.count, surplus < 0 || offers[domain[count]].jobs.allSatisfy(moved.contains) {
            moved.formUnion(offers[domain[count]].jobs)
            surplus += offers[domain[count]].podCount
            count += 1
            if surplus >= 0, moved.isEmpty { break }
        }
        guard surplus >= 0 else { return nil }
        var taken: [Int] = Array(domain[..<count])
        // These nodes may spare other jobs their move.
        let candidates: Set<Int> = surplus > 0 ? moved.subtracting(self.jobs) : []
        for job in candidates.sorted(by: { (self.sizeByJob[$1], $0) < (self.sizeByJob[$0], $1) }) {
            let lost: Int = taken.reduce(0) { $0 + (offers[$1].jobs.contains(job) ? offers[$1].podCount : 0) }
            guard lost <= surplus else { continue }
            taken.removeAll { offers[$0].jobs.contains(job) }
            surplus -= lost
        }
        while let last = taken.last, offers[last].podCount <= surplus { surplus -= offers[taken.removeLast()].podCount }
        let jobs: Set<Int> = Set(taken.flatMap { offers[$0].jobs })
        return (taken, jobs.reduce(0) { $0 + (self.jobs.contains($1) ? 0 : self.sizeByJob[$1]) })
    }
}
