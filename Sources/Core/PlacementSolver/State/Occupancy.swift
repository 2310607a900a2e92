import SchedulingModel

/// The resources that bound and assumed pods use on their nodes: amounts, devices, ports and volumes.
///
/// Protocol of use: 1. `enter` books a pod on a node, and `hold` its devices; 2. `leave` undoes both; 3. `reindex`
/// follows every change of a node, before the next search.
struct Occupancy: Sendable {
    /// The free amount in the resource's unit: `free[node * rowCount + row]`. Negative if bound pods overcommit the
    /// node.
    private(set) var free: [Int64]
    private(set) var devices: DeviceTable
    private(set) var places: PodPlaces
    private(set) var ports = HostPorts()
    private(set) var volumes = VolumeLedger()
    private(set) var indexes: NodeIndexes

    /// Creates the state of the cluster with no pods booked.
    init(_ snapshot: ClusterSnapshot, _ cluster: ClusterTables, hasClaimableDevices: Bool) {
        self.free = cluster.allocatable
        self.devices = DeviceTable(cluster.nodeKinds, rowByResource: cluster.poolRowByResource)
        self.places = PodPlaces(nodeCount: snapshot.nodes.count, podCount: snapshot.pods.count)
        self.indexes = NodeIndexes(
            nodeCount: snapshot.nodes.count, poolRowCount: cluster.poolRowByResource.count,
            hasClaimableDevices: hasClaimableDevices)
    }

    // MARK: Pods

    /// Books a pod's amounts, slots, ports and volumes.
    @inline(__always)
    mutating func enter(
        _ pod: Int, on node: Int, _ classes: PodClasses, _ cluster: ClusterTables, _ snapshot: ClusterSnapshot
    ) {
        self.places.enter(pod, on: node)
        self.book(pod, on: node, sign: -1, classes, cluster, snapshot)
        if self.devices.hasBudgets { self.devices.bookSlots(of: pod, on: node, sign: 1, snapshot) }
        if self.holdsPortsOrVolumes(pod, classes, snapshot) {
            let constraints = snapshot.pods[pod].constraints
            self.ports.take(constraints.hostPorts, on: node)
            self.volumes.mount(constraints.volumeUses, on: node, snapshot.nodes[node])
        }
    }

    /// Undoes `enter` and `hold`.
    @inline(__always)
    mutating func leave(
        _ pod: Int, from node: Int, _ classes: PodClasses, _ cluster: ClusterTables, _ snapshot: ClusterSnapshot
    ) {
        self.places.leave(pod, from: node)
        self.book(pod, on: node, sign: 1, classes, cluster, snapshot)
        if self.devices.hasBudgets { self.devices.bookSlots(of: pod, on: node, sign: -1, snapshot) }
        if self.holdsPortsOrVolumes(pod, classes, snapshot) {
            let constraints = snapshot.pods[pod].constraints
            self.volumes.unmount(constraints.volumeUses, from: node)
            self.ports.release(constraints.hostPorts, on: node)
        }
        if self.places.bookings[pod].pool != -1 {
            self.book(self.places.held(by: pod, in: snapshot.pods), of: pod, on: node, sign: -1, classes, snapshot)
            self.places.setHeld(.none, by: pod, in: snapshot.pods)
        }
    }

    @inline(__always)
    private func holdsPortsOrVolumes(_ pod: Int, _ classes: PodClasses, _ snapshot: ClusterSnapshot) -> Bool {
        let known = classes.known(pod)
        if known >= 0 { return classes.rules[known].holdsPortsOrVolumes }
        return self.places.kind(of: pod)?.holdsPortsOrVolumes ?? snapshot.pods[pod].holdsPortsOrVolumes
    }

    @inline(__always)
    private mutating func book(
        _ pod: Int, on node: Int, sign: Int64, _ classes: PodClasses, _ cluster: ClusterTables,
        _ snapshot: ClusterSnapshot
    ) {
        let start = node * cluster.rowCount
        let known = classes.known(pod)
        guard known >= 0 else { return self.bookUnclassified(pod, start: start, sign: sign, cluster, snapshot.pods) }
        for position in classes.rules[known].requests {
            let place = start + Int(classes.requestRows[Int(position)])
            self.free[place] = self.free[place].addingSaturated(sign * classes.requestAmounts[Int(position)])
        }
    }

    /// Books a pod whose class has not been computed yet.
    private mutating func bookUnclassified(
        _ pod: Int, start: Int, sign: Int64, _ cluster: ClusterTables, _ pods: [PodState]
    ) {
        self.free[start] += sign
        if let kind = self.places.kind(of: pod) {
            for position in kind.requests {
                let place = start + Int(self.places.kinds.rows[position])
                self.free[place] = self.free[place].addingSaturated(sign * self.places.kinds.amounts[position])
            }
            return
        }
        for entry in pods[pod].requests.entries {
            guard let row = cluster.row(of: entry.name), row > 0 else { continue }
            self.free[start + row] = self.free[start + row].addingSaturated(sign * entry.amount)
        }
    }

