import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

@Suite("The pods that a reservation waits for")
struct AwaitedPodTests {
    private static let now = QueuedCluster.now

    /// Adds a gang with a running member on each of the nodes, and so many waiting ones.
    private func addGang(
        _ name: String, on nodes: [String], waiting: Int, to cluster: inout QueuedCluster,
        _ edit: (inout PodState) -> Void = { _ in }
    ) {
        let key = PodGroupKey(namespace: "ml", name: name)
        cluster.groups.append(PodGroup(key: key, minMember: nodes.count + waiting))
        let first = cluster.pods.count
        for node in nodes { cluster.run("\(name)-\(node)", 8, on: node) }
        for rank in 0..<waiting { cluster.wait("\(name)-\(rank)", 8, hours: 1) }
        for index in first..<cluster.pods.count {
            cluster.pods[index].group = key
            edit(&cluster.pods[index])
        }
    }

    @Test("nobody waits for the members of a gang that is below its minimum")
    func stalledGangs() throws {
        var cluster = QueuedCluster(nodes: 5)
        self.addGang("a", on: ["n0", "n1"], waiting: 1, to: &cluster)
        self.addGang("b", on: ["n2", "n3"], waiting: 1, to: &cluster)
        cluster.run("x", 8, on: "n4") { $0.runTime.limitSeconds = 100 * QueuedCluster.hour }
        cluster.gang("w", nodes: 2, hours: 48)
        let plan = try cluster.plan()
        #expect(plan.reservations.map(\.name) == ["ml/a"])
        #expect(plan.reservedNodes == [["n4"]])
    }

    @Test("a gang reserves nothing if a higher priority is going to preempt its other members")
    func outranked() throws {
        var cluster = QueuedCluster(nodes: 3)
        self.addGang("a", on: ["n0"], waiting: 1, to: &cluster)
        cluster.run("x", 8, on: "n1") { $0.priority = 10 }
        cluster.run("y", 8, on: "n2") { $0.priority = 10 }
        cluster.gang("w", nodes: 2, hours: 48) { $0.priority = 10 }
        #expect(try cluster.plan().reservations.map(\.name) == ["ml/w"])
    }

    @Test("a workload that needs a spare's capacity waits for the spare's gang", arguments: [false, true])
    func spare(isService: Bool) throws {
        var cluster = QueuedCluster(nodes: 3)
        self.addGang("a", on: ["n0"], waiting: 0, to: &cluster) { $0.runTime.isService = isService }
        let spare = StandIn(for: .gang(cluster.groups[0].key), because: .spare)
        cluster.pods.append(cluster.pods[0].standingIn(spare, number: 0, on: NodeName("n1"), cluster.policy))
        cluster.gang("w", nodes: isService ? 2 : 3, hours: 48)
        cluster.wait("young", 8, hours: 0)
        let plan = try cluster.plan()
        #expect(plan.reservations.map(\.cause) == [isService ? .spare : .longWait])
        #expect(plan.placedNames == (isService ? ["young"] : []))
    }

    @Test("a reservation lasts while an awaited gang replaces a member", arguments: [0, 1])
    func lostMember(successors: Int) throws {
        var cluster = QueuedCluster(nodes: 3)
        self.addGang("a", on: ["n0"], waiting: successors, to: &cluster)
        cluster.groups[0].minMember = 2
        let lost = StandIn(for: .gang(cluster.groups[0].key), because: .lostMember)
        cluster.pods.append(cluster.pods[0].standingIn(lost, number: 0, on: NodeName("n1"), cluster.policy))
        cluster.gang("w", nodes: 3, hours: 48)
        cluster.wait("young", 8, hours: 0)
        let plan = try cluster.plan()
        #expect(plan.reservations.map(\.cause) == (successors == 0 ? [.lostMember, .longWait] : [.longWait]))
        #expect(plan.assignments.count == successors && !plan.placedNames.contains("young"))
    }

