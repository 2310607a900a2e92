package import SchedulingModel

/// The holds that no pod, node or launch claim shows, as they are stored for the next leader. Times are seconds since 1970.
package struct HoldMemory: Hashable, Sendable {
    /// The place of a pod that its controller has yet to create.
    package struct Successor: Hashable, Sendable {
        package let standIn: StandIn
        package let node: NodeName
        package let endSeconds: Int64
        package var priority: Int32 = 0
        package var mayPreempt = true
        /// The value of `QueuePolicy.ownerLabel`.
        package var owner: String?
        /// The UID of the object that creates the successor. Earlier releases did not store it.
        package var ownerUID: String?
        /// The name and the node of a pod that is being moved. Earlier releases did not store them.
        package var movedPod: String?
        package var oldNode: NodeName?
        /// Set if the gang has crashed: how many members must have a node before it counts as running.
        package var awaitedCount: Int?
        package var requests = ResourceAmounts()
        package var deviceRequests: [DeviceRequest] = []

        package init(_ standIn: StandIn, on node: NodeName, endSeconds: Int64) {
            self.standIn = standIn
            self.node = node
            self.endSeconds = endSeconds
        }
    }

    /// A gang that Berth has evicted as a whole, and that has not started again.
    package struct Restart: Hashable, Sendable {
        package let waitingSinceSeconds: Int64
        /// The gang loses its age unless it has a pod that was created before this time.
        package var endSeconds: Int64
        /// Set if the gang has crashed: the UID of the owner that starts it again.
        package var owner: String?

        package init(waitingSinceSeconds: Int64, endSeconds: Int64) {
            self.waitingSinceSeconds = waitingSinceSeconds
            self.endSeconds = endSeconds
        }
    }

    /// Sorted by workload and cause.
    package var successors: [Successor] = []
    package var restarts: [PodGroupKey: Restart] = [:]
    package var history = WorkHistory()

    package init() {}
}
