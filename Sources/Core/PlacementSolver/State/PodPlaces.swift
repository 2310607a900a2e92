import SchedulingModel

/// The node of each pod, and the devices that it holds there.
///
/// The pods of one node form a linked list through their bookings, newest first.
struct PodPlaces: Sendable {
    /// -1 for a pod without a node.
    private(set) var nodeByPod: [Int32] = []
    private(set) var bookings: [PodBooking] = []
    /// The kinds of pods that have nodes in the snapshot.
    private(set) var kinds = BoundPodClasses()
    private(set) var podsWithoutNode = PodBitset()
    /// The terminating pods that have nodes in the snapshot.
    private(set) var terminatingPods = PodBitset()
    private(set) var firstPodOnNode: [Int32]
    /// Device assignments by pod, if they do not fit in a `PodBooking` and differ from what the API reports.
    private var explicitDevices: [Int: [DeviceAssignment]] = [:]

    init(nodeCount: Int, podCount: Int) {
        self.firstPodOnNode = Array(repeating: -1, count: nodeCount)
        self.resize(podCount: podCount)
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
        self.podsWithoutNode.remove(pod)
        let first = self.firstPodOnNode[node]
        self.bookings[pod].next = first
        self.bookings[pod].previous = -1
        if first >= 0 { self.bookings[Int(first)].previous = Int32(pod) }
        self.firstPodOnNode[node] = Int32(pod)
    }

    mutating func leave(_ pod: Int, from node: Int) {
        self.nodeByPod[pod] = -1
        self.podsWithoutNode.insert(pod)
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
        if pods[pod].isTerminating { self.terminatingPods.insert(pod) }
    }

    /// Clears the cached kind of a pod that is changed or removed. `classify` computes the kind again.
    mutating func forgetKind(of pod: Int) {
        self.bookings[pod].kind = -1
        self.terminatingPods.remove(pod)
    }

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
                self.podsWithoutNode.insert(chain.pod)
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

    /// - Precondition: A removed node is empty.
    mutating func apply(_ shift: IndexShift) {
        shift.apply(to: &self.firstPodOnNode, inserting: -1)
        shift.renumber(&self.nodeByPod)
    }

    /// - Precondition: The pods that are cut off have no node and no kind.
    mutating func resize(podCount: Int) {
        for pod in self.nodeByPod.indices.dropFirst(podCount) { self.podsWithoutNode.remove(pod) }
        for pod in (0..<podCount).dropFirst(self.nodeByPod.count) { self.podsWithoutNode.insert(pod) }
        self.nodeByPod.resize(to: podCount, with: -1)
        self.bookings.resize(to: podCount, with: PodBooking())
    }
}

/// A pod with its node.
struct Resident {
    let pod: Int
    let node: Int
}
