import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@Suite("After a refusal, Karpenter chooses the offering")
struct WideLaunchTests {
    private static let zone: String = "topology.kubernetes.io/zone"
    private static let pair: [PodGroup] = [PodGroup(key: PodGroupKey(namespace: "ml", name: "pair"), minMember: 2)]

    private static func key(_ type: String, _ zone: String, _ terms: CapacityType = .onDemand) -> OfferingKey {
        OfferingKey(instanceType: type, zone: zone, capacityType: terms)
    }

    /// Spot costs half as much.
    private static func pool(_ terms: [CapacityType] = [.onDemand], maxUSD: Int64? = nil) -> NodePool {
        let types: [(String, Int, Int64)] = [("tiny", 1, 1), ("cheap", 4, 2), ("dear", 4, 3), ("large", 8, 9)]
        var pool: NodePool = NodePool(name: "gpus", offerings: [])
        for (type, gpus, price) in types {
            for key in terms.flatMap({ [Self.key(type, "a", $0), Self.key(type, "b", $0)] }) {
                var offering: NodeOffering = NodeOffering(
                    pool: "gpus", key: key,
                    pricePerHourMicroUSD: price * (key.capacityType == .spot ? 500_000 : 1_000_000),
                    template: .gpu("template", count: gpus, labels: [Self.zone: key.zone]))
                offering.capacity[.nvidiaGPU] = Int64(gpus)
                pool.offerings.append(offering)
            }
        }
        (pool.usesNodeClaims, pool.launchesFailLate, pool.mayHaveOtherZones) = (true, true, true)
        if let maxUSD { pool.spendLimits = [SpendLimit(.total, maxPerHourMicroUSD: maxUSD * 1_000_000)] }
        return pool
    }

    private static func pod(
        _ name: String = "p", group: String? = nil, _ change: (inout PodState) -> Void = { _ in }
    ) -> ObservedPod {
        var state: PodState = .gpu(name, count: 4, group: group)
        change(&state)
        return ObservedPod(state: state, uid: name, version: 1, mechanism: .gate)
    }

    /// The launch `t-1` has been refused, and `t-2` is written.
    private static func refused(_ pods: [ObservedPod] = [Self.pod()], _ pool: NodePool = Self.pool()) -> CapacityWorld {
        var world: CapacityWorld = CapacityWorld(pods: pods, groups: Self.pair, pool: pool)
        world.write()
        #expect(world.written["t-1"]?.range == nil)
        world.answer(LaunchReport(token: "t-1", answer: "no quota", isSoldOut: true), .refused(.noCapacity))
        return world
    }

