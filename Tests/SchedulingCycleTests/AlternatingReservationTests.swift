import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

@Suite("Gangs that take a reservation from each other")
struct AlternatingReservationTests {
    /// `ml` is above its fair share. The small gangs of `lab` go ahead of `older`, but only in a plan without `huge`,
    /// which uses up their share. `huge` has so many pods that they are often tried without it.
    private static func cluster() -> QueuedCluster {
        var cluster = QueuedCluster(nodes: 2)
        cluster.nodes.append(.gpu("wide", count: 16))
        cluster.run("job-a", 16, on: "wide")
        cluster.run("job-b", 8, on: "n0")
        cluster.wait("oldest", 16, hours: 105)
        let gangs =
            [("older", "ml", 2), ("huge", "lab", 256)] + ["a", "b", "c", "d"].map { ("small-\($0)", "lab", 2) }
        for (position, (name, owner, size)) in gangs.enumerated() {
            var leaf = PodGroup(key: PodGroupKey(namespace: owner, name: "\(name)-leaf"), minMember: size)
            let top = PodGroup(key: PodGroupKey(namespace: owner, name: name), minMember: 1)
            leaf.parent = top.key
            cluster.groups += [top, leaf]
            for rank in 0..<size {
                cluster.wait("\(name)-\(rank)", 8, hours: 104 - Int64(position), of: owner) { $0.group = leaf.key }
            }
        }
        return cluster
    }

    @Test("a nominated gang keeps its reservation while other pods start")
    func keepsReservation() throws {
        var cluster = Self.cluster()
        var placer = PlacedCluster(queue: cluster.policy).placer
        var holders: [[String]] = []
        var known = ClusterSnapshot(nodes: [], pods: [])
        for count in 0..<16 {
            cluster.run("web-\(count)", 0, on: "wide")
            placer.take(cluster.snapshot, after: known.changes(to: cluster.snapshot))
            known = cluster.snapshot
            placer.retry([PodKey(namespace: "lab", name: count % 2 == 0 ? "small-a-0" : "huge-0")])
            let reservations = try placer.place(atSeconds: QueuedCluster.now).reservations
            holders.append(reservations.compactMap(\.group?.name))
            let places = reservations.flatMap(\.places)
            for (index, pod) in cluster.pods.enumerated() {
                cluster.pods[index].nominatedNode = places.first { $0.pod == pod.key }?.node
            }
        }
        #expect(Set(holders.dropFirst(4)) == [["small-a"]], "\(holders)")
        #expect(try cluster.plan(detail: .pending).reservations.compactMap(\.group?.name) == ["small-a"])
    }

    @Test("the placer comes to rest, although a pod's nomination comes and goes")
    func withdrawnNomination() throws {
        var cluster = QueuedCluster(nodes: 1)
        cluster.run("leaving", 8, on: "n0")
        cluster.pods[0].isTerminating = true
        cluster.wait("next", 8, hours: 100) { ($0.priority, $0.mayPreempt) = (10, false) }
        cluster.wait("huge", 16, hours: 0)
        var configuration = PlannerConfiguration()
        (configuration.queue, configuration.preempts) = (cluster.policy, true)
        var placer = Placer(configuration: configuration)
        var known = ClusterSnapshot(nodes: [], pods: [])
        for count in 0..<40 {
            cluster.pods[1].nominatedNode = count % 2 == 0 ? nil : NodeName("n0")
            placer.take(cluster.snapshot, after: known.changes(to: cluster.snapshot))
            known = cluster.snapshot
            _ = try placer.place(atSeconds: QueuedCluster.now)
        }
        #expect(!placer.hasWork)
    }

    @Test("the placer comes to rest, although its own nominations change the cluster", arguments: [false, true])
    func comesToRest(hasAnalyses: Bool) throws {
        var cluster = Self.cluster()
        var placer = PlacedCluster(queue: cluster.policy).placer
        var holders: Set<String> = []
        var quietCount = 0
        var known = ClusterSnapshot(nodes: [], pods: [])
        for count in 0..<80 where quietCount < 3 {
            placer.take(cluster.snapshot, after: known.changes(to: cluster.snapshot))
            known = cluster.snapshot
            if count == 2 { placer.retry([PodKey(namespace: "lab", name: "small-a-0")]) }
            let reservations = try placer.place(atSeconds: QueuedCluster.now).reservations
            #expect(reservations.contains { $0.places[0].pod.name == "oldest" })
            holders.formUnion(reservations.compactMap(\.group?.name))
            let (before, places) = (cluster.pods, reservations.flatMap(\.places))
            // The nominations of `lab` never arrive, so nothing but the limit ends the trading.
            for (index, pod) in before.enumerated() where pod.key.namespace != "lab" {
                cluster.pods[index].nominatedNode = places.first { $0.pod == pod.key }?.node
            }
            let isQuiet = cluster.pods == before && !placer.hasWork
            quietCount = isQuiet ? quietCount + 1 : 0
            if isQuiet, hasAnalyses { placer.reconsider(try cluster.plan(detail: .pending).reservations) }
        }
        #expect(holders.count > 1)
        #expect(quietCount == 3)

        // Any other change lets the backlog try again.
        cluster.wait("new", 1, hours: 0)
        placer.take(cluster.snapshot, after: known.changes(to: cluster.snapshot))
        #expect(placer.hasWork)
    }
}
