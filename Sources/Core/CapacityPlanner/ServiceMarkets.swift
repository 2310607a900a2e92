import SchedulingModel

/// Counts each service's machines in each spot market and zone, so that one shortage or outage does not take all its replicas.
struct ServiceMarkets {
    /// Another market may cost this many times as much as the cheapest.
    private static let tolerance: Double = 1.05

    private var counts: [ServiceKey: [OfferingKey: Int]] = [:]
    private var zoneCounts: [ServiceKey: [String: Int]] = [:]

    /// - Complexity: Linear in the snapshot's pods, unless none of `pods` serves.
    init(of pods: [PodState], in snapshot: @autoclosure () -> ClusterSnapshot) {
        guard case let services = Self.services(of: pods), !services.isEmpty, case let snapshot = snapshot() else {
            return
        }
        var nodes: [ServiceKey: Set<Int>] = [:]
        for pod in snapshot.pods where !pod.isTerminating {
            guard let service = pod.replica?.service, services.contains(service),
                let node = pod.node.flatMap(snapshot.nodeIndex),
                nodes[service, default: []].insert(node).inserted, let market = snapshot.nodes[node].spotMarket
            else { continue }
            self.zoneCounts[service, default: [:]][market.zone, default: 0] += 1
            if snapshot.nodes[node].isSpot { self.counts[service, default: [:]][market, default: 0] += 1 }
        }
    }

    static func services(of pods: [PodState]) -> Set<ServiceKey> { Set(pods.compactMap(\.replica?.service)) }

    /// Whether a machine of `other` is as good for the pods as one of `best`, at about the same cost.
    static func isAlternative(
        _ other: NodeOffering, to best: NodeOffering, for pods: [PodState], _ interruptions: InterruptionModel
    ) -> Bool {
        func cost(_ offering: NodeOffering) -> Double {
            interruptions.expectedCostPerHour(offering, count: 1, together: false)
        }
        let isAlike: Bool =
            best.key.capacityType == .spot
            || best.key.capacityType == .onDemand && other.key.instanceType == best.key.instanceType
        return isAlike && other.key.capacityType == best.key.capacityType && other.pool == best.pool
            && cost(other) <= cost(best) * Self.tolerance
            && best.template.allocatable.entries.allSatisfy { $0.amount <= other.template.allocatable[$0.name] }
            && pods.allSatisfy { pod in
                (CoverProblem.runs(pod, on: other.template) || !CoverProblem.runs(pod, on: best.template))
                    && pod.constraints.affinityWeight(of: other.template)
                        >= pod.constraints.affinityWeight(of: best.template)
            }
    }

    /// Adds machines to the market in which these services have the fewest. Ties go to the zone with the fewest, and then
    /// to the first.
    ///
    /// - Returns: The position of that market.
    /// - Precondition: There is a market.
    mutating func add(_ count: Int = 1, toOneOf markets: [OfferingKey], for services: Set<ServiceKey>) -> Int {
        let sums = markets.map { market -> (Int, Int) in
            (
                services.reduce(0) { $0 + (self.counts[$1]?[market] ?? 0) },
                services.reduce(0) { $0 + (self.zoneCounts[$1]?[market.zone] ?? 0) }
            )
        }
        let best = sums.indices.min { sums[$0] < sums[$1] } ?? 0
        for service in services {
            self.counts[service, default: [:]][markets[best], default: 0] += count
            self.zoneCounts[service, default: [:]][markets[best].zone, default: 0] += count
        }
        return best
    }

    /// Divides the machines for single pods among the open markets.
    ///
    /// - Parameter pods: Their positions in the snapshot.
    mutating func divide(
        _ launches: [Launch], for pods: [Int], in snapshot: ClusterSnapshot, _ available: AvailableOfferings,
        _ interruptions: InterruptionModel
    ) -> [Launch] {
        guard case let services = Self.services(of: pods.map { snapshot.pods[$0] }), !services.isEmpty else {
            return launches
        }
        let (examples, open) = (DemandShape.shapes(of: pods, in: snapshot).map(\.pod), available.openOfferings)
        var counts: [Int: Int] = [:]
        for launch in launches {
            let options =
                [launch.offering]
                + open.filter {
                    Self.isAlternative(
                        available.offerings[$0], to: available.offerings[launch.offering], for: examples, interruptions)
                }
            let markets = options.map { available.offerings[$0].key }
            for _ in 0..<launch.count { counts[options[self.add(toOneOf: markets, for: services)], default: 0] += 1 }
        }
        return available.trim(&counts) ? launches : available.launches(counts)
    }

    /// The launch for a gang: its best candidate, or an equal one in another market.
    mutating func choose(
        among launches: GangLaunches, in snapshot: ClusterSnapshot, _ available: AvailableOfferings,
        _ interruptions: InterruptionModel
    ) -> GangLaunches.Candidate? {
        let pods = launches.gang.pods.map { snapshot.pods[$0] }
        guard let best = launches.candidates.first, launches.gang.zones.isEmpty, best.freePlaces.isEmpty,
            best.launches.count == 1,
            case let services = Self.services(of: pods), !services.isEmpty
        else { return launches.candidates.first }
        let options =
            [best]
            + launches.candidates.filter {
                $0.launch.count == best.launch.count
                    && Self.isAlternative(
                        available.offerings[$0.launch.offering], to: available.offerings[best.launch.offering],
                        for: pods,
                        interruptions)
            }
        return options[
            self.add(
                best.launch.count, toOneOf: options.map { available.offerings[$0.launch.offering].key }, for: services)]
    }
}
