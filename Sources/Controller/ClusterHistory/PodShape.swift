package import SchedulingModel

/// What a pod requests, and the rules for its node and its turn. Many pods have the same shape.
package struct PodShape: Codable, Hashable, Sendable {
    struct Closeness: Codable, Hashable, Sendable {
        var axis: String
        var isRequired: Bool
    }

    /// The label that holds the owner in the result of `pod(named:)`.
    package static let ownerLabel = "owner"

    package var namespace: String
    var owner: String
    var priority: Int32
    var mayPreempt: Bool
    var requests: [String: Int64]
    var devices: [StoredDeviceRequest]
    var nodeSelector: [String: String]
    /// The required node affinity and those of the volumes, each as its alternatives.
    var affinities: [[StoredTerm]]
    var tolerations: [StoredToleration]
    var limitSeconds: Int64?
    var estimateSeconds: Int64?
    package var isService: Bool
    package var isDaemon: Bool
    package var claimsDevices: Bool
    /// Whether the pod has a required rule that the shape lacks, such as one about other pods.
    package var hasOtherRules: Bool
    /// The number of pods that its gang needs; nil if that is not declared.
    package var gangMinimum: Int?
    var gangTopology: [Closeness]
    // Older histories lack the following.
    var stop: StoredStop?
    var preferences: [StoredPreference]?
    /// Whether a spread or an affinity, required or preferred, looks at other pods. Nil if none does.
    package var looksAtOtherPods: Bool?

    /// - Parameter gang: The groups of the pod's gang, the top-level group first.
    init(_ pod: PodState, owner: String, gang: [PodGroup], topology: Topology) {
        let (rules, time) = (pod.constraints, pod.runTime)
        (self.namespace, self.owner) = (pod.key.namespace, owner)
        (self.priority, self.mayPreempt) = (pod.priority, pod.mayPreempt)
        self.requests = pod.requests.stored
        self.devices = pod.deviceRequests.map(StoredDeviceRequest.init)
        self.nodeSelector = rules.nodeSelector
        var selectors = rules.requiredNodeAffinity.map { [$0] } ?? []
        if case .nodes(let volumes) = rules.volumes { selectors += volumes }
        // Each pod of a DaemonSet names its node, and would have a shape of its own.
        self.affinities = pod.isDaemonOrStaticPod ? [] : selectors.map { $0.terms.map(StoredTerm.init) }
        self.tolerations = rules.tolerations.map(StoredToleration.init)
        self.limitSeconds = time.limitSeconds ?? time.stopSeconds?.subtractingSaturated(pod.creationSeconds)
        self.estimateSeconds = time.estimateSeconds
        (self.isService, self.isDaemon) = (time.isService, pod.isDaemonOrStaticPod)
        self.claimsDevices = pod.claimsDevices
        if pod.deviceCount > 0 {
            let preferences = rules.preferredNodeAffinity.map(StoredPreference.init)
            (self.stop, self.preferences) = (StoredStop(pod), preferences.isEmpty ? nil : preferences)
            self.looksAtOtherPods = pod.looksAtOtherPods ? true : nil
        }
        self.hasOtherRules =
            pod.followsOtherPods || pod.keepsOthersAway || pod.hasHostPorts || pod.claimedDeviceCount > 0
            || rules.volumeUses.contains(where: \.isDecidedClusterWide) || !rules.nodeFeatures.isEmpty
            || gang.contains { $0.problem != nil || $0.exclusiveAxis != nil }
            || gang.dropFirst().contains { $0.topology.contains(where: \.isRequired) }
        self.gangMinimum = gang.first?.isMinimumDeclared == true ? GroupHierarchy(gang).podMinimum(of: 0) : nil
        self.gangTopology = (gang.first?.topology ?? []).compactMap {
            if case .level(let index) = $0.axis, !topology.levels.indices.contains(index) { return nil }
            return Closeness(axis: topology.name(of: $0.axis), isRequired: $0.isRequired)
        }
    }

    /// A pending pod of this shape.
    package func pod(named name: String) -> PodState {
        var rules = SchedulingConstraints()
        rules.nodeSelector = self.nodeSelector
        rules.tolerations = self.tolerations.map(\.value)
        let selectors = self.affinities.map { NodeSelector($0.map(\.value)) }
        rules.requiredNodeAffinity = selectors.first
        rules.preferredNodeAffinity = (self.preferences ?? []).map(\.value)
        if selectors.count > 1 { rules.volumes = .nodes(Array(selectors.dropFirst())) }
        var pod = PodState(
            key: PodKey(namespace: self.namespace, name: name), labels: [Self.ownerLabel: self.owner],
            priority: self.priority,
            requests: ResourceAmounts(stored: self.requests.filter { $0.key != ResourceName.pods.rawValue }),
            deviceRequests: self.devices.map(\.value), constraints: rules, mayPreempt: self.mayPreempt,
            isDaemonOrStaticPod: self.isDaemon)
        pod.runTime = RunTime(
            limitSeconds: self.limitSeconds?.clamped(to: 1...1 << 32),
            estimateSeconds: self.estimateSeconds?.clamped(to: 1...1 << 32), isService: self.isService)
        self.stop?.apply(to: &pod)
        return pod
    }

    package var requiresDomain: Bool { self.gangTopology.contains(where: \.isRequired) }

    package func gangConstraints(in topology: Topology) -> [TopologyConstraint] {
        self.gangTopology.map { TopologyConstraint(axis: topology.axis(named: $0.axis), isRequired: $0.isRequired) }
    }
}
