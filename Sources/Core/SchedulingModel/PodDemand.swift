/// The part of a pod that makes pods equal: what it requests, and the constraints on its node.
///
/// The namespace and the labels count only if the pod has rules about other pods, and then only the labels that these
/// rules select by. Nothing else counts, so a new field of `PodState` never makes equal pods different.
package struct PodDemand: Hashable, Sendable {
    /// A pod with this demand.
    package let example: PodState
    private let looksAtPods: Bool
    /// The label keys that the pod's own affinity terms and spread constraints select by.
    private let selectedKeys: [String]

    package init(_ pod: PodState) {
        self.example = pod
        self.looksAtPods = pod.looksAtOtherPods
        self.selectedKeys = pod.looksAtOtherPods ? pod.constraints.selectedLabelKeys : []
    }

    package var requests: ResourceAmounts { self.example.requests }
    package var deviceRequests: [DeviceRequest] { self.example.deviceRequests }
    package var constraints: SchedulingConstraints { self.example.constraints }
    /// Empty if no constraint depends on the namespace, so that the pods of several tenants can be equal.
    package var namespace: String { self.looksAtPods ? self.example.key.namespace : "" }

    /// Whether the pod has this demand. This is fast for pods of one owner, because they share storage.
    package func isDemand(of pod: PodState) -> Bool {
        guard self.example.requests == pod.requests, self.example.deviceRequests == pod.deviceRequests,
            self.example.boxedConstraints == pod.boxedConstraints
        else { return false }
        return !self.looksAtPods
            || self.example.key.namespace == pod.key.namespace
                && self.selectedKeys.allSatisfy { self.example.labels[$0] == pod.labels[$0] }
    }

    package static func == (lhs: Self, rhs: Self) -> Bool { lhs.isDemand(of: rhs.example) }

    package func hash(into hasher: inout Hasher) {
        hasher.combine(self.requests)
        hasher.combine(self.deviceRequests)
        hasher.combine(self.example.boxedConstraints)
        hasher.combine(self.namespace)
    }

    /// A pending pod with this demand, but without a gang or rules about other pods. It shows whether an empty node
    /// suits the demand. Equal demands give equal pods.
    package var podAlone: PodState {
        var pod = PodState(
            key: PodKey(namespace: self.namespace, name: "pod"), requests: self.requests,
            deviceRequests: self.deviceRequests)
        pod.shareConstraints(of: self.example)
        guard self.looksAtPods else { return pod }
        pod.constraints.requiredPodAffinity = []
        pod.constraints.requiredPodAntiAffinity = []
        pod.constraints.preferredPodAffinity = []
        pod.constraints.preferredPodAntiAffinity = []
        pod.constraints.topologySpread = []
        return pod
    }
}

extension SchedulingConstraints {
    fileprivate var selectedLabelKeys: [String] {
        let terms =
            self.requiredPodAffinity + self.requiredPodAntiAffinity
            + (self.preferredPodAffinity + self.preferredPodAntiAffinity).map(\.term)
        let selectors = terms.map(\.selector) + self.topologySpread.map(\.selector)
        return selectors.flatMap { $0?.requirements.map(\.key) ?? [] }
    }
}
