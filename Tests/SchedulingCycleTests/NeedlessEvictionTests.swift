import SchedulingCycle
import SchedulingModel
import Testing

@Suite("Evictions that a plan can do without")
struct NeedlessEvictionTests {
    /// `early` would evict `small`, which is the cheapest. `late` needs a node of the gang, and frees the other as well.
    private static func cluster(_ editMember: (inout PodState) -> Void = { _ in }) -> QueuedCluster {
        var cluster = QueuedCluster(nodes: 3)
        let gang = PodGroupKey(namespace: "ml", name: "gang")
        cluster.groups = [PodGroup(key: gang, minMember: 2)]
        cluster.run("small", 4, on: "n0")
        cluster.run("neighbour", 4, on: "n0") { $0.priority = 100 }
        for rank in 0..<2 {
            cluster.run("gang-\(rank)", 8, on: "n\(rank + 1)") { pod in
                pod.group = gang
                editMember(&pod)
            }
        }
        cluster.wait("early", 4, hours: 0) { $0.priority = 20 }
        cluster.wait("late", 8, hours: 0) { $0.priority = 10 }
        return cluster
    }

    private static func victims(_ plan: Plan) -> [String] { plan.preemptions.flatMap(\.victims).map(\.name).sorted() }

    @Test("a preemptor takes what a later one's victims leave free")
    func surplus() throws {
        let plan = try Self.cluster().plan()
        #expect(Self.victims(plan) == ["gang-0", "gang-1"])
        #expect(plan.reservedNodes.joined().sorted() == ["n1", "n2"])
        #expect(plan.pending.first { $0.pod.name == "early" }?.fix == nil)
    }

    @Test("it does not wait for victims that take much longer to leave")
    func slowVictims() throws {
        let plan = try Self.cluster { $0.stopCost.graceSeconds = 600 }.plan()
        #expect(Self.victims(plan) == ["gang-0", "gang-1", "small"])
    }

    @Test("a service takes it too, but waits for no checkpoint", arguments: [false, true])
    func service(savesCheckpoints: Bool) throws {
        var cluster = Self.cluster { if savesCheckpoints { $0.stopCost.ownCause = .checkpoints(seconds: 600) } }
        cluster.pods[4].stopCost.ownCause = .replica
        #expect(Self.victims(try cluster.plan()) == ["gang-0", "gang-1"] + (savesCheckpoints ? ["small"] : []))
    }

    @Test(
        "a pod with affinity takes it where its rule holds without a later preemptor",
        arguments: [("neighbour", "zone", false), ("neighbour", "host", true), ("both", "host", true)])
    func affinity(partners: String, key: String, evictsSmall: Bool) throws {
        var cluster = Self.cluster()
        for index in cluster.nodes.indices { cluster.nodes[index].labels = ["zone": "a", "host": "n\(index)"] }
        cluster.pods[1].labels = ["app": "partner"]
        if partners == "both" {
            cluster.wait("last", 4, hours: 0) { ($0.priority, $0.labels) = (5, ["app": "partner"]) }
        }
        let selector = LabelSelector([LabelRequirement(key: "app", .isIn(["partner"]))])
        cluster.pods[4].constraints.requiredPodAffinity = [
            PodAffinityTerm(selector: selector, namespaces: nil, topologyKey: key)
        ]
        #expect(Self.victims(try cluster.plan()) == ["gang-0", "gang-1"] + (evictsSmall ? ["small"] : []))
    }

    @Test("a later preemptor does not evict the pods that an earlier one must run beside")
    func partners() throws {
        var cluster = Self.cluster { $0.labels = ["app": "partner"] }
        for index in cluster.nodes.indices { cluster.nodes[index].labels = ["zone": "a"] }
        let selector = LabelSelector([LabelRequirement(key: "app", .isIn(["partner"]))])
        cluster.pods[4].constraints.requiredPodAffinity = [
            PodAffinityTerm(selector: selector, namespaces: nil, topologyKey: "zone")
        ]
        #expect(Self.victims(try cluster.plan()) == ["small"])
    }

    @Test("a gang's exclusive domain follows its place", arguments: [["early"], ["late"], ["early", "late"]])
    func exclusiveDomains(names: [String]) throws {
        var cluster = Self.cluster()
        for index in cluster.pods.indices where names.contains(cluster.pods[index].key.name) {
            var group = PodGroup(key: PodGroupKey(namespace: "ml", name: cluster.pods[index].key.name), minMember: 1)
            group.exclusiveAxis = .host
            cluster.groups.append(group)
            cluster.pods[index].group = group.key
        }
        let plan = try cluster.plan()
        #expect(Self.victims(plan) == ["gang-0", "gang-1"])
        #expect(plan.reservedNodes.joined().sorted() == ["n1", "n2"])
    }

