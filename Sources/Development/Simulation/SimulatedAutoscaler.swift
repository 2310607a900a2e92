import ControlLoop
import NodeOrders
import SchedulingModel

/// cluster-autoscaler with a node group for each offering, and the ProvisioningRequests that it serves.
///
/// It copies these behaviours of the real cluster-autoscaler:
/// - The condition `Provisioned` does not guarantee nodes. If the cloud runs out of capacity during the scale-up, the
///   request fails and the nodes that were already created remain.
/// - A refused request is tried again later.
/// - Empty nodes are removed after a while, unless a request has booked them or they are protected from scale-down. No
///   client can make the autoscaler remove a node.
struct SimulatedAutoscaler {
    struct Request {
        var pool: String
        var offering: OfferingKey
        var count: Int
        /// Nodes that existed before the request. The request's pods cannot run on them.
        var before: Set<NodeName>
        var state = ProvisioningOrder.State.ignored
        /// When the autoscaler booked nodes for the request, or refused it.
        var decidedMillis: Int64 = 0
    }

    /// By name, which is the client token of the launch.
    var requests: [String: Request] = [:]
    /// Nodes that must not be scaled down.
    var protected: Set<MachineID> = []
    /// Since when each machine has had a node without pods.
    var emptySince: [MachineID: Int64] = [:]
    var scansAtMillis: Int64?

    static let scanMillis: Int64 = 10_000
    static let bookingMillis: Int64 = 600_000
    static let unneededMillis: Int64 = 60_000
    static let retryMillis: Int64 = 60_000

    static func placeholder(_ token: String, _ index: Int) -> MachineID { MachineID("\(token)-\(index)") }
}

// MARK: Berth's calls

/// Simulates Berth's provider for ProvisioningRequests. It makes the same calls as the real provider, and
/// `ProvisioningOrder` makes the decisions.
extension ChaosWorld {
    mutating func orderNodes(_ launch: LaunchClaim, _ memory: inout OrderMemory, atSeconds now: Int64) -> PoolResult {
        let own = self.registered(launch.pool).filter { $0.token == launch.token }.map(\.id)
        if let refusal = memory.refusal { return self.endOrder(launch, own, because: refusal) }
        let order = ProvisioningOrder(
            count: launch.count, minCount: launch.minCount,
            waitSeconds: self.cloud.pools.first { $0.name == launch.pool }?.launchWaitSeconds ?? 0)
        var nodes = own
        let step: ProvisioningOrder.Step
        if let request = self.autoscaler.requests[launch.token] {
            memory.created = [launch.token]
            let all: [ProvisioningOrder.State] = self.autoscaler.requests.values.map(\.state)
            let wantedCount: Int =
                ProvisioningOrder.takesNodes(request.state, among: all) ? launch.count - own.count : 0
            for machine in self.newNodes(of: request).prefix(max(0, wantedCount)) {
                if let error = self.errorInBetween() { return error }
                if self.isDeniedInBetween() { return .refused(.denied) }
                self.label(machine, launch.token)
                nodes.append(machine)
            }
            step = order.next(request.state, nodeCount: nodes.count, waitedSeconds: now - memory.sinceSeconds)
        } else {
            step = order.withoutRequest(nodeCount: own.count, wasCreated: !memory.created.isEmpty)
        }
        switch step {
        case .create:
            let before = self.registered(launch.pool).filter { $0.offering == launch.offering }
            self.note("ProvisioningRequest \(launch.token) is created")
            self.autoscaler.requests[launch.token] = SimulatedAutoscaler.Request(
                pool: launch.pool, offering: launch.offering, count: launch.count,
                before: Set(before.map { NodeName($0.id.rawValue) }))
            memory.created = [launch.token]
            return .underWay
        case .wait: return .underWay
        case .complete: return self.complete(nodes, of: launch.token)
        case .end(let end):
            memory.refusal = end == .ignored ? .invalid : .noCapacity
            return self.endOrder(launch, nodes, because: end == .ignored ? .invalid : .noCapacity)
        }
    }

