import PlacementVerifier
import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

@Suite("Reservations and backfill")
struct ReservationTests {
    @Test("where jobs are short, young pods are expected to end before an older one")
    func shortJobs() throws {
        var cluster = QueuedCluster(nodes: 2)
        cluster.run("old", 8, on: "n0") { $0.runTime.startSeconds = QueuedCluster.now - 120 }
        for number in 0..<4 {
            cluster.run("young\(number)", 2, on: "n1") { $0.runTime.startSeconds = QueuedCluster.now - 5 }
        }
        cluster.gang("g", nodes: 1, hours: 48)
        #expect(try cluster.plan().reservedNodes == [["n0"]])
        cluster.policy.reserveAfterSeconds = 30
        #expect(try cluster.plan().reservedNodes == [["n1"]])
    }

    private static let now = QueuedCluster.now
    private static let hour = QueuedCluster.hour

    private static func key(_ name: String) -> PodKey { PodKey(namespace: "ml", name: name) }

    /// `n0` is empty, `n1` has one pod that may run for two more hours, and `n2` is full. A gang needs two nodes.
    private static func draining(hours: Int64 = 48, _ edit: (inout PodState) -> Void = { _ in }) -> QueuedCluster {
        var cluster = QueuedCluster(nodes: 3)
        cluster.run("last", 1, on: "n1") { $0.runTime.limitSeconds = 3 * Self.hour }
        for number in 0..<2 { cluster.run("full\(number)", 4, on: "n2") }
        cluster.gang("g", nodes: 2, hours: hours, edit)
        return cluster
    }

    @Test("an overdue gang reserves the nodes that are free soonest, and limits prove its latest start")
    func reserves() throws {
        var cluster = Self.draining()
        cluster.wait("small", 1, hours: 1)
        let plan = try cluster.plan()
        #expect(plan.reservedNodes == [["n0", "n1"]] && plan.assignments.isEmpty)
        #expect(plan.entry("g")?.start == .latest(seconds: Self.now + 2 * Self.hour))
        let small = try #require(plan.pending.last)
        #expect(small.reason == .nodesReserved && small.evidence.detail?.contains("reserved for ml/g") == true)
    }

    @Test("a gang reserves nothing before its time, while nodes are bought for it, or before it is created")
    func noReservation() throws {
        let early = try Self.draining(hours: 15).plan()
        #expect(early.reservations.isEmpty && early.reviewSeconds == Self.now + Self.hour)
        #expect(try Self.draining { $0.queueStanding = .awaitsNewNode }.plan().reservations.isEmpty)
        #expect(try Self.draining { $0.queueStanding = .notCreated }.plan().reservations.isEmpty)
    }

    @Test("a gang whose group is deleted while pods are moved for it reserves nothing")
    func deletedGroup() throws {
        var cluster = QueuedCluster(nodes: 1)
        cluster.run("moved", 8, on: "n0") { $0.isTerminating = true }
        cluster.gang("g", nodes: 1, hours: 1) { ($0.queueStanding, $0.nominatedNode) = (.awaitsMoves, NodeName("n0")) }
        #expect(try cluster.plan().reservedNodes == [["n0"]])
        cluster.groups[0].problem = "pod group ml/g does not exist"
        let plan = try cluster.plan()
        #expect(plan.reservations.isEmpty && plan.setAside.isEmpty)
    }

    @Test("a gang gives up the nodes of its move if one leaves the required rack", arguments: ["a", "b", nil])
    func relabeledNode(rack: String?) throws {
        var cluster = QueuedCluster(nodes: 0)
        cluster.topology = Topology(levels: [TopologyLevel(name: "rack", labelKey: "rack")])
        cluster.nodes = [.gpu("n0", count: 8, path: [rack]), .gpu("n1", count: 8, path: ["a"])]
        cluster.run("moved", 8, on: "n0") { $0.isTerminating = true }
        cluster.gang("g", nodes: 2, hours: 1) {
            ($0.queueStanding, $0.nominatedNode) = (.awaitsMoves, NodeName($0.key.name == "g-0" ? "n0" : "n1"))
        }
        cluster.groups[0].topology = [TopologyConstraint(axis: .level(0), isRequired: true)]
        let plan = try cluster.plan()
        #expect(plan.setAside.isEmpty && plan.reservedNodes == (rack == "a" ? [["n0", "n1"]] : []))
    }

