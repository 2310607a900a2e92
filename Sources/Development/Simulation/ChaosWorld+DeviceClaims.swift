import ControlLoop
import SchedulingModel

/// Simulates Dynamic Resource Allocation: the drivers that publish devices, the controller of ResourceClaims, and the
/// allocators.
extension ChaosWorld {
    // MARK: The ResourceClaim controller

    /// Creates the claim of a pod that uses a claim template.
    mutating func makeDeviceClaim(_ key: PodKey, _ uid: String) {
        guard let pod = self.store.pod(key, uid: uid)?.observed, pod.deviceClaimName == uid,
            self.store.deviceClaims[uid] == nil
        else { return }
        self.store.put(SimulatedDeviceClaim(name: uid))
    }

    /// Releases the claims of a pod that is gone, and deallocates claims without any pod.
    mutating func freeDeviceClaims(of uid: String) {
        for var claim in self.store.deviceClaims.values.sorted(by: { $0.name < $1.name }) {
            guard claim.name == uid || claim.reservedFor.contains(uid) else { continue }
            if claim.name == uid {
                self.store.removeDeviceClaim(uid)
                continue
            }
            claim.reservedFor.remove(uid)
            if claim.reservedFor.isEmpty { (claim.node, claim.devices) = (nil, []) }
            self.store.put(claim)
        }
    }

    // MARK: Allocation

    /// What Berth does before it binds a pod that claims devices: it allocates the planned devices to the claim and
    /// reserves the claim for the pod.
    ///
    /// - Returns: Nil if the pod may be bound.
    mutating func allocate(for assignment: Assignment, _ pod: ObservedPod, by index: Int) -> ActionResult? {
        guard let name = pod.deviceClaimName else { return nil }
        guard var claim = self.store.deviceClaims[name] else { return .unavailable }
        if let node = claim.node {
            guard node == assignment.node else { return .rejected("\(name) has devices on another node") }
            if claim.reservedFor.contains(pod.uid) { return nil }
        } else {
            guard assignment.allocatedDevices.count == pod.claimedCount else {
                return .rejected("\(name) no longer has its devices")
            }
            (claim.node, claim.devices) = (assignment.node, assignment.allocatedDevices.map(\.device))
            if self.options.brokenRule == .takesDevicesOfOthers {
                claim.devices = (0..<pod.claimedCount).map { "gpu-\($0)" }
            }
            self.note("Berth allocates \(claim.devices) of \(assignment.node) to \(pod.state.key)")
        }
        claim.reservedFor.insert(pod.uid)
        self.store.put(claim)
        self.auditor.checkDevices(of: claim, self.store, atMillis: self.now)
        // The replica knows its own write before the watch shows it.
        if self.replicas[index].isAlive, let stored = self.store.deviceClaims[name] {
            self.take(.deviceClaim(stored), by: index)
        }
        guard !self.isHealing, self.generator.once(in: 10) else { return nil }
        self.count("binding that ends after the allocation")
        return .unknown
    }

    /// What kube-scheduler does before it binds a pod that claims devices.
    ///
    /// - Returns: False if the claim does not exist yet, if it is allocated on another node, or if the node has too few
    ///   free devices.
    mutating func schedulerAllocates(for pod: ObservedPod, on node: NodeName) -> Bool {
        guard let name = pod.deviceClaimName else { return true }
        guard var claim = self.store.deviceClaims[name] else { return false }
        if let place = claim.node {
            guard place == node else { return false }
        } else {
            let free = self.store.freeDevices(on: node)
            guard free.count >= pod.claimedCount else { return false }
            (claim.node, claim.devices) = (node, Array(free.prefix(pod.claimedCount)))
        }
        claim.reservedFor.insert(pod.uid)
        self.store.put(claim)
        self.auditor.checkDevices(of: claim, self.store, atMillis: self.now)
        return true
    }

