public import BerthSettings
import KubernetesAPI
public import KubernetesClient
import NodeOrders
public import SchedulingModel

/// Nodes that cluster-autoscaler adds to one of its node groups for a ProvisioningRequest.
///
/// A request is named after the client token, so it is never created twice, and a restarted process finds it. Its pods
/// fit on no existing node, so all of its nodes are new. The autoscaler only promises capacity: a launch is complete
/// when all its nodes have registered. `grow` checks the state once and returns; until the launch is complete it throws
/// `inProgress`.
///
/// cluster-autoscaler cannot be ordered to remove a node. `delete` only removes the nodes' scale-down protection. The
/// autoscaler then removes the nodes.
public struct ProvisioningRequestProvider: NodePoolProvider {
    /// How long a request may have no condition at all. The time counts from the autoscaler's last answer to any request.
    public static let acceptanceSeconds = ProvisioningOrder.acceptanceSeconds

    private let objects: AutoscalerObjects
    private let setting: ProviderSetting.ProvisioningRequests
    private let pool: PoolSettings
    private let memory = LaunchMemory()
    private let nodeNames: KnownMachines<String> = KnownMachines()
    /// Prevents two launches from claiming the same new node.
    private let gate = SerialGate()
    private let now: @Sendable () -> Int64

    /// - Parameter now: Seconds since 1970.
    /// - Throws: `invalid` if the pool has several capacity types, because a node group has only one.
    public init(
        _ setting: ProviderSetting.ProvisioningRequests, pool: PoolSettings, client: KubernetesClient,
        now: @escaping @Sendable () -> Int64
    ) throws(NodePoolError) {
        guard pool.capacityTypes.count == 1 else {
            throw NodePoolError(
                .invalid, "provisioning requests need exactly one entry in capacityTypes: the node group's type")
        }
        self.objects = AutoscalerObjects(client: client, setting: setting)
        self.setting = setting
        self.pool = pool
        self.now = now
    }

    // MARK: NodePoolProvider

    public func grow(_ request: LaunchRequest) async throws(NodePoolError) -> [LaunchedMachine] {
        try request.validate(longestToken: 63)
        await self.gate.enter()
        do throws(NodePoolError) {
            let machines = try await self.step(request)
            await self.gate.leave()
            return machines
        } catch {
            await self.gate.leave()
            throw error
        }
    }

    public func delete(_ machines: [MachineID], of pool: String) async throws(NodePoolError) {
        var (nodes, unknown): ([AutoscaledNode], Set<String>) = ([], [])
        for machine in Set(machines).sorted() {
            if let name = await self.nodeNames.take(machine, of: pool) {
                nodes += try await self.nodes(of: pool, named: name).filter { $0.id == machine }
            } else {
                unknown.insert(machine.rawValue)
            }
        }
        if !unknown.isEmpty {
            for request in try await self.objects.requests(of: pool)
            where (0..<request.count).contains(where: { unknown.contains(Self.placeholder(request.name, $0)) }) {
                try await self.objects.delete(request.name)
            }
            nodes += try await self.nodes(of: pool).filter { unknown.contains($0.id.rawValue) }
        }
        for node in nodes {
            // cluster-autoscaler does not remove a node while a ProvisioningRequest books its capacity.
            if let token = node.labels[LaunchLabels.launch] { try await self.objects.delete(token) }
            try await self.objects.protect(node, false)
        }
        guard nodes.isEmpty else {
            let names = nodes.map(\.name).joined(separator: ", ")
            throw NodePoolError(.inProgress, "waiting for cluster-autoscaler to remove \(names)")
        }
    }

    public func machines(of pool: String) async throws(NodePoolError) -> [LaunchedMachine] {
        let nodes = try await self.nodes(of: pool)
        var found = nodes.compactMap(self.machine)
        // Pending nodes are listed under placeholder IDs. Passing such an ID to `delete` cancels the request.
        for request in try await self.objects.requests(of: pool) {
            guard let offering = self.anyOffering else { continue }
            let known = nodes.count { $0.labels[LaunchLabels.launch] == request.name }
            // A GKE request exists for as long as its nodes do. An atomic request must be deleted even if all its nodes
            // have joined, so it is listed with at least one placeholder machine.
            let leastCount = self.setting.provisioningClass == .atomic ? 1 : 0
            found += (0..<max(leastCount, request.count - known)).map { index in
                LaunchedMachine(
                    id: MachineID(Self.placeholder(request.name, index)), offering: offering,
                    clientToken: request.name)
            }
        }
        return found.sorted { $0.id < $1.id }
    }

