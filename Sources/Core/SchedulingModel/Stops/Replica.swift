/// A Deployment across its revisions, a StatefulSet, or a LeaderWorkerSet. The name begins with the kind: `Deployment/chat`.
package typealias ServiceKey = NamespacedName<Replica>

/// A pod's part in a service. The members of a gang are one replica together.
package struct Replica: Hashable, Sendable {
    /// What a waiting pod replaces.
    package enum Loss: Hashable, Sendable {
        case oneOfSeveral
        /// The service has no other replica on a node.
        case last
    }

    package var service: ServiceKey
    package var isReady: Bool
    /// Whether the pod may be moved although it is the only replica.
    package var isSafeToEvict: Bool
    /// Whether the pod has GPUs and no probe, so that it is Ready before its model has loaded.
    package var lacksProbe: Bool = false
    /// Only the control loop sets this.
    package var loss: Loss?

    /// Whether the pod waits, and is its service's only replica, which no move may stop. Only the control loop sets this.
    package var isOnly: Bool = false

    /// How long a replica without a probe is assumed to load.
    package static let loadSeconds: Int64 = 600

    package init(service: ServiceKey, isReady: Bool, isSafeToEvict: Bool = false) {
        (self.service, self.isReady, self.isSafeToEvict) = (service, isReady, isSafeToEvict)
    }
}

extension PodState {
    /// Whether this is the replica that the control loop keeps off spot while the market reclaims machines.
    package var isAnchor: Bool { self.boxedConstraints?.value.avoidsSpot == true && self.replica != nil }

    /// Nil unless the pod serves.
    package var replica: Replica? {
        get { self.storage.fields.boxedReplica?.fields }
        set { self.ownStorage().fields.boxedReplica = newValue.map(SharedStorage.init) }
    }
}
