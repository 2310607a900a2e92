import ControlLoop
import LoopTranscripts
import SchedulingModel
import TestSupport
import Testing

@Suite("Buying beside Karpenter and cluster-autoscaler")
struct NeighbourTests {
    private static func pool(maxNodes: Int = 10, _ change: (inout NodePool) -> Void = { _ in }) -> NodePool {
        var pool = CapacityWorld.pool(maxNodes: maxNodes)
        pool.offerings.removeLast()
        pool.offerings[0].capacity = ResourceAmounts([.nvidiaGPU: 8])
        pool.isBesideAutoscaler = true
        change(&pool)
        return pool
    }

    private static func pod(
        _ name: String, gpus: Int = 8, on node: String? = nil, _ mechanism: ObservedPod.PlacementMechanism = .gate,
        change: (inout PodState) -> Void = { _ in }
    ) -> ObservedPod {
        var state = PodState.gpu(name, count: gpus, on: node)
        change(&state)
        return ObservedPod(state: state, uid: name, version: 1, mechanism: mechanism)
    }

    @Test("an ordinary pod is left to the other autoscaler, and a gated one beside it gets exactly its own node")
    func ordinaryPod() {
        let pods = [Self.pod("gated"), Self.pod("plain", .scheduler) { $0.priority = 9 }]
        let world = CapacityWorld(pods: pods, pool: Self.pool())
        #expect(world.briefs == ["record t-1 1 in a launching []"])
        #expect(world.loop.published?.purchases?.unserved.map(\.reason) == [.leftToAutoscaler])
    }

    @Test(
        "a pod without accelerators gets a machine with accelerators only if it selects the pool",
        arguments: [false, true])
    func webPod(selects: Bool) {
        let pool = Self.pool { $0.offerings[0].template.labels[NodePool.label] = "gpus" }
        let pod = Self.pod("web", gpus: 0) { if selects { $0.constraints.nodeSelector = [NodePool.label: "gpus"] } }
        #expect(CapacityWorld(pods: [pod], pool: pool).briefs.count == (selects ? 1 : 0))
    }

    @Test(
        "a web pod does not keep a machine with accelerators: it is evicted, and its successor does not reopen the node"
    )
    func evictsWebPod() {
        var world = CapacityWorld.bought(1, pods: [Self.pod("web", gpus: 0, on: "m1", .scheduler)], pool: Self.pool())
        ConsolidationTests.settle(&world)
        #expect(ConsolidationTests.evicted(world) == ["web off m1"])
        world.apply(.podChanged(Self.pod("web-2", gpus: 0, .scheduler)))
        world.apply(.podRemoved(PodKey(namespace: "ml", name: "web"), uid: "web"))
        world.write()
        #expect(world.briefs == ["delete m1"])
    }

    @Test("a pod stays if no other autoscaler would give it a node", arguments: [false, true])
    func keepsWebPod(isBesideAutoscaler: Bool) {
        let pod = Self.pod("web", gpus: 0, on: "m1", .scheduler) {
            if isBesideAutoscaler { $0.constraints.nodeSelector = ["gpu": "yes"] }
        }
        var world = CapacityWorld.bought(1, pods: [pod], pool: Self.pool { $0.isBesideAutoscaler = isBesideAutoscaler })
        world.pass(3_600_000)
        #expect(world.briefs.isEmpty)
    }

    @Test("after a refusal, independent pods ask for fewer nodes at once")
    func fewer() {
        var world = CapacityWorld(
            pods: (0..<5).map { Self.pod("p\($0)") }, pool: Self.pool { $0.launchWaitSeconds = 900 })
        var sizes: [Int] = []
        for _ in 0..<4 {
            world.write()
            for case .launch(let claim) in world.asked.map(\.kind) { sizes.append(claim.count) }
            world.launch(.refused(.noCapacity))
        }
        #expect(sizes == [5, 2, 1])
    }

