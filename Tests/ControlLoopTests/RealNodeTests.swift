import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@Suite("Nodes that differ from what was expected")
struct RealNodeTests {
    private static let gibibyte: Int64 = 1 << 30

    private static func pod(_ name: String = "a", cpuCores: Int64 = 1, memoryGiB: Int64 = 0) -> ObservedPod {
        var state = PodState.gpu(name, count: 8)
        state.requests[.cpu] = cpuCores * 1000
        state.requests[.memory] = memoryGiB * Self.gibibyte
        return ObservedPod(state: state, uid: name, version: 1, mechanism: .gate)
    }

    /// A DaemonSet pod with 4 CPU cores that runs on every new node.
    private static let agent: PodState = {
        var pod = PodState.gpu("agent", count: 0)
        pod.requests[.cpu] = 4000
        pod.isDaemonOrStaticPod = true
        return pod
    }()

    private static func node(
        _ name: String = "m1", taints: [Taint] = [], _ change: (inout NodeState) -> Void = { _ in }
    )
        -> NodeState
    {
        var node = CapacityWorld.node(name, taints: taints)
        change(&node)
        return node
    }

    /// A pod for which a machine was bought whose node has not joined yet.
    private static func launched(_ pod: ObservedPod, pool: NodePool = CapacityWorld.pool()) -> CapacityWorld {
        var world = CapacityWorld(pods: [pod], pool: pool)
        #expect(world.briefs == ["record t-1 1 in a launching []"])
        world.write()
        world.launch(.launched([MachineID("m1")]))
        world.write()
        return world
    }

    private static func purchases(_ world: CapacityWorld) -> [String] {
        world.briefs.filter { $0.hasPrefix("record") && $0.contains("launching") }
    }

    /// Passes enough time for the machine to be deleted.
    private static func passTime(_ world: inout CapacityWorld) {
        for _ in 0..<40 {
            world.pass(30_000)
            world.write()
            for action in world.asked {
                switch action.kind {
                case .taint(let name, let taint, let isPresent):
                    world.answer(action, .succeeded)
                    guard var node = world.loop.published?.snapshot.nodes.first(where: { $0.name == name }) else {
                        continue
                    }
                    node.taints.removeAll { $0.key == taint.key }
                    if isPresent { node.taints.append(taint) }
                    world.apply(.nodeChanged(node))
                case .delete(_, let machines):
                    world.answer(action, .succeeded)
                    for machine in machines { world.apply(.nodeRemoved(NodeName(machine.rawValue))) }
                case .forget(let claim):
                    world.answer(action, .succeeded)
                    world.apply(.claimRemoved(token: claim.token))
                case .record, .launch, .list, .mark: break
                }
            }
        }
    }

    @Test("pods of DaemonSets count on new nodes on which they will run")
    func daemons() {
        var pool = CapacityWorld.pool()
        pool.daemons = [Self.agent]
        #expect(Self.purchases(CapacityWorld(pods: [Self.pod(cpuCores: 92)], pool: pool)).count == 1)
        let full = CapacityWorld(pods: [Self.pod(cpuCores: 93)], pool: pool)
        #expect(Self.purchases(full) == [])
        let shortfall = full.loop.published?.purchases?.unserved.first?.shortfall
        #expect(shortfall?.reasons.map(\.code) == [.insufficientCPU])
        pool.daemons[0].constraints.nodeSelector = ["disk": "ssd"]
        #expect(Self.purchases(CapacityWorld(pods: [Self.pod(cpuCores: 93)], pool: pool)).count == 1)
    }

    @Test("nothing is bought for a pod whose host port a DaemonSet uses on every new node")
    func daemonPorts() {
        var pool = CapacityWorld.pool()
        pool.daemons = [Self.agent]
        pool.daemons[0].constraints.hostPorts = [HostPort(port: 9400)]
        func world(port: Int) -> CapacityWorld {
            var pod = Self.pod()
            pod.state.constraints.hostPorts = [HostPort(port: port)]
            return CapacityWorld(pods: [pod], pool: pool)
        }
        let taken = world(port: 9400)
        #expect(Self.purchases(taken) == [])
        let shortfall = taken.loop.published?.purchases?.unserved.first?.shortfall
        #expect(shortfall?.reasons == [.hostPortConflict(HostPort(port: 9400))])
        #expect(Self.purchases(world(port: 9401)).count == 1)
    }

