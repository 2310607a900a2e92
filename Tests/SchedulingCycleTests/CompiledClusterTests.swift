import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

@Suite("A plan that starts from a compiled cluster")
struct CompiledClusterTests {
    /// Any of a few nodes and pods, so that two clusters share some, and differ in the size or place of others.
    private static func cluster(_ random: inout SeededGenerator) -> ClusterSnapshot {
        let names = (0..<8).map { "n\($0)" }.filter { _ in random.int(in: 0...3) > 0 }
        let nodes = names.map { NodeState.gpu($0, count: random.int(in: 0...5) > 0 ? 8 : 4) }
        var pods = names.filter { _ in random.int(in: 0...1) > 0 }.map {
            PodState.gpu("on-\($0)", count: random.int(in: 1...4), on: $0)
        }
        for index in 0..<10 where random.int(in: 0...2) > 0 {
            pods.append(.gpu("p\(index)", count: random.int(in: 1...6), group: index < 3 ? "gang" : nil))
        }
        let gang = PodGroup(key: PodGroupKey(namespace: "ml", name: "gang"), minMember: random.int(in: 1...3))
        return ClusterSnapshot(nodes: nodes, pods: pods, groups: [gang])
    }

    @Test(
        "decides in a trial as one that compiles its own cluster, whatever the base has seen before",
        arguments: 0..<20 as Range<UInt64>)
    func sameAnswers(seed: UInt64) throws {
        var (random, base) = (SeededGenerator(seed: seed), CompiledCluster())
        let configuration = PlannerConfiguration()
        for _ in 0..<5 {
            _ = try Planner(configuration: configuration).plan(Self.cluster(&random), on: &base, atSeconds: 0)
            let snapshot = Self.cluster(&random)
            let trial = try Trial(after: Plan(), of: snapshot, configuration, atSeconds: 0, base: base).plan()
            #expect(try trial == Trial(snapshot, configuration, atSeconds: 0).plan())
        }
    }

    @Test("keeps a gang's ring in the order of its subgroups' names, after other groups have ended")
    func ring() throws {
        func key(_ name: String) -> PodGroupKey { PodGroupKey(namespace: "ml", name: name) }
        let leaves = ["a", "b", "c", "d"].map { "gang-\($0)" }
        var nodes = leaves.map { NodeState.gpu($0, count: 8) }
        for index in nodes.indices { nodes[index].topologyPath = [index % 3 == 0 ? "one" : "two"] }
        let pods = leaves.map { PodState.gpu($0, count: 8, on: $0 == "gang-d" ? nil : $0, group: $0) }
        var groups = leaves.map { PodGroup(key: key($0), minMember: 1) }
        for index in groups.indices { groups[index].parent = key("gang") }
        groups.append(PodGroup(key: key("gang"), minMember: 4))
        var compiled = CompiledCluster()
        for ended in [["a", "b"], []] {
            let snapshot = ClusterSnapshot(
                nodes: nodes, pods: pods, groups: groups + ended.map { PodGroup(key: key($0), minMember: 1) },
                topology: Topology(levels: [TopologyLevel(name: "rack", labelKey: "rack")]))
            let plan = try Planner().plan(snapshot, on: &compiled, atSeconds: 0)
            #expect(plan.setAside.isEmpty && plan.groups.map(\.crossDomainHops) == [2])
        }
    }

    @Test("places a gang whose members need a host each, after most nodes have left")
    func fewerHosts() throws {
        let own = LabelSelector([LabelRequirement(key: "app", .isIn(["gang"]))])
        let pods = (0..<2).map { rank in
            var pod = PodState.gpu("gang-\(rank)", count: 1, group: "gang")
            pod.labels = ["app": "gang"]
            pod.constraints.requiredPodAntiAffinity = [.init(selector: own, namespaces: nil, topologyKey: "host")]
            return pod
        }
        var gang = PodGroup(key: PodGroupKey(namespace: "ml", name: "gang"), minMember: 2)
        gang.topology = [TopologyConstraint(axis: .label("rack"), isRequired: false)]
        var compiled = CompiledCluster()
        for numbers in [0..<6, 4..<6] {
            let nodes = numbers.map { NodeState.gpu("n\($0)", count: 8, labels: ["host": "n\($0)", "rack": "r"]) }
            let snapshot = ClusterSnapshot(nodes: nodes, pods: pods, groups: [gang])
            #expect(try Planner().plan(snapshot, on: &compiled, atSeconds: 0).assignments.count == 2)
        }
    }

    /// Many pods are equal but for their names, so that their order in the compiled cluster could break a tie.
    private static func busyCluster(_ random: inout SeededGenerator) -> QueuedCluster {
        var cluster = QueuedCluster(nodes: 4)
        cluster.policy.guarantees = ["ml": 16, "other": 8]
        for index in 0..<16 where random.int(in: 0...4) > 0 {
            cluster.run("r\(index)", 2, on: "n\(index % 4)", of: index % 3 == 0 ? "other" : "ml") {
                ($0.stopCost.hasConsent, $0.runTime.estimateSeconds) = (true, 7200)
            }
        }
        for index in 0..<6 where random.int(in: 0...1) > 0 {
            let priority = Int32(random.int(in: 0...1))
            cluster.wait("w\(index)", random.pick([2, 4, 8]), hours: 1) { $0.priority = priority }
        }
        if random.int(in: 0...2) > 0 { cluster.gang("gang", nodes: random.int(in: 2...5), hours: 2) }
        return cluster
    }

    @Test("has the same victims, reasons, fixes and starts as a fresh one", arguments: 0..<20 as Range<UInt64>)
    func sameReport(seed: UInt64) throws {
        var (random, compiled) = (SeededGenerator(seed: seed), CompiledCluster())
        for _ in 0..<6 {
            let cluster = Self.busyCluster(&random)
            var configuration = PlannerConfiguration()
            (configuration.preempts, configuration.queue) = (seed % 2 == 0, cluster.policy)
            let planner = Planner(configuration: configuration)
            let kept = try planner.plan(cluster.snapshot, on: &compiled, atSeconds: QueuedCluster.now)
            #expect(try kept == planner.plan(cluster.snapshot, atSeconds: QueuedCluster.now))
        }
    }
}
