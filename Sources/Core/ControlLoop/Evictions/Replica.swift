package import SchedulingModel

/// A Deployment across its revisions, a StatefulSet, or a LeaderWorkerSet.
package typealias ServiceKey = NamespacedName<Replica>

/// A pod's part in a service. The members of a gang are one replica together.
package struct Replica: Hashable, Sendable {
    package var service: ServiceKey
    package var isReady: Bool
    /// Whether the pod may be moved although it is the only replica.
    package var isSafeToEvict: Bool

    package init(service: ServiceKey, isReady: Bool, isSafeToEvict: Bool = false) {
        (self.service, self.isReady, self.isSafeToEvict) = (service, isReady, isSafeToEvict)
    }
}