    /// A world whose one bought node is in use, and runs a pod that no known DaemonSet describes.
    private static func withUnknownAgent(port: Int? = nil, pool: NodePool = CapacityWorld.pool()) -> CapacityWorld {
        var world = Self.launched(Self.pod(), pool: pool)
        var agent = ObservedPod(state: Self.agent, uid: "agent", version: 1, mechanism: .scheduler)
        agent.state.schedulingPhase = .bound(NodeName("m1"))
        if let port { agent.state.constraints.hostPorts = [HostPort(port: port)] }
        world.apply([.nodeChanged(Self.node()), .podChanged(agent)])
        world.write()
        return world
    }

    @Test("a port that a DaemonSet pod has on a node of the pool is taken on the next one, too")
    func learnedPort() {
        for port in [9400, 9401] {
            var world = Self.withUnknownAgent(port: 9400)
            var pod = Self.pod("b")
            pod.state.constraints.hostPorts = [HostPort(port: port)]
            world.apply(.podChanged(pod))
            #expect(Self.purchases(world).count == (port == 9400 ? 0 : 1))
        }
    }

    @Test("that port is also learned from a node that registered before its launch was answered")
    func portOfEarlyNode() {
        var world = CapacityWorld(pods: [Self.pod()])
        world.write()
        world.launch(.underWay)
        world.pass(10_000)
        let node = Self.node {
            $0.labels[NodePool.label] = "gpus"
            $0.labels["node.kubernetes.io/instance-type"] = CapacityWorld.spot.instanceType
            $0.labels["karpenter.sh/capacity-type"] = "spot"
            $0.creationSeconds = 1_000_012
        }
        world.apply(.nodeChanged(node))
        world.launch(.launched([MachineID("m1")]))
        world.write()
        var agent = ObservedPod(state: Self.agent, uid: "agent", version: 1, mechanism: .scheduler)
        agent.state.schedulingPhase = .bound(node.name)
        agent.state.constraints.hostPorts = [HostPort(port: 9400)]
        var pod = Self.pod("b")
        pod.state.constraints.hostPorts = agent.state.constraints.hostPorts
        world.apply([.podChanged(agent), .podChanged(pod)])
        #expect(Self.purchases(world) == [])
    }

    @Test("the early node does not stay the newest beside a later node of its launch")
    func earlyNodeOfSeveral() {
        var world = CapacityWorld(pods: [Self.pod("a"), Self.pod("b")])
        world.write()
        world.launch(.underWay)
        world.pass(10_000)
        let nodes = ["m1", "m2"].map { name in
            Self.node(name) {
                $0.labels[NodePool.label] = "gpus"
                $0.labels["node.kubernetes.io/instance-type"] = CapacityWorld.spot.instanceType
                $0.labels["karpenter.sh/capacity-type"] = "spot"
                $0.creationSeconds = name == "m1" ? 1_000_013 : 1_000_012
            }
        }
        world.apply(nodes.map(Event.nodeChanged))
        world.launch(.launched([MachineID("m1"), MachineID("m2")]))
        world.write()
        let agents: [Event] = nodes.map { node in
            var agent = ObservedPod(state: Self.agent, uid: node.name.rawValue, version: 1, mechanism: .scheduler)
            agent.state.key = PodKey(namespace: "ml", name: "agent-\(node.name.rawValue)")
            agent.state.schedulingPhase = .bound(node.name)
            agent.state.constraints.hostPorts = [HostPort(port: 9400)]
            return .podChanged(agent)
        }
        var pod = Self.pod("c")
        pod.state.constraints.hostPorts = [HostPort(port: 9400)]
        world.apply(agents + [.podChanged(pod)])
        #expect(Self.purchases(world) == [])
    }

