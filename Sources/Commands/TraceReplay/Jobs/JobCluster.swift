package import SchedulingModel

/// The equal nodes on which jobs are replayed, the pools that may add others, and the pods that a job becomes there.
///
/// A job that fits on one node is one pod. A larger one is a gang of whole nodes.
package struct JobCluster: Sendable {
    package static let nodesPerRack = 8
    static let nodesPerBlock = 32

    package let nodeCount: Int
    package let gpusPerNode: Int
    /// Built for `zoneTopology`.
    package let pools: [NodePool]
    let resource: ResourceName
    /// Nil if the nodes are only counted.
    package private(set) var nodeList: NodeList?

    package init(nodeCount: Int, gpusPerNode: Int = 8, pools: [NodePool] = []) {
        self.nodeCount = nodeCount
        self.gpusPerNode = gpusPerNode
        self.pools = pools
        self.resource = Self.largestMachine(of: pools)?.resource ?? .nvidiaGPU
    }

    package init(_ nodes: NodeList) {
        self.init(nodeCount: nodes.names.count, gpusPerNode: nodes.gpusPerNode)
        self.nodeList = nodes
    }

    /// The accelerators of the offering that has the most. Jobs request that kind.
    package static func largestMachine(of pools: [NodePool]) -> DevicePool? {
        pools.flatMap(\.offerings).compactMap(\.template.devicePools.first).max { $0.deviceCount < $1.deviceCount }
    }

    /// The cluster without the pools' spot offerings. Nil if they have none, or no others.
    package var withoutSpot: JobCluster? {
        var pools = self.pools
        for index in pools.indices { pools[index].offerings.removeAll { $0.key.capacityType == .spot } }
        guard pools != self.pools, pools.contains(where: { !$0.offerings.isEmpty }) else { return nil }
        return JobCluster(nodeCount: self.nodeCount, gpusPerNode: self.gpusPerNode, pools: pools)
    }

    package var spotZones: Set<String> {
        Set(self.pools.flatMap(\.offerings).filter { $0.key.capacityType == .spot }.map(\.key.zone))
    }

    package var gpuCount: Int { self.nodeCount * self.gpusPerNode }

    /// The GPUs of the largest job that fits on the own nodes, or in one pool.
    package var largestJobGPUs: Int {
        let bought = self.pools.flatMap { pool in
            pool.offerings.compactMap(\.template.devicePools.first).filter { $0.resource == self.resource }.map {
                $0.deviceCount < self.gpusPerNode
                    ? min(pool.maxNodes, 1) * $0.deviceCount
                    : pool.maxNodes * ($0.deviceCount / self.gpusPerNode) * self.gpusPerNode
            }
        }
        return max(self.gpuCount, bought.max() ?? 0)
    }

    func podCount(of job: Job) -> Int { (job.gpus + self.gpusPerNode - 1) / self.gpusPerNode }

    func gpusPerPod(of job: Job) -> Int { min(job.gpus, self.gpusPerNode) }

    // MARK: Nodes

    private static let rackTopology = Topology(
        levels: ["block", "rack"].map { TopologyLevel(name: $0, labelKey: "berth.dev/\($0)") })

    static let zoneLabel = "topology.kubernetes.io/zone"

    /// The topology of a cluster with pools. Its own nodes make one more zone.
    package static let zoneTopology = Topology(levels: [TopologyLevel(name: "zone", labelKey: Self.zoneLabel)])

    var topology: Topology {
        guard let nodeList else { return self.pools.isEmpty ? Self.rackTopology : Self.zoneTopology }
        return Topology(levels: Array(Self.rackTopology.levels.suffix(nodeList.areCliques ? 0 : 1)))
    }

    func node(_ index: Int, isFaulty: Bool = false) -> NodeState {
        let (block, rack) = (Self.padded(index / Self.nodesPerBlock), Self.padded(self.rack(of: index)))
        let path =
            self.pools.isEmpty
            ? Array(["block-" + block, "rack-" + rack].suffix(self.topology.levels.count)) : ["(own)"]
        let pool = DevicePool(
            resource: self.resource, kind: .exclusive, product: "GPU", deviceCount: self.gpusPerNode, chooser: .planner)
        var node = NodeState(
            name: NodeName("node-" + Self.padded(index)),
            labels: Dictionary(uniqueKeysWithValues: zip(self.topology.levels.map(\.labelKey), path)),
            allocatable: ResourceAmounts([.pods: 110, self.resource: Int64(self.gpusPerNode)]), devicePools: [pool],
            topologyPath: path)
        if self.nodeList?.areCliques == true { node.nvlinkDomain = rack }
        if isFaulty { node.healthFacts.reports = [HealthReport(.fault, signal: "Fault", text: "Fault=True")] }
        return node
    }

    // MARK: Pods

    /// - Parameter name: Unique among all jobs, and among the attempts of one job.
    func workload(of job: Job, named name: String, createdAt seconds: Int64) -> (group: PodGroup?, pods: [PodState]) {
        let (podCount, gpus) = (self.podCount(of: job), self.gpusPerPod(of: job))
        let key = PodGroupKey(namespace: job.owner, name: name)
        let group = podCount > 1 ? PodGroup(key: key, minMember: podCount, desiredMembers: podCount) : nil
        // The members share these, as the imported pods of one template do.
        let labels: [String: String] = ["team": job.team, "user": job.user].filter { !$0.value.isEmpty }
        let requests: ResourceAmounts = ResourceAmounts([self.resource: Int64(gpus)])
        let devices: [DeviceRequest] = [DeviceRequest(resource: self.resource, kind: .whole, count: gpus)]
        let pods = (0..<podCount).map { rank in
            PodState(
                key: PodKey(namespace: job.owner, name: "\(name)-\(rank)"), labels: labels, creationSeconds: seconds,
                requests: requests, deviceRequests: devices, group: group?.key, rank: group == nil ? nil : rank)
        }
        return (group, pods)
    }

    /// Lets a gang wait for one rack, or for one block if it is larger. A gang that exceeds a block does not wait.
    static func preferOneDomain(_ group: inout PodGroup?, waiting wait: TopologyWait) {
        guard wait != .none, let size = group?.minMember, size <= Self.nodesPerBlock else { return }
        group?.topology = [TopologyConstraint(axis: .level(size <= Self.nodesPerRack ? 1 : 0), isRequired: false)]
        group?.topologyWait = wait
    }

    /// Gives a job an identity that outlasts its restarts, as a Job has.
    static func identify(_ group: inout PodGroup?, _ pods: inout [PodState], as name: String) {
        group?.key = PodGroupKey(namespace: pods[0].key.namespace, name: name)
        for rank in pods.indices {
            (pods[rank].group, pods[rank].labels["job"]) = (group?.key, name)
            if pods[rank].replica == nil { pods[rank].controllerName = name }
        }
    }

    /// Gives a job's pods what they need on bought nodes: one zone, and the pools' tolerations.
    func prepareForPools(_ group: inout PodGroup?, _ pods: inout [PodState]) {
        group?.topology = [TopologyConstraint(axis: .level(0), isRequired: true)]
        let tolerations = self.tolerations
        for rank in pods.indices where !tolerations.isEmpty { pods[rank].constraints.tolerations = tolerations }
    }

    /// For the taints of the pools.
    var tolerations: [Toleration] {
        Set(self.pools.flatMap { $0.offerings.first?.template.taints ?? [] }.map(\.key)).sorted().map {
            Toleration(key: $0)
        }
    }

    /// With leading zeros, so that names sort as their numbers do.
    static func padded(_ number: Int) -> String {
        let digits = String(number)
        return String(repeating: "0", count: max(0, 7 - digits.count)) + digits
    }
}
