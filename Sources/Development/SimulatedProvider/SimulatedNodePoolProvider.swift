public import CloudProviders
public import SchedulingModel

/// A cloud in memory, for tests. It has a capacity for each offering, and can lose replies on
/// request.
public actor SimulatedNodePoolProvider: NodePoolProvider {
    private var capacity: [OfferingKey: Int]
    private var machinesByPool: [String: [MachineID: LaunchedMachine]] = [:]
    /// The result of each client token. Refusals are not stored, so the same token may be tried again.
    private var launches: [String: (request: LaunchRequest, machines: [LaunchedMachine])] = [:]
    private var machineCount = 0
    private var repliesToLose = 0

    /// - Parameter capacity: How many machines can still be bought. An offering that is not listed has none.
    public init(capacity: [OfferingKey: Int]) { self.capacity = capacity }

    // MARK: Control by tests

    public func setCapacity(_ count: Int, of offering: OfferingKey) { self.capacity[offering] = count }

    /// The next `count` calls of `grow` take effect, but their replies are lost.
    public func loseReplies(_ count: Int) { self.repliesToLose = count }

    public var boughtCount: Int { self.machineCount }

    // MARK: NodePoolProvider

    public func grow(_ request: LaunchRequest) async throws(NodePoolError) -> [LaunchedMachine] {
        try request.validate()
        if let earlier = self.launches[request.clientToken] {
            guard earlier.request == request else {
                throw NodePoolError(.invalid, "token \(request.clientToken) belongs to another launch")
            }
            return earlier.machines
        }
        let free = self.capacity[request.offering, default: 0]
        guard free >= request.minCount else {
            throw NodePoolError(.noCapacity, "\(request.offering): requested \(request.count), available \(free)")
        }
        let count = min(free, request.count)
        self.capacity[request.offering] = free - count
        let machines = (0..<count).map { _ in
            self.machineCount += 1
            let name = "sim-\(self.machineCount)"
            return LaunchedMachine(
                id: MachineID(name), offering: request.offering, clientToken: request.clientToken,
                providerID: "simulated:///\(request.offering.zone)/\(name)")
        }
        for machine in machines { self.machinesByPool[request.pool, default: [:]][machine.id] = machine }
        self.launches[request.clientToken] = (request, machines)
        if self.repliesToLose > 0 {
            self.repliesToLose -= 1
            throw NodePoolError(.transient, "the reply was lost")
        }
        return machines
    }

    public func delete(_ machines: [MachineID], of pool: String) async throws(NodePoolError) {
        for machine in machines {
            guard let known = self.machinesByPool[pool]?.removeValue(forKey: machine) else { continue }
            self.capacity[known.offering, default: 0] += 1
        }
    }

    public func machines(of pool: String) async throws(NodePoolError) -> [LaunchedMachine] {
        self.machinesByPool[pool, default: [:]].values.sorted { $0.id < $1.id }
    }
}
