public import KubernetesAPI
import SchedulingModel

/// A node bought through a ProvisioningRequest, with the data for the labels, tolerations and annotations of the pods
/// that run on it.
///
/// The annotations stop cluster-autoscaler from adding nodes for these pods. GKE also requires the label and the
/// toleration.
public struct ProvisionedNode: Hashable, Sendable {
    /// GKE's node label with the name of the request that the node was created for.
    public static let label = ProviderSetting.ProvisioningRequests.nodeLabel

    /// The request's name; nil if the node has just registered and does not have the label yet.
    public var request: String?
    public var provisioningClass: ProviderSetting.ProvisioningRequests.Class
    /// The node's value for `ProvisionedNode.label`; nil outside of GKE.
    public var resizeRequest: String?

    /// Nil for a node that was not bought through a ProvisioningRequest.
    public init?(_ node: ManifestObject, _ configuration: BerthConfiguration) {
        let labels = node.value["metadata"]?["labels"]
        func value(_ key: String) -> String? { labels?[key]?.string }
        for pool in configuration.pools {
            guard case .provisioningRequests(let setting)? = pool.provider else { continue }
            let isOfGroup =
                pool.instanceTypes.map(OfferingKey.labelValue).contains(value("node.kubernetes.io/instance-type") ?? "")
                && pool.zones.contains(value("topology.kubernetes.io/zone") ?? "")
                && setting.nodeSelector.allSatisfy { value($0.key) == $0.value }
            guard value("berth.dev/pool") == pool.name || isOfGroup else { continue }
            self.request = value(NodePool.launchLabel)
            self.provisioningClass = setting.provisioningClass
            self.resizeRequest = value(Self.label)
            return
        }
        return nil
    }
}
