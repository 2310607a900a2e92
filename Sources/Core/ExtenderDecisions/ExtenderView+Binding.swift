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

    /// Decides whether the pod may be bound to the node. Unlike a filter call, this changes the view: if the node is
    /// not the planned one, the view counts the pod on that node until the next plan.
    package mutating func bind(_ pod: Int, to name: NodeName) -> BindingVerdict {
        let state = self.state.snapshot.pods[pod]
        let isFact = self.isFactByPod[pod]
        if state.deviceCount == 0, !isFact { return .allowed([]) }
        let planned = self.plannedNode(of: pod)
        if planned == name { return .allowed(self.ownDevices(of: pod)) }
        if isFact { return .refused("the pod is already bound to another node") }
        if self.isGangMember(pod) {
            return .refused(planned == nil ? Cause.gangWaits.text : Cause.gangElsewhere.text)
        }
        return self.move(pod, state, to: name)
    }

    /// Decides on the binding of a pod that the snapshot does not contain. The view does not record the binding; the
    /// next plan will include the pod.
    package mutating func bindUnknownPod(_ subject: Subject, to name: NodeName) -> BindingVerdict {
        switch subject {
        case .pod(let pod) where pod != Self.guest: return self.bind(pod, to: name)
        case .pod(let guest):
            let start = self.state.checkpoint
            defer { self.state.rollback(to: start) }
            guard let node = self.nodeTable.position(of: name), let candidate = self.placeOfGuest(on: node) else {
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

    private mutating func move(_ pod: Int, _ state: PodState, to name: NodeName) -> BindingVerdict {
        // Choose the devices with a pending copy of the pod, because for a placed pod the solver may only have guessed
        // which devices it uses.
        var guest = state
        guest.schedulingPhase = .pending
        guest.dropDevices()
        guard self.state.replacePod(at: Self.guest, with: guest), let node = self.nodeTable.position(of: name) else {
            return .refused(Self.noCapacity)
        }
        let start = self.free(pod)
        let beside = self.state.checkpoint
        guard let candidate = self.placeOfGuest(on: node) else {
            self.takeBack(pod, to: start)
            return .refused(Self.noCapacity)
        }
        self.forgetReservation(of: pod)
        self.state.assume(Self.guest, candidate)
        let devices = self.ownDevices(of: Self.guest)
        self.state.rollback(to: beside)
        self.state.assume(pod, candidate)
        self.state.forgetHistory()
        self.cache = AnswerCache()
        return .allowed(devices)
    }

    /// The pod's devices; empty if a device plugin chooses any of them.
    private func ownDevices(of pod: Int) -> [DeviceAssignment] {
        let devices = self.state.devices(of: pod)
        let wanted = self.state.snapshot.pods[pod].deviceRequests.reduce(0) { $0 + $1.count }
        return devices.count != wanted || devices.contains(where: \.isAssumed) ? [] : devices
    }
}
