/// A pod that its node's kubelet did not admit. The pod has failed for good, and its controller creates another.
public struct KubeletRefusal: Hashable, Sendable {
    package enum Cause: Hashable, Sendable {
        /// A device plugin or another resource manager failed. The node may be broken.
        case allocation
        /// The free devices were not on the NUMA nodes that the kubelet's policy requires.
        case alignment
        /// Something about this pod, such as a forbidden sysctl, or a race with another scheduler.
        case other
    }

    package var uid: String
    package var controller: ControllerKey
    /// If false, `controller` is the pod itself.
    package var hasController = true
    package var requests: ResourceAmounts
    package var node: NodeName
    /// The pod's `status.reason`.
    package var reason: String
    /// The kubelet's explanation, on one short line. May be empty.
    package var message: String
    /// Seconds since 1970.
    package var atSeconds: Int64

    package init(
        uid: String, controller: ControllerKey, requests: ResourceAmounts, node: NodeName, reason: String,
        message: String, atSeconds: Int64
    ) {
        self.uid = uid
        self.controller = controller
        self.requests = requests
        self.node = node
        self.reason = reason
        self.message = message
        self.atSeconds = atSeconds
    }

    package var cause: Cause {
        switch self.reason {
        case "UnexpectedAdmissionError": .allocation
        case "TopologyAffinityError": .alignment
        default: .other
        }
    }

    /// The requested devices. Empty if the pod requested none.
    package var devices: ResourceAmounts { self.requests.extended }

    /// The kubelet's reason and message.
    package var quote: String { self.message.isEmpty ? self.reason : "\(self.reason): \(self.message)" }

    /// Whether the refused pod requested devices, and the other pod requests at least as many of each kind.
    package func isOfNoMoreDevices(than pod: PodState) -> Bool {
        let devices = self.requests.entries.lazy.filter(\.name.isExtended)
        return !devices.isEmpty && devices.allSatisfy { $0.amount <= pod.requests[$0.name] }
    }
}

/// What follows from a node's refusals of similar pods: such pods avoid the node for a while.
package struct RefusalPause: Hashable, Sendable {
    package enum Scope: Hashable, Sendable {
        /// All pods that request at least the devices of the refused pod.
        case devices
        /// Only the pods of the refused pod's controller.
        case controller
    }

    package var scope: Scope
    package var last: KubeletRefusal
    /// The number of refused pods.
    package var count: Int
    /// Seconds since 1970.
    package var endSeconds: Int64
    /// False once `endSeconds` has passed. The pause is kept for some time, because it still influences preferences.
    package var isActive: Bool

    package init(scope: Scope, last: KubeletRefusal, count: Int, endSeconds: Int64, isActive: Bool) {
        self.scope = scope
        self.last = last
        self.count = count
        self.endSeconds = endSeconds
        self.isActive = isActive
    }

    fileprivate func covers(_ pod: PodState) -> Bool {
        switch self.scope {
        case .devices: self.last.isOfNoMoreDevices(than: pod)
        case .controller: pod.boxedConstraints?.value.refusedController == self.last.controller
        }
    }
}

/// The object that controls a pod, such as a Job. A pod without a controller counts as its own.
package typealias ControllerKey = NamespacedName<KubeletRefusal>

extension PodState {
    /// The name of the object that controls the pod; nil if there is none.
    package var controllerName: String? {
        get { self.storage.fields.controllerName }
        set { self.ownStorage().fields.controllerName = newValue }
    }

    package var controller: ControllerKey {
        ControllerKey(namespace: self.key.namespace, name: self.controllerName ?? self.key.name)
    }

    /// Makes a waiting pod subject to the pauses of its controller, if that is one of these.
    package mutating func markRefused(ifAmong controllers: Set<ControllerKey>) {
        guard !controllers.isEmpty, self.node == nil, controllers.contains(self.controller) else { return }
        self.constraints.refusedController = self.controller
    }

    /// The pause that keeps this pod off the node for the longest time; nil if none does. Pods that tolerate faults or
    /// can only run on one named node are not affected.
    package func excludingPause(of node: NodeState) -> RefusalPause? {
        guard !node.healthFacts.pauses.isEmpty, !self.ignoresHealth else { return nil }
        return node.healthFacts.pauses.filter { $0.isActive && $0.covers(self) }.max { $0.endSeconds < $1.endSeconds }
    }

    /// Whether a report or a refusal keeps this pod off the node.
    package func avoids(_ node: NodeState) -> Bool {
        self.excludingReport(of: node) != nil || self.excludingPause(of: node) != nil
    }

    /// Whether the node has recently refused such a pod because of its NUMA policy. Other nodes probably have the same
    /// policy, so the pod is safest on the emptiest one. A single device is always aligned, so its pod was refused for its
    /// CPUs or memory, of which the free devices say little.
    package func wasMisaligned(on node: NodeState) -> Bool {
        node.healthFacts.pauses.contains { pause in
            pause.last.cause == .alignment && pause.last.isOfNoMoreDevices(than: self)
                && pause.last.devices.entries.map(\.amount) != [1]
        }
    }
}