    mutating func perform(_ cleanup: Cleanup, by index: Int, _ generation: Int) {
        guard self.replicas[index].isAlive, self.replicas[index].generation == generation else { return }
        if self.replicas[index].loop.needs(cleanup), !self.fate().isLost {
            switch cleanup.kind {
            case .freeClaims: self.releaseDevices(of: cleanup.target.key, uid: cleanup.target.uid)
            case .setDeletionCost(let cost):
                guard self.store.pod(cleanup.target.key, uid: cleanup.target.uid) != nil else { break }
                self.store.update(cleanup.target.key) { $0.observed.deletionCost = .written(cost) }
            case .setProtection(let isProtected):
                guard self.store.pod(cleanup.target.key, uid: cleanup.target.uid) != nil else { break }
                self.store.update(cleanup.target.key) { $0.observed.karpenterMark = isProtected ? .ours : .none }
            case .ungate, .leaveClaims:
                self.auditor.report("\(cleanup.target.key) was ungated, although Berth knows its selectors")
            case .handOver:
                self.auditor.report("\(cleanup.target.key) was left to an autoscaler that Berth cannot know")
            }
        }
        self.replicas[index].loop.finish(cleanup, atMillis: self.now + self.replicas[index].clockOffset)
        self.scheduleWake(index)
    }

    private mutating func releaseDevices(of key: PodKey, uid: String) {
        guard let pod = self.store.pod(key, uid: uid), pod.state.node == nil, let name = pod.observed.deviceClaimName,
            var claim = self.store.deviceClaims[name], claim.reservedFor.contains(uid)
        else { return }
        self.note("Berth takes \(claim.devices) from \(key)")
        claim.reservedFor.remove(uid)
        if claim.reservedFor.isEmpty { (claim.node, claim.devices) = (nil, []) }
        self.store.put(claim)
    }

    // MARK: Drivers

    /// Simulates a DRA driver that publishes a node's devices again. The ResourceSlices are incomplete for a while.
    /// Then the devices return in another order, sometimes with one device missing.
    mutating func republishDevices() {
        let nodes = self.store.nodes.values.filter {
            $0.claimableDevices?.devices.contains(where: \.isAccelerator) == true
        }.map(\.name)
            .sorted()
        guard !nodes.isEmpty, var node = self.store.nodes[self.generator.pick(nodes)] else { return }
        self.count("slices published again")
        var names = node.claimableDevices?.devices.map(\.name) ?? []
        if self.generator.once(in: 3) {
            self.count("claimed device lost")
            names.remove(at: self.generator.int(in: 0...names.count - 1))
            self.after(5000...60_000, .healNode(node.name))
        }
        node.claimableDevices = .incomplete
        self.store.put(node)
        self.after(100...8000, .publish(node.name, names.reversed()))
    }

    mutating func publish(_ name: NodeName, _ devices: [String]) {
        guard var node = self.store.nodes[name], node.claimableDevices == .incomplete else { return }
        node.claimableDevices = .simulated(devices)
        self.store.put(node)
    }
}

extension SimulatedStore {
    /// Devices of the node that no claim holds, in the driver's order.
    func freeDevices(on node: NodeName) -> [String] {
        let taken = Set(self.deviceClaims.values.filter { $0.node == node }.flatMap(\.devices))
        return self.nodes[node]?.claimableDevices?.devices.filter(\.isAccelerator).map(\.name).filter {
            !taken.contains($0)
        } ?? []
    }
}

extension SimulatedReplica.View {
    /// Whether the node has the devices that the pod claims, as far as this view shows.
    func hasDevices(_ node: NodeState, for pod: ObservedPod) -> Bool {
        guard let name = pod.deviceClaimName else { return true }
        if let place = self.deviceClaims[name]?.node { return place == node.name }
        let taken = Set(self.deviceClaims.values.filter { $0.node == node.name }.flatMap(\.devices))
        let free = node.claimableDevices?.devices.count { $0.isAccelerator && !taken.contains($0.name) } ?? 0
        return self.deviceClaims[name] != nil && free >= pod.claimedCount
    }
}
