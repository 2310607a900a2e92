import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

@Suite("Copies of a trial, which share one compiled cluster")
struct TrialCopyTests {
    private static func node(_ name: String, _ random: inout SeededGenerator) -> NodeState {
        var node = NodeState.gpu(name, count: random.pick([4, 8, 8]))
        node.labels = ["host": name, "zone": random.pick(["a", "b", "c"]), "model": random.pick(["old", "new"])]
        node.topologyPath = [random.pick(["r1", "r2", "r3"])]
        return node
    }

    private static func pod(_ name: String, on node: String?, _ random: inout SeededGenerator) -> PodState {
        var pod = PodState.gpu(name, count: random.int(in: 1...(node == nil ? 6 : 2)), on: node)
        let app = random.pick(["x", "y", "z"])
        let selector = LabelSelector([LabelRequirement(key: "app", .isIn([app]))])
        pod.labels = ["app": app]
        if random.int(in: 0...2) == 0 { pod.constraints.nodeSelector = ["model": "new"] }
        if app == "x" {
            pod.constraints.topologySpread = [.init(maxSkew: 1, topologyKey: "zone", selector: selector)]
        } else if app == "y" {
            pod.constraints.requiredPodAntiAffinity = [.init(selector: selector, namespaces: nil, topologyKey: "host")]
        }
        return pod
    }

    private static func change(_ trial: inout Trial, _ random: inout SeededGenerator) throws {
        let (name, snapshot) = ("n\(random.int(in: 0...9))", trial.snapshot)
        let some = snapshot.pods.filter { _ in random.int(in: 0...3) == 0 }
        switch random.int(in: 0...5) {
        case 0, 1: trial.add([Self.node(name, &random)])
        case 2: trial.remove([NodeName(name)])
        case 3: trial.move(Set(some.filter { $0.node != nil }.map(\.key)))
        case 4: trial.withheld = Set(some.map(\.key))
        default: trial.start(try trial.starts())
        }
    }

    @Test("each copy gives the plan of a fresh trial, whichever copy asked before", arguments: 0..<20 as Range<UInt64>)
    func anyOrder(seed: UInt64) throws {
        var random = SeededGenerator(seed: seed)
        let nodes = (0..<6).map { Self.node("n\($0)", &random) }
        var pods = (0..<16).map { Self.pod("p\($0)", on: $0 < 8 ? "n\($0 % 6)" : nil, &random) }
        var gang = PodGroup(key: PodGroupKey(namespace: "ml", name: "gang"), minMember: 2)
        gang.topology = [
            .init(axis: random.pick([.level(0), .label("zone")]), isRequired: random.pick([true, false]))
        ]
        var member = Self.pod("member", on: nil, &random)
        member.group = gang.key
        for rank in 0..<3 {
            member.key = PodKey(namespace: "ml", name: "gang-\(rank)")
            pods.append(member)
        }
        let start = ClusterSnapshot(
            nodes: nodes, pods: pods, groups: [gang],
            topology: Topology(levels: [TopologyLevel(name: "rack", labelKey: "rack")]))
        var trials = [Trial(start, PlannerConfiguration(), atSeconds: 0)]
        for _ in 0..<25 {
            var copy = random.pick(trials)
            try Self.change(&copy, &random)
            trials.append(copy)

            let asked = random.pick(trials)
            var fresh = Trial(asked.snapshot, PlannerConfiguration(), atSeconds: 0)
            fresh.withheld = asked.withheld
            #expect(try asked.plan() == fresh.plan())
            #expect(Set(asked.waitingPods) == Set(asked.snapshot.pods.filter { $0.node == nil }))
            #expect(asked.pods(on: [NodeName("n1")]) == asked.snapshot.pods.filter { $0.node == NodeName("n1") })
        }
    }
}