    @Test("the placer may reserve a lost member's node without the nodes of the other members")
    func lostMemberAlone() throws {
        var cluster = QueuedCluster(nodes: 2)
        self.addGang("a", on: ["n0"], waiting: 0, to: &cluster)
        cluster.groups[0].minMember = 2
        cluster.nodes[0].taints = [Taint(key: "repair", effect: .noSchedule)]
        let lost = StandIn(for: .gang(cluster.groups[0].key), because: .lostMember)
        cluster.pods.append(cluster.pods[0].standingIn(lost, number: 0, on: NodeName("n1"), cluster.policy))
        cluster.gang("w", nodes: 1, hours: 48)
        #expect(try cluster.placer().cluster.reservations.map(\.cause) == [.lostMember, .longWait])
    }

    @Test("a stand-in counts on no shared claim that a terminating pod holds", arguments: [1, 2])
    func sharedClaim(devicesLeft: Int) throws {
        var cluster = QueuedCluster(nodes: 1)
        cluster.nodes[0].claimableDevices = .gpus(devicesLeft)
        var old = PodState.claiming("old", 2, on: "n0", holding: Array(0..<devicesLeft))
        old.constraints.deviceClaims[0].sharedName = "shared"
        let lost = StandIn(for: old, in: nil, because: .lostMember)
        let standIn = old.standingIn(lost, number: 0, on: NodeName("n0"), cluster.policy)
        old.isTerminating = true
        cluster.pods += [old, standIn]
        #expect(try cluster.plan().reservations.count == devicesLeft - 1)
    }

    @Test("a pod that waits for another user of its claim reserves that pod's node", arguments: ["n0", "n1", "n2"])
    func otherUserOfClaim(node: String) throws {
        var cluster = QueuedCluster(nodes: 3)
        for index in cluster.nodes.indices { cluster.nodes[index].claimableDevices = .gpus(2) }
        var pods: [PodState] = [.claiming("first", 2, on: node, holding: [0, 1]), .claiming("next", 2)]
        for index in pods.indices {
            pods[index].constraints.deviceClaims[0].sharedName = "shared"
            pods[index].constraints.hostPorts = [HostPort(port: 80)]
            pods[index].creationSeconds = Self.now - 48 * QueuedCluster.hour
        }
        cluster.pods += pods
        #expect(try cluster.plan().reservedNodes == [[node]])
    }

    @Test("the verifier agrees that a shared claim holds nothing on a node that no longer publishes its devices")
    func unpublishedDevices() throws {
        var cluster = QueuedCluster(nodes: 2)
        (cluster.nodes[0].claimableDevices, cluster.nodes[1].claimableDevices) = (.gpus(0), .gpus(1))
        var pods: [PodState] = [.claiming("booked", 1, on: "n0", holding: [0]), .claiming("next", 1)]
        for index in pods.indices { pods[index].constraints.deviceClaims[0].sharedName = "shared" }
        cluster.pods += pods
        #expect(try cluster.plan().placedNames == ["next"])
    }

    @Test("an elastic gang with a reserved node gives its extra member up for another gang")
    func elastic() throws {
        var cluster = QueuedCluster(nodes: 3)
        self.addGang("a", on: [], waiting: 4, to: &cluster)
        cluster.groups[0].minMember = 2
        self.addGang("b", on: [], waiting: 1, to: &cluster)
        let bought = StandIn(for: .gang(cluster.groups[0].key), because: .newNodes)
        cluster.pods.append(cluster.pods[0].standingIn(bought, number: 0, on: NodeName("n0"), cluster.policy))
        #expect(try cluster.plan().placedNames.sorted() == ["a-0", "a-1", "b-0"])
    }

    @Test("a further member of a running gang takes its bought node, and leaves the other one to its buyer")
    func extraMemberOnBoughtNode() throws {
        var cluster = QueuedCluster(nodes: 3)
        self.addGang("a", on: ["n0"], waiting: 1, to: &cluster) { $0.priority = 10 }
        (cluster.groups[0].minMember, cluster.pods[1].boughtNode) = (1, NodeName("n2"))
        let bought = StandIn(for: .gang(cluster.groups[0].key), because: .newNodes)
        cluster.pods.append(cluster.pods[1].standingIn(bought, number: 0, on: NodeName("n2"), cluster.policy))
        cluster.wait("single", 8, hours: 0) { $0.boughtNode = NodeName("n1") }
        #expect(try cluster.plan().assignments.map { "\($0.pod.name) \($0.node)" }.sorted() == ["a-0 n2", "single n1"])
    }