    @Test("that port stays taken while the DaemonSet's pod is replaced")
    func portOfReplacedDaemon() {
        var pool = CapacityWorld.pool()
        pool.daemons = [Self.agent]
        var world = Self.withUnknownAgent(port: 9400, pool: pool)
        world.pass(700_000)
        var pod = Self.pod("b")
        pod.state.constraints.hostPorts = [HostPort(port: 9400)]
        world.apply([.podRemoved(Self.agent.key, uid: "agent"), .podChanged(pod)])
        #expect(Self.purchases(world) == [])
    }

    @Test("that port is learned from an older node if the newest one went before it had the DaemonSet's pod")
    func portOfOlderNode() {
        var pool = CapacityWorld.pool()
        pool.daemons = [Self.agent]
        let nodes = ["m1", "m2"].map { name in
            Self.node(name) {
                $0.labels[NodePool.label] = "gpus"
                $0.labels["node.kubernetes.io/instance-type"] = CapacityWorld.spot.instanceType
                $0.labels["karpenter.sh/capacity-type"] = "spot"
            }
        }
        var huge = Self.pod("huge")
        huge.state.requests[.cpu] = 1_000_000
        var world = CapacityWorld(nodes: nodes, pods: [huge], pool: pool)
        var agent = ObservedPod(state: Self.agent, uid: "agent", version: 1, mechanism: .scheduler)
        agent.state.schedulingPhase = .bound(nodes[0].name)
        agent.state.constraints.hostPorts = [HostPort(port: 9400)]
        var pod = Self.pod("b")
        pod.state.constraints.hostPorts = agent.state.constraints.hostPorts
        world.apply([.nodeRemoved(nodes[1].name), .podChanged(agent), .podChanged(pod)])
        world.pass(10_000)
        #expect(Self.purchases(world) == [])
    }

    @Test(
        "that port is learned from another zone if the newest node still lacks the DaemonSet's pod",
        arguments: [false, true])
    func portOfOtherZone(hasStaticPods: Bool) {
        var pool = CapacityWorld.pool()
        pool.daemons = [Self.agent]
        let nodes = [("m1", CapacityWorld.spot), ("m2", CapacityWorld.onDemand)].map { name, offering in
            Self.node(name) {
                $0.labels[NodePool.label] = "gpus"
                $0.labels["node.kubernetes.io/instance-type"] = offering.instanceType
                $0.labels["topology.kubernetes.io/zone"] = offering.zone
            }
        }
        var agent = ObservedPod(state: Self.agent, uid: "agent", version: 1, mechanism: .scheduler)
        agent.state.schedulingPhase = .bound(nodes[0].name)
        agent.state.constraints.hostPorts = [HostPort(port: 9400)]
        var (running, waiting) = (Self.pod("a"), Self.pod("b"))
        running.state.schedulingPhase = .bound(nodes[1].name)
        waiting.state.constraints.hostPorts = agent.state.constraints.hostPorts
        let proxies = (hasStaticPods ? nodes : []).map { node in
            var proxy = PodState.gpu("kube-proxy-\(node.name.rawValue)", count: 0)
            (proxy.isDaemonOrStaticPod, proxy.controllerName) = (true, node.name.rawValue)
            proxy.schedulingPhase = .bound(node.name)
            return ObservedPod(state: proxy, uid: proxy.key.name, version: 1, mechanism: .scheduler)
        }
        var world = CapacityWorld(nodes: nodes, pods: [agent, running, waiting] + proxies, pool: pool)
        world.pass(10_000)
        #expect(Self.purchases(world) == [])
    }