    @Test("a gang does not move into another one's exclusive domain")
    func ownedDomain() throws {
        var cluster = Self.cluster()
        for index in cluster.nodes.indices { cluster.nodes[index].labels = ["rack": index == 0 ? "a" : "b"] }
        for index in [4, 5] {
            var group = PodGroup(key: PodGroupKey(namespace: "ml", name: cluster.pods[index].key.name), minMember: 1)
            group.exclusiveAxis = .label("rack")
            cluster.groups.append(group)
            cluster.pods[index].group = group.key
        }
        #expect(Self.victims(try cluster.plan()) == ["gang-0", "gang-1", "small"])
    }

    @Test("a gang owns the exclusive domain that another one leaves at the same time")
    func handedDomain() throws {
        var cluster = QueuedCluster(nodes: 7)
        for (index, rack) in ["a", "b", "b", "b", "c", "e", "d"].enumerated() {
            cluster.nodes[index].labels = ["rack": rack]
        }
        for (name, nodes) in [("v", 0..<2), ("w", 2..<6)] {
            let gang = PodGroupKey(namespace: "ml", name: name)
            cluster.groups.append(PodGroup(key: gang, minMember: nodes.count))
            for node in nodes { cluster.run("\(name)-\(node)", 8, on: "n\(node)") { $0.group = gang } }
        }
        cluster.run("small", 4, on: "n6") { $0.priority = -1 }
        cluster.run("neighbour", 4, on: "n6") { $0.priority = 100 }
        for (name, count, priority) in [("g", 8, 40), ("h", 8, 30), ("k", 4, 20)] {
            var group = PodGroup(key: PodGroupKey(namespace: "ml", name: name), minMember: 1)
            group.exclusiveAxis = .label("rack")
            cluster.groups.append(group)
            cluster.wait(name, count, hours: 0) { ($0.group, $0.priority) = (group.key, Int32(priority)) }
        }
        cluster.wait("last", 8, hours: 0) { ($0.priority, $0.constraints.nodeSelector) = (10, ["rack": "e"]) }
        let plan = try cluster.plan()
        #expect(plan.setAside.isEmpty && plan.preemptions.count == 4)
        #expect(Self.victims(plan) == ["small", "w-2", "w-3", "w-4", "w-5"])
    }

    @Test("it does not count on victims that kube-scheduler may not choose")
    func foreignPreemptor() throws {
        var cluster = Self.cluster()
        cluster.foreignPods = [PodKey(namespace: "ml", name: "late")]
        #expect(Self.victims(try cluster.plan()).contains("small"))
    }

    @Test("preemptors that share a victim leave it together")
    func sharedVictims() throws {
        var cluster = Self.cluster()
        cluster.pods.removeAll { $0.key.name == "early" }
        cluster.wait("first", 2, hours: 0) { $0.priority = 21 }
        cluster.wait("second", 2, hours: 0) { $0.priority = 20 }
        let plan = try cluster.plan()
        #expect(Self.victims(plan) == ["gang-0", "gang-1"])
        #expect(plan.pending.filter { $0.fix != nil }.map(\.pod.name) == ["late"])
    }

    @Test("a victim stays if a later one on its node frees enough")
    func sameNode() throws {
        var cluster = QueuedCluster(nodes: 1)
        cluster.run("small-0", 2, on: "n0") { $0.priority = -2 }
        cluster.run("small-1", 2, on: "n0") { $0.priority = -2 }
        cluster.run("large", 4, on: "n0")
        cluster.wait("early", 4, hours: 0) { $0.priority = 20 }
        cluster.wait("late", 2, hours: 0) { $0.priority = 10 }
        let plan = try cluster.plan()
        #expect(Self.victims(plan).count == 2 && plan.preemptions.count == 2)
    }

    @Test("guaranteed work reserves what the last borrower leaves free")
    func lastBorrower() throws {
        var cluster = QueuedCluster(nodes: 1)
        cluster.policy.guarantees = ["a": 4, "b": 4]
        cluster.run("borrower", 8, on: "n0", of: "c") { $0.stopCost.hasConsent = true }
        cluster.wait("first", 4, hours: 2, of: "a")
        cluster.wait("second", 4, hours: 1, of: "b")
        #expect(try cluster.plan().preemptions.flatMap(\.reservations).map(\.pod.name) == ["first", "second"])
    }

    @Test("a team does not borrow by pods that still wait for their victims")
    func waitingPodsDoNotBorrow() throws {
        var cluster = QueuedCluster(nodes: 2)
        cluster.policy.guarantees = ["a": 8]
        cluster.run("guaranteed", 8, on: "n0", of: "a")
        cluster.run("guest", 8, on: "n1", of: "c")
        cluster.wait("loan", 8, hours: 0, of: "a") { $0.priority = 20 }
        cluster.wait("rival", 8, hours: 0, of: "b") { $0.priority = 10 }
        for index in cluster.pods.indices { cluster.pods[index].stopCost.hasConsent = true }
        cluster.pods[1].priority = -1
        #expect(Self.victims(try cluster.plan()) == ["guest"])
    }
}
