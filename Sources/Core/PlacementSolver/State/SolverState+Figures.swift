public import SchedulingModel

extension SolverState {
    /// The loads of the node's devices, one ledger per pool, in the node's order.
    public func deviceLedgers(on node: Int) -> [DeviceLedger] {
        self.occupancy.devices.pools(of: node).map { self.occupancy.devices.ledger(of: $0) }
    }

    /// The number of idle devices of the node, and of all its devices.
    public func deviceCounts(on node: Int) -> (idle: Int, all: Int) {
        var (idle, all) = self.claims.isEmpty ? (0, 0) : self.claims.cardCounts(on: node)
        for pool in self.occupancy.devices.pools(of: node) { all += self.occupancy.devices.devices(of: pool).count }
        idle += self.idleDevices(on: node)
        return (idle, all)
    }

    /// The number of idle devices in the cluster, and of all devices.
    public func deviceCounts() -> (idle: Int, all: Int) {
        var (idle, all) = self.occupancy.devices.counts
        if self.claims.isEmpty { return (idle, all) }
        for node in 0..<self.nodeCount {
            let cards = self.claims.cardCounts(on: node)
            (idle, all) = (idle + cards.idle, all + cards.all)
        }
        return (idle, all)
    }

    @inline(__always)
    func idleDevices(on node: Int) -> Int {
        var idle = 0
        for pool in self.occupancy.devices.pools(of: node) {
            // For unshared devices the free units are the idle devices, and their number is already known.
            idle +=
                self.occupancy.devices.rule(of: pool).isExclusive
                ? Int(self.occupancy.indexes.freeUnits[self.occupancy.devices.row(of: pool) * self.nodeCount + node])
                : self.occupancy.devices.idleCount(of: pool)
        }
        return idle
    }

    /// Unused devices per resource of the node; a nil resource stands for the devices that pods get through claims.
    public func idleDevicesByResource(on node: Int) -> [(resource: ResourceName?, idle: Int)] {
        var counts: [(resource: ResourceName?, idle: Int)] = self.occupancy.devices.pools(of: node).map {
            (self.occupancy.devices.kind(of: $0).resource, self.occupancy.devices.idleCount(of: $0))
        }
        if !self.claims.isEmpty { counts.append((nil, self.claims.cardCounts(on: node).idle)) }
        return counts
    }

    /// For each node, the amount of a resource that no pod requests.
    package func freeAmounts(of resource: ResourceName) -> [Int64] {
        guard let row = self.cluster.row(of: resource) else {
            return self.snapshot.nodes.map { $0.allocatable[resource] }
        }
        return (0..<self.nodeCount).map { self.occupancy.free[$0 * self.cluster.rowCount + row] }
    }

    /// The nodes on which the pod currently fits, ignoring the constraints of its gang.
    public mutating func fittingNodes(of pod: Int) -> NodeBitset {
        let capacity = CountableLeaf(pods: [pod], shape: self.shape(of: pod)).capacity(in: self.everyNode, &self)
        return NodeBitset(capacity: self.nodeCount) { capacity[$0] > 0 }
    }

    /// The nodes that allow the pod and are large enough for it, whatever runs there now.
    package mutating func suitableNodes(of pod: Int) -> NodeBitset {
        let shape = self.shape(of: pod)
        let (allowed, requests) = (self.classes.shapes[shape].allowedNodes, self.classes.rules[shape].requests)
        var nodes: NodeBitset = allowed
        for position in requests {
            let (row, amount) = (
                Int(self.classes.requestRows[Int(position)]), self.classes.requestAmounts[Int(position)]
            )
            for node in 0..<self.nodeCount where self.cluster.allocatable[node * self.cluster.rowCount + row] < amount {
                nodes.remove(node)
            }
        }
        return nodes
    }

    /// Pods that currently have no node, in key order. Includes pods that this planner does not place.
    public func podsWithoutNode() -> [Int] {
        let pods = self.occupancy.places.podsWithoutNode.members
        return self.snapshot.hasFixedSlots ? self.snapshot.inKeyOrder(pods) : pods
    }

    /// Pending pods that currently have no node, in key order.
    public func demand() -> [Int] {
        var pods: [Int] = self.podsWithoutNode()
        pods.removeAll { [all = self.snapshot.pods] in all[$0].schedulingPhase != .pending }
        return pods
    }

    /// Some of `podsWithoutNode()`. Only these are sorted.
    package func podsWithoutNode(where isIncluded: (Int) -> Bool) -> [Int] {
        self.snapshot.inKeyOrder(self.occupancy.places.podsWithoutNode.members.filter(isIncluded))
    }

    /// The pods of `demand()` that are in no group.
    package func singleDemand() -> [Int] {
        self.podsWithoutNode { [tops = self.groups.topGroupByPod, pods = self.snapshot.pods] in
            tops[$0] < 0 && pods[$0].schedulingPhase == .pending
        }
    }