    @Test("that port stays taken while the node of a deleted machine remains without its pods")
    func portOfDeletedMachine() {
        var world = Self.withUnknownAgent(port: 9400)
        world.pass(700_000)
        world.apply(.podRemoved(Self.pod().state.key, uid: "a"))
        world.pass(60_000)
        world.answer(world.asked[0], .succeeded)
        world.apply(
            .nodeChanged(
                Self.node(taints: [.scaleDown]) {
                    $0.labels[NodePool.label] = "gpus"
                    $0.labels["node.kubernetes.io/instance-type"] = CapacityWorld.spot.instanceType
                    $0.creationSeconds = 1_000_010
                }))
        world.pass(5000)
        world.write()
        #expect(world.briefs == ["delete m1"])
        world.answer(world.asked[0], .succeeded)
        var pod = Self.pod("b")
        pod.state.constraints.hostPorts = [HostPort(port: 9400)]
        world.apply([.podRemoved(Self.agent.key, uid: "agent"), .podChanged(pod)])
        #expect(Self.purchases(world) == [])
    }

    @Test("a label that nodes of the pool never get is not expected again while the next node starts")
    func missingLabel() {
        var pool = CapacityWorld.pool()
        for index in pool.offerings.indices { pool.offerings[index].template.labels["fast"] = "yes" }
        pool.declaredLabels = ["fast": "yes"]
        var world = Self.launched(Self.pod(), pool: pool)
        world.apply(.nodeChanged(Self.node()))
        world.write()
        world.pass(700_000)
        world.apply(.podChanged(Self.pod("b")))
        world.write()
        world.launch(.launched([MachineID("m2")]))
        world.write()
        world.apply(.nodeChanged(Self.node("m2")))
        world.write()
        var picky = Self.pod("picky")
        picky.state.constraints.nodeSelector = ["fast": "yes"]
        world.apply(.podChanged(picky))
        #expect(Self.purchases(world) == [])
    }

    @Test("a node that no longer answers is replaced for waiting pods, also soon after its launch")
    func unreachable() {
        var world = Self.launched(Self.pod())
        world.apply(.nodeChanged(Self.node()))
        world.write()
        let taint = Taint(key: Taint.unreachableKey, effect: .noSchedule)
        world.apply([.nodeChanged(Self.node(taints: [taint])), .podChanged(Self.pod("b"))])
        #expect(Self.purchases(world).count == 1)
    }

    @Test("a node that has just joined does not show yet that DaemonSet pods take less")
    func learnedPodsBesideStart() {
        var world = Self.withUnknownAgent()
        world.apply(.podChanged(Self.pod("b")))
        world.write()
        world.launch(.launched([MachineID("m2")]))
        world.write()
        world.apply(.nodeChanged(Self.node("m2")))
        world.write()
        world.apply(.podChanged(Self.pod("c", cpuCores: 93)))
        #expect(Self.purchases(world) == [])
    }

    /// Properties of a bought node that its pool did not announce and that keep the pod off it.
    private enum Surprise: String, CaseIterable {
        case daemonOnPort, daemonOfOtherSide, otherZone, cordon, missingLabelBesides
    }

    @Test(
        "if pods cannot use the node that was bought for them, no second one is bought",
        arguments: Surprise.allCases)
    private func oneMachine(surprise: Surprise) {
        var pool = CapacityWorld.pool()
        pool.offerings.removeLast()
        var pod = Self.pod()
        var daemon = ObservedPod(state: Self.agent, uid: "agent", version: 1, mechanism: .scheduler)
        daemon.state.schedulingPhase = .bound(NodeName("m1"))
        daemon.state.labels = ["app": "agent"]
        let away = PodAffinityTerm(
            selector: LabelSelector([LabelRequirement(key: "app", .isIn(["agent"]))]), namespaces: nil,
            topologyKey: "kubernetes.io/hostname")
        var node = Self.node { $0.labels["kubernetes.io/hostname"] = "m1" }
        pool.offerings[0].template.labels["kubernetes.io/hostname"] = "template"
        switch surprise {
        case .daemonOnPort:
            daemon.state.constraints.hostPorts = [HostPort(port: 80)]
            pod.state.constraints.hostPorts = [HostPort(port: 80)]
        case .daemonOfOtherSide: pod.state.constraints.requiredPodAntiAffinity = [away]
        case .otherZone:
            node.labels["topology.kubernetes.io/zone"] = "A"
            pod.state.constraints.nodeSelector = ["topology.kubernetes.io/zone": "a"]
        case .cordon: node.taints = [.unschedulable]
        case .missingLabelBesides:
            pool.offerings[0].template.labels["late"] = "label"
            node.allocatable[.memory] = 1
            pod.state.requests[.memory] = 2
        }
        var world = Self.launched(pod, pool: pool)
        world.apply([.nodeChanged(node), .podChanged(daemon)])
        for _ in 0..<20 {
            world.write()
            #expect(Self.purchases(world) == [])
            world.pass(30_000)
        }
    }

