import SchedulingModel

/// Divides pods among the domains that the pools offer, by their spreads, affinities and anti-affinities.
///
/// Greedy: each pod takes the domain that breaks its required rules least, then its preferred ones. Ties go to the higher
/// priority of a pool, then to the lower cost.
struct DomainChoice {
    /// Pods that may share machines.
    struct Lot: Hashable {
        /// Ascending.
        let offerings: [Int]
        /// Tells apart the pods that want hosts of their own.
        let host: Int
    }

    /// The offerings that a pod's rules cannot tell apart.
    private struct Domain {
        /// For each rule.
        let values: [String?]
        let affinityWeight: Int
        let priority: Int
        var offerings: [Int] = []
    }

    /// The most machines that are bought only to follow a spread or a preferred anti-affinity over hosts. Many charts have
    /// such a rule by default. Without a limit, each replica could get a machine with eight GPUs.
    private static let hostLimit: Int = 4
    /// A preferred spread uses no domain whose cheapest machine costs more than so many of the cheapest of all.
    private static let priceLimit: Int64 = 5

    /// False: only required rules count.
    private let followsPreferences: Bool

    private(set) var podsByLot: [Lot: [Int]] = [:]
    private(set) var requiredLots: Set<Lot> = []
    private var counts: [PodAffinityTerm: [String: Int]] = [:]
    private var placedPods: PodsByLabel<Int> = PodsByLabel()

    init(followsPreferences: Bool) { self.followsPreferences = followsPreferences }

    /// - Parameters:
    ///   - offerings: Those that run the shape, cheapest first.
    ///   - snapshot: Has the pods that are placed. It is the same in each call.
    mutating func add(
        _ shape: DemandShape, among offerings: [Int], _ available: AvailableOfferings, in snapshot: ClusterSnapshot
    ) {
        let all = NeighbourRule.all(of: shape.pod).filter { self.followsPreferences || $0.weight == nil }
        let rules = all.filter { !$0.isAboutHosts }
        let hostRules = all.filter { $0.isAboutHosts && $0.kind != .near && $0.counts(shape.pod) }
        let domains = self.domains(of: offerings, for: shape.pod, rules, available)
        let placeCount = Set(domains.map(\.values)).count
        guard placeCount > 1 || Set(domains.map(\.affinityWeight)).count > 1 || !hostRules.isEmpty else { return }
        for rule in rules where self.counts[rule.term] == nil {
            let candidates: Set<Int>? = self.placedPods.candidates(for: rule.term) {
                zip(0..., snapshot.pods).filter { $1.node != nil }
            }
            self.counts[rule.term] = rule.countsByDomain(in: snapshot, among: candidates)
        }
        let counting = Dictionary(rules.indices.filter { rules[$0].counts(shape.pod) }.map { (rules[$0].term, $0) }) {
            $1
        }
        var podCounts = [Int](repeating: 0, count: domains.count)
        for pod in shape.pods {
            guard let best = self.best(of: domains, rules) else { return }
            let lot = Lot(
                offerings: domains[best].offerings.sorted(),
                host: Self.host(ofPod: podCounts[best], hostRules, atMost: max(1, Self.hostLimit / placeCount)))
            self.podsByLot[lot, default: []].append(pod)
            podCounts[best] += 1
            if all.contains(where: { $0.weight == nil }) { self.requiredLots.insert(lot) }
            for (term, rule) in counting {
                if let value = domains[best].values[rule] { self.counts[term]?[value, default: 0] += 1 }
            }
        }
    }

    /// Cheapest first.
    private func domains(
        of offerings: [Int], for pod: PodState, _ rules: [NeighbourRule], _ available: AvailableOfferings
    ) -> [Domain] {
        var domains: [Domain] = []
        for offering in offerings {
            let node = available.offerings[offering].template
            let own = Domain(
                values: rules.map { $0.domain(of: node) },
                affinityWeight: self.followsPreferences ? pod.constraints.affinityWeight(of: node) : 0,
                priority: available.priority(of: offering))
            let known = domains.firstIndex {
                ($0.values, $0.affinityWeight, $0.priority) == (own.values, own.affinityWeight, own.priority)
            }
            if known == nil { domains.append(own) }
            domains[known ?? domains.count - 1].offerings.append(offering)
        }
        func price(_ domain: Domain) -> Int64 { available.offerings[domain.offerings[0]].pricePerHourMicroUSD }
        // A capacity reservation may cost nothing.
        guard rules.allSatisfy({ $0.weight != nil }),
            let first = domains.first(where: { available.offerings[$0.offerings[0]].key.capacityType != .reserved })
        else { return domains }
        return domains.filter {
            $0.affinityWeight > first.affinityWeight || $0.priority > first.priority
                || price($0) / Self.priceLimit <= price(first)
        }
    }

    private func best(of domains: [Domain], _ rules: [NeighbourRule]) -> Int? {
        var ranks = domains.map { (required: 0, preferred: -$0.affinityWeight, priority: -$0.priority) }
        for (position, rule) in rules.enumerated() {
            let counts = domains.map { $0.values[position].map { self.counts[rule.term]?[$0] ?? 0 } }
            let least = counts.compactMap(\.self).min() ?? 0
            for (domain, count) in counts.enumerated() {
                // A node without the key satisfies only an anti-affinity.
                let breach = count.map { rule.breach(beside: $0, least: least) } ?? (rule.kind == .apart ? 0 : 1)
                if let weight = rule.weight {
                    ranks[domain].preferred += weight * breach
                } else {
                    ranks[domain].required += breach
                }
            }
        }
        return domains.indices.min { ranks[$0] < ranks[$1] }
    }

    private static func host(ofPod number: Int, _ rules: [NeighbourRule], atMost limit: Int) -> Int {
        guard !rules.contains(where: { $0.kind == .apart && $0.weight == nil }) else { return number }
        let sizes = rules.map { if case .spread(let maxSkew) = $0.kind { maxSkew } else { 1 } }
        return number / (sizes.min() ?? .max) % limit
    }
}
