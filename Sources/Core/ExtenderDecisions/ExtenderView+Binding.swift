import PlacementSolver
package import SchedulingModel

/// Decides whether a pod may be bound, and with which devices.
extension ExtenderView {
    package enum BindingVerdict: Hashable {
        /// The binding is allowed. The devices are set only if the planner chose all of them, sorted by resource and
        /// index.
        case allowed([DeviceAssignment])
        case refused(String)
    }

    /// Decides whether the pod may be bound to the node. If that is not its planned node, the pod is booked there.
    package mutating func bind(_ pod: Int, to name: NodeName) -> BindingVerdict {
        let state = self.state.snapshot.pods[pod]
        let isFact = self.isFactByPod[pod]
        if state.deviceCount == 0 || self.isLeftToScheduler(pod), !isFact { return .allowed([]) }
        let planned = self.plannedNode(of: pod)
        if planned == name { return .allowed(self.ownDevices(of: pod)) }
        if isFact { return .refused("the pod is already bound to another node") }
        if self.isGangMember(pod) {
            return .refused(planned == nil ? Cause.gangWaits.text : Cause.gangElsewhere.text)
        }
        guard let devices = self.move(pod, toOneOf: self.only(name)) else { return .refused(Self.noCapacity) }
        self.book(pod)
        return .allowed(devices)
    }

    /// Decides on the binding of a pod that the snapshot does not contain. The view does not record the binding; the
    /// next plan will include the pod.
    package mutating func bindUnknownPod(_ subject: Subject, to name: NodeName) -> BindingVerdict {
        switch subject {
        case .pod(let pod) where pod != self.guest: return self.bind(pod, to: name)
        case .pod(let guest):
            let start = self.state.checkpoint
            defer { self.state.rollback(to: start) }
            guard let candidate = self.state.bestNode(for: guest, in: self.only(name)) else {
                return .refused(Self.noCapacity)
            }
            self.state.assume(guest, candidate)
            return .allowed(self.ownDevices(of: guest))
        case .newGangMember: return .refused(Cause.gangWaits.text)
        case .otherUnderItsName: return .refused(Cause.nameTaken.text)
        case .unservable: return .refused(Self.noCapacity)
        }
    }

    private static let noCapacity = "the pod does not fit in the capacity that is not reserved for other pods"

    /// A set with just this node; empty if the snapshot does not contain it.
    private func only(_ name: NodeName) -> NodeBitset {
        var nodes = NodeBitset(capacity: self.nodeCount)
        if let node = self.nodeTable.position(of: name) { nodes.insert(node) }
        return nodes
    }

    /// The pod's devices; empty if a device plugin chooses any of them.
    func ownDevices(of pod: Int) -> [DeviceAssignment] {
        let devices = self.state.devices(of: pod)
        let wanted = self.state.snapshot.pods[pod].deviceRequests.reduce(0) { $0 + $1.count }
        return devices.count != wanted || devices.contains(where: \.isAssumed) ? [] : devices
    }
}