    @Test("the next launch allows every type that fits, in any zone, and the pod gets the answer")
    func wide() {
        let world = Self.refused()
        #expect(world.written["t-2"]?.range == OfferingRange(instanceTypes: ["cheap", "dear", "large"], zones: []))
        #expect(
            world.loop.published?.launchFailures == [Self.pod().state.key: LaunchFailure(["no quota"], isOwn: true)])
    }

    @Test("the answer stays with its pod through every retry, and another pod learns that it was for other work")
    func ownAnswer() {
        var world = Self.refused()
        world.answer(LaunchReport(token: "t-2", answer: "no quota", isSoldOut: true), .refused(.noCapacity))
        let (own, other) = (Self.pod().state.key, Self.pod("q").state.key)
        world.apply(.podChanged(Self.pod("q")))
        var seen: Set<LaunchFailure?> = []
        for _ in 0..<80 {
            #expect(world.loop.published?.launchFailures[own] == LaunchFailure(["no quota"], isOwn: true))
            seen.insert(world.loop.published?.launchFailures[other])
            world.pass(1000)
            world.write()
        }
        #expect(world.written["t-3"] != nil)
        #expect(seen == [nil, LaunchFailure(["no quota"], isOwn: false)])
    }

    @Test("the answer stays if a node for other work joins")
    func otherNode() {
        var world = Self.refused()
        world.apply(.podChanged(Self.pod("q") { $0 = .gpu("q", count: 1) }))
        world.pass(5000)
        world.write()
        for action in world.asked {
            guard case .launch(let claim) = action.kind, claim.token == "t-3" else { continue }
            world.answer(action, .launched([MachineID("m1")]))
        }
        var node: NodeState = .gpu("m1", count: 1, labels: [Self.zone: "a"])
        node.providerID = "sim:///a/m1"
        world.apply(.nodeChanged(node))
        world.write()
        world.write()
        #expect(world.written["t-3"]?.machines.map(\.phase) == [.joined])
        #expect(world.loop.published?.launchFailures[Self.pod().state.key]?.answers == ["no quota"])
    }

    @Test("a much more expensive type waits for one that only some zones have")
    func leftOut() {
        var pool = Self.pool()
        pool.offerings.removeAll { $0.key == Self.key("dear", "a") }
        #expect(Self.refused([Self.pod()], pool).written["t-2"]?.range?.instanceTypes == ["cheap"])
    }

    @Test("another provider is still asked for one offering")
    func otherProvider() throws {
        var pool = Self.pool()
        pool.usesNodeClaims = false
        #expect(try #require(Self.refused([Self.pod()], pool).written["t-2"]).range == nil)
    }

    @Test("all its offerings back off together, and a long answer is cut")
    func backoff() {
        var world = Self.refused()
        let long: String = String(repeating: "x\n", count: 9000)
        world.answer(LaunchReport(token: "t-2", answer: long, isSoldOut: true), .refused(.noCapacity))
        world.pass(29_000)
        world.write()
        #expect(world.written.count == 2)
        #expect(world.loop.published?.launchFailures.values.first?.answers.map(\.utf8.count) == [320, 8])
        world.pass(32_000)
        world.write()
        #expect(world.written["t-3"]?.range == world.written["t-2"]?.range)
    }

    @Test("after a failure that Karpenter does not remember, the other types are tried")
    func otherFailure() {
        var world = Self.refused()
        world.answer(LaunchReport(token: "t-2", answer: "bad image"), .refused(.noCapacity))
        #expect(world.written["t-3"]?.range?.instanceTypes == ["dear", "large"])
    }

    @Test("it stays within a limit in dollars, and counts at its highest price until it has a machine")
    func dollars() {
        var world = Self.refused([Self.pod()], Self.pool(maxUSD: 4))
        #expect(world.written["t-2"]?.range?.instanceTypes == ["cheap", "dear"])
        world.apply(.podChanged(Self.pod("q")))
        world.write()
        #expect(world.written.count == 2)
        world.answer(LaunchReport(token: "t-2", offering: Self.key("cheap", "b")), .launched([MachineID("m1")]))
        #expect(world.written["t-2"]?.pricePerHourMicroUSD == 2_000_000)
        #expect(world.written["t-3"]?.range?.instanceTypes == ["cheap"])
    }

    @Test("spot may cost no more than on demand, and work that avoids spot gets none", arguments: [false, true])
    func spot(avoidsSpot: Bool) {
        let claim = Self.refused([Self.pod { $0.constraints.avoidsSpot = avoidsSpot }], Self.pool([.spot, .onDemand]))
            .written["t-2"]
        #expect(claim?.offering.capacityType == (avoidsSpot ? .onDemand : .spot))
        #expect(claim?.range?.instanceTypes == (avoidsSpot ? ["cheap", "dear", "large"] : ["cheap", "dear"]))
    }

    @Test("a pod keeps the zone that it selects, or that its spread needs", arguments: [false, true])
    func keptZone(spreads: Bool) throws {
        let pod = Self.pod {
            if spreads {
                $0.constraints.topologySpread = [.init(maxSkew: 1, topologyKey: Self.zone, selector: LabelSelector([]))]
            } else {
                $0.constraints.nodeSelector = [Self.zone: "b"]
            }
        }
        let claim = try #require(Self.refused([pod]).written["t-2"])
        #expect(claim.range?.zones == [claim.offering.zone])
    }

    @Test("a gang's other machines follow the first, also into an unknown zone, and nothing is bought twice")
    func gang() {
        var world = Self.refused(["p", "q"].map { Self.pod($0, group: "pair") })
        #expect(world.written["t-2"]?.range?.instanceTypes == ["cheap", "dear"])
        world.answer(LaunchReport(token: "t-2", offering: Self.key("dear", "0")), .underWay)
        world.pass(2000)
        world.write()
        let asked: [LaunchClaim] = world.asked.compactMap {
            if case .launch(let claim) = $0.kind { claim } else { nil }
        }
        #expect(asked.map(\.offering) == [Self.key("dear", "0")])
        #expect(asked.first?.range == nil)
        #expect(world.written.count == 2)
    }

    @Test("a new leader learns the offering from the list if the pod already runs")
    func newLeader() throws {
        let claim = try #require(Self.refused().written["t-2"])
        var world = CapacityWorld(
            nodes: [CapacityWorld.node("m1")], pods: [Self.pod { $0.schedulingPhase = .bound(NodeName("m1")) }],
            pool: Self.pool(), claims: [claim],
            machines: [ListedMachine(id: MachineID("m1"), offering: Self.key("large", "a"), token: "t-2")])
        world.write()
        world.write()
        #expect(world.written["t-2"]?.offering == Self.key("large", "a"))
    }

    @Test("a machine that fails before its node comes is noticed within seconds, and its offering is left out")
    func lateFailure() {
        var world = CapacityWorld(pods: [Self.pod()], pool: Self.pool())
        world.write()
        world.answer(LaunchReport(token: "t-1"), .launched([MachineID("m1")]))
        world.pass(4000)
        world.loop.receive(LaunchReport(token: "t-1", answer: "allocation failed"))
        world.answerList([])
        world.write()
        #expect(world.written["t-2"]?.range?.zones == ["b"])
        #expect(world.loop.published?.launchFailures.values.first?.answers == ["allocation failed"])
    }

    @Test("a pool's minimum gets no larger machines")
    func minimum() {
        var pool = Self.pool()
        pool.minNodes = 1
        #expect(Self.refused([], pool).written["t-2"]?.range == OfferingRange(instanceTypes: ["tiny"], zones: []))
    }
}

extension CapacityWorld {
    fileprivate mutating func answer(_ report: LaunchReport, _ result: PoolResult) {
        self.loop.receive(report)
        self.launch(result)
        self.write()
    }
}