    /// Nodes that have joined since the request and belong to no launch.
    private func newNodes(of request: SimulatedAutoscaler.Request) -> [MachineID] {
        self.registered(request.pool).filter { machine in
            machine.offering == request.offering && machine.token.isEmpty && machine.drainedSinceMillis == nil
                && !request.before.contains(NodeName(machine.id.rawValue))
        }.map(\.id)
    }

    private mutating func complete(_ machines: [MachineID], of token: String) -> PoolResult {
        if let error = self.errorInBetween() { return error }
        self.removeRequest(token)
        return .launched(machines.sorted())
    }

    private mutating func endOrder(
        _ launch: LaunchClaim, _ machines: [MachineID], because refusal: LaunchRefusal
    ) -> PoolResult {
        if let error = self.errorInBetween() { return error }
        if self.options.brokenRule != .keepsRequests { self.removeRequest(launch.token) }
        guard !machines.isEmpty else { return .refused(refusal) }
        if machines.count >= launch.minCount { return self.complete(machines, of: launch.token) }
        return .launched(machines.sorted())
    }

    private mutating func removeRequest(_ name: String) {
        guard self.autoscaler.requests.removeValue(forKey: name) != nil else { return }
        self.note("ProvisioningRequest \(name) is deleted")
    }

    /// Removes the nodes' protection from scale-down. The nodes disappear only when the autoscaler removes them.
    mutating func giveNodesBack(_ machines: [MachineID], in pool: String) -> PoolResult {
        for (name, request) in self.autoscaler.requests.sorted(by: { $0.key < $1.key })
        where request.pool == pool
            && (0..<request.count).contains(where: { machines.contains(SimulatedAutoscaler.placeholder(name, $0)) })
        {
            self.removeRequest(name)
        }
        let nodes = self.registered(pool).filter {
            machines.contains($0.id) && !$0.token.isEmpty && $0.drainedSinceMillis == nil
        }
        for node in nodes {
            if let error = self.errorInBetween() { return error }
            self.removeRequest(node.token)
            self.autoscaler.protected.remove(node.id)
        }
        return nodes.isEmpty ? .succeeded : .underWay
    }

    /// Lists a pool as Berth's provider does: the nodes that are labelled with a launch, and a placeholder for each
    /// node that a request still lacks. Deleting a placeholder cancels the request.
    func listNodes(of pool: String) -> PoolResult {
        let nodes = self.registered(pool).filter { !$0.token.isEmpty && $0.drainedSinceMillis == nil }
        var found = nodes.map { ListedMachine(id: $0.id, offering: $0.offering, token: $0.token) }
        for (name, request) in self.autoscaler.requests where request.pool == pool {
            let missing = max(1, request.count - nodes.count { $0.token == name })
            found += (0..<missing).map {
                ListedMachine(id: SimulatedAutoscaler.placeholder(name, $0), offering: request.offering, token: name)
            }
        }
        return .machines(found.sorted { $0.id < $1.id })
    }

    /// Machines whose nodes exist.
    private func registered(_ pool: String) -> [SimulatedCloud.Instance] {
        self.cloud.living.filter { $0.pool == pool && self.store.nodes[NodeName($0.id.rawValue)] != nil }
    }

    private mutating func label(_ machine: MachineID, _ token: String) {
        self.cloud.label(machine, token)
        self.autoscaler.protected.insert(machine)
        guard var node = self.store.nodes[NodeName(machine.rawValue)], let pool = self.cloud.instances[machine]?.pool
        else { return }
        (node.labels[NodePool.label], node.labels[NodePool.launchLabel]) = (pool, token)
        self.store.put(node)
    }
}

// MARK: The autoscaler