    // MARK: Launching

    private func step(_ request: LaunchRequest) async throws(NodePoolError) -> [LaunchedMachine] {
        let launch = await self.memory.launch(request.clientToken, now: self.now())
        var own = try await self.objects.nodes(with: [LaunchLabels.launch: request.clientToken])
        if let refusal = launch.refusal { return try await self.end(request, own, because: refusal) }
        var rules = ProvisioningOrder(
            count: request.count, minCount: request.minCount, waitSeconds: self.setting.waitSeconds)
        if self.setting.provisioningClass == .atomic, self.pool.zones.count > 1 {
            rules.promiseSeconds = max(60, self.pool.bootSeconds)
        }
        let step: ProvisioningOrder.Step
        if let order = try await self.objects.request(request.clientToken) {
            guard order.count == request.count else {
                throw NodePoolError(.invalid, "token \(request.clientToken) belongs to another launch")
            }
            await self.memory.note([order.name], of: request.clientToken)
            var since: Int64 = launch.sinceSeconds
            // The autoscaler answers one request after the other.
            if order.state == .ignored,
                let last = try await self.objects.requests(of: nil).compactMap(\.answerSeconds).max(),
                last > since
            {
                since = min(last, self.now())
                await self.memory.restartWait(of: request.clientToken, now: since)
            }
            own += try await self.claimNew(request, order, own.count, waitedSeconds: self.now() - since)
            let progress: Int64 = own.compactMap(\.creationSeconds).reduce(
                max(since, order.answerSeconds ?? since), max)
            step = rules.next(
                order.state, nodeCount: own.count, waitedSeconds: self.now() - since,
                quietSeconds: self.now() - progress)
        } else {
            step = rules.withoutRequest(nodeCount: own.count, wasCreated: !launch.created.isEmpty)
        }
        switch step {
        case .complete: return try await self.complete(own, request)
        case .end(let end): return try await self.end(request, own, because: self.error(end, request, own.count))
        case .create:
            try await self.begin(request)
            throw NodePoolError(.inProgress, "\(request.count) nodes are requested")
        case .wait: throw NodePoolError(.inProgress, "\(own.count) of \(request.count) nodes have joined")
        }
    }

    private func error(_ end: ProvisioningOrder.End, _ request: LaunchRequest, _ count: Int) -> NodePoolError {
        switch end {
        case .cancelled: NodePoolError(.noCapacity, "the ProvisioningRequest was deleted")
        case .refused(let why): NodePoolError(.noCapacity, "\(request.offering): \(why)")
        case .ignored:
            NodePoolError(
                .invalid, "no cluster-autoscaler serves requests of class \(self.setting.provisioningClass.rawValue)")
        case .late(let waited):
            NodePoolError(
                .noCapacity, "\(request.offering): \(count) of \(request.count) nodes after \(waited) s")
        }
    }

    private func begin(_ request: LaunchRequest) async throws(NodePoolError) {
        guard let machine = self.pool.machine(request.offering.instanceType) else {
            throw NodePoolError(
                .invalid, "\(request.offering.instanceType) is not in the catalogue: add it to machineTypes")
        }
        let nodes = try await self.objects.nodes(with: self.setting.labels(of: request.offering)).map(\.name)
        try await self.objects.create(
            self.setting.object(request),
            self.setting.podTemplate(request, machine, labels: self.pool.labels, besides: nodes))
        await self.memory.note([request.clientToken], of: request.clientToken)
    }

