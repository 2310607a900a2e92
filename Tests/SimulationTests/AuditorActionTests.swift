import ControlLoop
import SchedulingModel
import Testing

@testable import Simulation

/// Actions that Berth must not request, each with what the auditor says of it.
@Suite("The simulation's auditor and what Berth requests")
struct AuditorActionTests {
    private static let (n0, n1) = (NodeName("n0"), NodeName("n1"))

    private static func key(_ name: String) -> PodKey { PodKey(namespace: "ml", name: name) }

    /// Pod 0 of a workload, with the pod's name as UID.
    private static func pod(
        _ name: String, on node: NodeName?, gang minMember: Int? = nil, priority: Int32 = 0, devices: Int = 1,
        _ change: (inout PodState) -> Void = { _ in }
    ) -> ObservedPod {
        let workload = SimulatedWorkload(
            name: minMember == nil ? name : "gang", podCount: 3, devicesPerPod: devices, priority: priority,
            mechanism: .binding, minMember: minMember)
        var state = workload.pod(0)
        state.key = Self.key(name)
        if let node { state.schedulingPhase = .bound(node) }
        change(&state)
        return ObservedPod(state: state, uid: name, version: 1, mechanism: .binding)
    }

    /// A replica that sees two nodes of 8 devices and these pods, and has planned for them.
    private static func replica(_ pods: [ObservedPod]) -> SimulatedReplica {
        var replica = SimulatedReplica(seed: 1, seesWhole: true)
        for node in [Self.n0, Self.n1] {
            replica.view.nodes[node] = .simulated(node.rawValue, Hardware(devices: 8), rack: "r0")
        }
        for pod in pods { replica.view.pods[pod.state.key] = pod }
        let gang = PodGroup(key: PodGroupKey(namespace: "ml", name: "gang"), minMember: 2)
        if pods.contains(where: { $0.state.group == gang.key }) { replica.view.groups[gang.key] = gang }
        let topology = Topology(levels: [TopologyLevel(name: "rack", labelKey: "rack")])
        _ = replica.loop.step([.observed(replica.view.cluster(topology))], atMillis: 0)
        _ = replica.loop.step([.tick], atMillis: 10_000)
        return replica
    }

    private static func target(_ pod: String) -> PodTarget { PodTarget(key: Self.key(pod), uid: pod, version: 1) }

    private static func evictions(_ reasons: KeyValuePairs<String, EvictionReason>) -> [Action] {
        reasons.enumerated().map { index, entry in
            Action(id: ActionID(rawValue: UInt64(index)), kind: .evict(Self.target(entry.key), entry.value))
        }
    }

    private static func finding(_ actions: [Action], by replica: SimulatedReplica) -> String? {
        var auditor = Auditor()
        auditor.check(actions, of: replica, QueuePolicy(), atMillis: 1)
        return auditor.finding
    }

    // MARK: Releases

    @Test("a node given away while a released pod may still hold it", arguments: [(599_000, true), (601_000, false)])
    func releasedTwice(atMillis: Int64, isFinding: Bool) throws {
        var store = SimulatedStore(topology: Topology())
        var auditor = Auditor()
        auditor.noteNode(.simulated("n0", Hardware(devices: 8), rack: "r0"), atMillis: 0)
        for (name, time) in [("first", 0), ("second", atMillis)] {
            store.create(Self.pod(name, on: nil, devices: 8).state, mechanism: .gate)
            let pod = try #require(store.pods[Self.key(name)]).observed
            _ = store.release(PodTarget(key: pod.state.key, uid: pod.uid, version: pod.version), to: Self.n0)
            auditor.checkRoom(for: Assignment(pod: pod.state.key, node: Self.n0), store, atMillis: time)
        }
        #expect((auditor.finding?.contains("over-committed") == true) == isFinding)
    }

    @Test("a gang member that starts with fewer peers than the gang's minimum")
    func tornGang() {
        let replica = Self.replica([Self.pod("a", on: nil, gang: 2), Self.pod("b", on: nil, gang: 2)])
        func start(_ pods: [String]) -> String? {
            Self.finding(
                pods.enumerated().map { index, pod in
                    let place = Assignment(pod: Self.key(pod), node: Self.n0)
                    return Action(id: ActionID(rawValue: UInt64(index)), kind: .bind(Self.target(pod), place))
                }, by: replica)
        }
        #expect(start(["a", "b"]) == nil)
        #expect(start(["a"]) == "gang ml/gang is released with 1 of at least 2 members at 1")
    }

