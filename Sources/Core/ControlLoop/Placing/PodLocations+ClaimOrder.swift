import SchedulingModel

/// kube-scheduler gives each ResourceClaim the first devices that fit, in the order in which it sees the pods. A pod
/// that accepts any device could thus take the only devices that suit another pod. Berth therefore releases pods that
/// need different devices of one node one after the other.
extension PodLocations {
    /// The plan's assignments that may be carried out now. The remaining pods are planned again once the pods released
    /// before them are bound.
    func assignmentsInTurn(_ plan: Plan, booked bookings: ConfirmedBookings) -> [Assignment] {
        let claiming = plan.assignments.filter { !$0.claimedDevices.isEmpty && self.pods[$0.pod]?.mechanism == .gate }
        guard !claiming.isEmpty else { return plan.assignments }
        var released: [NodeName: Set<DeviceNeeds>] = [:]
        // A pod that kube-scheduler has not bound in time no longer delays others.
        let late = self.pinned.holds.filter { self.now >= $0.value.sinceMillis + self.configuration.pinMillis }
        for pod in self.unboundPods(booked: bookings).subtracting(late.keys).compactMap({ self.pods[$0] })
        where pod.state.claimsDevices {
            if let node = self.place(of: pod) { released[node, default: []].insert(DeviceNeeds(pod.state)) }
        }
        func unit(_ assignment: Assignment) -> Unit {
            self.pods[assignment.pod]?.state.group.map { .gang(self.gangs.gang(of: $0)) } ?? .pod(assignment.pod)
        }
        // The planner gave the first devices to the pods that it placed first.
        let units = Dictionary(grouping: claiming, by: unit).values.map { members in
            (order: (members.flatMap(\.claimedDevices).map(\.device).min() ?? 0, members[0].pod), members: members)
        }
        var waiting: Set<Unit> = []
        for (_, members) in units.sorted(by: { $0.order < $1.order }) {
            let needs = members.compactMap { member in
                self.pods[member.pod].map { (member.node, DeviceNeeds($0.state)) }
            }
            if needs.contains(where: { node, own in released[node]?.contains { $0 != own } ?? false }) {
                waiting.insert(unit(members[0]))
            } else {
                for (node, own) in needs { released[node, default: []].insert(own) }
            }
        }
        return plan.assignments.filter { !waiting.contains(unit($0)) }
    }
}

/// A single pod or a gang: the pods that are released together.
private enum Unit: Hashable {
    case pod(PodKey)
    case gang(PodGroupKey)
}

/// Which devices suit a pod. Pods with equal needs can be allocated in any order.
private struct DeviceNeeds: Hashable {
    private var alternatives: Set<DeviceClaim.Alternative> = []
    private var constraints: Set<DeviceClaim.Constraint> = []

    init(_ pod: PodState) {
        for claim in pod.constraints.deviceClaims {
            self.constraints.formUnion(claim.constraints)
            for var alternative in claim.requests.flatMap(\.alternatives) {
                // In a claim without constraints, the device count does not affect which devices match.
                if claim.constraints.isEmpty { alternative.count = 1 }
                self.alternatives.insert(alternative)
            }
        }
    }
}
