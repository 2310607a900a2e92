import CapacityPlanner
import ControlLoop
import SchedulingModel

/// A cloud with little capacity: launches are refused or fulfilled in part, machines boot slowly or never, and some are
/// reclaimed.
///
/// It copies these behaviours of real clouds. Repeated launches with the same client token create machines only once. A
/// deleted machine disappears from lists at once, and its node disappears a little later.
struct SimulatedCloud {
    struct Instance {
        var id: MachineID
        /// Empty for a machine that a group created to replace a lost one.
        var token: String
        var pool: String
        var offering: OfferingKey
        var bornMillis: Int64
        /// When its node registered; 0 until then.
        var registeredSeconds: Int64 = 0
        /// The lost machine in whose place a group created this one.
        var predecessor: MachineID?
        var isGone = false
        /// Whether its group replaces the machine if it is lost.
        var isReplaceable = true
        /// Whether the machine's node still has the startup taint, `startTaint`.
        var isStarting = false
        /// Since when its node has been tainted for removal.
        var drainedSinceMillis: Int64?
    }

    /// A taint that agents, such as network plugins, keep on a node until they run there.
    private static let startTaint = Taint(key: "example.com/agent-not-ready", effect: .noExecute)

    let pools: [NodePool]
    let seller: NodeSeller
    private(set) var instances: [MachineID: Instance] = [:]
    private var launches: [String: [MachineID]] = [:]
    private var capacity: [OfferingKey: Int] = [:]
    /// An offering whose machines are always reclaimed soon after they have joined.
    var stormyOffering: OfferingKey?
    /// The machines that the cloud has decided to take back.
    var reclaimed: Set<MachineID> = []
    /// The parts that each new node still lacks. Only a machine with an entry gets its parts one by one.
    var missingParts: [MachineID: Set<NodePart>] = [:]

    init(pools: [NodePool], seller: NodeSeller = .cloud) {
        self.pools = pools
        self.seller = seller
    }

    var living: [Instance] { self.instances.values.filter { !$0.isGone }.sorted { $0.id < $1.id } }

    func livingCount(of pool: String) -> Int { self.instances.values.count { $0.pool == pool && !$0.isGone } }

    func free(_ offering: OfferingKey) -> Int { self.capacity[offering, default: 0] }

    mutating func setCapacity(_ count: Int, of key: OfferingKey) { self.capacity[key] = count }

    /// - Parameter part: The most machines that the cloud provides.
    mutating func launch(_ claim: LaunchClaim, atMost part: Int, atMillis now: Int64) -> PoolResult {
        if let machines = self.launches[claim.token] { return .launched(machines) }
        let free = self.capacity[claim.offering, default: 0]
        // If the launch accepts fewer machines than it requests, the cloud provides as many as it has.
        let count = min(claim.count, part, claim.minCount < claim.count ? free : .max)
        guard count > 0, free >= count else { return .refused(.noCapacity) }
        let machines = (0..<count).compactMap { _ in
            self.make(claim.offering, of: claim.pool, token: claim.token, atMillis: now)
        }
        self.launches[claim.token] = machines
        return .launched(machines)
    }

    /// Creates one machine; nil if there is no capacity.
    mutating func make(
        _ offering: OfferingKey, of pool: String, token: String, atMillis now: Int64
    ) -> MachineID? {
        guard self.free(offering) > 0 else { return nil }
        self.capacity[offering, default: 0] -= 1
        let id = MachineID("m\(self.instances.count)")
        self.instances[id] = Instance(id: id, token: token, pool: pool, offering: offering, bornMillis: now)
        return id
    }

    /// Sets the launch that a machine belongs to. An empty token means none.
    mutating func label(_ machine: MachineID, _ token: String) { self.instances[machine]?.token = token }

    mutating func register(_ machine: MachineID, atMillis now: Int64) {
        self.instances[machine]?.registeredSeconds = now / 1000
    }

    mutating func beginDrain(_ machine: MachineID, atMillis now: Int64) {
        guard self.instances[machine]?.drainedSinceMillis == nil else { return }
        self.instances[machine]?.drainedSinceMillis = now
    }

    mutating func end(_ machine: MachineID) {
        guard let instance = self.instances[machine], !instance.isGone else { return }
        self.instances[machine]?.isGone = true
        self.capacity[instance.offering, default: 0] += 1
    }

    /// Stops the node group from replacing the machine. Deleting a machine reduces the size of its group, even if the
    /// machine has just been lost.
    mutating func keepFromReplacing(_ machine: MachineID) { self.instances[machine]?.isReplaceable = false }

    /// Starts the agents of the machine's node, such as its network plugin. On one machine in three, the agents need
    /// some time to become ready.
    ///
    /// - Returns: How long after its registration the node can be used, in milliseconds; 0 for at once.
    mutating func beginStart(_ machine: MachineID) -> Int64 {
        guard let instance = self.instances[machine], instance.bornMillis % 3 == 0 else { return 0 }
        self.instances[machine]?.isStarting = true
        return 1000 + instance.bornMillis % 90_000
    }

    /// - Returns: Whether the machine was starting until now.
    mutating func endStart(_ machine: MachineID) -> Bool {
        defer { self.instances[machine]?.isStarting = false }
        return self.instances[machine]?.isStarting ?? false
    }

    func list(_ pool: String) -> PoolResult {
        .machines(
            self.living.filter { $0.pool == pool }.map {
                ListedMachine(id: $0.id, offering: $0.offering, token: $0.token.isEmpty ? nil : $0.token)
            })
    }

