/// `storage.k8s.io/v1` `CSINode`: the storage drivers on the node of the same name.
public struct CSINode: Hashable, Sendable, ObjectReadable {
    public var metadata: ObjectMeta
    /// How many volumes of each driver the node can attach at the same time. Drivers without a limit are left out.
    public var volumeLimits: [String: Int64]
    package var driverNames: Set<String> = []

    public init?(reading fields: ObjectReader) {
        guard let metadata = fields.namedMetadata() else { return nil }
        self.metadata = metadata
        self.volumeLimits = [:]
        for driver in fields.object("spec")?.objects("drivers") ?? [] {
            guard let name = driver.requiredString("name") else { continue }
            self.driverNames.insert(name)
            self.volumeLimits[name] = driver.object("allocatable")?.integer("count", in: 0...Int64(Int32.max))
        }
    }
}

/// `storage.k8s.io/v1` `CSIDriver`.
public struct CSIDriver: Hashable, Sendable, ObjectReadable {
    public var metadata: ObjectMeta
    /// Whether the driver publishes `CSIStorageCapacity` objects. Volumes are then only provisioned where these objects
    /// report enough capacity.
    public var publishesCapacity: Bool
    /// Whether kube-scheduler keeps pods with the driver's volumes off nodes on which the driver does not run.
    package var isRequiredOnNode: Bool

    public init?(reading fields: ObjectReader) {
        guard let metadata = fields.namedMetadata() else { return nil }
        self.metadata = metadata
        self.publishesCapacity = fields.object("spec")?.boolean("storageCapacity") ?? false
        self.isRequiredOnNode = fields.object("spec")?.boolean("preventPodSchedulingIfMissing") ?? false
    }
}

/// `storage.k8s.io/v1` `CSIStorageCapacity`: the storage that some nodes have left for volumes of a storage class.
public struct CSIStorageCapacity: Hashable, Sendable, ObjectReadable {
    public var metadata: ObjectMeta
    public var storageClassName: String
    /// Selects the nodes that can use this storage. Nil selects no node.
    public var nodes: WireLabelSelector?
    /// The largest volume that can be provisioned; nil if unknown.
    public var largestVolume: Quantity?

    public init?(reading fields: ObjectReader) {
        guard let metadata = fields.namedMetadata(), let name = fields.requiredString("storageClassName") else {
            return nil
        }
        self.metadata = metadata
        self.storageClassName = name
        self.nodes = fields.object("nodeTopology", as: WireLabelSelector.self)
        self.largestVolume = fields.quantity("maximumVolumeSize") ?? fields.quantity("capacity")
    }
}

/// Identifies a volume to its storage driver.
public struct DriverVolume: Hashable, Sendable {
    /// The CSI driver. For an in-tree volume, the CSI driver that replaced the in-tree plugin.
    public var driver: String
    public var handle: String

    public init(driver: String, handle: String) {
        self.driver = driver
        self.handle = handle
    }

    /// - Parameter spec: The `spec` of a PersistentVolume.
    init?(reading spec: ObjectReader?) {
        if let csi = spec?.object("csi") {
            guard let driver = csi.requiredString("driver"), let handle = csi.requiredString("volumeHandle") else {
                return nil
            }
            self.init(driver: driver, handle: handle)
            return
        }
        for inTree in Self.inTreePlugins {
            guard let handle = spec?.object(inTree.field)?.string(inTree.handle) else { continue }
            self.init(driver: inTree.driver, handle: handle)
            return
        }
        return nil
    }

    private static let inTreePlugins = [
        (plugin: "kubernetes.io/aws-ebs", driver: "ebs.csi.aws.com", field: "awsElasticBlockStore", handle: "volumeID"),
        (plugin: "kubernetes.io/gce-pd", driver: "pd.csi.storage.gke.io", field: "gcePersistentDisk", handle: "pdName"),
        (plugin: "kubernetes.io/azure-disk", driver: "disk.csi.azure.com", field: "azureDisk", handle: "diskName"),
        (plugin: "kubernetes.io/cinder", driver: "cinder.csi.openstack.org", field: "cinder", handle: "volumeID"),
    ]

    /// Provisioners that create each volume on one node only.
    private static let localProvisioners: Set<String> = [
        "rancher.io/local-path", "microk8s.io/hostpath", "k8s.io/minikube-hostpath", "docker.io/hostpath", "topolvm.io",
        "topolvm.cybozu.com", "openebs.io/local", "local.csi.openebs.io", "zfs.csi.openebs.io",
    ]

    /// The label that has the same value on all nodes that can use a volume of this provisioner; nil if unknown.
    public static func topologyKey(ofProvisioner provisioner: String) -> String? {
        if self.localProvisioners.contains(provisioner) { return "kubernetes.io/hostname" }
        let driver = self.driver(ofProvisioner: provisioner)
        return self.inTreePlugins.contains { $0.driver == driver } ? "topology.kubernetes.io/zone" : nil
    }

    /// The CSI driver of a storage class's provisioner: the provisioner itself, or the driver that replaced an in-tree
    /// plugin.
    public static func driver(ofProvisioner provisioner: String) -> String {
        self.inTreePlugins.first { $0.plugin == provisioner }?.driver ?? provisioner
    }
}

/// A disk that a pod names directly, without a claim. kube-scheduler does not put two pods with the same disk on one
/// node.
public struct InlineDisk: Hashable, Sendable {
    /// All identifiers of the disk. Two disks are the same if they have any identifier in common.
    public var names: [String]
    /// Pods that all mount the disk read-only can share it.
    public var isReadOnly: Bool

    init?(reading volume: ObjectReader) {
        if let disk = volume.object("gcePersistentDisk"), let name = disk.string("pdName") {
            self.names = ["GCE disk \(name)"]
            self.isReadOnly = disk.boolean("readOnly") ?? false
        } else if let disk = volume.object("awsElasticBlockStore"), let name = disk.string("volumeID") {
            self.names = ["EBS volume \(name)"]
            // This kind of disk is never shared, even if it is mounted read-only.
            self.isReadOnly = false
        } else if let disk = volume.object("iscsi"), let name = disk.string("iqn") {
            self.names = ["iSCSI target \(name)"]
            self.isReadOnly = disk.boolean("readOnly") ?? false
        } else if let disk = volume.object("rbd"), let image = disk.string("image") {
            let pool = disk.string("pool") ?? "rbd"
            self.names = disk.strings("monitors").map { "RBD image \(pool)/\(image) at \($0)" }
            self.isReadOnly = disk.boolean("readOnly") ?? false
        } else {
            return nil
        }
    }
}