    @Test("a machine that ends while it boots is noticed within two minutes, and replaced")
    func endedWhileBooting() {
        var world = Self.launched(Self.pod())
        for _ in 0..<4 {
            world.pass(30_000)
            world.answerList([])
            world.write()
        }
        #expect(world.briefs.contains { $0.hasPrefix("launch t-2 ") })
    }

    @Test("a node with less memory than its type should have: nothing more is bought until the pool's settings change")
    func lessMemory() {
        var world = Self.launched(Self.pod(memoryGiB: 1000))
        let real = Self.node { $0.allocatable[.memory] = 900 * Self.gibibyte }
        world.apply(.nodeChanged(real))
        world.write()
        #expect(Self.purchases(world) == [])
        let shortfall = world.loop.published?.purchases?.unserved.first?.shortfall
        #expect(shortfall?.node == real.name)
        #expect(shortfall?.reasons.map(\.code) == [.insufficientMemory])
        Self.passTime(&world)
        #expect(world.loop.heldMachines.isEmpty, "unusable machines are deleted")
        #expect(Self.purchases(world) == [])
        var pool = CapacityWorld.pool()
        pool.declaredAllocatable[.memory] = 1 << 40
        world.apply(.poolsChanged([pool]))
        #expect(Self.purchases(world).count == 1)
    }

    @Test("a node counts as the bought one until its startup taints are removed")
    func startingTaint() {
        var world = Self.launched(Self.pod())
        let taint = Taint(key: "node.cilium.io/agent-not-ready", effect: .noExecute)
        world.apply(.nodeChanged(Self.node(taints: [taint])))
        for _ in 0..<9 {
            world.pass(60_000)
            #expect(world.briefs == [])
            #expect(world.loop.published?.startingNodes.values.map(\.rawValue) == ["m1"])
        }
        world.apply(.nodeChanged(Self.node()))
        #expect(world.releasedPods == ["a"])
    }

    @Test("an agent that taints the node again shortly after it was usable is awaited too")
    func lateAgent() {
        var pod = Self.pod()
        pod.mechanism = .scheduler
        var world = Self.launched(pod)
        world.apply(.nodeChanged(Self.node()))
        world.write()
        world.apply(.nodeChanged(Self.node(taints: [Taint(key: "example.com/agent-not-ready", effect: .noSchedule)])))
        world.pass(60_000)
        #expect(world.briefs == [])
        world.pass(540_000)
        #expect(Self.purchases(world).count == 1)
    }

