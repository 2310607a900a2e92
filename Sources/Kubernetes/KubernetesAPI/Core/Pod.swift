/// `v1` `Pod`.
public struct Pod: Hashable, Sendable, ObjectReadable {
    public enum Phase: String, Hashable, Sendable, CaseIterable {
        case pending = "Pending"
        case running = "Running"
        case succeeded = "Succeeded"
        case failed = "Failed"
        case unknown = "Unknown"
    }

    @usableFromInline
    struct Fields: Hashable, Sendable {
        @usableFromInline var metadata: ObjectMeta
        @usableFromInline var spec: PodSpec
        var phase = Phase.pending
        var nominatedNodeName: String?
        var allocations: [ContainerAllocation] = []
        var podLevelAllocation: ContainerAllocation?
        var startSeconds: Int64?
        var boundSeconds: Int64?
        var claimStatus: PodClaimStatus?
        /// Whether the pod has a non-empty `status` but no UID. The status may then be the only sign that the pod was
        /// exported from a cluster.
        var hasStatus = false
        var hasDeferredResize = false
        var isReady = false
        var startTerms: String?
        var hasErrors: Bool
        var refusal: Refusal?
    }

    /// Why the API server would refuse to create a pod.
    public struct Refusal: Hashable, Sendable {
        /// For example `spec.selector`; nil if no single field is the cause.
        public var field: String?
        public var found: String
        public var expected: String

        public init(_ field: String?, found: String, expected: String) {
            self.field = field
            self.found = found
            self.expected = expected
        }
    }

    @usableFromInline
    final class Storage: Sendable {
        @usableFromInline let fields: Fields

        init(_ fields: Fields) { self.fields = fields }
    }

    /// Copies of a pod share this storage, because the fields take more than half a kilobyte and the cluster importer
    /// keeps each pod in several lists. Changing a copy creates new storage, which is rare.
    @usableFromInline var storage: Storage

    @usableFromInline var fields: Fields {
        get { self.storage.fields }
        set { self.storage = Storage(newValue) }
    }

    /// Inlined, like `spec`, so that reading one field does not copy the whole pod.
    @inlinable public var metadata: ObjectMeta {
        _read { yield self.storage.fields.metadata }
        set { self.fields.metadata = newValue }
    }

    @inlinable public var spec: PodSpec {
        _read { yield self.storage.fields.spec }
        set { self.fields.spec = newValue }
    }

    public var phase: Phase {
        get { self.storage.fields.phase }
        set { self.fields.phase = newValue }
    }

    public var nominatedNodeName: String? {
        get { self.storage.fields.nominatedNodeName }
        set { self.fields.nominatedNodeName = newValue }
    }

    /// When the kubelet started the pod, in seconds since 1970.
    package var startSeconds: Int64? { self.storage.fields.startSeconds }

    /// When the pod was bound, in seconds since 1970. Nil once the kubelet has started it.
    package var boundSeconds: Int64? { self.storage.fields.boundSeconds }

    /// Whether the pod has asked for more resources, and its kubelet waits until they are free.
    package var hasDeferredResize: Bool { self.storage.fields.hasDeferredResize }

    package var isReady: Bool { self.storage.fields.isReady }

    /// The reason of `ManifestObject.stoppableCondition`.
    package var startTerms: String? { self.storage.fields.startTerms }

    /// The resources that the pod's running containers hold.
    public var allocations: [ContainerAllocation] { self.storage.fields.allocations }

    /// What the pod holds as a whole. Nil without requests in `spec.resources`.
    package var podLevelAllocation: ContainerAllocation? { self.storage.fields.podLevelAllocation }

    /// Nil until a claim is created for the pod.
    public var claimStatus: PodClaimStatus? {
        get { self.storage.fields.claimStatus }
        set { self.fields.claimStatus = newValue }
    }

    /// Whether a field could not be read; a `Finding` names the field. The pod may request more, or have other
    /// constraints, than shown here.
    public var hasErrors: Bool {
        get { self.storage.fields.hasErrors }
        set { self.fields.hasErrors = newValue }
    }

    /// Why the API server would refuse this pod or the workload it is derived from; nil if no reason is known. Not part
    /// of the Kubernetes API.
    public var refusal: Refusal? {
        get { self.storage.fields.refusal }
        set { self.fields.refusal = newValue }
    }

