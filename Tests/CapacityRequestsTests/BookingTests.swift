import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@Suite("Requests for capacity", .longCalculation)
struct BookingTests {
    private static func provisioned(racks: [String] = ["r1", "r1"]) -> BookingWorld {
        var world = BookingWorld(racks: racks)
        world.request("train", pods: 2)
        world.pass()
        return world
    }

    @Test("a request that fits is provisioned, with the domain only if all its nodes share it")
    func fitting() {
        let status = Self.provisioned().status("train")
        #expect(status?.phase == .provisioned)
        #expect(status?.nodes.map(\.rawValue).sorted() == ["n0", "n1"])
        #expect(status?.details == ["domain": "r1"])
        #expect(Self.provisioned(racks: ["r1", "r2"]).status("train")?.details == [:])
    }

    @Test("a request whose Workload has waited too long reserves a node, and does not fail meanwhile")
    func reserving() {
        var world = BookingWorld(racks: ["r1"])
        world.add(.gpu("running", count: 4, on: "n0"))
        world.request("train", pods: 1, created: BookingWorld.epochSeconds - 17 * 3600)
        world.pass(seconds: 60)
        world.add(.gpu("small", count: 1, created: BookingWorld.epochSeconds))
        world.deletePod("running")
        world.pass()
        #expect(world.status("train")?.phase == .provisioned && world.node(of: "small") == nil)
    }

    @Test("a waiting pod of higher priority never gets the nodes while the members arrive", arguments: [false, true])
    func handover(restarts: Bool) {
        var world = Self.provisioned()
        world.add(.gpu("rival", count: 8, priority: 100, created: 1))
        world.addGroup("job", minMember: 2)
        for name in ["a", "b"] {
            if restarts { world.restart() }
            world.pass(seconds: 2)
            world.add(.gpu(name, count: 8, created: BookingWorld.epochSeconds, group: "job"), using: "train")
        }
        world.pass()
        #expect(Set(["a", "b", "rival"].map(world.node)) == ["n0", "n1", nil])
        #expect(world.node(of: "rival") == nil)
        #expect(world.status("train")?.phase == .used)
        #expect(world.standIns.isEmpty)
        #expect(world.loop.pod(PodKey(namespace: "ml", name: "a"))?.state.priority == 0)
    }

    @Test("pods that are more or larger than their request do not go before other work", arguments: [8, 16])
    func beyondRequest(gpus: Int) {
        var world = BookingWorld(racks: ["r1"])
        world.request("train", pods: 1)
        world.pass()
        world.add(.gpu("rival", count: 8, priority: 100))
        // A pod has its own priority again once it is bound.
        world.holdsActions = true
        for name in ["a", "b", "c"] { world.add(.gpu(name, count: gpus), using: "train") }
        let priorities = ["a", "b", "c"].map { world.loop.pod(PodKey(namespace: "ml", name: $0))?.state.priority }
        #expect(priorities.count { $0 != 0 } == (gpus == 8 ? 1 : 0))
        world.holdsActions = false
        world.pass()
        #expect(["a", "b", "c"].compactMap(world.node) == (gpus == 8 ? ["n0"] : []))
        #expect(world.status("train")?.phase == .used)
    }

    @Test("a pod that starts before the others takes one place, and the rest stays reserved")
    func oneByOne() {
        var world = Self.provisioned()
        world.add(.gpu("rival", count: 8))
        world.addGroup("first", minMember: 1)
        world.add(.gpu("a", count: 8, created: 9, group: "first"), using: "train")
        world.pass(seconds: 120)
        #expect(world.node(of: "a") != nil)
        #expect(world.node(of: "rival") == nil)
        world.pass(seconds: 600)
        #expect(world.node(of: "rival") != nil)
        #expect(world.status("train")?.phase == .used)
    }

    @Test("the nodes are given up when the request is deleted, or when no pod comes", arguments: [false, true])
    func ending(isDeleted: Bool) {
        var world = Self.provisioned()
        world.add(.gpu("rival", count: 8))
        if isDeleted { world.deleteRequest("train") }
        world.pass(seconds: isDeleted ? 1 : 601)
        #expect(world.node(of: "rival") != nil)
        #expect(world.status("train")?.phase == (isDeleted ? nil : .expired))
    }

