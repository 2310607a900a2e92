import KubernetesAPI
import SchedulingModel

/// The objects that Karpenter NodePools refer to.
struct FoundObjects {
    /// Sorted by name.
    let nodes: [FoundNode]
    let catalog: InstanceCatalog
    private let classes: [ManifestObject]
    /// Karpenter's NodeOverlays, those that take precedence last: by weight, then by name.
    private let overlays: [ManifestObject]

    init(_ objects: [ManifestObject], catalog: InstanceCatalog) {
        self.nodes = objects.filter { $0.kind == "Node" && $0.apiVersion == "v1" }.map(FoundNode.init)
            .sorted { $0.name < $1.name }
        self.catalog = catalog
        self.classes = objects.filter(Self.isNodeClass)
        func rank(_ overlay: ManifestObject) -> (Int64, String) {
            (overlay.value["spec"]?["weight"]?.integer ?? 0, overlay.key.name)
        }
        self.overlays = objects.filter(Self.isOverlay).sorted { rank($0) < rank($1) }
    }

    static func isNodeClass(_ object: ManifestObject) -> Bool {
        object.kind.hasSuffix("NodeClass") && KarpenterNodeClass.kinds[object.group] == object.kind
    }

    static func isOverlay(_ object: ManifestObject) -> Bool {
        object.kind == "NodeOverlay" && object.group == "karpenter.sh"
    }

    func nodeClass(_ reference: ProviderSetting.NodeClaims.NodeClass) -> KarpenterNodeClass? {
        self.classes.last { $0.group == reference.group && $0.key.name == reference.name }.map(KarpenterNodeClass.init)
    }

    /// Those that take precedence come last.
    var priceOverlays: [PriceOverlay] { self.overlays.compactMap(PriceOverlay.init) }

    /// The capacity that NodeOverlays add to these machines.
    ///
    /// - Parameter labels: The labels of the NodePool's template.
    func overlays(
        for machines: [MachineType], _ claims: ProviderSetting.NodeClaims, _ labels: [String: String]
    ) -> [NodeOverlay] {
        var common = labels
        common["karpenter.sh/nodepool"] = claims.nodePool
        return self.overlays.compactMap { object in
            let requirements = MachineRequirement.all(in: object.value["spec"]?["requirements"])
            // Karpenter adds the capacity to a machine type if any of its offerings matches.
            let ofType = requirements.filter {
                !$0.key.hasPrefix("topology.") && $0.key != "karpenter.sh/capacity-type"
            }
            var overlay = NodeOverlay()
            overlay.allocatable = KarpenterNodeClass.amounts(object.value["spec"]?["capacity"])
            overlay.instanceTypes = machines.filter { machine in
                let known = machine.karpenterLabels.merging(common) { $1 }
                return ofType.allSatisfy { $0.admits(known[$0.key]) == true }
            }.map(\.name)
            return overlay.instanceTypes.isEmpty || overlay.allocatable.isEmpty ? nil : overlay
        }
    }
}