    @Test("the back-off grows although each refused order is repeated with fewer nodes")
    func growingBackoff() {
        var world = CapacityWorld(
            pods: (0..<2).map { Self.pod("p\($0)") }, pool: Self.pool { $0.launchWaitSeconds = 900 })
        var orders = 0
        for _ in 0..<360 {
            world.write()
            for case .launch(let claim) in world.asked.map(\.kind) where claim.count == 2 { orders += 1 }
            world.launch(.refused(.noCapacity))
            world.answerList([])
            world.pass(10_000)
        }
        #expect((4...10).contains(orders))
    }

    @Test("a node that waits for cluster-autoscaler to remove it is used again")
    func reuse() {
        let pool = Self.pool(maxNodes: 1) { $0.reusesLeavingNodes = true }
        var world = CapacityWorld.bought(1, pods: [], pool: pool, taints: [.scaleDown])
        world.pass(60_000)
        world.write()
        #expect(world.briefs == ["delete m1"])
        world.answer(world.asked[0], .underWay)
        world.answerList([.init(id: MachineID("m1"), offering: CapacityWorld.spot, token: "t-m1")])
        world.apply(.podChanged(Self.pod("new")))
        #expect(
            world.briefs.sorted() == ["record t-m1 1 in a launched [m1 joined]", "untaint m1 berth.dev/giving-back"])
    }

    @Test("a launch asks for EFA only if its pods do", arguments: [0, 4])
    func efa(interfaces: Int64) {
        let pool = Self.pool {
            $0.attachesEFAOnRequest = true
            $0.offerings[0].template.allocatable[.efa] = 4
        }
        var world = CapacityWorld(pods: [Self.pod("p") { $0.requests[.efa] = interfaces }], pool: pool)
        world.write()
        #expect(world.written["t-1"]?.needsEFA == (interfaces > 0))
    }

    @Test("Karpenter is told to wait for GPUs only if the nodes will have them", arguments: [0, 8])
    func awaitsGPUs(count: Int) {
        let pool = Self.pool {
            ($0.launchesFailLate, $0.minNodes) = (true, 1)
            if count == 0 { $0.offerings[0].template.devicePools = [] }
            $0.offerings[0].template.allocatable[.nvidiaGPU] = Int64(count)
        }
        var world = CapacityWorld(pods: [], pool: pool)
        world.write()
        #expect(world.written["t-1"]?.awaitsGPUs == (count > 0))
    }

    @Test("Karpenter waits for no whole GPU on a node with MIG slices")
    func slices() {
        let pool = Self.pool {
            ($0.launchesFailLate, $0.minNodes) = (true, 1)
            $0.offerings[0].template.allocatable[ResourceName("nvidia.com/mig-1g.5gb")] = 56
        }
        var world = CapacityWorld(pods: [], pool: pool)
        world.write()
        #expect(world.written["t-1"]?.awaitsGPUs == false)
    }

    @Test("each launch has the value of an open label that its pods select, and is not repeated")
    func openLabel() {
        let pods = ["a", "b"].map { team in Self.pod(team, gpus: 1) { $0.constraints.nodeSelector = ["team": team] } }
        var world = CapacityWorld(
            pods: pods, pool: Self.pool { $0.openLabels = [LabelRequirement(key: "team", .exists)] })
        world.write()
        world.pass(1000)
        world.write()
        #expect(world.written.values.map { $0.labels["team"] ?? "" }.sorted() == ["a", "b"])
    }

    @Test(
        "a launch has a value for each label that its pool requires, with or without a pod",
        arguments: [
            (LabelRequirement(key: "team", .exists), "0"), (LabelRequirement(key: "team", .isGreater(than: 4)), "5"),
            (LabelRequirement(key: "team", .isNotIn(["a"])), "none"),
        ], [true, false])
    func requiredLabel(example: (requirement: LabelRequirement, value: String), hasPod: Bool) {
        let pool: NodePool = Self.pool { ($0.openLabels, $0.minNodes) = ([example.requirement], hasPod ? 0 : 1) }
        var world: CapacityWorld = CapacityWorld(pods: hasPod ? [Self.pod("p")] : [], pool: pool)
        world.write()
        #expect(world.written.values.map { $0.labels["team"] ?? "none" } == [example.value])
    }

    @Test(
        "no node is bought with a value that its pod excludes",
        arguments: [
            (LabelRequirement(key: "team", .isNotIn(["0"])), ["any"]),
            (LabelRequirement(key: "team", .doesNotExist), []),
        ])
    func excludedValue(affinity: LabelRequirement, values: [String]) {
        let pod: ObservedPod = Self.pod("p") {
            $0.constraints.requiredNodeAffinity = NodeSelector([NodeSelectorTerm(labels: [affinity])])
        }
        var world: CapacityWorld = CapacityWorld(
            pods: [pod], pool: Self.pool { $0.openLabels = [LabelRequirement(key: "team", .exists)] })
        world.write()
        #expect(world.written.values.map { $0.labels["team"] ?? "none" } == values)
    }

    @Test(
        "after a few refusals of spot, the other types are the last choice",
        arguments: [(1, 6, true, 6), (5, 1, true, 4), (5, 3, true, 4), (5, 1, false, 5)])
    func soldOut(types: Int, zones: Int, hasOnDemand: Bool, refusals: Int) {
        var pool = CapacityWorld.pool()
        let spot = (0..<types * zones).map { index in
            var offering = pool.offerings[0]
            offering.key = OfferingKey(
                instanceType: "box-\(index / zones)", zone: "z\(index % zones)", capacityType: .spot)
            offering.pricePerHourMicroUSD += Int64(index / zones) * 100_000
            return offering
        }
        pool.offerings = spot + (hasOnDemand ? [pool.offerings[1]] : [])
        var world = CapacityWorld(pods: [Self.pod("p")], pool: pool)
        for _ in 0..<20 where !world.written.values.contains(where: { $0.offering == CapacityWorld.onDemand }) {
            world.launch(.refused(.noCapacity))
            world.write()
        }
        #expect(world.written.values.count { $0.offering.capacityType == .spot } == refusals)
        #expect(world.written.count == refusals + (hasOnDemand ? 1 : 0))
    }

    @Test("nodes that hold their pods only in one arrangement are not followed by another")
    func tightPurchase() {
        let sizes: [(count: Int, gpus: Int, cores: Int64)] = [(6, 1, 20), (3, 8, 16), (3, 2, 60), (1, 1, 30)]
        let pods = sizes.flatMap { repeatElement($0, count: $0.count) }.enumerated().map { index, size in
            Self.pod("p\(index)", gpus: size.gpus) { $0.requests[.cpu] = size.cores * 1000 }
        }
        var world = CapacityWorld(pods: pods, pool: Self.pool { $0.offerings[0].template.allocatable[.cpu] = 95_000 })
        world.write()
        world.pass(1000)
        world.write()
        #expect(world.written.values.map(\.count) == [7])
    }

    @Test("a known end is announced in time for a checkpoint and a replacement, also after a restart")
    func knownEnd() throws {
        let pool = Self.pool { $0.nodeLifeSeconds = 7200 }
        var first = CapacityWorld(pods: [Self.pod("p")], pool: pool)
        first.write()
        first.launch(.launched([MachineID("m1")]))
        first.write()
        var claim = try #require(first.written["t-1"])
        claim.version = 5
        var world = CapacityWorld(
            nodes: [CapacityWorld.node("m1")], pods: [Self.pod("p", on: "m1", .scheduler)], pool: pool,
            claims: [claim],
            machines: [.init(id: MachineID("m1"), offering: CapacityWorld.spot, token: "t-1")],
            configuration: Self.restarted)
        world.pass(0)
        world.write()
        world.pass(6_599_999)
        #expect(world.briefs.isEmpty)
        #expect(world.loop.nextDeadlineMillis == 6_600_000)
        world.pass(1)
        world.pass(0)
        #expect(
            world.briefs.sorted() == [
                "mark p by 1007170000", "record u-1 1 in a launching []", "taint m1 berth.dev/interruption",
            ])
    }

    /// A node `m1` with one pod, whose claim ends an hour after the start of the world.
    private static func ending(_ pod: ObservedPod, _ pool: NodePool) -> CapacityWorld {
        var claim = LaunchClaim(
            token: "old", pool: "gpus", offering: CapacityWorld.spot, count: 1, sinceMillis: 999_990_000,
            phase: .launched, machines: [.init(id: MachineID("m1"), phase: .joined)], version: 5)
        claim.endMillis = 1_003_600_000
        return CapacityWorld(
            nodes: [CapacityWorld.node("m1")], pods: [pod], pool: pool, claims: [claim],
            machines: [.init(id: MachineID("m1"), offering: CapacityWorld.spot, token: "old")])
    }

    @Test("a pod avoids a bought node that ends before it does", arguments: [(600, "m1"), (7200, "m2")])
    func placementBeforeEnd(runSeconds: Int64, expected: String) {
        var world = Self.ending(Self.pod("p", gpus: 4, on: "m1", .scheduler), Self.pool())
        let pod = Self.pod("new", gpus: 4, .binding) { $0.runTime.limitSeconds = runSeconds }
        world.apply([.nodeChanged(.gpu("m2", count: 8)), .podChanged(pod)])
        world.pass(0)
        let nodes = world.actions.compactMap { if case .bind(_, let place) = $0.kind { place.node } else { nil } }
        #expect(nodes == [NodeName(expected)])
    }

    @Test("at expireAfter a protected pod is left to Karpenter", arguments: [false, true])
    func protectedAtExpiry(isProtected: Bool) {
        let pod = Self.pod("p", on: "m1", .scheduler) { $0.refusesDisruption = isProtected }
        var world = Self.ending(pod, Self.pool { $0.launchesFailLate = true })
        world.pass(3_000_000)
        world.pass(590_000)
        let isEvicted = world.actions.contains { if case .evict = $0.kind { true } else { false } }
        #expect(isEvicted != isProtected)
    }

    @Test("an extended Capacity Block does not end its machines at the former time")
    func extendedBlock() {
        let pool = Self.pool { $0.offerings[0].endSeconds = 1_090_000 }
        var world = Self.ending(Self.pod("p", on: "m1", .scheduler), pool)
        world.pass(3_500_000)
        world.write()
        #expect(world.written["old"]?.endMillis == 1_090_000_000)
        #expect(world.briefs.isEmpty)
    }

    @Test("the extension of a Capacity Block is recorded at once")
    func extensionSeenEarly() {
        var world = Self.ending(
            Self.pod("p", on: "m1", .scheduler), Self.pool { $0.offerings[0].endSeconds = 1_003_600 })
        world.apply(.poolsChanged([Self.pool { $0.offerings[0].endSeconds = 1_090_000 }]))
        world.pass(0)
        world.write()
        #expect(world.written["old"]?.endMillis == 1_090_000_000)
    }

    @Test("no pod is moved to a node that ends soon", arguments: [Int64(3600), 86_400])
    func noMoveBeforeEnd(lifeSeconds: Int64) {
        let names = ["m1", "m2"]
        var claims = names.map {
            LaunchClaim(
                token: $0, pool: "gpus", offering: CapacityWorld.spot, count: 1, sinceMillis: 999_990_000,
                phase: .launched, machines: [.init(id: MachineID($0), phase: .joined)], version: 5)
        }
        claims[1].endMillis = 1_000_000_000 + lifeSeconds * 1000
        let staying = ConsolidationTests.pod("b", 4, on: "m2") { $0.refusesDisruption = true }
        var world = CapacityWorld(
            nodes: names.map { CapacityWorld.node($0) }, pods: [ConsolidationTests.pod("a", on: "m1"), staying],
            claims: claims, machines: names.map { .init(id: MachineID($0), offering: CapacityWorld.spot, token: $0) })
        world.pass(600_000)
        if !world.briefs.isEmpty { ConsolidationTests.settle(&world) }
        #expect(ConsolidationTests.evicted(world) == (lifeSeconds > 3600 ? ["a off m1"] : []))
    }

    @Test("no money is kept for work that could never start beside a service", arguments: [false, true])
    func moneyBesideService(isService: Bool) {
        let pool = Self.pool { $0.spendLimits = [SpendLimit(.total, maxPerHourMicroUSD: 2_000_000)] }
        let gang = PodGroupKey(namespace: "ml", name: "g")
        let members = ["g0", "g1"].map { name in
            Self.pod(name) { state in
                state.group = gang
                state.priority = 9
            }
        }
        let running = Self.pod("s", on: "m1", .scheduler) { $0.runTime.isService = isService }
        let world = CapacityWorld.bought(
            1, pods: members + [running, Self.pod("small")], groups: [PodGroup(key: gang, minMember: 2)], pool: pool)
        #expect(world.briefs.count == (isService ? 1 : 0))
    }

    @Test("Berth buys for an ordinary pod that selects its pool, which no autoscaler can serve")
    func selectsPool() {
        let pool = Self.pool { $0.offerings[0].template.labels[NodePool.label] = "gpus" }
        let pod = Self.pod("p", .scheduler) { $0.constraints.nodeSelector = [NodePool.label: "gpus"] }
        #expect(CapacityWorld(pods: [pod], pool: pool).briefs == ["record t-1 1 in a launching []"])
    }

    private static var restarted: ControlLoopConfiguration {
        var configuration = CapacityWorld.configuration()
        configuration.tokenPrefix = "u"
        return configuration
    }

    @Test(
        "running machines count towards the limit in dollars, even if their pool was removed",
        arguments: ["gpus", "old"])
    func spendLimit(owner: String) {
        var claim = LaunchClaim(
            token: "old", pool: owner, offering: CapacityWorld.spot, count: 1, sinceMillis: 999_990_000,
            phase: .launched, machines: [.init(id: MachineID("m1"), phase: .joined)], version: 5)
        claim.pricePerHourMicroUSD = 1_000_000
        let world = CapacityWorld(
            nodes: [CapacityWorld.node("m1")],
            pods: [Self.pod("a", on: "m1", .scheduler), Self.pod("b"), Self.pod("c")],
            pool: Self.pool { $0.spendLimits = [SpendLimit(.total, maxPerHourMicroUSD: 2_500_000)] }, claims: [claim],
            machines: [.init(id: MachineID("m1"), offering: CapacityWorld.spot, token: "old")])
        #expect(world.briefs == ["record t-1 1 in a launching []"])
    }

    @Test("an empty node stays as long as its pool's owner demands")
    func consolidateAfter() {
        var world = CapacityWorld.bought(1, pods: [], pool: Self.pool { $0.consolidateAfterSeconds = 3600 })
        world.pass(3_599_999)
        #expect(world.briefs.isEmpty)
        world.pass(1)
        #expect(world.briefs == ["taint m1 berth.dev/giving-back"])
    }

    @Test("an empty node waits only for the short delay of its NodePool", arguments: [false, true])
    func shortDelay(isNodePool: Bool) {
        let pool = Self.pool { ($0.launchesFailLate, $0.consolidateAfterSeconds) = (isNodePool, 10) }
        var world = CapacityWorld.bought(1, pods: [], pool: pool)
        for _ in 0..<4 { world.pass(5000) }
        #expect(world.briefs.contains { $0.contains("taint m1") } == isNodePool)
    }

    @Test("an empty node is hidden from Karpenter, still gets a pod, and is then shown again")
    func hidesEmptyNode() {
        var configuration = CapacityWorld.configuration()
        configuration.hidesKeptNodes = true
        var world = CapacityWorld.bought(
            2, pods: [Self.pod("job", on: "m2")], pool: Self.pool { $0.launchesFailLate = true },
            configuration: configuration)
        #expect(world.briefs == ["taint m1 \(Taint.kept.key)"])
        for action in world.asked { world.answer(action, .succeeded) }
        var hidden = CapacityWorld.node("m1")
        hidden.isHiddenFromKarpenter = true
        world.apply([.nodeChanged(hidden), .podChanged(Self.pod("next", .binding))])
        world.pass(5000)
        #expect(world.actions.first?.target.key.name == "next")
        #expect(world.briefs.contains("untaint m1 \(Taint.kept.key)"))
    }

    @Test("Karpenter's own free node is kept while a gang counts on it, and no longer")
    func keepsAwaitedNode() {
        var configuration = CapacityWorld.configuration(from: .controllerDefaults)
        configuration.hidesKeptNodes = true
        let gang = PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: 2)
        let pods = ["a", "b"].map { Self.pod($0) { $0.group = gang.key } }
        var free = CapacityWorld.node("free")
        free.labels["karpenter.sh/nodepool"] = "gpus"
        var world = CapacityWorld(nodes: [free], pods: pods, groups: [gang], configuration: configuration)
        world.pass(5000)
        world.write()
        world.launch(.launched([MachineID("m1")]))
        world.write()
        world.pass(5000)
        #expect(world.briefs == ["taint free \(Taint.kept.key)"])
        for action in world.asked { world.answer(action, .succeeded) }
        free.isHiddenFromKarpenter = true
        world.apply([.nodeChanged(free)] + pods.map { .podRemoved($0.state.key, uid: $0.uid) })
        world.pass(5000)
        #expect(world.briefs.contains("untaint free \(Taint.kept.key)"))
    }

    @Test("a node that waits for the rest of its gang's nodes is hidden from Karpenter")
    func hidesHeldNode() {
        var configuration = CapacityWorld.configuration(from: .controllerDefaults)
        configuration.hidesKeptNodes = true
        let gang = PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: 2)
        var world = CapacityWorld(
            pods: ["a", "b"].map { Self.pod($0) { $0.group = gang.key } }, groups: [gang],
            pool: Self.pool { $0.launchesFailLate = true }, configuration: configuration)
        world.write()
        world.launch(.launched([MachineID("m1"), MachineID("m2")]))
        world.write()
        world.join("m1")
        world.write()
        world.pass(1000)
        #expect(world.briefs.contains("taint m1 \(Taint.kept.key)"))
    }

    @Test("if Karpenter drains a node, Berth buys only for a pod that it had placed", arguments: [false, true])
    func drainedByKarpenter(wasGated: Bool) {
        var pod = Self.pod("web", on: "theirs", .scheduler)
        pod.isPinnedByUs = wasGated
        let node = CapacityWorld.node(
            "theirs", taints: [Taint(key: "karpenter.sh/disrupted", effect: .noSchedule), .beingDeleted])
        let world = CapacityWorld(nodes: [node], pods: [pod], pool: Self.pool())
        #expect(world.briefs.contains { $0.hasPrefix("record") } == wasGated)
    }

    @Test("Berth buys for a drained pod before Karpenter can, and does not wait for further pods")
    func buysBeforeKarpenter() {
        var (pod, configuration) = (Self.pod("web", on: "theirs", .scheduler), CapacityWorld.configuration())
        (pod.isPinnedByUs, configuration.purchaseDelayMillis) = (true, 2000)
        let node = CapacityWorld.node(
            "theirs", taints: [Taint(key: "karpenter.sh/disrupted", effect: .noSchedule), .beingDeleted])
        let world = CapacityWorld(nodes: [node], pods: [pod], pool: Self.pool(), configuration: configuration)
        #expect(world.briefs.contains("record t-1 1 in a launching []"))
    }

    @Test("an analysis is urgent once a batch is complete")
    func purchaseDue() throws {
        var configuration = CapacityWorld.configuration(from: .controller.ofController)
        configuration.purchaseDelayMillis = 2000
        var loop = CapacityWorld(pods: [Self.pod("p")], pool: Self.pool(), configuration: configuration).loop
        #expect(!loop.isPurchaseDue)
        _ = loop.step([.tick], atMillis: try #require(loop.published).atMillis + 400)
        #expect(loop.isPurchaseDue)
    }

    @Test("the controller buys when pods stop coming, and after two seconds at most", arguments: [1, 3, 7])
    func batch(count: Int) {
        var configuration = CapacityWorld.configuration(from: .controller.ofController)
        configuration.purchaseDelayMillis = 2000
        var world = CapacityWorld(pods: [Self.pod("p0")], pool: Self.pool(), configuration: configuration)
        for index in 1..<count {
            world.pass(300)
            world.apply(.podChanged(Self.pod("p\(index)")))
        }
        #expect(world.briefs.isEmpty)
        world.pass(count == 7 ? 200 : 400)
        #expect(world.briefs == ["record t-1 \(count) in a launching []"])
    }
}
