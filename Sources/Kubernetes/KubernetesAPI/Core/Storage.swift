/// `v1` `PersistentVolume`, with the fields that decide which nodes can use it.
public struct PersistentVolume: Hashable, Sendable, ObjectReadable {
    public struct ClaimReference: Hashable, Sendable, ObjectReadable {
        public var namespace: String
        public var name: String
        public var uid: String?

        public init?(reading fields: ObjectReader) {
            guard let name = fields.requiredString("name") else { return nil }
            self.namespace = fields.string("namespace") ?? ""
            self.name = name
            self.uid = fields.string("uid")
        }
    }

    public var metadata: ObjectMeta
    /// `spec.nodeAffinity.required`; nil if every node can use the volume.
    public var requiredNodes: WireNodeSelector?
    /// The claim that the volume is bound to or reserved for.
    public var claimReference: ClaimReference?
    public var storageClassName: String?
    public var capacity: Quantity
    public var format: VolumeFormat
    /// Nil for a volume that no storage driver attaches, such as a local disk.
    public var driverVolume: DriverVolume?
    /// `Available`, `Bound`, `Released`, …
    public var phase: String?
    public var hasErrors: Bool

    public init?(reading fields: ObjectReader) {
        let errorsBefore = fields.errorCount
        guard let metadata = fields.namedMetadata() else { return nil }
        self.metadata = metadata
        let spec = fields.object("spec")
        self.requiredNodes = spec?.object("nodeAffinity")?.object("required", as: WireNodeSelector.self)
        self.claimReference = spec?.object("claimRef", as: ClaimReference.self)
        self.storageClassName = spec?.string("storageClassName")
        self.capacity = spec?.quantities("capacity")["storage"] ?? .zero
        self.format = VolumeFormat(reading: spec)
        self.driverVolume = DriverVolume(reading: spec)
        self.phase = fields.object("status")?.string("phase")
        self.hasErrors = fields.errorCount > errorsBefore
    }
}

/// The properties of a volume that a claim can require.
public struct VolumeFormat: Hashable, Sendable {
    /// `ReadWriteOnce`, `ReadOnlyMany`, …
    public var accessModes: Set<String>
    /// `Filesystem` or `Block`.
    public var mode: String

    init(reading spec: ObjectReader?) {
        self.accessModes = Set(spec?.strings("accessModes") ?? [])
        self.mode = spec?.string("volumeMode") ?? "Filesystem"
    }

    public func serves(_ wanted: VolumeFormat) -> Bool {
        self.mode == wanted.mode && self.accessModes.isSuperset(of: wanted.accessModes)
    }
}

/// `v1` `PersistentVolumeClaim`.
public struct PersistentVolumeClaim: Hashable, Sendable, ObjectReadable {
    public var metadata: ObjectMeta
    /// The volume that the claim is bound to; nil if the claim is unbound.
    public var volumeName: String?
    /// Nil means the cluster's default class; empty means no class.
    public var storageClassName: String?
    /// The requested size.
    public var size: Quantity
    public var format: VolumeFormat
    /// Labels that the volume has to have; nil for any volume.
    public var selector: WireLabelSelector?
    /// The node for which the volume is being provisioned. Pods that use the claim then have to run there.
    public var selectedNode: String?
    /// `Pending`, `Bound` or `Lost`.
    public var phase: String?

    public init?(reading fields: ObjectReader) {
        guard let metadata = fields.namedMetadata() else { return nil }
        self.init(metadata, fields)
    }

    /// Reads a claim template, which has no name until the claim is created.
    public init(template fields: ObjectReader) {
        self.init(fields.object("metadata", as: ObjectMeta.self) ?? ObjectMeta(), fields)
    }

    private init(_ metadata: ObjectMeta, _ fields: ObjectReader) {
        self.metadata = metadata
        let spec = fields.object("spec")
        self.volumeName = spec?.string("volumeName").flatMap { $0.isEmpty ? nil : $0 }
        self.storageClassName = spec?.string("storageClassName")
        self.size = spec?.object("resources")?.quantities("requests")["storage"] ?? .zero
        self.format = VolumeFormat(reading: spec)
        self.selector = spec?.object("selector", as: WireLabelSelector.self)
        self.selectedNode = metadata.annotations["volume.kubernetes.io/selected-node"]
        self.phase = fields.object("status")?.string("phase")
    }
}

/// `storage.k8s.io/v1` `StorageClass`.
public struct StorageClass: Hashable, Sendable, ObjectReadable {
    public enum VolumeBindingMode: String, Hashable, Sendable, CaseIterable {
        case immediate = "Immediate"
        case waitForFirstConsumer = "WaitForFirstConsumer"
    }

    /// Labels of nodes for which a volume can be provisioned. All expressions of a term have to match.
    public struct TopologyTerm: Hashable, Sendable, ObjectReadable {
        public var values: [String: [String]]

        public init?(reading fields: ObjectReader) {
            self.values = [:]
            for expression in fields.objects("matchLabelExpressions") {
                guard let key = expression.requiredString("key") else { return nil }
                self.values[key] = expression.strings("values")
            }
        }
    }

    public var metadata: ObjectMeta
    public var volumeBindingMode: VolumeBindingMode
    /// False if an administrator creates the volumes, as for local disks.
    public var makesVolumes: Bool
    public var provisioner: String
    /// A list of terms, of which one has to match; empty means every node.
    public var allowedTopologies: [TopologyTerm]
    public var isDefault: Bool
    public var hasErrors: Bool

    public init?(reading fields: ObjectReader) {
        let errorsBefore = fields.errorCount
        guard let metadata = fields.namedMetadata() else { return nil }
        self.metadata = metadata
        self.volumeBindingMode = fields.choice("volumeBindingMode", as: VolumeBindingMode.self) ?? .immediate
        self.provisioner = fields.string("provisioner") ?? ""
        self.makesVolumes = self.provisioner != "kubernetes.io/no-provisioner"
        self.allowedTopologies = fields.objects("allowedTopologies", as: TopologyTerm.self)
        self.isDefault = metadata.annotations["storageclass.kubernetes.io/is-default-class"] == "true"
        self.hasErrors = fields.errorCount > errorsBefore
    }
}
