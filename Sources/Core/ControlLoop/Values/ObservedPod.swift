public import SchedulingModel

/// A pod with everything that is needed to act on it.
///
/// Copies share their storage until one of them is changed, so a copy costs one reference.
public struct ObservedPod: Hashable, Sendable {
    /// How the pod gets to its node.
    public enum PlacementMechanism: Hashable, Sendable {
        /// Berth's scheduling gate holds the pod for another scheduler: one patch pins the pod and removes the gate.
        case gate
        /// The pod names Berth as its scheduler: Berth binds it, after removing its own gate if there is one.
        case binding
        /// A kube-scheduler places the pod and may ask Berth's extender; Berth writes nothing.
        case scheduler
    }

    /// Why a kube-scheduler has not bound a pod, according to the condition `PodScheduled`.
    package enum SchedulerVerdict: Hashable, Sendable {
        /// The pod does not fit, by the scheduler's rules.
        case unschedulable(message: String)
        /// The pod fits, but a later step failed. An admission policy may have refused the binding.
        case error(message: String)

        var message: String {
            switch self {
            case .unschedulable(let message), .error(let message): message
            }
        }

        package var isError: Bool { if case .error = self { true } else { false } }
    }

    /// Who has written the pod's `karpenter.sh/do-not-disrupt`, whatever its value is.
    package enum KarpenterMark: Hashable, Sendable {
        case none, ours, others
    }

    private struct Fields: Hashable, Sendable {
        var state: PodState
        var uid: String
        var version: UInt64
        var mechanism: PlacementMechanism
        var pinnedNode: NodeName?
        var isPinnedByUs = false
        var asksExtender = false
        var isRecreated: Bool
        var owner: OwnerKey?
        var followsMove = false
        var boxedSchedulingGroup: SharedStorage<PodGroupKey>?
        var boxedLauncher: SharedStorage<Launcher>?
        var wasEvicted = false
        var graceSeconds: UInt16 = 0
        var restartsWithGang = false
        var standInOwner: StandInOwner?
        var terminatesBySeconds: Int64?
        var lostMember: ImpairedGang.Member?
        var boxedVerdict: SharedStorage<SchedulerVerdict>?
        var deletionCost = DeletionCost.notOurs
        var karpenterMark: KarpenterMark = .none
    }

    private var storage: SharedStorage<Fields>

    private mutating func ownStorage() -> SharedStorage<Fields> { SharedStorage.own(&self.storage) }

    /// `terminationGracePeriodSeconds`; 0 if unknown.
    package var graceSeconds: UInt16 {
        get { self.storage.fields.graceSeconds }
        set { self.ownStorage().fields.graceSeconds = newValue }
    }

    package var launcher: Launcher? {
        get { self.storage.fields.boxedLauncher?.fields }
        set { self.ownStorage().fields.boxedLauncher = newValue.map(SharedStorage.init) }
    }

    public var state: PodState {
        get { self.storage.fields.state }
        set { self.ownStorage().fields.state = newValue }
    }
    public var uid: String {
        get { self.storage.fields.uid }
        set { self.ownStorage().fields.uid = newValue }
    }
    /// `metadata.resourceVersion` as a number.
    public var version: UInt64 {
        get { self.storage.fields.version }
        set { self.ownStorage().fields.version = newValue }
    }
    public var mechanism: PlacementMechanism {
        get { self.storage.fields.mechanism }
        set { self.ownStorage().fields.mechanism = newValue }
    }
    /// The node named by a required affinity on `metadata.name`, for a pod that a kube-scheduler is to bind there.
    public var pinnedNode: NodeName? {
        get { self.storage.fields.pinnedNode }
        set { self.ownStorage().fields.pinnedNode = newValue }
    }
    /// Whether Berth set the affinity to `pinnedNode` when it released the pod. A re-created pod will not have that
    /// affinity.
    public var isPinnedByUs: Bool {
        get { self.storage.fields.isPinnedByUs }
        set { self.ownStorage().fields.isPinnedByUs = newValue }
    }
    /// Whether the kube-scheduler that places the pod asks Berth's extender.
    public var asksExtender: Bool {
        get { self.storage.fields.asksExtender }
        set { self.ownStorage().fields.asksExtender = newValue }
    }
    /// Whether a controller creates the pod again when it is deleted.
    public var isRecreated: Bool {
        get { self.storage.fields.isRecreated }
        set { self.ownStorage().fields.isRecreated = newValue }
    }
    package var owner: OwnerKey? {
        get { self.storage.fields.owner }
        set { self.ownStorage().fields.owner = newValue }
    }
    /// Whether Berth has marked the pod as a possible successor of a pod that it moved.
    package var followsMove: Bool {
        get { self.storage.fields.followsMove }
        set { self.ownStorage().fields.followsMove = newValue }
    }
    /// Whether the pod is terminating because of a call to the Eviction API.
    package var wasEvicted: Bool {
        get { self.storage.fields.wasEvicted }
        set { self.ownStorage().fields.wasEvicted = newValue }
    }

