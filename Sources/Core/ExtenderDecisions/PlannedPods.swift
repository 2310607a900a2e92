import ControlLoop
import SchedulingModel

/// The pods of a published plan, each on the node that a booking, an assignment or a reservation gives it.
///
/// The plan may be older than some bookings. These hold, and an assignment that may contradict one becomes a reservation.
struct PlannedPods {
    /// The snapshot's pods in its order, and then the booked pods that it lacks.
    private(set) var all: [PodState]
    private(set) var uids: [PodKey: String]
    private(set) var booked: Set<PodKey> = []
    private(set) var assigned: Set<PodKey> = []
    /// Pods that are on their nodes beside those that they wait for, so that no other pod gets the capacity.
    private(set) var reserved: Set<PodKey> = []

    /// - Parameter unconfirmed: The bookings that the plan does not know.
    init(_ published: PublishedPlan, uids: [PodKey: String], unconfirmed: [PodKey: ExtenderBooking]) {
        let snapshot = published.snapshot
        (self.all, self.uids) = (snapshot.pods, uids)
        self.assign(published.plan.assignments, in: snapshot, yieldingTo: self.book(unconfirmed, in: published))
        for place in published.plan.reservations.filter({ $0.standIn == nil }).flatMap(\.places)
        where self.place(place, in: snapshot) != nil {
            self.reserved.insert(place.pod)
        }
        self.all.bindStandIns(of: published.plan.reservations, in: snapshot)
    }

    /// - Returns: The booked pods that are not where the plan has them.
    private mutating func book(_ unconfirmed: [PodKey: ExtenderBooking], in published: PublishedPlan) -> [PodState] {
        let confirmed = published.bookings.byPod
        let planned = Dictionary(published.plan.assignments.map { ($0.pod, $0) }) { $1 }
        var surprises: [PodState] = []
        for (key, booking) in confirmed.merging(unconfirmed, uniquingKeysWith: { $1 }) {
            if let pod = published.snapshot.podIndex(of: key) {
                guard self.uids[key] == booking.uid, self.all[pod].node == nil || confirmed[key] != nil else {
                    continue
                }
                let node = planned[key]?.node ?? self.all[pod].node
                let devices = planned[key]?.devices.filter { !$0.isAssumed } ?? self.all[pod].knownDevices
                if node != booking.pod.node || devices != booking.pod.knownDevices { surprises.append(booking.pod) }
                booking.place(&self.all[pod])
            } else {
                guard booking.pod.group == nil else { continue }
                self.all.append(booking.pod)
                self.uids[key] = booking.uid
                surprises.append(booking.pod)
            }
            self.booked.insert(key)
        }
        return surprises
    }

    private mutating func assign(
        _ assignments: [Assignment], in snapshot: ClusterSnapshot, yieldingTo surprises: [PodState]
    ) {
        let (nodes, hierarchy) = (Set(surprises.map(\.node)), GroupHierarchy(surprises.isEmpty ? [] : snapshot.groups))
        func gang(of key: PodKey) -> PodGroupKey? {
            snapshot.podIndex(of: key).flatMap { hierarchy.gang(of: snapshot.pods[$0]) }
        }
        let gangs = Set(
            (surprises.map(\.key) + assignments.filter { nodes.contains($0.node) }.map(\.pod)).compactMap(gang))
        for assignment in assignments {
            guard let pod = self.place(assignment, in: snapshot) else { continue }
            if nodes.contains(assignment.node) || !gangs.isEmpty && gang(of: assignment.pod).map(gangs.contains) == true
            {
                self.reserved.insert(assignment.pod)
                continue
            }
            self.all[pod].knownDevices.removeAll(where: \.isAssumed)
            self.assigned.insert(assignment.pod)
        }
    }

    /// - Returns: The pod's position; nil if it has a node already.
    private mutating func place(_ place: Assignment, in snapshot: ClusterSnapshot) -> Int? {
        guard let pod = snapshot.podIndex(of: place.pod), self.all[pod].node == nil else { return nil }
        self.all[pod].schedulingPhase = .bound(place.node)
        self.all[pod].holdDevices(of: place)
        return pod
    }
}