    // MARK: Devices

    /// Books the devices of a pod on its node.
    @inline(__always)
    mutating func hold(
        _ held: HeldDevices, by pod: Int, on node: Int, _ classes: PodClasses, _ snapshot: ClusterSnapshot
    ) {
        self.places.setHeld(held, by: pod, in: snapshot.pods)
        self.book(held, of: pod, on: node, sign: 1, classes, snapshot)
    }

    /// Books the devices that a bound pod is assumed to hold in a pool.
    ///
    /// - Parameter isOnlyRequest: Whether the pod has no other device requests, so that it holds nothing else.
    /// - Returns: The devices.
    @inline(__always)
    @discardableResult
    mutating func assumeHeld(_ request: DeviceDemandRule, in pool: Int, by pod: Int, isOnlyRequest: Bool) -> DeviceSet {
        let chosen = self.devices.assumeHeld(request, in: pool)
        self.devices.book(request, in: pool, devices: chosen, sign: 1)
        if isOnlyRequest { self.places.setHeld(chosen, of: pool, by: pod) }
        return chosen
    }

    /// Records devices that `assumeHeld` has booked for several requests of a pod.
    mutating func record(_ held: HeldDevices, by pod: Int, in pods: [PodState]) {
        self.places.setHeld(held, by: pod, in: pods)
    }

    /// Notes that these devices are only reserved: their pod waits for others to leave them. `sign` -1 undoes that.
    mutating func expect(_ held: HeldDevices, on node: Int, sign: Int32) {
        self.devices.expect(held, on: node, sign: sign)
    }

    @inline(__always)
    private mutating func book(
        _ held: HeldDevices, of pod: Int, on node: Int, sign: Int, _ classes: PodClasses, _ snapshot: ClusterSnapshot
    ) {
        if held.pool >= 0 {
            self.devices.book(
                self.demandRule(of: pod, classes, snapshot.pods), in: Int(held.pool), devices: held.devices, sign: sign)
        }
        if !held.assignments.isEmpty { self.devices.book(held.assignments, on: node, sign: sign) }
    }

    /// The pod's first device request, reduced to numbers.
    @inline(__always)
    private func demandRule(of pod: Int, _ classes: PodClasses, _ pods: [PodState]) -> DeviceDemandRule {
        let known = classes.known(pod)
        if known >= 0 { return classes.rules[known].device }
        if let kind = self.places.kind(of: pod) { return kind.device }
        return DeviceDemandRule(pods[pod].deviceRequests[0])
    }

    // MARK: Indexes

    /// Updates the indexes with the node's current free capacity.
    @inline(__always)
    mutating func reindex(_ node: Int, _ cluster: ClusterTables, claimable: NodeIndexes.ClaimableCounts?) {
        self.indexes.update(
            node, self.devices, freeAmount: self.free[node * cluster.rowCount + cluster.levelRow], claimable: claimable)
    }

    mutating func indexParts(of row: Int) { self.indexes.addParts(of: row, self.devices) }

    mutating func keepDeviceFingerprint(_ fingerprint: UInt64, of node: Int) {
        self.indexes.keepDeviceFingerprint(fingerprint, of: node)
    }

    // MARK: Updates

    @inline(__always)
    mutating func classify(_ pod: Int, in pods: [PodState], _ cluster: ClusterTables) {
        self.places.classify(pod, in: pods, cluster)
    }

    mutating func forgetKind(of pod: Int) { self.places.forgetKind(of: pod) }

    mutating func resize(podCount: Int) { self.places.resize(podCount: podCount) }

    /// `reindex` must follow for a node that has joined.
    ///
    /// - Precondition: A node that has left is empty.
    mutating func apply(_ shift: IndexShift, _ nodes: [NodeState], _ cluster: ClusterTables) {
        shift.apply(to: &self.free, width: cluster.rowCount, inserting: 0)
        if shift.isInsertion {
            self.freeAmounts(of: shift.index, cluster)
            self.devices.insert(
                nodes[shift.index].devicePools, at: shift.index, rowByResource: cluster.poolRowByResource)
        } else {
            self.devices.remove(shift.index)
        }
        self.places.apply(shift)
        self.ports.apply(shift)
        self.volumes.apply(shift)
        self.indexes.apply(shift)
    }

    /// Removes all pods from these nodes.
    ///
    /// - Returns: The removed pods that have not changed.
    mutating func clear(_ nodes: [Int], _ cluster: ClusterTables) -> [Resident] {
        let residents = self.places.clear(nodes)
        for node in nodes {
            self.ports.clear(node)
            self.volumes.clear(node)
            self.devices.clear(node)
            self.freeAmounts(of: node, cluster)
        }
        return residents
    }

    /// Resets the free amounts of an empty node to its allocatable amounts.
    mutating func freeAmounts(of node: Int, _ cluster: ClusterTables) {
        for place in node * cluster.rowCount..<(node + 1) * cluster.rowCount {
            self.free[place] = cluster.allocatable[place]
        }
    }
}
