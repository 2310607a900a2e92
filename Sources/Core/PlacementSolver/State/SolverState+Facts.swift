import SchedulingModel

/// Booking of the pods that have nodes in the snapshot.
extension SolverState {
    /// Books the amounts and devices of bound pods. Known devices come first, so that no assumption claims a device
    /// that another pod is known to hold. The other pods follow in order of creation, with the devices that the rules
    /// of their nodes would have chosen.
    mutating func bookFacts() {
        var unknown: [Int] = []
        for pod in self.snapshot.pods.indices {
            guard let name = self.snapshot.pods[pod].node, let node = self.snapshot.nodeIndex(of: name) else {
                continue
            }
            if !self.bookFact(pod, on: node) { unknown.append(pod) }
        }
        self.assumeHeldDevices(unknown)
    }

    /// Books pods on their nodes after an update.
    mutating func settle(_ residents: [Resident]) {
        var unknown: [Int] = []
        unknown.reserveCapacity(residents.count)
        for resident in residents {
            if !self.bookFact(resident.pod, on: resident.node) { unknown.append(resident.pod) }
        }
        self.assumeHeldDevices(unknown)
    }

    /// - Returns: False if the pod's devices are unknown. The pod is booked without them; pass it to
    ///   `assumeHeldDevices`.
    private mutating func bookFact(_ pod: Int, on node: Int) -> Bool {
        self.occupancy.classify(pod, in: self.snapshot.pods, self.cluster)
        self.occupancy.enter(pod, on: node, self.classes, self.cluster, self.snapshot)
        guard let kind = self.occupancy.places.kind(of: pod) else { return true }
        if kind.claimsDevices { self.bookClaims(of: pod) }
        if kind.deviceRequestCount == 0 { return true }
        self.countInMix(kind, on: node, sign: 1)
        if !kind.knowsDevices { return false }
        let held = HeldDevices(assignments: self.snapshot.pods[pod].knownDevices)
        self.occupancy.hold(held, by: pod, on: node, self.classes, self.snapshot)
        return true
    }

    private mutating func assumeHeldDevices(_ pods: [Int]) {
        var byAge = pods.map { pod in
            (
                node: self.occupancy.places.nodeByPod[pod], age: self.occupancy.places.bookings[pod].creationSeconds,
                pod: pod
            )
        }
        if byAge.count > 1 {
            byAge.sort { [snapshot] in
                ($0.age, $0.node) != ($1.age, $1.node)
                    ? ($0.age, $0.node) < ($1.age, $1.node) : snapshot.precedes($0.pod, $1.pod)
            }
        }
        for (node, _, pod) in byAge { self.assumeHeldDevices(pod, on: Int(node)) }
        if !self.podsWithUnknownClaims.isEmpty { self.assumeHeldClaims() }
    }

    private mutating func assumeHeldDevices(_ pod: Int, on node: Int) {
        guard let kind = self.occupancy.places.kind(of: pod), kind.deviceRequestCount == 1 else {
            return self.assumeSeveralHeld(pod, on: node)
        }
        guard let pool = self.occupancy.devices.pool(on: node, row: Int(kind.poolRow)) else { return }
        self.occupancy.assumeHeld(kind.device, in: pool, by: pod, isOnlyRequest: true)
    }

    /// Books the devices that a bound pod with several device requests is assumed to hold.
    private mutating func assumeSeveralHeld(_ pod: Int, on node: Int) {
        var held = HeldDevices()
        for request in self.snapshot.pods[pod].deviceRequests {
            guard let pool = self.occupancy.devices.pool(on: node, of: request.resource) else { continue }
            let chosen = self.occupancy.assumeHeld(DeviceDemandRule(request), in: pool, by: pod, isOnlyRequest: false)
            held.assignments += self.assumedAssignments(request, at: chosen, in: pool)
        }
        self.occupancy.record(held, by: pod, in: self.snapshot.pods)
    }

    private func assumedAssignments(
        _ request: DeviceRequest, at devices: DeviceSet, in pool: Int
    ) -> [DeviceAssignment] {
        let ledger = DeviceLedger(pool: self.occupancy.devices.kind(of: pool), loads: [])
        return ledger.assignments(request, at: devices.indices).map { assignment in
            var assumed = assignment
            assumed.isAssumed = true
            return assumed
        }
    }

    /// The placement of a pod that another scheduler has assigned to a node, whether or not it fits there.
    public func overcommittedPlace(of pod: Int, on node: Int) -> Candidate {
        var held = HeldDevices()
        for request in self.snapshot.pods[pod].deviceRequests {
            guard let pool = self.occupancy.devices.pool(on: node, of: request.resource) else { continue }
            let devices = self.occupancy.devices.assumeHeld(DeviceDemandRule(request), in: pool)
            held.assignments += self.assumedAssignments(request, at: devices, in: pool)
        }
        return Candidate(node: node, held: held)
    }
}
