import SchedulingCycle
import SchedulingModel

/// Gives a service of several replicas two spot machines, so that the loss of one does not stop it.
extension CapacityPlanner {
    /// The second machine may cost this many times as much as the only one would.
    private static let secondPriceLimit: Int64 = 2

    /// Buys for the pods of those spot machines of `cheapest` that would hold a whole service. Every second replica gets other
    /// spot machines, if possible in another zone. Buys nothing if there are none, or if a pod would then wait.
    func buySecondMachines(
        insteadOf cheapest: Choice, for pods: [Int], _ available: inout AvailableOfferings, _ trial: inout PurchaseTrial
    ) throws(RefusedPlan) {
        let snapshot: ClusterSnapshot = trial.original
        let replicas: [ServiceKey?: [Int]] = Dictionary(grouping: pods.filter { snapshot.pods[$0].usesDevices }) {
            snapshot.pods[$0].replica?.service
        }
        guard replicas.contains(where: { $0.key != nil && $0.value.count > 1 }) else {
            return
        }
        let running: Set<ServiceKey> = ServiceMarkets.services(
            of: trial.snapshot.pods.filter { $0.node != nil && !$0.isTerminating })
        var (own, seconds, firsts): ([Int], [Int], [NodeOffering]) = ([], [], [])
        for node in cheapest.nodes where available.offerings[node.offering].key.capacityType == .spot {
            let here: Set<Int> = Set(node.pods)
            let whole: [[Int]] = ServiceMarkets.services(of: node.pods.map { snapshot.pods[$0] }).subtracting(running)
                .compactMap { replicas[$0] }.filter { $0.count > 1 && $0.allSatisfy(here.contains) }
            guard !whole.isEmpty else { continue }
            own += node.pods
            seconds += whole.flatMap { $0.suffix($0.count / 2) }
            firsts.append(available.offerings[node.offering])
        }
        guard let price = firsts.map(\.pricePerHourMicroUSD).max() else { return }
        // The planner divides the pods among the machines by their wishes, so the cheapest may be enough.
        if cheapest.nodes.count > 1 {
            var plain: PurchaseTrial = trial
            plain.add(cheapest.launches, for: nil)
            try plain.replan()
            let services: Set<ServiceKey> = ServiceMarkets.services(of: own.map { snapshot.pods[$0] })
            if plain.placedCount(of: pods) == pods.count, plain.snapshot.loneNodes(of: services).isEmpty { return }
        }
        let spot: [Int] = available.openOfferings.filter {
            available.offerings[$0].key.capacityType == .spot
                && available.offerings[$0].pricePerHourMicroUSD / Self.secondPriceLimit <= price
                && available.priority(of: $0) == available.priorities.first
        }
        func launches(for pods: [Int], of offerings: [Int], _ left: AvailableOfferings) -> [Launch]? {
            var ignored: UnservedReasons = UnservedReasons()
            let choice: Choice = self.choice(
                for: pods.sorted(), in: snapshot, left.only(offerings: offerings), &ignored)
            return choice.nodes.reduce(0) { $0 + $1.pods.count } == pods.count
                && choice.launches.reduce(0) { $0 + $1.count } == choice.nodes.count ? choice.launches : nil
        }
        guard let first = launches(for: Array(Set(own).subtracting(seconds)), of: spot, available) else { return }
        var left: AvailableOfferings = available
        for launch in first { left.add(launch.count, of: launch.offering) }
        let zones: Set<String> = Set(first.map { available.offerings[$0.offering].key.zone })
        let elsewhere: [Int] = spot.filter { !zones.contains(available.offerings[$0].key.zone) }
        guard let second = launches(for: seconds, of: elsewhere, left) ?? launches(for: seconds, of: spot, left) else {
            return
        }
        let others: Set<Int> = Set(pods).subtracting(own)
        var attempt: PurchaseTrial = trial
        attempt.add(first + second, for: nil)
        attempt.withheld.formUnion(others)
        try attempt.replan()
        guard attempt.placedCount(of: own) == own.count else { return }
        attempt.dropUnusedNodes()
        attempt.withheld.subtract(others)
        if !others.isEmpty { try attempt.replan() }
        trial = attempt
        available.take(used: trial.usedNodes)
    }
}