    /// Creates the machine by which a group replaces a lost one; nil if the pool has no such group.
    mutating func replace(_ lost: MachineID, atMillis now: Int64) -> MachineID? {
        guard let instance = self.instances[lost], instance.isGone, instance.isReplaceable,
            self.pools.first(where: { $0.name == instance.pool })?.replacesLostMachines == true
        else { return nil }
        let id = MachineID("m\(self.instances.count)")
        self.instances[id] = Instance(
            id: id, token: "", pool: instance.pool, offering: instance.offering, bornMillis: now, predecessor: lost)
        return id
    }

    /// The node that the machine registers; nil if its pool or offering is unknown.
    func node(_ instance: Instance) -> NodeState? {
        let pool = self.pools.first { $0.name == instance.pool }
        let name = NodeName(instance.id.rawValue)
        let launch = instance.token.isEmpty ? instance.id.rawValue : instance.token
        guard var node = pool?.expectedNode(instance.offering, as: name, launch: launch) else { return nil }
        node.providerID = "sim:///\(instance.offering.zone)/\(instance.id)"
        node.creationSeconds = instance.registeredSeconds
        // In a pool that keeps the machines of a launch together, each launch gets a new rack.
        if pool?.launchLevel != nil { node.topologyPath = ["rack of \(instance.token)"] }
        node.labels["rack"] = node.topologyPath.first ?? nil
        if let missing = self.missingParts[instance.id] {
            node.claimableDevices = node.claimableDevices ?? .network
            for part in missing { part.remove(from: &node) }
        }
        if instance.isStarting { node.taints.append(Self.startTaint) }
        if instance.drainedSinceMillis != nil {
            node.taints += self.seller == .karpenter ? [.disrupted, .beingDeleted] : [.removed]
        }
        if self.seller != .cloud, !instance.token.isEmpty { node.labels[NodePool.launchLabel] = instance.token }
        // The autoscaler's nodes have no pool label until Berth adds it.
        if self.seller == .autoscaler, instance.token.isEmpty { node.labels[NodePool.label] = nil }
        return node
    }

    // MARK: Pools

    /// Creates one pool with two zones. Each zone is a rack, or each launch gets a rack of its own.
    static func any(
        _ generator: inout SeededGenerator, of wanted: NodeSeller?, isClaimed: Bool
    ) -> SimulatedCloud {
        let seller = wanted ?? generator.pick([.cloud, .cloud, .karpenter, .autoscaler])
        // Only cloud groups keep the machines of a launch together and replace lost ones.
        let promises = seller == .cloud && generator.once(in: 3)
        var offerings = [
            ("a", 8, CapacityType.spot, 8), ("b", 8, .spot, 9), ("a", 8, .onDemand, 20), ("b", 4, .spot, 5),
        ]
        // A node group has one capacity type.
        if seller == .autoscaler { offerings.removeAll { $0.2 == .onDemand } }
        let maxNodes = generator.int(in: 1...6)
        // Some pools keep nodes even without a workload, through `minNodes` or `warmNodes`.
        let kept = generator.once(in: 3) ? min(2, maxNodes) : 0
        // Pods without GPUs get a machine only from a pool that has a type without them.
        if kept == 0, maxNodes > 2 { offerings.append(("a", 0, .spot, 1)) }
        var pool = NodePool(
            name: "gpus",
            offerings: offerings.map { zone, devices, capacityType, price in
                var template = NodeState.simulated(
                    "template", Hardware(devices: devices, isClaimed: isClaimed), rack: promises ? nil : zone)
                template.labels[NodePool.label] = "gpus"
                template.labels["node.kubernetes.io/instance-type"] = "box-\(devices)"
                template.labels["topology.kubernetes.io/zone"] = zone
                switch seller {
                case .cloud: break
                case .karpenter: template.labels["karpenter.sh/capacity-type"] = capacityType.rawValue
                case .autoscaler: template.labels["cloud.google.com/gke-spot"] = "true"
                }
                let key = OfferingKey(instanceType: "box-\(devices)", zone: zone, capacityType: capacityType)
                var offering: NodeOffering = NodeOffering(
                    pool: "gpus", key: key, pricePerHourMicroUSD: Int64(price) * 1_000_000,
                    interruptionsPerHour: capacityType == .spot ? 0.05 : 0, template: template)
                offering.capacity = ResourceAmounts([.nvidiaGPU: Int64(devices)])
                return offering
            }, minNodes: generator.int(in: 0...kept), maxNodes: maxNodes,
            launchLevel: promises ? 0 : nil)
        pool.warmNodes = generator.int(in: 0...kept)
        pool.replacesLostMachines = seller == .cloud && generator.once(in: 3)
        pool.launchesFailLate = seller == .karpenter
        if seller == .autoscaler { pool.launchWaitSeconds = 90 }
        pool.reusesLeavingNodes = seller == .autoscaler
        // By default, so small a pool empties one node at a time.
        if maxNodes.isMultiple(of: 2) { pool.disruptionBudgets = [NodeDisruptionBudget(limit: .count(3))] }
        // Money ends before `maxNodes` does.
        if maxNodes > 4, kept == 0 { pool.spendLimits = [SpendLimit(.total, maxPerHourMicroUSD: 30_000_000)] }
        return SimulatedCloud(pools: [pool], seller: seller)
    }
}

extension NodePool {
    /// The pool as described in a configuration that does not match the nodes: with more CPU than system pods leave,
    /// and with a label that the nodes do not have.
    var promisingMore: NodePool {
        var pool = self
        for index in pool.offerings.indices {
            pool.offerings[index].template.allocatable[.cpu] += 8000
            pool.offerings[index].template.labels[SimulatedWorkload.promisedLabel] = "yes"
        }
        return pool
    }
}
