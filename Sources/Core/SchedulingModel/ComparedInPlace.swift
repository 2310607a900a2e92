/// An element of a snapshot's long sorted lists that is compared without a copy.
///
/// Most elements are unchanged from the previous snapshot. `==` on array elements first copies both elements, which
/// retains and releases each field. A comparison through pointers copies nothing and takes a seventh of the time.
protocol ComparedInPlace: Equatable {
    associatedtype Key: Comparable
    var snapshotKey: Key { get }
    /// The same answer as `lhs.pointee == rhs.pointee`.
    static func isSame(_ lhs: UnsafePointer<Self>, _ rhs: UnsafePointer<Self>) -> Bool
}

extension PodState: ComparedInPlace {
    var snapshotKey: PodKey { self.key }

    @inline(__always)
    static func isSame(_ lhs: UnsafePointer<PodState>, _ rhs: UnsafePointer<PodState>) -> Bool {
        lhs.pointee == rhs.pointee
    }
}

extension NodeState: ComparedInPlace {
    var snapshotKey: NodeName { self.name }

    @inline(__always)
    static func isSame(_ lhs: UnsafePointer<NodeState>, _ rhs: UnsafePointer<NodeState>) -> Bool {
        lhs.pointee.refusesDisruption == rhs.pointee.refusesDisruption
            && lhs.pointee.creationSeconds == rhs.pointee.creationSeconds
            && lhs.pointee.name == rhs.pointee.name
            && lhs.pointee.labels == rhs.pointee.labels
            && lhs.pointee.taints == rhs.pointee.taints
            && lhs.pointee.allocatable == rhs.pointee.allocatable
            && lhs.pointee.devicePools == rhs.pointee.devicePools
            && lhs.pointee.topologyPath == rhs.pointee.topologyPath
            && lhs.pointee.nvlinkDomain == rhs.pointee.nvlinkDomain
            && lhs.pointee.providerID == rhs.pointee.providerID
            && lhs.pointee.endSeconds == rhs.pointee.endSeconds
            && lhs.pointee.volumeLimits == rhs.pointee.volumeLimits
            && lhs.pointee.declaredFeatures == rhs.pointee.declaredFeatures
            && lhs.pointee.unreportedDevices == rhs.pointee.unreportedDevices
            && (lhs.pointee.claimableDevices === rhs.pointee.claimableDevices
                || lhs.pointee.claimableDevices == rhs.pointee.claimableDevices)
            && lhs.pointee.heldClaims == rhs.pointee.heldClaims
            && lhs.pointee.notReadySinceSeconds == rhs.pointee.notReadySinceSeconds
            && lhs.pointee.healthFacts == rhs.pointee.healthFacts
            && lhs.pointee.reservedPorts == rhs.pointee.reservedPorts
    }
}