    @Test("a move reserves nothing for a further member of a gang that is preempted")
    func moveForVictim() throws {
        var cluster = QueuedCluster(nodes: 2)
        let key = PodGroupKey(namespace: "ml", name: "g")
        cluster.groups = [PodGroup(key: key, minMember: 2)]
        for rank in 0..<2 { cluster.run("g-\(rank)", 4, on: "n0") { $0.group = key } }
        cluster.run("firm", 4, on: "n1") { $0.priority = 100 }
        cluster.run("moved", 4, on: "n1") { $0.isTerminating = true }
        cluster.wait("g-2", 4, hours: 0) {
            ($0.group, $0.queueStanding, $0.nominatedNode) = (key, .awaitsMoves, NodeName("n1"))
        }
        cluster.wait("urgent", 8, hours: 0) { $0.priority = 10 }
        #expect(try cluster.plan().reservations.map(\.cause) == [.preemption])
    }

    enum Sharing: CaseIterable { case alike, higherPriority, standIns, lastReplica, exclusiveDomain, antiAffinity }

    @Test("a gang leaves other work its part of a machine that was bought for both", arguments: Sharing.allCases)
    func sharedBoughtNode(_ sharing: Sharing) throws {
        var cluster = QueuedCluster(nodes: 3)
        cluster.nodes[1].isSpot = true
        let selector = LabelSelector([LabelRequirement(key: "app", .isIn(["other"]))])
        let apart = PodAffinityTerm(selector: selector, namespaces: nil, topologyKey: "kubernetes.io/hostname")
        // Gang a has half of n0, and n1. Gang b has the other half, and n2.
        for (name, nodes) in [("a", ["n0", "n1", "n1"]), ("b", ["n0", "n2", "n2"])] {
            let key = PodGroupKey(namespace: "ml", name: name)
            cluster.groups.append(PodGroup(key: key, minMember: 3))
            for (rank, node) in nodes.enumerated() {
                cluster.wait("\(name)-\(rank)", 4, hours: 0) {
                    ($0.group, $0.boughtNode) = (key, NodeName(node))
                    $0.constraints.avoidsSpot = name == "b"
                    guard name == "a" else { return }
                    if sharing == .higherPriority || sharing == .standIns { $0.priority = 10 }
                    if sharing == .lastReplica {
                        $0.runTime.isService = true
                        $0.replica = Replica(service: ServiceKey(namespace: "ml", name: "a"), isReady: false)
                        $0.replica?.loss = .last
                    }
                    if sharing == .antiAffinity { $0.constraints.requiredPodAntiAffinity = [apart] }
                }
            }
        }
        if sharing == .exclusiveDomain {
            for index in cluster.nodes.indices { cluster.nodes[index].labels["rack"] = "r" }
            cluster.groups[0].exclusiveAxis = .label("rack")
        }
        if sharing == .standIns {
            let standIn = StandIn(for: .gang(cluster.groups[1].key), because: .newNodes)
            for (number, pod) in cluster.pods.suffix(3).enumerated() {
                let node = try #require(pod.boughtNode)
                cluster.pods.append(pod.standingIn(standIn, number: number, on: node, cluster.policy))
            }
        }
        #expect(try cluster.plan().assignments.count == 6)
    }

    @Test("a gang that needs another's part of a machine still keeps to its own machines")
    func lostPart() throws {
        var cluster = QueuedCluster(nodes: 3)
        cluster.nodes[2].isSpot = true
        cluster.run("intruder", 4, on: "n0") { $0.priority = 100 }
        for (name, nodes) in [("a", ["n0", "n2", "n2"]), ("b", ["n0", "n1"])] {
            let key = PodGroupKey(namespace: "ml", name: name)
            cluster.groups.append(PodGroup(key: key, minMember: nodes.count))
            for (rank, node) in nodes.enumerated() {
                cluster.wait("\(name)-\(rank)", 4, hours: 0) {
                    ($0.group, $0.boughtNode, $0.priority) = (key, NodeName(node), name == "a" ? 10 : 0)
                    $0.constraints.avoidsSpot = name == "b"
                }
            }
        }
        #expect(try cluster.plan().assignments.count == 5)
    }