    @Test("nodes that services hold are never reserved, and a gang that cannot start does not block the next")
    func services() throws {
        var cluster = QueuedCluster(nodes: 2)
        cluster.run("service", 1, on: "n0") { $0.runTime.isService = true }
        for number in 0..<4 { cluster.run("job\(number)", 2, on: "n1") }
        cluster.gang("never", nodes: 3, hours: 50)
        cluster.gang("blocked", nodes: 2, hours: 49)
        cluster.gang("g", nodes: 1, hours: 48)
        let plan = try cluster.plan()
        #expect(plan.reservedNodes == [["n1"]] && plan.reservations.first?.group?.name == "g")
        #expect(["never", "blocked"].map { plan.entry($0)?.start } == [.unknown(.doesNotFit), .unknown(.heldForGood)])
    }

    @Test("a pod that has run for weeks is not expected to end before two young ones")
    func oldPod() throws {
        var cluster = QueuedCluster(nodes: 2)
        cluster.run("old", 1, on: "n0") { $0.runTime.startSeconds = 1 }
        for number in 0..<2 { cluster.run("young\(number)", 4, on: "n1") }
        cluster.gang("g", nodes: 1, hours: 48)
        #expect(try cluster.plan().reservedNodes == [["n1"]])
    }

    @Test("three workloads reserve on each kind of nodes")
    func hardware() throws {
        var cluster = QueuedCluster(nodes: 8)
        for node in 0..<8 {
            cluster.nodes[node].labels["kind"] = "k\(node / 4)"
            cluster.run("runs\(node)", 1, on: "n\(node)")
            cluster.gang("g\(node)", nodes: 1, hours: 50 - Int64(node)) {
                $0.constraints.nodeSelector = ["kind": "k\(node / 4)"]
            }
        }
        let holders: [String?] = ["g0", "g1", "g2", "g4", "g5", "g6"]
        #expect(try cluster.plan().reservations.map(\.group?.name) == holders)
        #expect(try cluster.placer().cluster.reservations.map(\.group?.name) == holders)
    }

    @Test("a gang keeps a node on which it needs only a free GPU", arguments: ["n0", "n1"])
    func stableNomination(node: String) throws {
        var cluster = QueuedCluster(nodes: 0)
        cluster.nodes = [.gpu("n0", count: 2), .gpu("n1", count: 2), .gpu("n2", count: 4)]
        cluster.run("a", 1, on: "n0")
        cluster.run("b", 1, on: "n1")
        cluster.run("c", 4, on: "n2") { $0.runTime.startSeconds = Self.now - 8 * Self.hour }
        let key = PodGroupKey(namespace: "ml", name: "g")
        cluster.groups = [PodGroup(key: key, minMember: 5)]
        for rank in 0..<5 {
            cluster.wait("g-\(rank)", 1, hours: 48) {
                ($0.group, $0.nominatedNode) = (key, NodeName(rank == 0 ? node : "n2"))
            }
        }
        #expect(try cluster.plan().reservedNodes == [[node, "n2"]])
    }

    @Test("no replica is taken back in place of a job for which Kueue has reserved nodes")
    func reservedForKueue() throws {
        var cluster = QueuedCluster(nodes: 2)
        cluster.policy.guarantees = ["a": 8, "b": 8]
        cluster.run("replica", 8, on: "n0", of: "a") {
            ($0.stopCost, $0.runTime.isService) = (StopCost(.replica), true)
        }
        cluster.run("stand-in", 8, on: "n1", of: "a") {
            $0.standIn = StandIn(for: .gang(PodGroupKey(namespace: "a", name: "job")), because: .admitted)
            ($0.isProtected, $0.refusesDisruption) = (true, true)
        }
        cluster.wait("owed", 8, hours: 1, of: "b")
        #expect(try cluster.plan().preemptions.isEmpty)
    }

    @Test("an overdue pod that is too large for every node does not use up its team's guarantee")
    func tooLargeForGuarantee() throws {
        var cluster = QueuedCluster(nodes: 2)
        cluster.policy.guarantees = ["a": 8, "b": 8]
        cluster.wait("huge", 8, hours: 48, of: "a") {
            ($0.refusesDisruption, $0.requests[.cpu]) = (true, 1_000_000_000)
        }
        cluster.wait("fits", 8, hours: 24, of: "a") { $0.refusesDisruption = true }
        cluster.run("other", 8, on: "n0", of: "b")
        cluster.run("brief", 8, on: "n1", of: "b") { $0.isTerminating = true }
        cluster.wait("later", 8, hours: 0, of: "a") { $0.refusesDisruption = true }
        #expect(try cluster.plan().pending.filter { $0.reason == .aboveGuarantee }.map(\.pod.name) == ["later"])
    }