    @Test("a request without a way says why, and fails after a while", arguments: [nil, "no template"])
    func failing(problem: String?) {
        var world = BookingWorld(racks: ["r1"])
        world.request("train", pods: problem == nil ? 2 : 0, problem: problem)
        world.pass(seconds: 10)
        #expect(world.status("train")?.phase == .waiting)
        world.pass(seconds: 10)
        #expect(world.status("train")?.phase == .failed)
        #expect(world.status("train")?.message == problem ?? "InsufficientGPUs")
        #expect(world.standIns.isEmpty)
    }

    @Test(
        "a preemptor that can never get its nodes is revoked, because each retry would evict again",
        arguments: [(buys: false, problem: String?.none), (true, nil), (false, "too many pods")])
    func impossiblePreemptor(buys: Bool, problem: String?) {
        var world = BookingWorld(racks: ["r1"], cloud: buys ? Cloud() : nil)
        world.request("train", pods: problem == nil ? Cloud.pool.maxNodes + 2 : 0, problem: problem, hasPreempted: true)
        world.pass(seconds: 290)
        #expect(world.status("train")?.phase == .waiting)
        world.pass(seconds: 20)
        #expect(world.status("train")?.phase == .revoked)
        #expect(world.status("train")?.message.hasPrefix("it has preempted other workloads") == true)
        #expect(world.standIns.isEmpty)
    }

    @Test("while a pool has a node in use, only a preemptor beyond its maximum is revoked", arguments: [0, 1])
    func poolInUse(excess: Int) {
        var world = BookingWorld(racks: [], cloud: Cloud())
        world.add(.gpu("other", count: 8))
        world.pass(seconds: 10)
        world.joinMachine()
        world.pass(seconds: 10)
        world.request(
            "train", pods: Cloud.pool.maxNodes + excess, created: BookingWorld.epochSeconds, hasPreempted: true)
        world.pass(seconds: 400)
        #expect(world.status("train")?.phase == (excess == 0 ? .waiting : .revoked))
    }

    @Test("a preemptor whose nodes are busy keeps its quota for half an hour, and may then ask again")
    func waitingPreemptor() {
        var world = BookingWorld(racks: ["r1"])
        world.add(.gpu("other", count: 8, on: "n0"))
        world.request("train", pods: 1, created: BookingWorld.epochSeconds, hasPreempted: true)
        world.pass(seconds: 1790)
        #expect(world.status("train")?.phase == .waiting)
        world.pass(seconds: 20)
        #expect(world.status("train")?.phase == .failed)
    }

    @Test("a preemptor is not revoked because a node is cordoned")
    func cordonedNode() {
        var world = BookingWorld(racks: ["r1"])
        var node = NodeState.gpu("n1", count: 8)
        node.taints = [Taint(key: "node.kubernetes.io/unschedulable", effect: .noSchedule)]
        world.change(node.name, to: node)
        world.request("train", pods: 2, hasPreempted: true)
        world.pass(seconds: 900)
        #expect(world.status("train")?.phase == .waiting)
    }

    @Test("a preemptor is not revoked because a node is away for a few minutes")
    func restartingNode() {
        var world = BookingWorld(racks: ["r1"])
        world.request("train", pods: 2, hasPreempted: true)
        world.pass(seconds: 200)
        world.change(NodeName("n1"), to: .gpu("n1", count: 8))
        world.pass(seconds: 200)
        #expect(world.status("train")?.phase == .provisioned)
    }

    @Test("a request waits for the terminating pods of Kueue's victims, and preempts nothing itself")
    func victims() {
        var world = BookingWorld(racks: ["r1", "r1"])
        var victim = PodState.gpu("victim", count: 8, on: "n0")
        victim.isTerminating = true
        world.add(victim, using: "train")
        world.add(.gpu("low", count: 8, on: "n1"))
        world.request("train", pods: 1, priority: 100)
        world.pass(seconds: 60)
        #expect(world.status("train")?.phase == .waiting)
        #expect(world.pods["low"]?.state.isTerminating == false)
        world.deletePod("victim")
        world.pass()
        #expect(world.status("train")?.nodes == [NodeName("n0")])
    }