    @Test("two gangs start on one bought machine whose device plugin picks the cards in turn")
    func sharedBoughtCards() throws {
        let groups = ["a", "b"].map { PodGroup(key: PodGroupKey(namespace: "ml", name: $0), minMember: 1) }
        let pods = groups.map { group in
            var pod = PodState.pod("\(group.key.name)-0", requests: [.slot()])
            (pod.group, pod.boughtNode) = (group.key, NodeName("n"))
            return pod
        }
        let snapshot = ClusterSnapshot(nodes: [.shared("n", cards: 2, slots: 2)], pods: pods, groups: groups)
        let plan = try Planner().plan(snapshot)
        #expect(plan.setAside.isEmpty && plan.assignments.count == 2)
    }

    @Test("that member leaves alone what a preemptor has freed beside its running member")
    func extraMemberBesidePreemptor() throws {
        var cluster = QueuedCluster(nodes: 2)
        let key = PodGroupKey(namespace: "ml", name: "a")
        cluster.groups.append(PodGroup(key: key, minMember: 1))
        cluster.run("running", 4, on: "n0") { $0.group = key }
        cluster.wait("further", 4, hours: 0) { ($0.group, $0.boughtNode) = (key, NodeName("n1")) }
        cluster.wait("preemptor", 4, hours: 0) { $0.nominatedNode = NodeName("n0") }
        #expect(
            try cluster.plan().assignments.map { "\($0.pod.name) \($0.node)" }.sorted() == [
                "further n1", "preemptor n0",
            ])
    }

    @Test(
        "a loan ends soon after the borrower's own estimate, in case the awaited pods end early",
        arguments: [nil, 72_000])
    func briefLoan(limit: Int64?) throws {
        var cluster = QueuedCluster(nodes: 1)
        cluster.run("day", 4, on: "n0") { $0.runTime.estimateSeconds = 25 * QueuedCluster.hour }
        cluster.gang("w", nodes: 1, hours: 48)
        cluster.wait("brief", 1, hours: 0) { ($0.runTime.estimateSeconds, $0.runTime.limitSeconds) = (60, limit) }
        #expect(try cluster.plan().assignments.map(\.borrowedUntilSeconds) == [Self.now + 660])
    }

    @Test("a reservation stays on a node that it has begun to drain, unless another is clearly ahead")
    func staying() throws {
        for (hours, node) in [(11, "n0"), (13, "n1")] {
            var cluster = QueuedCluster(nodes: 2)
            cluster.run("old", 4, on: "n0") { $0.runTime.startSeconds = Self.now - Int64(hours) * QueuedCluster.hour }
            cluster.run("young", 4, on: "n1")
            cluster.gang("g", nodes: 1, hours: 48) { $0.nominatedNode = NodeName("n0") }
            #expect(try cluster.plan().reservedNodes == [[node]])
            cluster.wait("ordinary", 4, hours: 0)
            cluster.foreignPods = [PodKey(namespace: "ml", name: "ordinary")]
            #expect(try cluster.plan().reservedNodes == [["n0"]])
        }
    }

    enum Obstacle: CaseIterable { case none, priority, budget, protection, disruption, olderPod }

    @Test(
        "a late borrower is evicted only if that is allowed, and lets the workload start", arguments: Obstacle.allCases)
    func lateBorrower(obstacle: Obstacle) throws {
        var cluster = QueuedCluster(nodes: 1)
        cluster.run("late", 1, on: "n0") { pod in
            (pod.runTime.estimateSeconds, pod.runTime.borrowedUntilSeconds) = (600, Self.now - 60)
            pod.priority = obstacle == .priority ? 10 : 0
            (pod.isProtected, pod.refusesDisruption) = (obstacle == .protection, obstacle == .disruption)
        }
        if obstacle == .budget {
            cluster.budgets = [
                DisruptionBudget(
                    namespace: "ml", name: "late", selector: LabelSelector([]),
                    disruptionsAllowed: 0)
            ]
        }
        if obstacle == .olderPod { cluster.run("low", 1, on: "n0") { ($0.priority, $0.isProtected) = (-1, true) } }
        cluster.gang("g", nodes: 1, hours: 48)
        let plan = try cluster.plan()
        #expect(plan.reservations.map { $0.lateBorrowers.map(\.name) } == [obstacle == .none ? ["late"] : []])
        #expect((plan.entry("g")?.start == .latest(seconds: Self.now)) == (obstacle == .none))
    }
}