    @Test("a reservation stays within the required rack")
    func topology() throws {
        var cluster = QueuedCluster(nodes: 0)
        cluster.topology = Topology(levels: [TopologyLevel(name: "rack", labelKey: "rack")])
        cluster.nodes = (0..<4).map { .gpu("n\($0)", count: 8, rack: "r\($0 / 2)") }
        for (number, node) in ["n1", "n1", "n2", "n3"].enumerated() { cluster.run("runs\(number)", 1, on: node) }
        cluster.gang("g", nodes: 2, hours: 48)
        cluster.groups[0].topology = [TopologyConstraint(axis: .level(0), isRequired: true)]
        #expect(try cluster.plan().reservedNodes == [["n2", "n3"]])
    }

    @Test("a gang that may not preempt reserves at once, but only against lower priorities")
    func priority() throws {
        var cluster = Self.draining(hours: 0) { ($0.priority, $0.mayPreempt) = (1000, false) }
        var placer = try cluster.placer().cluster
        #expect(try placer.change { $0.pods = [.gpu("low", count: 1, created: Self.now)] }.isEmpty)
        #expect(try placer.change { $0.pods = [.gpu("peer", count: 1, priority: 1000, created: Self.now)] } == ["peer"])
        cluster.wait("low", 1, hours: 1)
        let plan = try cluster.plan()
        #expect(plan.reservations.map(\.cause) == [.priority] && plan.assignments.isEmpty)
    }

    @Test("only work that ends in time, or that the gang may preempt, borrows reserved nodes")
    func backfill() throws {
        var cluster = Self.draining()
        cluster.wait("limited", 1, hours: 1) { $0.runTime.limitSeconds = 2 * Self.hour }
        cluster.wait("estimated", 1, hours: 1) { $0.runTime.estimateSeconds = Self.hour }
        cluster.wait("long", 1, hours: 1) { $0.runTime.limitSeconds = 2 * Self.hour + 1 }
        cluster.wait("unknown", 1, hours: 1)
        cluster.wait("low", 1, hours: 1) { $0.priority = -1 }
        cluster.wait("guarded", 1, hours: 1) { ($0.priority, $0.labels) = (-1, ["app": "guarded"]) }
        let selector = LabelSelector([LabelRequirement(key: "app", .exists)])
        cluster.budgets = [DisruptionBudget(namespace: "ml", name: "b", selector: selector, disruptionsAllowed: 1)]
        #expect(try cluster.plan().placedNames == ["estimated", "limited", "low"])
        #expect(try cluster.placer().placed.sorted() == ["estimated", "limited", "low"])
    }

    @Test("a gang starts among a stream of small pods once it has waited too long, and the next gang reserves")
    func stream() throws {
        var queued = QueuedCluster(nodes: 3)
        for number in 0..<24 { queued.run("p\(number)", 1, on: "n\(number % 3)") }
        queued.gang("g", nodes: 2, hours: 15)
        queued.gang("next", nodes: 2, hours: 15) { $0.creationSeconds += 1 }
        var cluster = try queued.placer().cluster
        #expect(cluster.reservations.isEmpty && cluster.placer.nextOverdueSeconds == Self.now + Self.hour)
        var running = (0..<24).map { "p\($0)" }
        var step = 0
        while step < 100, !running.contains("g-0") {
            cluster.now += 600
            let new = PodState.gpu("s\(step)", count: 1, created: cluster.now)
            let ended = Self.key(running.removeFirst())
            running += try cluster.change { ($0.pods, $0.removedPods) = ([new], [ended]) }
            step += 1
        }
        #expect(step <= 6 + 24)
        #expect(cluster.reservations.map(\.group?.name) == ["next"])
    }