    @Test("an unknown taint that stays is expected on the next node too, also after a restart")
    func stayingTaint() throws {
        var world = Self.launched(Self.pod())
        let taint = Taint(key: "dedicated", value: "others", effect: .noSchedule)
        world.apply(.nodeChanged(Self.node(taints: [taint])))
        world.pass(600_000)
        world.write()
        #expect(Self.purchases(world) == [])
        #expect(
            world.loop.published?.purchases?.unserved.first?.shortfall?.reasons.map(\.code) == [.untoleratedTaint])
        let claim = try #require(world.written["t-1"])
        #expect(claim.taints == [taint])
        let restarted = CapacityWorld(
            nodes: [Self.node(taints: [taint])], pods: [Self.pod()], claims: [claim],
            machines: [.init(id: MachineID("m1"), offering: CapacityWorld.spot, token: "t-1")])
        #expect(Self.purchases(restarted) == [])
    }

    @Test("a label that is written late is awaited; one that never appears is not expected again")
    func lateLabel() {
        var pool = CapacityWorld.pool()
        for index in pool.offerings.indices { pool.offerings[index].template.labels["product"] = "H100" }
        var pod = Self.pod()
        pod.state.constraints.nodeSelector = ["product": "H100"]
        var world = Self.launched(pod, pool: pool)
        world.apply(.nodeChanged(Self.node()))
        world.write()
        world.pass(300_000)
        #expect(Self.purchases(world) == [])
        var late = world
        late.apply(.nodeChanged(Self.node { $0.labels["product"] = "H100" }))
        #expect(late.releasedPods == ["a"])
        world.pass(300_000)
        #expect(Self.purchases(world) == [])
        Self.passTime(&world)
        #expect(world.loop.heldMachines.isEmpty)
        #expect(Self.purchases(world) == [])
    }

    @Test("an old node shows that a label never comes, although its claim was just written again")
    func recoveredClaim() {
        var pool = CapacityWorld.pool()
        for index in pool.offerings.indices { pool.offerings[index].template.labels["product"] = "H100" }
        var pod = Self.pod()
        pod.state.constraints.nodeSelector = ["product": "H100"]
        var running = Self.pod("running")
        running.state.schedulingPhase = .bound(NodeName("m1"))
        let claim = LaunchClaim(
            token: "old", pool: "gpus", offering: CapacityWorld.spot, count: 1, sinceMillis: 1_000_000_000,
            phase: .closing, machines: [.init(id: MachineID("m1"), phase: .joined)], version: 5)
        var world = CapacityWorld(
            nodes: [Self.node { $0.creationSeconds = 1 }], pods: [pod, running], pool: pool, claims: [claim],
            machines: [.init(id: MachineID("m1"), offering: CapacityWorld.spot, token: "old")])
        world.pass(61_000)
        world.answerList([.init(id: MachineID("m1"), offering: CapacityWorld.spot, token: "old")])
        world.pass(10_000)
        #expect(Self.purchases(world) == [])
    }

    @Test("a label that was removed from one node is still expected on the next if other nodes of the pool have it")
    func removedLabel() {
        var pool = CapacityWorld.pool()
        for index in pool.offerings.indices { pool.offerings[index].template.labels["disk"] = "fast" }
        var pod = Self.pod()
        pod.state.constraints.nodeSelector = ["disk": "fast"]
        func purchases(besides others: [NodeState]) -> [String] {
            func ofPool(_ node: NodeState) -> NodeState {
                var node = node
                node.labels[NodePool.label] = "gpus"
                node.labels["node.kubernetes.io/instance-type"] = node.name.rawValue == "m1" ? "box-8" : "box-4"
                return node
            }
            return Self.purchases(CapacityWorld(nodes: ([Self.node()] + others).map(ofPool), pods: [pod], pool: pool))
        }
        let peer = Self.node("m2") {
            $0.labels["disk"] = "fast"
            $0.taints = [.unschedulable]
        }
        #expect(purchases(besides: []) == [])
        #expect(purchases(besides: [peer]).count == 1)
    }

    @Test(
        "a label that returns to the pool's only node is expected on the next, if the pool promises that value",
        arguments: [("fast", "fast", 1), ("fast", "slow", 0), (nil, "fast", 0)] as [(String?, String, Int)])
    func returnedLabel(promised: String?, returned: String, purchases: Int) {
        var pool = CapacityWorld.pool()
        for index in pool.offerings.indices { pool.offerings[index].template.labels["disk"] = promised }
        var pods = [Self.pod("a"), Self.pod("b")]
        pods[0].state.schedulingPhase = .bound(NodeName("m1"))
        pods[1].state.constraints.nodeSelector = ["disk": "fast"]
        var node = Self.node {
            $0.labels.merge([NodePool.label: "gpus", "node.kubernetes.io/instance-type": "box-8"]) { $1 }
        }
        var world = CapacityWorld(nodes: [node], pods: pods, pool: pool)
        #expect(Self.purchases(world) == [])
        node.labels["disk"] = returned
        world.apply(.nodeChanged(node))
        #expect(Self.purchases(world).count == purchases)
    }

    @Test("a label that was removed from a node is still expected on the next if a pod there selects it")
    func selectedLabel() {
        var pool = CapacityWorld.pool()
        for index in pool.offerings.indices { pool.offerings[index].template.labels["disk"] = "fast" }
        var pods = [Self.pod("a"), Self.pod("b")]
        for index in pods.indices { pods[index].state.constraints.nodeSelector = ["disk": "fast"] }
        pods[0].state.schedulingPhase = .bound(NodeName("m1"))
        let node = Self.node {
            $0.labels.merge([NodePool.label: "gpus", "node.kubernetes.io/instance-type": "box-8"]) { $1 }
        }
        #expect(Self.purchases(CapacityWorld(nodes: [node], pods: pods, pool: pool)).count == 1)
    }

    @Test("if machines did not get the shared domain that their launch promised, they are not bought again")
    func brokenPromise() {
        var pool = CapacityWorld.pool()
        for index in pool.offerings.indices { pool.offerings[index].template.topologyPath = [nil] }
        pool.launchLevel = 0
        let topology = Topology(levels: [TopologyLevel(name: "rack", labelKey: "rack")])
        var group = PodGroup(key: PodGroupKey(namespace: "ml", name: "pair"), minMember: 2)
        group.topology = [TopologyConstraint(axis: .level(0), isRequired: true)]
        let pods = ["a", "b"].map { name in
            var pod = Self.pod(name)
            pod.state.group = group.key
            return pod
        }
        var world = CapacityWorld(pods: [], pool: pool)
        world.apply(
            .observed(ObservedCluster(pods: pods, groups: [group], topology: topology, pools: [pool])))
        #expect(world.briefs == ["record t-1 2 in a launching []"])
        world.write()
        for rack in ["r1", nil] {
            var unanswered = world
            unanswered.apply(
                .nodeChanged(
                    Self.node("m1") {
                        $0.labels["node.kubernetes.io/instance-type"] = "box-8"
                        $0.labels["rack"] = rack
                        ($0.topologyPath, $0.creationSeconds) = ([rack], 1_000_100)
                    }))
            #expect(Self.purchases(unanswered) == [], "a node before the answer, with the rack \(rack ?? "unknown")")
        }
        world.launch(.launched([MachineID("m1"), MachineID("m2")]))
        world.write()
        var (sameRack, unlabelled) = (world, world)
        unlabelled.apply(.nodeChanged(Self.node("m1") { $0.topologyPath = [nil] }))
        unlabelled.write()
        #expect(Self.purchases(unlabelled) == [], "its rack may still come")
        func join(_ name: String, rack: String, _ world: inout CapacityWorld) {
            world.apply(
                .nodeChanged(
                    Self.node(name) {
                        $0.labels["rack"] = rack
                        $0.topologyPath = [rack]
                    }))
            world.write()
        }
        join("m1", rack: "r1", &sameRack)
        #expect(Self.purchases(sameRack) == [], "the second will be where the first is")
        join("m2", rack: "r1", &sameRack)
        #expect(sameRack.releasedPods == ["a", "b"])
        join("m1", rack: "r1", &world)
        join("m2", rack: "r2", &world)
        #expect(!world.briefs.contains { $0.contains(" in a launching") })
    }

    @Test("an unrelated new node counts while it starts, but not longer")
    func madeByOthers() {
        let starting = Self.node("n1", taints: [.notReady]) {
            $0.labels["node.kubernetes.io/instance-type"] = "box-8"
            $0.creationSeconds = 999_990
            $0.allocatable[.nvidiaGPU] = 0
            $0.devicePools = []
        }
        var world = CapacityWorld(nodes: [starting], pods: [Self.pod()])
        #expect(Self.purchases(world) == [])
        world.pass(600_000)
        #expect(Self.purchases(world).count == 1)
    }
}

extension CapacityWorld {
    fileprivate var releasedPods: [String] {
        self.actions.compactMap { if case .release(let target, _) = $0.kind { target.key.name } else { nil } }
    }
}
