/// `resource.nvidia.com` `ComputeDomain`: pods on several nodes that share GPU memory over NVLink.
///
/// NVIDIA's driver creates a ResourceClaimTemplate for each ComputeDomain. The domain's pods use that template to claim
/// a channel. Each node has one channel.
public struct ComputeDomain: Hashable, Sendable, ObjectReadable {
    /// The device class of the channels.
    public static let channelClass = "compute-domain-default-channel.nvidia.com"

    public var metadata: ObjectMeta
    /// The number of nodes that have to join; 0 if not set, which newer drivers recommend.
    public var nodeCount: Int
    /// The name of the template that the driver creates in the namespace of the ComputeDomain.
    public var claimTemplateName: String
    public var hasErrors: Bool

    public init?(reading fields: ObjectReader) {
        let errorsBefore = fields.errorCount
        guard let metadata = fields.namedMetadata(), let spec = fields.requiredObject("spec"),
            let template = spec.requiredObject("channel")?.requiredObject("resourceClaimTemplate")?
                .requiredString("name")
        else { return nil }
        self.metadata = metadata
        self.nodeCount = spec.count("numNodes") ?? 0
        self.claimTemplateName = template
        self.hasErrors = fields.errorCount > errorsBefore
    }

    /// The ComputeDomain's UID in the driver's configuration of a channel; nil for other configurations.
    static func uid(configuredBy parameters: JSONValue?) -> String? {
        guard let parameters, parameters["kind"]?.string == "ComputeDomainChannelConfig" else { return nil }
        return parameters["domainID"]?.string
    }
}
