import SchedulingModel

/// Predicts the time of one ring all-reduce from the nodes of its members, with a lower bound that no placement can
/// beat.
///
/// The data for the bound is collected once, in O(*n*) for *n* nodes.
struct AllReducePredictor {
    /// A member of a ring and the index of its node.
    struct Place {
        let pod: PodState
        let node: Int
        /// The devices that the pod gets through its claims.
        let claimed: [ClaimableDevice]

        /// A claim may stand in for a request by resource name, so the two are not added.
        var gpuCount: Int {
            max(self.pod.deviceRequests.reduce(0) { $0 + $1.count }, self.claimed.count(where: \.isAccelerator))
        }

        /// The pod's requests, with each claimed network interface as an RDMA resource.
        var networkRequests: ResourceAmounts {
            let interfaces = self.claimed.count { device in
                ["net", "rdma", "efa"].contains { device.driver.contains($0) }
            }
            var requests = self.pod.requests
            if interfaces > 0 { requests[ResourceName("rdma/claimed")] = Int64(interfaces) }
            return requests
        }
    }

    private let model: AllReduceModel
    private let nodes: [NodeState]
    /// The number of devices in the largest NVLink domain of several nodes. Devices in use are included.
    private var largestClique = 0
    private var largestNode = 0
    /// The bandwidth of the fastest NVLink on any node.
    private var bestLinkBytesPerSecond = 0.0

    init(_ snapshot: ClusterSnapshot, _ model: AllReduceModel) {
        self.model = model
        self.nodes = snapshot.nodes
        var devicesByClique: [String: Int] = [:]
        var products: [String?] = []
        for node in snapshot.nodes {
            let devices: Int = node.offeredDeviceCount
            guard devices > 0 else { continue }
            self.largestNode = max(self.largestNode, devices)
            if let clique = node.nvlinkDomain { devicesByClique[clique, default: 0] += devices }
            let product = Self.product(of: node)
            if products.last != .some(product) { products.append(product) }
        }
        self.bestLinkBytesPerSecond = Set(products).map(model.nvlink(product:)).max() ?? 0
        self.largestClique = devicesByClique.values.max() ?? 0
    }

    /// The node's GPU model, spelled as in the label of GPU feature discovery.
    private static func product(of node: NodeState) -> String? {
        node.devicePools.first?.product
            ?? node.claimableDevices?.devices.lazy.compactMap(\.product).first.map { product in
                String(product.map { $0 == " " ? "-" : $0 })
            }
    }

    /// The time of the ring, limited by its slowest link. Nil for fewer than two GPUs, and for TPUs.
    func prediction(for ring: [Place]) -> AllReducePrediction? {
        let gpus = ring.reduce(0) { $0 + $1.gpuCount }
        guard gpus > 1, !self.usesTPUs(ring) else { return nil }
        let slowestLink: Double = min(
            self.link(ring), self.sharesNode(ring) ? self.model.pcieBytesPerSecond : .infinity)
        let rate = self.isOneNVLinkDomain(ring) ? slowestLink : min(slowestLink, self.networkRate(ring))
        let seconds = self.model.ringSeconds(gpuCount: gpus, bytesPerSecond: rate)
        return AllReducePrediction(
            payloadBytes: self.model.payloadBytes, seconds: seconds,
            boundSeconds: min(seconds, self.boundSeconds(ring, gpus: gpus)))
    }

    private func link(_ ring: [Place]) -> Double {
        Set(ring.map { Self.product(of: self.nodes[$0.node]) }).map(self.model.nvlink(product:)).min()
            ?? self.model.pcieBytesPerSecond
    }

    /// A pod sees only its own GPUs, so NCCL uses no NVLink between two pods of a node. Only a fabric of several nodes
    /// connects GPUs across pods.
    private func sharesNode(_ ring: [Place]) -> Bool {
        let nodes: [Int] = ring.filter { $0.gpuCount > 0 && self.nodes[$0.node].nvlinkDomain == nil }.map(\.node)
        return Set(nodes).count < nodes.count
    }

    /// The chips of a TPU slice have their own links, which the model does not describe and which no pod requests.
    private func usesTPUs(_ ring: [Place]) -> Bool {
        ring.contains { self.nodes[$0.node].slice != nil || self.nodes[$0.node].allocatable[.googleTPU] > 0 }
    }

    private func isOneNVLinkDomain(_ ring: [Place]) -> Bool {
        if Set(ring.map(\.node)).count <= 1 { return true }
        let domains = Set(ring.map { self.nodes[$0.node].nvlinkDomain })
        return domains.count == 1 && domains != [nil]
    }

    /// All members on a node send through their network ports at the same time, so the node with the least total
    /// bandwidth limits the ring.
    private func networkRate(_ ring: [Place]) -> Double {
        var rateByNode: [Int: Double] = [:]
        for place in ring {
            rateByNode[place.node, default: 0] += self.model.network(requests: place.networkRequests) ?? 0
        }
        return rateByNode.values.map { $0 > 0 ? $0 : self.model.tcpBytesPerSecondPerNode }.min() ?? 0
    }

    /// If an empty NVLink domain could hold all members, the bound uses the fastest NVLink. Otherwise it uses the
    /// network, with as many members per node as fit on the largest node, or PCIe if all fit there.
    private func boundSeconds(_ ring: [Place], gpus: Int) -> Double {
        if self.largestClique >= gpus || ring.count(where: { $0.gpuCount > 0 }) == 1 {
            return self.model.ringSeconds(gpuCount: gpus, bytesPerSecond: self.bestLinkBytesPerSecond)
        }
        let perMember = ring.map { self.model.network(requests: $0.networkRequests) ?? 0 }.max() ?? 0
        let fewestGPUs = max(1, ring.map(\.gpuCount).min() ?? 1)
        let membersPerNode = Double(max(1, self.largestNode / fewestGPUs))
        let network = max(perMember * membersPerNode, self.model.tcpBytesPerSecondPerNode)
        let rate: Double = max(network, self.largestNode >= gpus ? self.model.pcieBytesPerSecond : 0)
        return self.model.ringSeconds(gpuCount: gpus, bytesPerSecond: min(self.bestLinkBytesPerSecond, rate))
    }

    /// Warns if the all-reduce falls back to TCP between nodes, or else to PCIe between the pods of a node.
    func notes(on ring: [Place]) -> [String] {
        let members = ring.filter { $0.gpuCount > 0 }
        guard !self.usesTPUs(members) else { return [] }
        if !self.isOneNVLinkDomain(members),
            members.contains(where: { self.model.network(requests: $0.networkRequests) == nil })
        {
            return ["members do not request an RDMA network; all-reduce between nodes falls back to TCP"]
        }
        guard self.sharesNode(members), self.link(members) > 2 * self.model.pcieBytesPerSecond else { return [] }
        return ["members on one node do not see each other's GPUs; one pod for each node would use NVLink"]
    }
}