extension ChaosWorld {
    /// Schedules the next scan if the autoscaler has something to do.
    mutating func wakeAutoscaler() {
        guard self.cloud.seller == .autoscaler, self.autoscaler.scansAtMillis == nil,
            !self.autoscaler.requests.isEmpty || self.cloud.living.contains(where: self.isRemovable)
        else { return }
        self.autoscaler.scansAtMillis = self.now + SimulatedAutoscaler.scanMillis
        self.queue.schedule(.scan, atMillis: self.now + SimulatedAutoscaler.scanMillis)
    }

    /// Whether the machine has an empty node that is not protected.
    private func isRemovable(_ machine: SimulatedCloud.Instance) -> Bool {
        let name = NodeName(machine.id.rawValue)
        return machine.drainedSinceMillis == nil && !self.autoscaler.protected.contains(machine.id)
            && self.store.nodes[name] != nil && self.store.workPods(on: name).isEmpty
    }

    mutating func scan() {
        self.autoscaler.scansAtMillis = nil
        if !self.isHealing, self.generator.once(in: 12) {
            self.count("cluster-autoscaler restarted")
            self.autoscaler.emptySince = [:]
            self.autoscaler.scansAtMillis = self.now + 30_000
            return self.queue.schedule(.scan, atMillis: self.now + 30_000)
        }
        for name in self.autoscaler.requests.keys.sorted() { self.serve(name) }
        self.scaleDown()
        self.wakeAutoscaler()
    }

    private mutating func serve(_ name: String) {
        guard let request = self.autoscaler.requests[name] else { return }
        switch request.state {
        case .promised: return
        case .refused where self.now < request.decidedMillis + SimulatedAutoscaler.retryMillis: return
        case .refused, .ignored, .waiting: break
        }
        self.autoscaler.requests[name]?.decidedMillis = self.now
        let free = self.cloud.free(request.offering)
        let isFull = free < request.count
        // The autoscaler learns the cloud's capacity only by trying, so it may accept a request that is too large.
        if isFull, free == 0 || self.generator.once(in: 2) {
            self.count("no capacity")
            self.autoscaler.requests[name]?.state = .refused("CapacityIsNotFound")
            return
        }
        self.autoscaler.requests[name]?.state = .promised
        for _ in 0..<min(free, request.count) {
            guard let machine = self.cloud.make(request.offering, of: request.pool, token: "", atMillis: self.now)
            else {
                break
            }
            self.note("\(machine) is ordered for ProvisioningRequest \(name)")
            self.auditor.checkLaunch(name, of: request.pool, self, atMillis: self.now)
            // A machine that does not register is deleted after 15 minutes.
            if !self.start(machine) { self.queue.schedule(.take(machine), atMillis: self.now + 900_000) }
        }
        if isFull {
            self.count("stock gone halfway")
            self.after(500...10_000, .refuseRequest(name))
        }
    }

    mutating func refuseRequest(_ name: String) {
        guard self.autoscaler.requests[name] != nil else { return }
        self.autoscaler.requests[name]?.state = .refused("CapacityIsNotFound")
        self.autoscaler.requests[name]?.decidedMillis = self.now
    }

    /// Removes nodes that have been empty for long enough.
    private mutating func scaleDown() {
        let removable = self.cloud.living.filter(self.isRemovable).filter { machine in
            // Booked nodes stay until the booking expires.
            !self.autoscaler.requests.values.contains { request in
                request.offering == machine.offering && request.state == .promised
                    && !request.before.contains(NodeName(machine.id.rawValue))
                    && self.now < request.decidedMillis + SimulatedAutoscaler.bookingMillis
            }
        }.map(\.id)
        self.autoscaler.emptySince = self.autoscaler.emptySince.filter { removable.contains($0.key) }
        for machine in removable {
            let since = self.autoscaler.emptySince[machine] ?? self.now
            self.autoscaler.emptySince[machine] = since
            guard self.now >= since + SimulatedAutoscaler.unneededMillis else { continue }
            self.note("the autoscaler removes \(machine)")
            self.close(machine, .removed)
            self.endMachine(machine)
        }
    }
}
