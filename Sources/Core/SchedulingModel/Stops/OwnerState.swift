/// The object that decides how many pods of a workload exist: a Job, a Deployment, a JobSet.
package struct OwnerKey: Hashable, Sendable {
    package let namespace: String
    /// `Kind/name`, as in a `ServiceKey`.
    package let name: String

    package init(namespace: String, name: String) { (self.namespace, self.name) = (namespace, name) }
}

/// What an owner's API object says about its pods.
package struct OwnerState: Hashable, Sendable {
    package let uid: String
    /// 0 if the owner has ended, is suspended or is being deleted. Nil if it runs, and the number cannot be read.
    package let wantedPods: Int?

    package init(uid: String, wantedPods: Int?) { (self.uid, self.wantedPods) = (uid, wantedPods) }
}

/// What one import has found out about owners and the ends of their pods.
package struct OwnerUpdate: Hashable, Sendable {
    package enum PodEnd: Hashable, Sendable {
        /// Its work is done, so it gets no successor.
        case succeeded
        /// It has failed, or was deleted.
        case lost
        /// It has ended after a call to the Eviction API.
        case evicted
    }

    /// New and changed owners.
    package var states: [OwnerKey: OwnerState]
    /// Apply these first, because a new owner may reuse the name.
    package var removed: [OwnerKey] = []
    package var podEnds: [PodKey: PodEnd]

    package init(_ states: [OwnerKey: OwnerState] = [:], podEnds: [PodKey: PodEnd] = [:]) {
        (self.states, self.podEnds) = (states, podEnds)
    }
}