    public init(metadata: ObjectMeta, spec: PodSpec, phase: Phase = .pending) {
        self.storage = Storage(Fields(metadata: metadata, spec: spec, phase: phase, hasErrors: spec.hasErrors))
    }

    public init?(reading fields: ObjectReader) {
        let errorsBefore = fields.errorCount
        guard let metadata = fields.namedMetadata(),
            let spec = fields.requiredObject("spec").flatMap(PodSpec.init(reading:))
        else { return nil }
        let status = fields.object("status")
        var pod = Fields(metadata: metadata, spec: spec, hasErrors: false)
        pod.phase = status?.choice("phase", as: Phase.self) ?? .pending
        pod.nominatedNodeName = status?.string("nominatedNodeName").flatMap { $0.isEmpty ? nil : $0 }
        pod.startSeconds = status?.value["startTime"]?.string.flatMap(RFC3339.seconds)
        if pod.startSeconds == nil, spec.nodeName != nil {
            let scheduled = status?.value["conditions"]?.elements.first { $0["type"]?.string == "PodScheduled" }
            pod.boundSeconds = scheduled?["lastTransitionTime"]?.string.flatMap(RFC3339.seconds)
        }
        let ready = status?.value["conditions"]?.elements.first { $0["type"]?.string == "Ready" }
        pod.isReady = ready?["status"]?.string == "True"
        pod.startTerms =
            status?.value["conditions"]?.elements.first { $0["type"]?.string == ManifestObject.stoppableCondition }?[
                "reason"]?.string
        pod.allocations = status?.objects("containerStatuses", as: ContainerAllocation.self) ?? []
        if !pod.spec.resources.requests.isEmpty {
            pod.podLevelAllocation = status.flatMap(ContainerAllocation.init(reading:))
        }
        let resize = status?.value["conditions"]?.elements.first { $0["type"]?.string == "PodResizePending" }?["reason"]
        pod.hasDeferredResize = resize?.string == "Deferred"
        if resize?.string == "Infeasible" {
            for index in pod.allocations.indices { pod.allocations[index].isFinal = true }
            pod.podLevelAllocation?.isFinal = true
        }
        pod.claimStatus = status.flatMap(PodClaimStatus.init(reading:))
        pod.hasStatus = metadata.uid == nil && status?.value.members.contains { _ in true } ?? false
        pod.hasErrors = fields.errorCount > errorsBefore
        self.storage = Storage(pod)
    }

    public static func == (lhs: Self, rhs: Self) -> Bool {
        lhs.storage === rhs.storage || lhs.storage.fields == rhs.storage.fields
    }

    public func hash(into hasher: inout Hasher) { hasher.combine(self.storage.fields) }

    /// Whether the pod exists in a cluster, judged by fields that only a cluster writes. One of them is enough, because
    /// exported objects are often shortened. A manifest written by `kubectl create --dry-run=client` has an empty
    /// status and no creation time.
    public var existsInCluster: Bool { !self.isManifest || self.spec.nodeName != nil }

    /// Whether the pod has no field that only a cluster writes. `nodeName` does not count, because users can set it.
    public var isManifest: Bool {
        self.metadata.uid == nil && self.metadata.creationSeconds == nil && !self.metadata.isTerminating
            && !self.storage.fields.hasStatus
    }

    /// Whether the pod has finished and holds no resources.
    public var isTerminal: Bool { self.phase == .succeeded || self.phase == .failed }
}

/// The template from which a controller creates pods.
public struct PodTemplateSpec: Hashable, Sendable, ObjectReadable {
    /// The labels and annotations of the pods; the name is usually missing.
    public var metadata: ObjectMeta
    public var spec: PodSpec
    public var hasErrors: Bool

    public init?(reading fields: ObjectReader) {
        let errorsBefore = fields.errorCount
        guard let spec = fields.requiredObject("spec").flatMap(PodSpec.init(reading:)) else { return nil }
        self.metadata = fields.object("metadata", as: ObjectMeta.self) ?? ObjectMeta()
        self.spec = spec
        self.hasErrors = fields.errorCount > errorsBefore
    }
}