    @Test("a reservation moves to a node that has become free, and ends with its workload")
    func movesAndEnds() throws {
        var queued = Self.draining()
        queued.pods[0].runTime.limitSeconds = nil
        queued.nodes.append(.gpu("n3", count: 8))
        queued.run("whole", 8, on: "n0")
        for number in 0..<2 { queued.run("other\(number)", 4, on: "n3") }
        queued.wait("small", 2, hours: 1)
        var cluster = try queued.placer().cluster
        #expect(cluster.reservations.map(\.nodes) == [[NodeName("n0"), NodeName("n1")]])
        #expect(try cluster.change { $0.removedPods = [Self.key("other0"), Self.key("other1")] }.isEmpty)
        #expect(cluster.reservations.map(\.nodes) == [[NodeName("n1"), NodeName("n3")]])
        #expect(try cluster.change { $0.removedPods = [Self.key("g-0"), Self.key("g-1")] } == ["small"])
        #expect(cluster.reservations.isEmpty)
    }

    @Test("the verifier refuses a reservation that cannot become free, and a borrower that delays it")
    func verifier() throws {
        var cluster = Self.draining()
        cluster.wait("short", 1, hours: 1) { $0.runTime.limitSeconds = 60 }
        var plan = try cluster.plan()
        func kinds() -> [Violation.Kind] {
            PlacementVerifier(snapshot: cluster.snapshot).violations(ofReservationsIn: plan, atSeconds: Self.now).map(
                \.kind)
        }
        cluster.pods[0].runTime = RunTime(isService: true)
        #expect(kinds() == [.awaitsPodThatStays(Self.key("last")), .borrowerDelays(Self.key("g-0"))])
        (plan.assignments, plan.reservations[0].borrowers, plan.reservations[0].awaitedPods) = ([], [], [])
        #expect(kinds().contains(.insufficient(.nvidiaGPU, total: 9, allocatable: 8)))
    }

    @Test(
        "the verifier accepts the plans of random clusters with waits and run times", .longCalculation,
        arguments: Sample.first(1, of: 0..<UInt64(4)))
    func randomClusters(part: UInt64) throws {
        var reservationCount = 0
        for seed in part * 150..<(part + 1) * 150 {
            var generator = SeededGenerator(seed: seed)
            let world = SmallWorld(seed: seed, demand: .mixed)
            var cluster = QueuedCluster(nodes: 0)
            (cluster.nodes, cluster.groups, cluster.topology) = (world.nodes, world.groups, SmallWorld.topology)
            cluster.pods = world.pods.map { pod in
                var pod = pod
                if pod.node == nil { pod.creationSeconds = Self.now - Int64(generator.int(in: 0...40)) * Self.hour }
                if generator.once(in: 2) { pod.runTime.limitSeconds = Int64(generator.int(in: 1...9)) * Self.hour }
                pod.runTime.isService = generator.once(in: 5)
                return pod
            }
            var configuration = PlannerConfiguration()
            (configuration.preempts, configuration.queue) = (generator.once(in: 2), .standard)
            let plan = try Planner(configuration: configuration).plan(cluster.snapshot, atSeconds: Self.now)
            #expect(plan.setAside.flatMap(\.violations) == [], "seed \(seed)")
            #expect(throws: Never.self, "seed \(seed)") { try cluster.placer() }
            reservationCount += plan.reservations.count
        }
        #expect(reservationCount > 0)
    }

    @Test("a plan without a queue has the same reservations, and is reviewed at the same time")
    func withoutQueue() throws {
        var cluster = QueuedCluster(nodes: 2)
        cluster.run("job", 4, on: "n0")
        cluster.gang("overdue", nodes: 2, hours: 48)
        cluster.gang("young", nodes: 2, hours: 1)
        let (brief, whole) = (try cluster.plan(detail: .pending), try cluster.plan())
        #expect(brief.queue.isEmpty && brief.reservations == whole.reservations)
        #expect(brief.pending.map(\.group?.name) == ["overdue", "overdue", "young", "young"])
        #expect(brief.reviewSeconds != nil && brief.reviewSeconds == whole.reviewSeconds)
    }

    @Test("a plan with less detail has the same decisions and the same queue", arguments: [PlanDetail.queue, .starts])
    func lessDetail(_ detail: PlanDetail) throws {
        var cluster = Self.draining()
        cluster.wait("small", 1, hours: 1)
        let (full, brief) = (try cluster.plan(), try cluster.plan(detail: detail))
        #expect(brief.reservations == full.reservations && brief.pending.map(\.pod) == full.pending.map(\.pod))
        #expect(brief.queue.map(\.position) == full.queue.map(\.position))
        #expect((brief.entry("small")?.start == full.entry("small")?.start) == (detail == .starts))
    }
}
