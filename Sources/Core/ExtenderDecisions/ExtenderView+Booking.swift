package import ControlLoop
import PlacementSolver
import SchedulingModel

/// The extender's bookings that no plan has confirmed yet. They pass from one view to the next.
package struct UnconfirmedBookings: Sendable {
    private(set) var byPod: [PodKey: ExtenderBooking] = [:]
    package private(set) var lastNumber: UInt64 = 0

    package init() {}

    /// In no particular order.
    package var all: [ExtenderBooking] { Array(self.byPod.values) }

    mutating func add(_ pod: PodState, uid: String) {
        self.lastNumber += 1
        self.byPod[pod.key] = ExtenderBooking(number: self.lastNumber, uid: uid, pod: pod)
    }

    mutating func adopt(_ newer: UnconfirmedBookings) {
        self.byPod.merge(newer.after(self.lastNumber).byPod) { $1 }
        self.lastNumber = newer.lastNumber
    }

    func after(_ number: UInt64) -> UnconfirmedBookings {
        var rest = self
        rest.byPod = self.byPod.filter { $1.number > number }
        return rest
    }
}

/// An answer to a filter call is a decision: what passes is booked.
extension ExtenderView {
    /// The answer to a filter call.
    ///
    /// A gang member passes on its planned node, which books the places of all members. A single pod is booked on its planned
    /// node, or else on the best of these. It also passes where kube-scheduler's own count of devices breaks no promise.
    package mutating func decide(_ pod: Int, uid: String, on nodes: [Int?]) -> [Verdict] {
        var verdicts = self.verdicts(of: pod, on: nodes)
        // A pod without a UID does not exist.
        guard !self.isFactByPod[pod], !uid.isEmpty, verdicts.contains(.fits) else { return verdicts }
        if self.isGangMember(pod) {
            let members = self.state.groups.pods(below: self.state.groups.topGroupByPod[pod])
            for member in members where member == pod || !self.isFactByPod[member] && !self.booked.contains(member) {
                self.book(member)
            }
            return verdicts
        }
        if self.plannedPosition(of: pod).map(nodes.contains) != true {
            var fitting = NodeBitset(capacity: self.nodeCount)
            for case (let node?, .fits) in zip(nodes, verdicts) { fitting.insert(node) }
            guard pod == self.guest ? self.seatGuest(uid: uid, in: fitting) : self.move(pod, toOneOf: fitting) != nil
            else {
                return verdicts.map { $0 == .fits ? .busy(.podWaits) : $0 }
            }
        }
        self.book(pod)
        let (own, takesPart) = (self.plannedPosition(of: pod), self.state.snapshot.pods[pod].takesPartOfDevice)
        guard takesPart || !self.guardedNodes.isEmpty else { return verdicts }
        for case (let index, let node?) in nodes.enumerated()
        where node != own && (takesPart || self.guardedNodes.contains(node)) && verdicts[index] == .fits {
            verdicts[index] = .busy(.bookedElsewhere)
        }
        return verdicts
    }

    /// Takes over what the previous view has booked while this one was built.
    ///
    /// - Returns: False if this view has one of these pods elsewhere. It must then be built again.
    package mutating func adopt(_ bookings: UnconfirmedBookings) -> Bool {
        for booking in bookings.after(self.unconfirmed.lastNumber).all {
            guard let pod = self.podByUID[booking.uid], self.plannedNode(of: pod) == booking.pod.node,
                self.state.snapshot.pods[pod].knownDevices == booking.pod.knownDevices
            else { return false }
            self.booked.insert(pod)
        }
        self.unconfirmed.adopt(bookings)
        return true
    }

    /// Books the pod's present place, or renews the booking.
    mutating func book(_ pod: Int) {
        var state = self.state.snapshot.pods[pod]
        guard let node = self.plannedPosition(of: pod), let uid = self.uids[state.key] else { return }
        if case let name = self.state.snapshot.nodes[node].name, name != state.node || self.moved.contains(pod) {
            state.dropDevices()
            (state.schedulingPhase, state.knownDevices) = (
                .bound(name), self.state.devices(of: pod).filter { !$0.isAssumed }
            )
        }
        if state.takesPartOfDevice { self.guardedNodes.insert(node) }
        self.booked.insert(pod)
        self.unconfirmed.add(state, uid: uid)
    }

    /// Makes the guest a pod of the view. False if there are too many guests.
    private mutating func seatGuest(uid: String, in nodes: NodeBitset) -> Bool {
        guard self.guest < Self.guestLimit, let place = self.state.bestNode(for: self.guest, in: nodes) else {
            return false
        }
        let pod = self.state.snapshot.pods[self.guest]
        self.state.assume(self.guest, place)
        self.state.forgetHistory()
        self.cache.noteChange(of: [place.node], by: pod)
        (self.podByUID[uid], self.uids[pod.key]) = (self.guest, uid)
        self.guest += 1
        return true
    }

    /// Moves a single pod to the best of these nodes.
    ///
    /// - Returns: See `ownDevices`. Nil, without a change, if the pod fits on none.
    mutating func move(_ pod: Int, toOneOf nodes: NodeBitset) -> [DeviceAssignment]? {
        // Choose the devices with a pending copy of the pod, because for a placed pod the solver may only have guessed
        // which devices it uses.
        var copy = self.state.snapshot.pods[pod]
        copy.schedulingPhase = .pending
        copy.dropDevices()
        guard self.state.replacePod(at: self.guest, with: copy) else { return nil }
        let before = self.state.node(of: pod)
        let start = self.free(pod)
        let beside = self.state.checkpoint
        guard let place = self.state.bestNode(for: self.guest, in: nodes) else {
            self.takeBack(pod, to: start)
            return nil
        }
        self.forgetReservation(of: pod)
        self.moved.insert(pod)
        self.state.assume(self.guest, place)
        let devices = self.ownDevices(of: self.guest)
        self.state.rollback(to: beside)
        self.state.assume(pod, place)
        self.state.forgetHistory()
        self.cache.noteChange(of: [before ?? place.node, place.node], by: copy)
        return devices
    }
}

extension PodState {
    var takesPartOfDevice: Bool { self.deviceRequests.contains { $0.kind == .slot || $0.kind == .fraction } }
}
