import KubernetesAPI
import SchedulingModel

/// The nodes on which all devices of an allocation can be used.
struct DeviceReach {
    /// A term of a node selector; nil for all nodes.
    let term: JSONTree?

    /// - Parameter slices: The `spec` of ResourceSlices. A device that none of them lists can be used on `node` only.
    init(of devices: [AllocatedDevice], on node: NodeName, slices: [JSONValue]) {
        let terms = devices.compactMap { Self.terms(of: $0, slices) }
        guard terms.count == devices.count else {
            self.term = [
                "matchFields": [["key": "metadata.name", "operator": "In", "values": [.string(node.rawValue)]]]
            ]
            return
        }
        let members = ["matchExpressions", "matchFields"].compactMap { key -> JSONTree.Member? in
            var all: [JSONTree] = []
            for requirement in terms.joined().flatMap({ $0[key]?.elements ?? [] }) where !all.contains(requirement) {
                all.append(requirement)
            }
            return all.isEmpty ? nil : JSONTree.Member(key, .array(all))
        }
        self.term = members.isEmpty ? nil : .object(members)
    }

    /// The terms of the device's node selector. Empty if all nodes can access the device; nil if only one node can.
    private static func terms(of device: AllocatedDevice, _ slices: [JSONValue]) -> [JSONTree]? {
        func generation(_ slice: JSONValue) -> Int64 { slice["pool"]?["generation"]?.integer ?? 0 }
        let pool = slices.filter { $0["driver"]?.string == device.driver && $0["pool"]?["name"]?.string == device.pool }
        for slice in pool.sorted(by: { generation($0) > generation($1) }) {
            guard let listed = slice["devices"]?.elements.first(where: { $0["name"]?.string == device.device }) else {
                continue
            }
            // Version v1beta1 has a device's fields under `basic`.
            let fields = listed["basic"] ?? listed
            if fields["bindsToNode"]?.boolean == true { return nil }
            let selection = slice["perDeviceNodeSelection"]?.boolean == true ? fields : slice
            if selection["allNodes"]?.boolean == true { return [] }
            return selection["nodeSelector"]?["nodeSelectorTerms"]?.elements.map(JSONTree.init)
        }
        return nil
    }
}