    @Test("the request of a Workload that has waited long reserves nodes as they become free, and does not fail")
    func longWait() {
        var world = BookingWorld(racks: ["r1", "r1"])
        for node in ["n0", "n1"] {
            world.add(.gpu("on-\(node)", count: 8, on: node, created: BookingWorld.epochSeconds))
        }
        world.request("train", pods: 2, created: 1)
        world.pass(seconds: 60)
        world.deletePod("on-n0")
        world.add(.gpu("newer", count: 8, created: BookingWorld.epochSeconds))
        world.pass(seconds: 60)
        world.deletePod("on-n1")
        world.pass()
        #expect(world.status("train")?.phase == .provisioned)
        #expect(world.node(of: "newer") == nil)
    }

    @Test("a request that has reserved busy nodes only against lower priorities fails, and so frees its quota")
    func reservesByPriority() {
        var world = BookingWorld(racks: ["r1"])
        world.add(.gpu("other", count: 4, on: "n0", created: BookingWorld.epochSeconds))
        world.request("train", pods: 1, priority: 50, created: BookingWorld.epochSeconds)
        world.pass(seconds: 5)
        #expect(world.loop.published?.plan.queueReservations.map(\.cause) == [.priority])
        world.pass(seconds: 15)
        #expect(world.status("train")?.phase == .failed)
    }

    @Test("a name that is used again is a new request")
    func sameName() {
        var world = Self.provisioned()
        world.request("train", pods: 1)
        world.pass()
        #expect(world.status("train")?.nodes.count == 1)
        #expect(world.standIns.count == 1)
    }

    @Test("a lost node is replaced within the reported domain, or the request fails", arguments: ["r1", "r2"])
    func lostNode(rack: String) {
        var world = Self.provisioned()
        world.change(NodeName("spare"), to: .gpu("spare", count: 8, labels: ["rack": rack]))
        world.change(NodeName("n0"), to: nil)
        world.pass(seconds: 20)
        #expect(world.status("train")?.phase == (rack == "r1" ? .provisioned : .failed))
        #expect(world.status("train")?.nodes.map(\.rawValue).sorted() == (rack == "r1" ? ["n1", "spare"] : []))
    }

    @Test("no machine is bought for a reserved place that ends with its node")
    func noticeAfterFirstPod() throws {
        var world = BookingWorld(racks: ["r1", "r1"], cloud: Cloud())
        world.request("train", pods: 2)
        world.pass()
        world.addGroup("first", minMember: 1)
        world.add(.gpu("a", count: 8, created: 9, group: "first"), using: "train")
        world.pass(seconds: 10)
        var node = try #require(world.nodes.values.first { $0.name.rawValue != world.node(of: "a") })
        (node.endSeconds, node.providerID) = (BookingWorld.epochSeconds + 100, "sim:///z/\(node.name)")
        world.showsTaints = false
        world.change(node.name, to: node)
        world.pass(seconds: 10)
        #expect(world.cloud?.boughtCount == 0)
    }

    @Test("a reserved node with a fault is replaced")
    func fault() throws {
        var world = Self.provisioned(racks: ["r1", "r1", "r1"])
        let name = try #require(world.status("train")?.nodes.first)
        var node = try #require(world.nodes[name])
        node.healthFacts.reports = [HealthReport(.fault, signal: "GpuUnhealthy", text: "GpuUnhealthy=True")]
        world.change(name, to: node)
        world.pass()
        #expect(world.status("train")?.nodes.count == 2)
        #expect(world.status("train")?.nodes.contains(name) == false)
    }

