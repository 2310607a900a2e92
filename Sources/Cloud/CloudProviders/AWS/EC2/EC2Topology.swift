import SchedulingModel

/// The positions of machines in AWS's network, from DescribeInstanceTopology. AWS's cloud controller writes the same
/// labels on nodes.
struct EC2Topology: Sendable {
    /// The maximum number of machines in one call. EC2 accepts up to 100.
    private static let callLimit = 100

    let client: AWSServiceClient

    /// The topology labels by machine. Instance types without topology data, and machines that do not run yet, are left
    /// out.
    func labels(of machines: [MachineID]) async throws(NodePoolError) -> [MachineID: [String: String]] {
        var labels: [MachineID: [String: String]] = [:]
        let sorted = machines.sorted()
        for start in stride(from: 0, to: sorted.count, by: Self.callLimit) {
            let part = sorted[start..<min(start + Self.callLimit, sorted.count)]
            let ids = part.enumerated().map { (key: "InstanceId.\($0.offset + 1)", value: $0.element.rawValue) }
            let answer: XMLElement
            do throws(AWSError) {
                answer = try await self.client.send(AWSQuery("DescribeInstanceTopology", version: "2016-11-15", ids))
            } catch { throw error.poolError }
            for item in answer.list("instanceSet") {
                guard let id = item.text("instanceId") else { continue }
                labels[MachineID(id)] = Self.labels(item)
            }
        }
        return labels
    }

    /// The layers are counted from 1, which is the widest.
    private static func labels(_ item: XMLElement) -> [String: String] {
        var labels: [String: String] = [:]
        for (index, node) in item.list("networkNodeSet").enumerated() where !node.text.isEmpty {
            labels["topology.k8s.aws/network-node-layer-\(index + 1)"] = node.text
        }
        return labels
    }
}
