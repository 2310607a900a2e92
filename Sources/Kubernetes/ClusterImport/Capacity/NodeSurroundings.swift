public import SchedulingModel

/// What the cluster adds to every new node: DaemonSet pods, and labels that agents write.
public struct NodeSurroundings: Hashable, Sendable {
    /// One pod per DaemonSet, without a node, sorted by key. Each pod's constraints decide which nodes it runs on.
    public var daemons: [PodState] = []
    /// Whether GPU feature discovery labels new nodes. Assumed to be true if the input says nothing about DaemonSets
    /// and has no node with NVIDIA GPUs.
    public var labelsGPUs = true
    /// The features that any kubelet of the cluster declares.
    var declaredFeatures: Set<String> = []

    /// By pool and machine type: the devices that DRA drivers will publish.
    public var claimableDevices: [String: [String: DeviceInventory]] = [:]

    public init() {}
}