    @Test("the host that Kueue chooses stands, also if another request has reserved it")
    func kueuesHosts() throws {
        var world = BookingWorld(racks: ["r1", "r1"])
        for name in ["one", "two"] { world.request(name, pods: 1) }
        world.pass()
        let (own, other) = (world.status("one")?.nodes, try #require(world.status("two")?.nodes.first))
        var pod = PodState.gpu("a", count: 8)
        pod.constraints.nodeSelector["kubernetes.io/hostname"] = other.rawValue
        world.add(pod, using: "one")
        world.pass(seconds: 5)
        #expect(world.node(of: "a") == other.rawValue)
        #expect(world.status("two")?.nodes == own)
    }

    @Test("nothing is bought for a request while the pods of Kueue's victims terminate")
    func noPurchaseForVictims() {
        var world = BookingWorld(racks: ["r1"], cloud: Cloud())
        var victim = PodState.gpu("victim", count: 8, on: "n0")
        victim.isTerminating = true
        world.add(victim)
        world.request("train", pods: 1)
        world.pass(seconds: 30)
        world.deletePod("victim")
        world.pass()
        #expect(world.status("train")?.phase == .provisioned)
        #expect(world.cloud?.boughtCount == 0)
    }

    @Test("a request that is repeated is bought for once, and its nodes go when it is gone", arguments: 0..<20)
    func buying(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        var world = BookingWorld(racks: [], cloud: Cloud())
        let count = random.int(in: 1...3)
        world.request("train", pods: count)
        for _ in 0..<15 {
            switch random.int(in: 0...4) {
            case 0: world.request("train", pods: count)
            case 1: world.restart()
            case 2: world.lostWriteCount = 2
            default: world.joinMachine()
            }
            world.pass(seconds: Int64(random.int(in: 1...8)))
            #expect(world.status("train")?.phase.isFinal == false)
        }
        for _ in 0..<count { world.joinMachine() }
        world.pass(seconds: 60)
        #expect(world.status("train")?.phase == .provisioned)
        if random.once(in: 2) {
            world.addGroup("job", minMember: count)
            for number in 0..<count {
                world.add(.gpu("pod-\(number)", count: 8, group: "job"), using: "train")
                world.pass(seconds: 3)
            }
            // The last write may be lost twice.
            world.pass(seconds: 10)
            #expect(world.status("train")?.phase == .used)
            for number in 0..<count { world.deletePod("pod-\(number)") }
        }
        world.deleteRequest("train")
        world.pass(seconds: 500)
        #expect(world.cloud?.boughtCount == count)
        #expect(world.cloud?.machines.isEmpty == true)
    }

    @Test(
        "with restarts, lost writes and repeated names, every node has one holder",
        arguments: Sample.first(3, of: UInt64(0)..<40))
    func chaos(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        var world = BookingWorld(racks: ["r1", "r1", "r2", "r2"])
        for _ in 0..<40 {
            let name = random.pick(["x", "y", "z"])
            switch random.int(in: 0...6) {
            case 0, 1:
                for pod in world.pods.keys.sorted() where pod.hasPrefix(name) { world.deletePod(pod) }
                world.request(name, pods: random.int(in: 1...3))
            case 2: world.deleteRequest(name)
            case 3: world.restart()
            case 4: world.lostWriteCount = random.int(in: 1...3)
            default:
                guard let request = world.requests[name], request.status.phase == .provisioned else { break }
                let pods = request.standIns.indices.map { "\(name)-\($0)" }
                guard world.pods[pods[0]] == nil else { break }
                world.addGroup("\(name)-job", minMember: pods.count)
                for pod in pods { world.add(.gpu(pod, count: 8, group: "\(name)-job"), using: name) }
                world.pass()
                #expect(!pods.map(world.node).contains(nil), "a provisioned gang starts at once")
            }
            world.pass(seconds: Int64(random.int(in: 1...8)))
            let held = (world.standIns + world.pods.values).compactMap(\.state.node)
            #expect(Set(held).count == held.count)
            let uids = world.requests.values.map { "\($0.uid)/" }
            #expect(world.standIns.allSatisfy { pod in uids.contains(where: pod.uid.hasPrefix) })
        }
        world.pass(seconds: 1000)
        #expect(world.standIns.isEmpty)
        #expect(world.requests.values.allSatisfy { $0.status.phase.isFinal })
    }
}