    @Test("a gang member that passes the extender without enough peers")
    func tornGangAtExtender() throws {
        let pods = [Self.pod("a", on: nil, gang: 2), Self.pod("b", on: nil, gang: 2)]
        var plan = try #require(Self.replica(pods).loop.published)
        #expect(ChaosWorld.tornGang(plan, pods[0]) == nil)
        plan.plan.assignments.removeLast()
        #expect(
            ChaosWorld.tornGang(plan, pods[0]) == "ml/a passes the extender with 1 of at least 2 members")
    }

    @Test("pods that are placed on a node without enough capacity")
    func overCommitted() {
        var world = ChaosWorld(seed: 1, options: ChaosOptions.plain)
        let workload = SimulatedWorkload(name: "w", podCount: 2, devicesPerPod: 5, priority: 0, mechanism: .binding)
        world.auditor.noteNode(.simulated("n0", Hardware(devices: 8), rack: nil), atMillis: 0)
        for index in 0...1 {
            let pod = workload.pod(index)
            world.store.create(pod, mechanism: .binding)
            let uid = world.store.pods[pod.key]?.observed.uid ?? ""
            _ = world.store.bind(pod.key, uid: uid, to: Self.n0, isPlacedByBerth: true)
            world.auditor.checkRoom(for: Assignment(pod: pod.key, node: Self.n0), world.store, atMillis: 1)
            #expect((world.auditor.finding == nil) == (index == 0))
        }
        #expect(world.auditor.finding?.hasPrefix("n0 is over-committed by Berth: 2 nvidia.com/gpu too few") == true)
    }

    // MARK: Evictions

    @Test("an eviction for a pod that is no more important, does not wait, or finds its victim gone")
    func preemptions() {
        func finding(victim: ObservedPod, preemptor: ObservedPod) -> String? {
            Self.finding(
                Self.evictions(["v": .preempted(for: Self.key("p"))]), by: Self.replica([victim, preemptor]))
        }
        let (victim, preemptor) = (Self.pod("v", on: Self.n0), Self.pod("p", on: nil, priority: 10, devices: 8))
        #expect(finding(victim: victim, preemptor: preemptor) == nil)
        #expect(
            finding(victim: Self.pod("v", on: nil), preemptor: preemptor)
                == "ml/v is evicted for ml/p and does not run, at 1")
        #expect(
            finding(victim: victim, preemptor: Self.pod("p", on: Self.n1, priority: 10))
                == "ml/v is evicted for ml/p, which does not wait, at 1")
        #expect(
            finding(victim: victim, preemptor: Self.pod("p", on: nil))
                == "ml/v is evicted for ml/p, which is no more important, at 1")
    }

    @Test("a running pod that is evicted because of its node, and a whole gang that is evicted as incomplete")
    func holds() {
        let pods = [Self.pod("a", on: Self.n0, gang: 2), Self.pod("b", on: Self.n1, gang: 2)]
        let replica = Self.replica(pods)
        let gang = PodGroupKey(namespace: "ml", name: "gang")
        #expect(
            Self.finding(Self.evictions(["a": .pinnedWithoutRoom(Self.n0)]), by: replica)?.hasSuffix("and runs, at 1")
                == true)
        #expect(
            Self.finding(Self.evictions(["a": .gangIncomplete(gang)]), by: replica)
                == "ml/a is evicted with its gang, which is whole, at 1")
    }

    @Test("the last member of a broken gang goes without its reason only if its eviction had begun")
    func restOfBrokenGang() {
        for reason in [EvictionReason.pinnedWithoutRoom(Self.n0), .preempted(for: Self.key("gone"))] {
            var replica = Self.replica([Self.pod("a", on: Self.n0, gang: 2)])
            let actions = Self.evictions(["a": reason])
            #expect(Self.finding(actions, by: replica) != nil)
            replica.noteAsked(actions[0])
            #expect(Self.finding(actions, by: replica) == nil)
        }
    }

    @Test("a move against a mark, or of work that would repeat")
    func moves() {
        func finding(_ change: (inout PodState) -> Void) -> String? {
            var auditor = Auditor()
            auditor.checkEviction(
                of: Self.pod("a", on: Self.n0, change), .consolidated(Self.n0), ChaosWorld(seed: 1, options: .plain))
            return auditor.finding
        }
        #expect(finding { _ in } == nil)
        #expect(finding { $0.refusesDisruption = true }?.hasPrefix("ml/a has do-not-disrupt") == true)
        #expect(finding { $0.stopCost = StopCost(.noCheckpoints) } == "ml/a repeats its work to save money at 0")
    }

    // MARK: Calls and devices

    @Test("more than fifteen calls about one object in ten seconds")
    func calls() {
        var auditor = Auditor()
        for call in 0..<15 { auditor.checkRate(of: "pod a", from: "0.0", atMillis: Int64(call)) }
        auditor.checkRate(of: "pod b", from: "0.0", atMillis: 20)
        auditor.checkRate(of: "pod a", from: "0.0", atMillis: 10_000)
        #expect(auditor.finding == nil)
        auditor.checkRate(of: "pod a", from: "0.0", atMillis: 10_000)
        #expect(auditor.finding?.hasPrefix("16 calls about pod a in 10 s") == true)
    }

    @Test("a pod that is bound without the devices that it claims")
    func missingDevices() {
        var workload = SimulatedWorkload(name: "w", podCount: 1, devicesPerPod: 1, priority: 0, mechanism: .binding)
        workload.claimsDevices = true
        let pod = ObservedPod(state: workload.pod(0), uid: "u1", version: 1, mechanism: .binding)
        var store = SimulatedStore(topology: Topology())
        var auditor = Auditor()
        store.put(SimulatedDeviceClaim(name: "u1", node: Self.n0, devices: ["gpu-0"], reservedFor: ["u1"]))
        let answers = [Self.n0, Self.n1].map { auditor.checkReservation(of: pod, on: $0, store) }
        #expect(answers == [true, false])
        #expect(auditor.finding == "ml/w-0 is bound to n1 without its devices")
    }
}