    /// The top-level groups with pods in `demand()`, ascending.
    package func gangsWithDemand() -> [Int] {
        var tops: [Int] = []
        for pod in self.occupancy.places.podsWithoutNode.members {
            let top: Int = self.groups.topGroupByPod[pod]
            if top >= 0, top != tops.last, self.isPlaceable(pod) { tops.append(top) }
        }
        return tops.count > 1 ? Set(tops).sorted() : tops
    }

    /// The pending members of a top-level group that currently have no node, in ring order.
    package func demand(of top: Int) -> [Int] { self.groups.pods(below: top).filter(self.isPlaceable) }

    /// The first of `demand(of:)`.
    package func firstDemand(of top: Int) -> Int? { self.groups.pods(below: top).first(where: self.isPlaceable) }

    /// See `NodeState.isClosed`.
    package var closedNodes: NodeBitset {
        let kinds = self.cluster.nodeKinds
        let isClosed = kinds.examples.map(\.isClosed)
        return NodeBitset(capacity: self.nodeCount) { isClosed[Int(kinds.kindByNode[$0])] }
    }

    /// Terminating pods that still have a node, ascending.
    public func terminatingPods() -> [Int] {
        self.occupancy.places.terminatingPods.members.filter { self.node(of: $0) != nil }
    }

    /// A number that is equal for pods that the solver treats as interchangeable.
    public mutating func shapeIdentity(of pod: Int) -> Int { self.shape(of: pod) }

    /// A number shared by pods that fit on the same nodes and get the same rejection reasons. Nil if the result depends
    /// on the pod's labels and on other pods.
    ///
    /// - Precondition: The pod is in no group.
    public mutating func independentShape(of pod: Int) -> Int? {
        let shape = self.shape(of: pod)
        return self.needsNeighbourCheck(pod, shape) ? nil : shape
    }

    /// Whether any pod affinity, anti-affinity or topology spread is being tracked. Pods of one shape may then get
    /// different results because of their labels.
    public var looksAtOtherPods: Bool { !self.counters.isEmpty }

    /// Pods that currently use the node, bound or assumed, in key order.
    public func pods(on node: Int) -> [Int] {
        var pods: [Int] = []
        self.occupancy.places.forEachPod(on: node) { pod in
            if pods.isEmpty { pods.reserveCapacity(8) }
            pods.append(pod)
        }
        return pods.count > 1 ? self.snapshot.inKeyOrder(pods) : pods
    }

    /// 0 for a node without devices, otherwise 1 plus the free units of all its pools.
    func bystanderUnits(node: Int) -> Int {
        let pools = self.occupancy.devices.pools(of: node)
        let claimable = self.claimableDeviceCounts(on: node)
        if pools.isEmpty, claimable.all == 0 { return 0 }
        return 1 + claimable.idle + pools.reduce(0) { $0 + self.occupancy.devices.freeUnits(of: $1) }
    }

    public func freeAmount(of resource: ResourceName, on node: Int) -> Int64 {
        guard let row = self.cluster.rowByResource[resource] else {
            return self.snapshot.nodes[node].allocatable[resource]
        }
        return self.occupancy.free[node * self.cluster.rowCount + row]
    }

    /// The first position in `nodes`, from `start` on, of a node whose allocatable resources cover these amounts.
    ///
    /// - Parameter amounts: Must not include the resource `pods`.
    public func firstPosition(in nodes: [Int], from start: Int, offering amounts: ResourceAmounts) -> Int? {
        var wanted: [(row: Int, amount: Int64)] = []
        for entry in amounts.entries {
            guard let row = self.cluster.row(of: entry.name) else { return nil }
            wanted.append((row, entry.amount))
        }
        for position in start..<nodes.count {
            let place = nodes[position] * self.cluster.rowCount
            if wanted.allSatisfy({ self.cluster.allocatable[place + $0.row] >= $0.amount }) { return position }
        }
        return nil
    }

    /// The accelerators that a pod requests by resource name and through claims. A claim that replaces a request is not
    /// counted twice.
    func acceleratorCount<Count: AdditiveArithmetic & Comparable>(of pod: Int, named: Count, claimed: Count) -> Count {
        self.snapshot.pods[pod].replacedResources.isEmpty ? named + claimed : max(named, claimed)
    }

    /// How many of these pods fit on the nodes in their current state. The pods must be equal and not depend on other
    /// pods.
    public mutating func fittingCount(ofAlike pods: [Int], in nodes: NodeBitset) -> Int {
        guard let first = pods.first else { return 0 }
        let capacity = CountableLeaf(pods: pods, shape: self.shape(of: first)).capacity(in: nodes, &self)
        return min(pods.count, capacity.reduce(0) { $0 + Int($1) })
    }
}
