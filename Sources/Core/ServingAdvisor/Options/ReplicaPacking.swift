import CapacityPlanner
import SchedulingCycle
import SchedulingModel

/// How many replicas the planner fits on one node of an offering.
struct ReplicaPacking {
    let offering: NodeOffering
    let replicasPerNode: Int
    /// Whether replicas of different models share GPUs.
    let sharesCards: Bool
    /// The most nodes that the pool's `maxNodes` and `limits` allow.
    var mostNodes = 1_000_000

    var mostReplicas: Int { self.mostNodes * self.replicasPerNode }

    /// False if the machine is known to be of another cloud.
    func mayBeIn(_ cloud: ServingCloud) -> Bool {
        ServingCloud(instanceType: self.offering.key.instanceType) ?? cloud == cloud
    }

    func nodes(for replicas: Int) -> Int { (replicas + self.replicasPerNode - 1) / self.replicasPerNode }

    /// One packing for each offering whose pool allows enough nodes for one replica of every model, sorted by offering
    /// key.
    static func all(for workload: Workload, _ load: Load, in pools: [NodePool]) -> [ReplicaPacking] {
        // The result is the same for all capacity types and zones of a machine type.
        var known: [Machine: Int] = [:]
        return pools.flatMap { pool in
            pool.offerings.map { (offering: $0, most: min(pool.maxNodes, pool.countWithinLimits($0))) }
        }
        .filter { workload.machine == nil || workload.machine == $0.offering.key.instanceType }
        .sorted { $0.offering.key < $1.offering.key }
        .compactMap { offering, most in
            let slots = Self.slots(on: offering.template, workload, load)
            let machine = Machine(pool: offering.pool, type: offering.key.instanceType, slots: slots)
            let count = known[machine] ?? Self.replicas(of: workload, on: offering.template, slotsPerCard: slots)
            known[machine] = count
            let packing = ReplicaPacking(
                offering: offering, replicasPerNode: count, sharesCards: slots > 1, mostNodes: most)
            return packing.mostReplicas >= Int(workload[.models]) ? packing : nil
        }
    }

    private struct Machine: Hashable {
        var pool: String
        var type: String
        var slots: Int
    }

    /// How many replicas share one GPU. Replicas of different models share a GPU if its memory is enough and their
    /// average load stays within the target utilization. Replicas of the same model never share a GPU, because one
    /// replica can process several requests at a time instead.
    private static func slots(on template: NodeState, _ workload: Workload, _ load: Load) -> Int {
        guard workload[.models] > 1, workload.gpuCount == 1, let cards = template.pool(for: .nvidiaGPU),
            cards.kind == .exclusive, let memory = cards.memoryMiBPerDevice
        else { return 1 }
        let inFlight = load.workSeconds / Double(load.durationSeconds) / workload[.models]
        let use = min(ReplicaTimeline.targetUse, max(1e-3, inFlight / workload[.concurrency]))
        return max(1, min(Int(Double(memory) / workload[.gpuMemory]), Int(ReplicaTimeline.targetUse / use)))
    }

    /// The hourly price of the nodes for this number of replicas, in millionths of a dollar.
    func pricePerHour(for replicas: Int) -> Double {
        Double(self.offering.pricePerHourMicroUSD) * Double(self.nodes(for: replicas))
    }

    private static func replicas(of workload: Workload, on template: NodeState, slotsPerCard slots: Int) -> Int {
        var node = template
        node.name = NodeName("node")
        var requests = ResourceAmounts([
            .cpu: Int64((workload[.cpu] * 1000).rounded(.up)), .memory: Int64(workload[.memory].rounded(.up)) << 20,
        ])
        var devices: [DeviceRequest] = []
        if workload.needsGPU {
            guard let index = node.devicePools.firstIndex(where: { $0.resource == .nvidiaGPU }),
                case let cards = node.devicePools[index],
                cards.memoryMiBPerDevice.map({ Double($0) >= workload[.gpuMemory] }) ?? false
            else { return 0 }
            requests[.nvidiaGPU] = Int64(workload.gpuCount)
            devices = [DeviceRequest(resource: .nvidiaGPU, kind: .whole, count: workload.gpuCount)]
            if slots > 1 {
                node.devicePools[index].kind = .shared(slotsPerDevice: slots, isolation: .timeSlicing)
                node.allocatable[.nvidiaGPU] = Int64(cards.deviceCount * slots)
                devices = [
                    DeviceRequest(
                        resource: .nvidiaGPU, kind: .slot, count: 1,
                        memoryMiBPerDevice: Int64(workload[.gpuMemory].rounded(.up)))
                ]
            }
        }
        // An upper bound on the replicas, from each resource separately. The planner then finds the actual number.
        let most = requests.entries.reduce(node.allocatable[.pods]) { min($0, node.allocatable[$1.name] / $1.amount) }
        guard most > 0 else { return 0 }
        var constraints = SchedulingConstraints()
        constraints.tolerations = [Toleration(key: nil)]
        let pods = (0..<most).map { index in
            PodState(
                key: PodKey(namespace: "advise", name: "replica-\(index)"), requests: requests, deviceRequests: devices,
                constraints: constraints)
        }
        var configuration = PlannerConfiguration()
        configuration.searchesFixes = false
        configuration.provesBound = false
        let plan = try? Planner(configuration: configuration).plan(ClusterSnapshot(nodes: [node], pods: pods))
        return plan?.assignments.count ?? 0
    }
}
