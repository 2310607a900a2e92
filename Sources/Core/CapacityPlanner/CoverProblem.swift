import SchedulingModel

/// The problem of finding the cheapest nodes that hold (cover) all pods, stored as flat arrays. A shape is a set of
/// pods with equal requirements.
///
/// A pattern is the content of one node of one offering: a pod count for each shape.
struct CoverProblem {
    let shapeCount: Int
    let offeringCount: Int
    /// Pods per shape.
    let demand: [Int]
    /// Expected cost per hour of one node.
    private(set) var costs: [Double]
    /// How many more nodes each pool may have.
    let headroom: [Int]
    let poolByOffering: [Int]

    private let resourceCount: Int
    /// `requests` is indexed by `shape * resourceCount + resource`, and `capacities` by `offering * resourceCount +
    /// resource`.
    private let requests: [Int64]
    private let capacities: [Int64]
    private let deviceCounts: [Int]
    /// The devices that one pod uses, at `offering * shapeCount + shape`. Nil if the shape cannot run on the offering.
    private let takes: [DeviceTake?]
    /// The largest share of any resource of the node that one pod uses; 0 if it cannot run there.
    private var shares: [Double]
    /// The maximum number of pods of a single shape that fit on an empty node.
    private var mostAlone: [Int]

    struct Pattern: Hashable {
        var offering: Int
        /// Shapes with a count above 0, ascending.
        var counts: [Count]

        struct Count: Hashable {
            var shape: Int
            var pods: Int
        }
    }

    init(shapes: [DemandShape], offerings: [NodeOffering], costs: [Double], pools: (byOffering: [Int], headroom: [Int]))
    {
        self.shapeCount = shapes.count
        self.offeringCount = offerings.count
        self.demand = shapes.map(\.pods.count)
        self.costs = costs
        self.poolByOffering = pools.byOffering
        self.headroom = pools.headroom
        var amounts = shapes.map(\.pod.requests)
        for index in amounts.indices { amounts[index][.pods] = 1 }
        let resources = Set(amounts.flatMap { $0.entries.map(\.name) }).sorted()
        self.resourceCount = resources.count
        self.requests = amounts.flatMap { amount in resources.map { amount[$0] } }
        let replaced = Set(shapes.flatMap(\.pod.replacedResources))
        let nodes: [NodeState] = offerings.indices.map { offerings[$0].template }
        self.capacities = nodes.flatMap { node in
            resources.map { resource in
                let amount = node.allocatable[resource]
                // Resource claims replace this resource, so the devices are counted instead.
                let isOpen = amount == 0 && replaced.contains(resource) && node.claimableDevices != nil
                return isOpen ? 1 << 40 : amount
            }
        }
        self.deviceCounts = nodes.map { node in
            max(
                node.devicePools.map(\.deviceCount).max() ?? 0,
                node.claimableDevices?.cardCount ?? 0)
        }
        var takes: [DeviceTake?] = Array(repeating: nil, count: nodes.count * shapes.count)
        for (shape, pod) in shapes.map(\.pod).enumerated() {
            let rules: SchedulingConstraints = pod.constraints
            for offering in nodes.indices where rules.admits(nodes[offering]) {
                takes[offering * shapes.count + shape] = DeviceTake.of(pod, on: nodes[offering])
            }
        }
        self.takes = takes
        (self.shares, self.mostAlone) = ([], [])
        let largest = offerings.indices.flatMap { offering in shapes.indices.map { self.largestShare($0, of: offering) }
        }
        self.shares = largest.map { $0 ?? 0 }
        self.mostAlone = largest.map { share in share.map { $0 > 1 + 1e-9 ? 0 : Int(1 / $0 + 1e-9) } ?? 0 }
    }

    /// The same problem with an additional cost for each node of these pools.
    func charging(_ perNode: Double, forNodesOf pools: Set<Int>) -> CoverProblem {
        var problem = self
        for offering in 0..<self.offeringCount where pools.contains(self.poolByOffering[offering]) {
            problem.costs[offering] += perNode
        }
        return problem
    }

    /// Whether the pod fits on an empty node.
    static func runs(_ pod: PodState, on node: NodeState) -> Bool {
        let fits = pod.requests.entries.allSatisfy {
            $0.amount <= node.allocatable[$0.name] || pod.isReplaced($0.name, on: node)
        }
        return fits && node.allocatable[.pods] >= 1 && pod.constraints.admits(node)
            && DeviceTake.of(pod, on: node) != nil
    }

    /// The largest share of any resource that one pod uses; nil if it cannot run there.
    private func largestShare(_ shape: Int, of offering: Int) -> Double? {
        guard let take = self.takes[offering * self.shapeCount + shape] else { return nil }
        var largest = 1e-6
        for resource in 0..<self.resourceCount {
            let request = self.requests[shape * self.resourceCount + resource]
            if request == 0 { continue }
            let capacity = self.capacities[offering * self.resourceCount + resource]
            largest = max(largest, capacity > 0 ? Double(request) / Double(capacity) : .infinity)
        }
        guard take.deviceCount > 0 else { return largest }
        // Only whole requests fit on a device: three pods that each need 333 thousandths, but only two that need 400.
        let perDevice = 1000 / take.thousandths
        return max(largest, Double(take.deviceCount) / Double(perDevice * self.deviceCounts[offering]))
    }

