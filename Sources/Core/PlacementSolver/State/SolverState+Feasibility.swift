import SchedulingModel

extension SolverState {
    /// The placement of the pod on the node, with its devices, or nil if it currently does not fit.
    public mutating func fit(_ pod: Int, on node: Int) -> Candidate? {
        let shape = self.shape(of: pod)
        guard self.classes.shapes[shape].allowedNodes.contains(node), self.amountsFit(shape, on: node),
            self.portsAndVolumesFit(shape, on: node),
            !self.needsNeighbourCheck(pod, shape) || self.neighboursAllow(pod, shape, on: node),
            let held = self.chooseDevices(pod, shape, on: node)
        else { return nil }
        return Candidate(node: node, held: held)
    }

    @inline(__always)
    func amountsFit(_ shape: Int, on node: Int) -> Bool {
        let start = node * self.cluster.rowCount
        for position in self.classes.rules[shape].requests
        where self.occupancy.free[start + Int(self.classes.requestRows[Int(position)])]
            < self.classes.requestAmounts[Int(position)]
        {
            return false
        }
        return true
    }

    @inline(__always)
    func portsAndVolumesFit(_ shape: Int, on node: Int) -> Bool {
        if !self.classes.rules[shape].holdsPortsOrVolumes { return true }
        return self.takenPort(shape, on: node) == nil && self.volumeRejection(shape, on: node) == nil
    }

    func takenPort(_ shape: Int, on node: Int) -> HostPort? {
        self.occupancy.ports.conflict(
            of: self.classes.shapes[shape].constraints.hostPorts, on: node,
            reserved: self.snapshot.nodes[node].reservedPorts)
    }

    /// Why volumes that other pods use exclude the shape from the node. Nil if they do not.
    func volumeRejection(_ shape: Int, on node: Int) -> RejectionReason? {
        let uses = self.classes.shapes[shape].constraints.volumeUses
        return uses.isEmpty ? nil : self.occupancy.volumes.rejection(of: uses, on: node, self.snapshot.nodes[node])
    }

    // MARK: Devices

    /// The devices for every request of the pod. Empty for a pod without requests. Nil if they do not fit.
    @inline(__always)
    func chooseDevices(_ pod: Int, _ shape: Int, on node: Int) -> HeldDevices? {
        let rule = self.classes.rules[shape]
        if rule.meetsNUMAPolicies, self.numaConflict(of: pod, on: node) != nil { return nil }
        if rule.claimsDevices { return self.chooseDevicesAndClaims(pod, shape, on: node) }
        if rule.deviceRequestCount == 0 { return HeldDevices.none }
        guard rule.choosesDevices, let sets = self.deviceSets(of: shape, on: node) else {
            return self.chooseDevices(pod, rule, on: node, outside: DeviceSet())
        }
        for set in sets {
            if let held = self.chooseDevices(pod, rule, on: node, outside: set.inverted) { return held }
        }
        return nil
    }

    /// The sets of devices that the shape may use on the node. A pod must take all its devices from one set. Nil if the
    /// shape may use any device.
    func deviceSets(of shape: Int, on node: Int) -> [DeviceSet]? {
        let choices = self.classes.shapes[shape].constraints.deviceChoices
        return choices.isEmpty ? nil : choices[self.snapshot.nodes[node].name]
    }

    /// - Parameter closed: Devices that the pod may not use.
    @inline(__always)
    private func chooseDevices(
        _ pod: Int, _ rule: ShapeRule, on node: Int, outside closed: DeviceSet
    ) -> HeldDevices? {
        guard rule.deviceRequestCount == 1, rule.poolRow >= 0 else {
            return self.chooseSeveralDevices(
                self.snapshot.pods[pod].deviceRequests, of: pod, on: node, outside: closed)
        }
        guard let pool = self.occupancy.devices.pool(on: node, row: Int(rule.poolRow)) else { return nil }
        var avoided = closed
        if self.groups.topGroupByPod[pod] >= 0 { avoided.formUnion(self.siblingDevices(of: pod, on: node, in: pool)) }
        guard let chosen = self.occupancy.devices.choose(rule.device, from: pool, avoiding: avoided) else { return nil }
        return HeldDevices(pool: Int32(pool), devices: chosen)
    }

    /// - Parameter pod: The requesting pod. Devices that other members of its gang hold are avoided. Nil if there are
    ///   no other members.
    func chooseSeveralDevices(
        _ requests: [DeviceRequest], of pod: Int?, on node: Int, outside closed: DeviceSet = DeviceSet()
    ) -> HeldDevices? {
        var held = HeldDevices()
        for request in requests {
            guard let row = self.cluster.poolRowByResource[request.resource],
                let pool = self.occupancy.devices.pool(on: node, row: row)
            else { return nil }
            var avoided = closed
            if let pod { avoided.formUnion(self.siblingDevices(of: pod, on: node, in: pool)) }
            let own = held.assignments.filter { $0.resource == request.resource }
            guard let chosen = self.occupancy.devices.choose(request, from: pool, avoiding: avoided, beside: own) else {
                return nil
            }
            held.assignments += DeviceLedger(pool: self.occupancy.devices.kind(of: pool), loads: [])
                .assignments(request, at: chosen.indices)
        }
        held.assignments.sort { ($0.resource, $0.index) < ($1.resource, $1.index) }
        return held
    }

    /// Devices of the node's pool that other members of the pod's group hold.
    func siblingDevices(of pod: Int, on node: Int, in pool: Int) -> DeviceSet {
        let group = self.groups.topGroupByPod[pod]
        var held = DeviceSet()
        guard group >= 0 else { return held }
        let resource = self.occupancy.devices.kind(of: pool).resource
        self.occupancy.places.forEachPod(on: node) { other in
            guard self.groups.topGroupByPod[other] == group else { return }
            if self.occupancy.places.bookings[other].pool == Int32(pool) {
                held.formUnion(self.occupancy.places.bookings[other].devices)
            }
            guard self.occupancy.places.bookings[other].pool == PodBooking.inWords else { return }
            for device in self.occupancy.places.held(by: other, in: self.snapshot.pods).assignments
            where device.resource == resource {
                if (0..<DeviceSet.capacity).contains(device.index) { held.insert(device.index) }
            }
        }
        return held
    }

    // MARK: Other pods

    @inline(__always)
    func needsNeighbourCheck(_ pod: Int, _ shape: Int) -> Bool {
        self.classes.rules[shape].isCoupledAcrossNodes || self.mayBeKeptAway(pod)
    }

    /// Whether a pod with a node may have an anti-affinity term that matches this pod.
    package func mayBeKeptAway(_ pod: Int) -> Bool { self.counters.mayKeepAway(pod, in: self.snapshot.pods) }

    /// Checks topology spread, affinity and anti-affinity against all pods that currently have nodes.
    func neighboursAllow(_ pod: Int, _ shape: Int, on node: Int) -> Bool {
        self.spreadRejection(pod, shape, on: node) == nil && self.affinityRejection(pod, shape, on: node) == nil
    }

    func spreadRejection(_ pod: Int, _ shape: Int, on node: Int) -> RejectionReason? {
        self.counters.spreadRejection(pod, in: self.snapshot.pods, shape, of: self.classes.shapes, on: node)
    }

    func affinityRejection(_ pod: Int, _ shape: Int, on node: Int) -> RejectionReason? {
        self.counters.affinityRejection(pod, in: self.snapshot.pods, shape, of: self.classes.shapes, on: node)
    }
}
