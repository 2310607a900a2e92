import SchedulingModel

/// The equal nodes on which jobs are replayed, and the pods that a job becomes there.
///
/// A job that fits on one node is one pod. A larger one is a gang of whole nodes.
package struct JobCluster: Sendable {
    package static let nodesPerRack = 8

    package let nodeCount: Int
    package let gpusPerNode: Int

    package init(nodeCount: Int, gpusPerNode: Int = 8) {
        self.nodeCount = nodeCount
        self.gpusPerNode = gpusPerNode
    }

    package var gpuCount: Int { self.nodeCount * self.gpusPerNode }

    package func canRun(_ job: Job) -> Bool { (1...self.gpuCount).contains(job.gpus) }

    func podCount(of job: Job) -> Int { (job.gpus + self.gpusPerNode - 1) / self.gpusPerNode }

    func gpusPerPod(of job: Job) -> Int { min(job.gpus, self.gpusPerNode) }

    // MARK: Nodes

    private static let rackLabel = "berth.dev/rack"

    var topology: Topology { Topology(levels: [TopologyLevel(name: "rack", labelKey: Self.rackLabel)]) }

    func node(_ index: Int, isFaulty: Bool = false) -> NodeState {
        let rack = "rack-" + Self.padded(index / Self.nodesPerRack)
        let pool = DevicePool(
            resource: .nvidiaGPU, kind: .exclusive, product: "GPU", deviceCount: self.gpusPerNode, chooser: .planner)
        var node = NodeState(
            name: NodeName("node-" + Self.padded(index)), labels: [Self.rackLabel: rack],
            allocatable: ResourceAmounts([.pods: 110, .nvidiaGPU: Int64(self.gpusPerNode)]), devicePools: [pool],
            topologyPath: [rack])
        if isFaulty { node.healthFacts.reports = [HealthReport(.fault, signal: "Fault", text: "Fault=True")] }
        return node
    }

    // MARK: Pods

    /// - Parameter name: Unique among all jobs, and among the attempts of one job.
    func workload(of job: Job, named name: String, createdAt seconds: Int64) -> (group: PodGroup?, pods: [PodState]) {
        let (podCount, gpus) = (self.podCount(of: job), self.gpusPerPod(of: job))
        let key = PodGroupKey(namespace: job.owner, name: name)
        let group = podCount > 1 ? PodGroup(key: key, minMember: podCount, desiredMembers: podCount) : nil
        let pods = (0..<podCount).map { rank in
            PodState(
                key: PodKey(namespace: job.owner, name: "\(name)-\(rank)"),
                labels: ["team": job.team, "user": job.user].filter { !$0.value.isEmpty }, creationSeconds: seconds,
                requests: ResourceAmounts([.nvidiaGPU: Int64(gpus)]),
                deviceRequests: [DeviceRequest(resource: .nvidiaGPU, kind: .whole, count: gpus)], group: group?.key,
                rank: group == nil ? nil : rank)
        }
        return (group, pods)
    }

    /// With leading zeros, so that names sort as their numbers do.
    static func padded(_ number: Int) -> String {
        let digits = String(number)
        return String(repeating: "0", count: max(0, 7 - digits.count)) + digits
    }
}
