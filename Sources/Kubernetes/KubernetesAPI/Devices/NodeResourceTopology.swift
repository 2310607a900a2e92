/// `topology.node.k8s.io` `NodeResourceTopology`: the resources on each NUMA node of the node with the same name.
package struct NodeResourceTopology: Hashable, Sendable, ObjectReadable {
    package struct Zone: Hashable, Sendable, ObjectReadable {
        /// A NUMA node is called `node-0`, `node-1` and so on.
        package var name: String
        /// `Node` for a NUMA node.
        package var type: String
        package var resources: [Resource]

        package init?(reading fields: ObjectReader) {
            guard let name = fields.requiredString("name") else { return nil }
            self.name = name
            self.type = fields.string("type") ?? "Node"
            self.resources = fields.objects("resources", as: Resource.self)
        }
    }

    package struct Resource: Hashable, Sendable, ObjectReadable {
        package var name: String
        package var capacity: Quantity
        package var allocatable: Quantity
        /// The allocatable amount minus what running pods hold.
        package var available: Quantity

        package init?(reading fields: ObjectReader) {
            guard let name = fields.requiredString("name") else { return nil }
            let (capacity, allocatable) = (fields.quantity("capacity"), fields.quantity("allocatable"))
            self.name = name
            self.capacity = capacity ?? allocatable ?? .zero
            self.allocatable = allocatable ?? self.capacity
            self.available = fields.quantity("available") ?? self.allocatable
        }
    }

    /// By name, such as `topologyManagerPolicy`.
    package var attributes: [String: String] = [:]
    /// The older form of policy and scope, such as `SingleNUMANodePodLevel`.
    package var topologyPolicies: [String]
    package var zones: [Zone]
    package var hasErrors: Bool

    package init?(reading fields: ObjectReader) {
        let errorsBefore = fields.errorCount
        guard fields.namedMetadata() != nil else { return nil }
        for attribute in fields.objects("attributes") {
            if let name = attribute.requiredString("name") { self.attributes[name] = attribute.string("value") }
        }
        self.topologyPolicies = fields.strings("topologyPolicies")
        self.zones = fields.objects("zones", as: Zone.self)
        self.hasErrors = fields.errorCount > errorsBefore
    }
}
