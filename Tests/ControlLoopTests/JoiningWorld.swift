import ControlLoop
import SchedulingCycle
import SchedulingModel
import TestSupport

/// A `CapacityWorld` that answers launches and bindings by itself. The test decides when each machine joins.
struct JoiningWorld {
    private(set) var world: CapacityWorld
    private(set) var pods: [ObservedPod]
    private(set) var machines: [ListedMachine] = []
    private var nodes: [NodeState]
    private var groups: [PodGroup]
    private let pool: NodePool
    private var supply: [OfferingKey: Int]
    private var claims: [String: LaunchClaim] = [:]
    private var configuration = CapacityWorld.configuration()

    static let zoneKey = "topology.kubernetes.io/zone"

    /// One dollar for each GPU, and ten cents for each machine.
    static func offering(_ gpus: Int = 8, in zone: String = "a", _ type: CapacityType = .onDemand) -> NodeOffering {
        NodeOffering(
            pool: "gpus", key: OfferingKey(instanceType: "box-\(gpus)", zone: zone, capacityType: type),
            pricePerHourMicroUSD: type == .reserved ? 0 : Int64(gpus) * 1_000_000 + 100_000,
            template: .gpu(
                "template", count: gpus,
                labels: [
                    self.zoneKey: zone, NodePool.label: "gpus", "node.kubernetes.io/instance-type": "box-\(gpus)",
                    "karpenter.sh/capacity-type": type.rawValue,
                ]))
    }

    static func pod(_ name: String, _ gpus: Int = 8, age: Int64 = 0, group: String? = nil) -> PodState {
        .gpu(name, count: gpus, created: 1_000_000 - age, group: group)
    }

    static func gang(_ name: String, _ size: Int, age: Int64 = 0) -> [PodState] {
        (0..<size).map { self.pod("\(name)-\($0)", age: age, group: name) }
    }

    /// - Parameter fixed: The zones of nodes `n0`, `n1`, … that belong to no pool.
    init(
        _ pods: [PodState], fixed: [String] = [], offerings: [NodeOffering] = [Self.offering()], maxNodes: Int = 50,
        supply: [OfferingKey: Int] = [:], requiresZone: Bool = false, guarantees: [String: Int] = [:]
    ) {
        self.pods = pods.map { ObservedPod(state: $0, uid: $0.key.name, version: 1, mechanism: .binding) }
        self.nodes = fixed.enumerated().map { .gpu("n\($0)", count: 8, labels: [Self.zoneKey: $1]) }
        let topology = requiresZone ? [TopologyConstraint(axis: .label(Self.zoneKey), isRequired: true)] : []
        self.groups = Dictionary(grouping: pods.compactMap(\.group), by: \.self).map {
            PodGroup(key: $0, minMember: $1.count, topology: topology)
        }
        self.pool = NodePool(name: "gpus", offerings: offerings, minNodes: 0, maxNodes: maxNodes)
        self.supply = supply
        self.configuration.planner.queue.guarantees = guarantees
        self.world = CapacityWorld(
            nodes: self.nodes, pods: self.pods, groups: self.groups, pool: self.pool, configuration: self.configuration)
        self.settle()
    }

    var started: [String] { self.pods.filter { $0.state.node != nil }.map(\.state.key.name).sorted() }

    /// The machines that were ever bought, such as `box-8 a on-demand`.
    var bought: [String] {
        self.machines.map { "\($0.offering.instanceType) \($0.offering.zone) \($0.offering.capacityType.rawValue)" }
            .sorted()
    }

    var booting: [ListedMachine] {
        self.machines.filter { machine in !self.nodes.contains { $0.machine == machine.id } }
    }

    mutating func join(_ machine: ListedMachine) {
        guard var node = self.pool.offerings.first(where: { $0.key == machine.offering })?.template else { return }
        (node.name, node.providerID) = (NodeName(machine.id.rawValue), "sim:///\(machine.id)")
        node.creationSeconds = (self.configuration.epochMillis + self.world.now) / 1000
        self.add(node)
    }

    mutating func joinAll() {
        while self.machines.count < 100, let machine = self.booting.last { self.join(machine) }
    }

    mutating func pass(seconds: Int) {
        for _ in 0..<seconds / 10 {
            self.world.pass(7000)
            self.settle()
        }
    }

    mutating func endAll() {
        self.world.apply(exchange(&self.pods, with: []).map { .podRemoved($0.state.key, uid: $0.uid) })
        self.settle()
    }

    mutating func add(_ node: NodeState) {
        self.nodes.append(node)
        self.world.apply(.nodeChanged(node))
        self.settle()
    }

    mutating func add(_ pod: PodState) {
        self.pods.append(ObservedPod(state: pod, uid: pod.key.name, version: 1, mechanism: .binding))
        self.world.apply(self.pods.suffix(1).map(Event.podChanged))
        self.settle()
    }

    /// - Parameter groups: In place of one plain group.
    mutating func add(gang members: [PodState], groups: [PodGroup]? = nil) {
        let groups = groups ?? members.prefix(1).compactMap(\.group).map { PodGroup(key: $0, minMember: members.count) }
        self.groups += groups
        self.world.apply(groups.map(Event.groupChanged))
        for member in members { self.add(member) }
    }

    /// - Parameter reading: What the new leader makes of a stored claim.
    mutating func changeLeader(reading: (LaunchClaim) -> LaunchClaim = { $0 }) {
        self.configuration.tokenPrefix += "t"
        self.configuration.epochMillis += self.world.now
        self.claims.merge(self.world.written) { $1 }
        for token in self.claims.keys { self.claims[token]?.version = 1 }
        self.world = CapacityWorld(
            nodes: self.nodes, pods: self.pods, groups: self.groups, pool: self.pool,
            claims: self.claims.values.map(reading), machines: self.machines, configuration: self.configuration)
        self.settle()
    }

    private mutating func settle() {
        for _ in 0..<6 {
            self.world.write()
            for action in self.world.asked {
                if case .launch(let claim) = action.kind { self.world.answer(action, self.launch(claim)) }
            }
            self.world.answerList(self.machines)
            for action in exchange(&self.world.actions, with: []) {
                self.world.apply(.finished(action.id, .succeeded))
                guard case .bind(let target, let place) = action.kind,
                    let index = self.pods.firstIndex(where: { $0.state.key == target.key })
                else { continue }
                self.pods[index].state.schedulingPhase = .bound(place.node)
                self.pods[index].version += 1
                self.world.apply(.podChanged(self.pods[index]))
            }
            self.world.pass(500)
        }
    }

    private mutating func launch(_ claim: LaunchClaim) -> PoolResult {
        let known = self.machines.filter { $0.token == claim.token }
        guard known.isEmpty else { return .launched(known.map(\.id)) }
        let count = min(claim.count, self.supply[claim.offering] ?? .max)
        guard count >= claim.minCount else { return .refused(.noCapacity) }
        self.supply[claim.offering]? -= count
        let ids = (0..<count).map { MachineID("m\(self.machines.count + $0)") }
        self.machines += ids.map { ListedMachine(id: $0, offering: claim.offering, token: claim.token) }
        return .launched(ids)
    }
}
