import SchedulingModel

/// Makes plans count the pods that this process's extender has let pass as placed, whether or not it leads.
///
/// A booking ends when its pod is bound, its place is lost, or kube-scheduler stops asking. If one of a gang's ends without
/// a binding, all do, and the gang is planned again.
struct ExtenderBookings: Sendable {
    private(set) var confirmed: ConfirmedBookings = ConfirmedBookings()
    /// When each booking lapses, and the latest time to which a renewal can move that.
    private var ends: [PodKey: (next: Instant, last: Instant)] = [:]

    /// Three of kube-scheduler's longest back-offs.
    private static let lapseMillis: Int64 = 30_000
    /// How long kube-scheduler waits for a pod's new volumes, without asking again.
    private static let longestMillis: Int64 = 600_000

    var deadlines: [Instant] { self.ends.values.lazy.map(\.next).min().map { [$0] } ?? [] }

    /// - Returns: Whether a booking does more than renew one.
    mutating func take(_ bookings: [ExtenderBooking], _ gangs: GangDirectory, _ now: Instant) -> Bool {
        let unseen = bookings.filter { $0.number > self.confirmed.lastNumber }.sorted { $0.number < $1.number }
        let new = unseen.filter { booking in
            let known = self.confirmed.byPod.updateValue(booking, forKey: booking.pod.key)
            return known?.uid != booking.uid || known?.pod.node != booking.pod.node
                || known?.pod.knownDevices != booking.pod.knownDevices
        }
        self.confirmed.lastNumber = unseen.last?.number ?? self.confirmed.lastNumber
        for key in self.withMembers(unseen.map(\.pod), gangs) {
            let last = self.ends[key]?.last ?? now + Self.longestMillis
            let awaitsVolumes = self.confirmed.byPod[key]?.pod.origins.unboundClaims.isEmpty == false
            self.ends[key] = (awaitsVolumes ? last : min(last, now + Self.lapseMillis), last)
        }
        return !new.isEmpty
    }

    mutating func noteStop(of pod: PodState, _ gangs: GangDirectory) {
        if !self.ends.isEmpty, pod.node != nil || self.ends[pod.key] != nil { self.cancel([pod], gangs) }
    }

    /// Ends the bookings of these pods and their gangs.
    private mutating func cancel(_ pods: [PodState], _ gangs: GangDirectory) {
        for key in self.withMembers(pods, gangs) { (self.confirmed.byPod[key], self.ends[key]) = (nil, nil) }
    }

    /// - Parameter closed: Nodes that get no new pods.
    /// - Complexity: Linear in the pods on the booked nodes.
    mutating func review(closed: Set<NodeName>, _ view: ClusterView) {
        var lost: [PodState] = []
        var waiting: [NodeName: [ObservedPod]] = [:]
        for (key, booking) in self.confirmed.byPod {
            let pod = view.pods[key].flatMap { $0.uid == booking.uid ? $0 : nil }
            if let pod, view.place(of: pod) != nil || pod.mechanism != .scheduler {
                (self.confirmed.byPod[key], self.ends[key]) = (nil, nil)
            } else if self.ends[key]?.next ?? .min <= view.now || pod.map(view.isLeaving) ?? (booking.pod.group != nil)
            {
                lost.append(booking.pod)
            } else if let pod, let node = booking.pod.node {
                waiting[node, default: []].append(pod)
            }
        }
        for (name, pods) in waiting {
            let node = closed.contains(name) ? nil : view.nodes[name]
            let free = node.map { FreeCapacity(on: $0, beside: pods + view.pods(on: name)) }
            lost += pods.map(\.state).filter { pod in
                guard let node, free?.covers(pod) == true else { return true }
                return pod.avoids(node) || !pod.constraints.selects(node)
                    || pod.constraints.untoleratedTaint(of: node) != nil
            }
        }
        self.cancel(lost, view.gangs)
    }

    private func withMembers(_ pods: [PodState], _ gangs: GangDirectory) -> [PodKey] {
        let own = Set(pods.compactMap(gangs.gang))
        guard !own.isEmpty else { return pods.map(\.key) }
        return pods.map(\.key) + self.confirmed.byPod.filter { gangs.gang(of: $1.pod).map(own.contains) ?? false }.keys
    }
}
