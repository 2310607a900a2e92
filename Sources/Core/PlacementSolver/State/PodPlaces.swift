import SchedulingModel

/// The node of each pod, and the devices that it holds there.
///
/// The pods of one node form a linked list through their bookings, newest first.
struct PodPlaces: Sendable {
    /// -1 for a pod without a node.
    private(set) var nodeByPod: [Int32]
    private(set) var bookings: [PodBooking]
    /// The kinds of pods that have nodes in the snapshot.
    private(set) var kinds = BoundPodClasses()
    private var firstPodOnNode: [Int32]
    /// Device assignments by pod, if they do not fit in a `PodBooking` and differ from what the API reports.
    private var explicitDevices: [Int: [DeviceAssignment]] = [:]

    init(nodeCount: Int, podCount: Int) {
        self.nodeByPod = Array(repeating: -1, count: podCount)
        self.bookings = Array(repeating: PodBooking(), count: podCount)
        self.firstPodOnNode = Array(repeating: -1, count: nodeCount)
    }

    /// The kind of a pod that is or was booked as bound. Nil for other pods.
    @inline(__always)
    func kind(of pod: Int) -> BoundPodClasses.Kind? {
        let kind = Int(self.bookings[pod].kind)
        return kind >= 0 ? self.kinds.kinds[kind] : nil
    }

    @inline(__always)
    func forEachPod(on node: Int, _ body: (Int) -> Void) {
        var pod = self.firstPodOnNode[node]
        while pod >= 0 {
            body(Int(pod))
            pod = self.bookings[Int(pod)].next
        }
    }

    // MARK: Nodes

    mutating func enter(_ pod: Int, on node: Int) {
        self.nodeByPod[pod] = Int32(node)
        let first = self.firstPodOnNode[node]
        self.bookings[pod].next = first
        self.bookings[pod].previous = -1
        if first >= 0 { self.bookings[Int(first)].previous = Int32(pod) }
        self.firstPodOnNode[node] = Int32(pod)
    }

    mutating func leave(_ pod: Int, from node: Int) {
        self.nodeByPod[pod] = -1
        let (next, previous) = (self.bookings[pod].next, self.bookings[pod].previous)
        if previous >= 0 { self.bookings[Int(previous)].next = next } else { self.firstPodOnNode[node] = next }
        if next >= 0 { self.bookings[Int(next)].previous = previous }
    }

    /// Determines the kind of a bound pod, unless it is known.
    mutating func classify(_ pod: Int, in pods: [PodState], _ cluster: ClusterTables) {
        if self.bookings[pod].kind >= 0 { return }
        self.bookings[pod].kind = self.kinds.number(
            of: pod, in: pods, rowByResource: cluster.rowByResource, poolRowByResource: cluster.poolRowByResource)
        self.bookings[pod].creationSeconds = pods[pod].creationSeconds
    }

    /// Clears the cached kind of a pod that is changed or removed. `classify` computes the kind again.
    mutating func forgetKind(of pod: Int) { self.bookings[pod].kind = -1 }

    // MARK: Devices

    /// The devices that a pod holds, except claimed ones.
    func held(by pod: Int, in pods: [PodState]) -> HeldDevices {
        let booking = self.bookings[pod]
        return booking.pool == PodBooking.inWords
            ? HeldDevices(assignments: self.explicitDevices[pod] ?? pods[pod].knownDevices)
            : HeldDevices(pool: booking.pool, devices: booking.devices)
    }

    mutating func setHeld(_ held: HeldDevices, by pod: Int, in pods: [PodState]) {
        if self.bookings[pod].pool == PodBooking.inWords { self.explicitDevices[pod] = nil }
        self.bookings[pod].pool = held.pool
        self.bookings[pod].devices = held.devices
        guard !held.assignments.isEmpty else { return }
        self.bookings[pod].pool = PodBooking.inWords
        if held.assignments != pods[pod].knownDevices { self.explicitDevices[pod] = held.assignments }
    }

    /// A faster `setHeld` for devices of one pool. The pod must not hold any devices yet.
    @inline(__always)
    mutating func setHeld(_ devices: DeviceSet, of pool: Int, by pod: Int) {
        self.bookings[pod].pool = Int32(pool)
        self.bookings[pod].devices = devices
    }

    // MARK: Updates

    /// Removes all pods from these nodes.
    ///
    /// - Returns: The removed pods that have not changed.
    mutating func clear(_ nodes: [Int]) -> [Resident] {
        var residents: [Resident] = []
        residents.reserveCapacity(8 * nodes.count)
        // Walks the linked lists of all these nodes in turn, so that their cache misses overlap.
        var chains = nodes.compactMap { node in
            self.firstPodOnNode[node] >= 0 ? Resident(pod: Int(self.firstPodOnNode[node]), node: node) : nil
        }
        while !chains.isEmpty {
            var count = 0
            for position in chains.indices {
                let chain = chains[position]
                let booking = self.bookings[chain.pod]
                if booking.kind >= 0 { residents.append(chain) }
                self.nodeByPod[chain.pod] = -1
                if booking.pool == PodBooking.inWords { self.explicitDevices[chain.pod] = nil }
                self.bookings[chain.pod].clear()
                guard booking.next >= 0 else { continue }
                chains[count] = Resident(pod: Int(booking.next), node: chain.node)
                count += 1
            }
            chains.removeSubrange(count...)
        }
        for node in nodes { self.firstPodOnNode[node] = -1 }
        return residents
    }

    /// Updates the stored pod indexes after pods have changed positions in the snapshot.
    ///
    /// - Parameters:
    ///   - moves: For each pod its previous position, or -1 for a new pod.
    ///   - positions: For each previous position the new one, or -1 for a removed pod.
    mutating func move(_ moves: [Int32], to positions: [Int32]) {
        self.nodeByPod = moves.map { $0 < 0 ? -1 : self.nodeByPod[Int($0)] }
        let moved = { (pod: Int32) in pod < 0 ? -1 : positions[Int(pod)] }
        self.bookings = moves.map { old in
            guard old >= 0 else { return PodBooking() }
            var booking = self.bookings[Int(old)]
            booking.previous = moved(booking.previous)
            booking.next = moved(booking.next)
            return booking
        }
        if !self.explicitDevices.isEmpty {
            self.explicitDevices = Dictionary(
                uniqueKeysWithValues: self.explicitDevices.map { (Int(positions[$0.key]), $0.value) })
        }
        for node in self.firstPodOnNode.indices { self.firstPodOnNode[node] = moved(self.firstPodOnNode[node]) }
    }
}

/// A pod with its node.
struct Resident {
    let pod: Int
    let node: Int
}