    /// The maximum number of pods of the shape that fit on an empty node; 0 if the shape cannot run there.
    func mostAlone(_ shape: Int, on offering: Int) -> Int { self.mostAlone[offering * self.shapeCount + shape] }

    func share(_ shape: Int, of offering: Int) -> Double { self.shares[offering * self.shapeCount + shape] }

    /// Fills an empty node with the shapes in this order, with as many pods of each as are left and fit.
    func filled(_ offering: Int, order: [Int], left: [Int]) -> Pattern {
        var free = FreeCapacity(
            free: Array(self.capacities[offering * self.resourceCount..<(offering + 1) * self.resourceCount]),
            deviceCount: self.deviceCounts[offering])
        var counts: [Pattern.Count] = []
        for shape in order {
            guard left[shape] > 0, let take = self.takes[offering * self.shapeCount + shape] else { continue }
            let limit = min(left[shape], self.mostAlone(shape, on: offering))
            let start = shape * self.resourceCount
            let pods = free.add(limit, self.requests, from: start, take)
            if pods > 0 { counts.append(Pattern.Count(shape: shape, pods: pods)) }
        }
        return Pattern(offering: offering, counts: counts.sorted { $0.shape < $1.shape })
    }

    /// The share of each resource, and of the devices, that one pod uses; nil if it cannot run there.
    func resourceShares(_ shape: Int, of offering: Int) -> [Double]? {
        guard self.mostAlone(shape, on: offering) > 0, let take = self.takes[offering * self.shapeCount + shape] else {
            return nil
        }
        var shares = (0..<self.resourceCount).map { resource in
            let capacity = self.capacities[offering * self.resourceCount + resource]
            return capacity > 0 ? Double(self.requests[shape * self.resourceCount + resource]) / Double(capacity) : 0
        }
        let devices = self.deviceCounts[offering] * 1000
        shares.append(devices > 0 ? Double(take.deviceCount * take.thousandths) / Double(devices) : 0)
        return shares
    }

    /// Whether a node of the offering holds these pods, by first fit with the largest share first.
    func holds(_ counts: [Pattern.Count], on offering: Int) -> Bool {
        guard counts.allSatisfy({ self.mostAlone($0.shape, on: offering) >= $0.pods }) else { return false }
        var left = [Int](repeating: 0, count: self.shapeCount)
        for count in counts { left[count.shape] = count.pods }
        let order = counts.map(\.shape).sorted {
            (self.share($1, of: offering), $0) < (self.share($0, of: offering), $1)
        }
        let filled = self.filled(offering, order: order, left: left)
        return filled.counts == counts
    }
}

/// The free capacity of one node while it is being filled.
struct FreeCapacity {
    private var free: [Int64]
    /// Free thousandths of each device.
    private var devices: [Int]

    init(free: [Int64], deviceCount: Int) {
        self.free = free
        self.devices = Array(repeating: 1000, count: deviceCount)
    }

    /// Adds up to `limit` pods of one shape, whose requests begin at index `start` of `requests`.
    ///
    /// - Returns: How many pods fit.
    mutating func add(_ limit: Int, _ requests: [Int64], from start: Int, _ take: DeviceTake) -> Int {
        var count = limit
        for resource in self.free.indices where requests[start + resource] > 0 {
            count = min(count, Int(self.free[resource] / requests[start + resource]))
        }
        if take.deviceCount > 0 {
            var found = 0
            while found < count, self.occupy(take) { found += 1 }
            count = found
        }
        for resource in self.free.indices { self.free[resource] -= requests[start + resource] * Int64(count) }
        return count
    }

    /// Allocates devices for one pod, choosing the devices with the least free capacity that is still enough.
    private mutating func occupy(_ take: DeviceTake) -> Bool {
        if take.thousandths == 1000 {
            let idle = self.devices.indices.filter { self.devices[$0] == 1000 }
            guard idle.count >= take.deviceCount else { return false }
            for device in idle.suffix(take.deviceCount) { self.devices[device] = 0 }
            return true
        }
        let fitting = self.devices.indices.filter { self.devices[$0] >= take.thousandths }
        guard fitting.count >= take.deviceCount else { return false }
        let tightest = fitting.sorted { (self.devices[$0], $0) < (self.devices[$1], $1) }
        for device in tightest.prefix(take.deviceCount) { self.devices[device] -= take.thousandths }
        return true
    }
}

extension SchedulingConstraints {
    /// Whether the node's labels, taints, volumes and reserved host ports allow the pod, ignoring capacity.
    fileprivate func admits(_ node: NodeState) -> Bool {
        guard self.selects(node), self.untoleratedTaint(of: node) == nil, self.volumes.allow(node) else { return false }
        return self.hostPorts.allSatisfy { !node.reservedPorts.contains(where: $0.conflicts) }
    }
}