    /// Whether the pod's gang cannot continue with a re-created member and must start again as a whole.
    public var restartsWithGang: Bool {
        get { self.storage.fields.restartsWithGang }
        set { self.ownStorage().fields.restartsWithGang = newValue }
    }
    /// Until when a terminating pod may still run (`metadata.deletionTimestamp`), in seconds since 1970; nil if
    /// unknown.
    public var terminatesBySeconds: Int64? {
        get { self.storage.fields.terminatesBySeconds }
        set { self.ownStorage().fields.terminatesBySeconds = newValue }
    }
    /// The member whose loss stalls the pod's gang, as Berth has recorded it on the pod.
    package var lostMember: ImpairedGang.Member? {
        get { self.storage.fields.lostMember }
        set { self.ownStorage().fields.lostMember = newValue }
    }
    /// Recorded only for a pod that Berth has released and that is not bound.
    package var schedulerVerdict: SchedulerVerdict? {
        get { self.storage.fields.boxedVerdict?.fields }
        set { self.ownStorage().fields.boxedVerdict = newValue.map(SharedStorage.init) }
    }

    /// The Kubernetes PodGroup of a pod without a node, whether or not that is a gang.
    package var schedulingGroup: PodGroupKey? {
        get { self.storage.fields.boxedSchedulingGroup?.fields }
        set { self.ownStorage().fields.boxedSchedulingGroup = newValue.map(SharedStorage.init) }
    }

    package var deletionCost: DeletionCost {
        get { self.storage.fields.deletionCost }
        set { self.ownStorage().fields.deletionCost = newValue }
    }

    package var karpenterMark: KarpenterMark {
        get { self.storage.fields.karpenterMark }
        set { self.ownStorage().fields.karpenterMark = newValue }
    }

    /// Nil for a pod that exists. No `Action` is made for any other.
    var standInOwner: StandInOwner? {
        get { self.storage.fields.standInOwner }
        set { self.ownStorage().fields.standInOwner = newValue }
    }

    public init(
        state: PodState, uid: String, version: UInt64, mechanism: PlacementMechanism, pinnedNode: NodeName? = nil,
        isRecreated: Bool = true
    ) {
        self.storage = SharedStorage(
            Fields(
                state: state, uid: uid, version: version, mechanism: mechanism, pinnedNode: pinnedNode,
                isRecreated: isRecreated))
    }
}

extension ObservedPod {
    var target: PodTarget { PodTarget(key: self.state.key, uid: self.uid, version: self.version) }

    var replica: Replica? { self.state.replica }

    /// Whether Berth placed the pod. Berth does not undo placements by other schedulers.
    var wasPlacedByUs: Bool { self.mechanism == .binding || self.isPinnedByUs || self.asksExtender }

    /// Whether two pods are equal except for their version, and for what Berth has reported on them.
    func saysTheSame(as other: ObservedPod) -> Bool {
        var other = other
        other.version = self.version
        other.lostMember = self.lostMember
        // The start of an ordinary web server should not cost a cycle.
        if !self.state.usesDevices, let isReady = self.replica?.isReady, other.replica?.isReady != isReady {
            other.state.replica?.isReady = isReady
        }
        return self == other
    }
}

extension ObservedPod: CustomReflectable {
    public var customMirror: Mirror { Mirror(reflecting: self.storage.fields) }
}

/// A pod's `pod-deletion-cost`. A ReplicaSet that scales in deletes the ready pods with the lowest first.
package enum DeletionCost: Hashable, Sendable {
    /// Another party has set the value, or the pod's controller does not read it.
    case notOurs
    case unwritten
    case written(Int32)
}