    /// Claims new nodes for the request, up to the number that is still missing.
    ///
    /// A node that runs another scheduler's pod was probably added for that pod. It is claimed only if the request's own
    /// nodes would have registered by now.
    private func claimNew(
        _ request: LaunchRequest, _ order: ProvisioningRequestObject, _ count: Int, waitedSeconds: Int64
    ) async throws(NodePoolError) -> [AutoscaledNode] {
        let before = try await self.objects.nodesBefore(request.clientToken)
        var labels = self.setting.labels(of: request.offering)
        if let label = order.nodeLabel { labels[label.key] = label.value }
        let new = try await self.objects.nodes(with: labels).filter {
            !before.contains($0.name) && $0.labels[LaunchLabels.launch] == nil && !$0.isLeaving
        }
        if !new.isEmpty, self.setting.provisioningClass == .atomic, order.state != .promised {
            let all: [ProvisioningOrder.State] = try await self.objects.requests(of: request.pool).map(\.state)
            guard ProvisioningOrder.takesNodes(order.state, among: all) else { return [] }
        }
        var (free, used) = ([AutoscaledNode](), [AutoscaledNode]())
        for node in new where free.count < request.count - count {
            if try await self.objects.runsOthersPods(node) { used.append(node) } else { free.append(node) }
        }
        let isLate = waitedSeconds > min(self.pool.bootSeconds, self.setting.waitSeconds / 2)
        var taken = Array((free + (isLate ? used : [])).prefix(max(0, request.count - count)))
        for index in taken.indices {
            try await self.objects.take(taken[index], for: request)
            taken[index].isProtected = true
        }
        return taken
    }

    private func complete(
        _ nodes: [AutoscaledNode], _ request: LaunchRequest
    ) async throws(NodePoolError) -> [LaunchedMachine] {
        for node in nodes { try await self.objects.protect(node, true) }
        await self.nodeNames.note(nodes.map { ($0.id, $0.name) }, of: request.pool, isComplete: false)
        // Delete an atomic request, or cluster-autoscaler would count its booked capacity in addition to the pods on
        // the nodes. A GKE request must exist for as long as its nodes do.
        if self.setting.provisioningClass == .atomic { try await self.objects.delete(request.clientToken) }
        return nodes.map { self.machine($0, request) }
    }

    /// Cancels the request and returns the nodes that have joined; throws `refusal` if there are none. The nodes are
    /// returned even if there are fewer than `minCount`, so that the caller can delete them.
    private func end(
        _ request: LaunchRequest, _ nodes: [AutoscaledNode], because refusal: NodePoolError
    ) async throws(NodePoolError) -> [LaunchedMachine] {
        await self.memory.refuse(request.clientToken, because: refusal)
        try await self.objects.delete(request.clientToken)
        guard !nodes.isEmpty else { throw refusal }
        if nodes.count >= request.minCount { return try await self.complete(nodes, request) }
        return nodes.map { self.machine($0, request) }
    }

    // MARK: Machines

    /// The pool's nodes that are not being deleted.
    ///
    /// - Parameter name: Nil for all.
    private func nodes(of pool: String, named name: String? = nil) async throws(NodePoolError) -> [AutoscaledNode] {
        let nodes: [AutoscaledNode] = try await self.objects.nodes(with: [LaunchLabels.pool: pool], named: name)
        await self.nodeNames.note(nodes.map { ($0.id, $0.name) }, of: pool, isComplete: name == nil)
        return nodes.filter { !$0.isLeaving }
    }

    private static func placeholder(_ token: String, _ index: Int) -> String { "\(token)-\(index)" }

    private var anyOffering: OfferingKey? {
        guard let type = self.pool.instanceTypes.first, let zone = self.pool.zones.first,
            let capacityType = self.pool.capacityTypes.first
        else { return nil }
        return OfferingKey(instanceType: type, zone: zone, capacityType: capacityType)
    }

    private func machine(_ node: AutoscaledNode, _ request: LaunchRequest) -> LaunchedMachine {
        LaunchedMachine(
            id: node.id, offering: request.offering, clientToken: request.clientToken, providerID: node.providerID)
    }

    private func machine(_ node: AutoscaledNode) -> LaunchedMachine? {
        guard let label = node.labels["node.kubernetes.io/instance-type"],
            let zone = node.labels["topology.kubernetes.io/zone"], let capacityType = self.pool.capacityTypes.first
        else { return nil }
        let type: String = self.pool.instanceTypes.first { OfferingKey.labelValue(ofType: $0) == label } ?? label
        return LaunchedMachine(
            id: node.id, offering: OfferingKey(instanceType: type, zone: zone, capacityType: capacityType),
            clientToken: node.labels[LaunchLabels.launch], providerID: node.providerID)
    }
}
