import ControlLoop
import SchedulingModel

/// Checks that each of Kueue's requests gets an answer, and its nodes once and only while it exists.
extension Auditor {
    /// Longer than the delay of a watch.
    private static let deletionMillis: Int64 = 5000

    /// Reports a purchase after which a request's stand-ins and pods together have more places than it asks for.
    mutating func checkRequestPurchases(_ actions: [PoolAction], of replica: SimulatedReplica, _ world: ChaosWorld) {
        guard let kueue = world.kueue, replica.isBuying(actions), let published = replica.loop.published else { return }
        let bought = Set(published.purchases?.purchases.flatMap(\.pods) ?? [])
        let served = bought.union(published.newNodes.keys).union(published.plan.assignments.map(\.pod))
        for (key, request) in replica.requests.watched.sorted(by: { $0.key < $1.key }) {
            let own = published.snapshot.pods.filter { pod in
                let uses = replica.view.pods[pod.key].flatMap { kueue.uses[$0.uid] }
                return request.value.standIns.contains { $0.state.key == pod.key }
                    || uses?.uid == request.value.uid && !pod.isTerminating
            }
            let (places, asked) = (own.count { $0.node != nil || served.contains($0.key) }, request.group.minMember)
            if places > asked, own.contains(where: { bought.contains($0.key) }) {
                self.report("nodes are bought twice for \(key): \(places) places for \(asked) pods at \(world.now)")
            }
        }
    }

    mutating func checkStandIns(_ world: ChaosWorld) {
        guard let kueue = world.kueue, let leader = world.leaseHolder.map({ world.replicas[$0] }) else { return }
        let missing: [PodKey] = leader.loop.podUIDs.keys.filter { leader.view.pods[$0] == nil }
        for pod in missing.compactMap(leader.standIn).sorted(by: { $0.uid < $1.uid }) {
            guard let deleted = kueue.deletedMillis[String(pod.uid.prefix { $0 != "/" })],
                world.now - deleted > Self.deletionMillis
            else { continue }
            let what = pod.state.node.map { "\($0) is kept" } ?? "a node is sought"
            self.report("\(what) for \(pod.state.key), whose request is gone since \(deleted), at \(world.now)")
        }
    }

    func requestFinding(of world: ChaosWorld) -> String? {
        let open = world.kueue?.requests.values.map(\.value).filter { !$0.status.phase.isFinal }
        return open?.min { $0.key < $1.key }.map { "the request \($0.key) stays \($0.status.phase)" }
    }
}
