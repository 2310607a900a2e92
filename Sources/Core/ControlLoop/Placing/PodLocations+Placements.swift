import SchedulingModel

/// Whether a placement that was decided earlier is still possible.
extension PodLocations {
    /// Whether the node exists and the pod tolerates its condition taints, its drain and its health. A node may be
    /// cordoned or break after it was chosen.
    func isOpen(_ name: NodeName, for pod: ObservedPod) -> Bool {
        guard let node = self.nodes[name] else { return false }
        var state = pod.state
        if let seconds = node.drainSeconds,
            DrainRule(self).admitting(state).constraints.refuses(.drain(atSeconds: seconds))
        {
            return false
        }
        state.markRefused(ifAmong: self.pausedControllers)
        return !node.taints.contains { $0.isCondition && state.constraints.refuses($0) } && !state.avoids(node)
    }

    /// Whether the node has capacity for this pod and all other pods placed there. A node that is gone has none.
    func hasCapacity(_ name: NodeName, for pod: ObservedPod) -> Bool {
        self.plannedCapacity(on: name)?.covers(pod.state) ?? false
    }

    /// What the pods leave free that are or will be on the node. Nil if the node is gone.
    func plannedCapacity(on name: NodeName) -> FreeCapacity? {
        guard let node = self.nodes[name] else { return nil }
        return FreeCapacity(on: node, beside: self.pods(on: name).filter(self.takesCapacity))
    }

    /// The number of members of the leaf group that are on existing nodes and are not terminating or being evicted.
    private func staying(_ group: PodGroupKey) -> Int {
        self.cluster.members(of: group).count { pod in
            !self.isLeaving(pod) && self.place(of: pod).map { self.nodes[$0] != nil } ?? false
        }
    }

    func isLeafGroupBelowMinimum(_ key: PodGroupKey?) -> Bool {
        guard let key, let group = self.groups[key] else { return false }
        return self.staying(key) < group.minMember
    }

    /// Whether the placement is still valid in the current state of the cluster.
    func isValid(_ assignment: Assignment, for pod: ObservedPod) -> Bool {
        pod.mechanism != .scheduler && self.isOpen(assignment.node, for: pod)
            && !self.closedNodes().contains(assignment.node) && self.hasCapacity(assignment.node, for: pod)
            && !self.isLeafGroupBelowMinimum(pod.state.group)
    }

    /// Adds the names of the devices that Berth allocates itself.
    func named(_ assignment: Assignment, of pod: ObservedPod) -> Assignment {
        guard pod.mechanism == .binding, !assignment.claimedDevices.isEmpty, let node = self.nodes[assignment.node]
        else {
            return assignment
        }
        var assignment = assignment
        assignment.nameDevices(of: pod.state.constraints.deviceClaims, on: node)
        return assignment
    }

    /// The assignment's DRA devices, with their positions in the node's current device list. Positions are looked up by
    /// name, because a driver may reorder its devices. Devices that no longer exist are left out.
    func claimedDevices(of assignment: Assignment) -> [ClaimedDevice] {
        let (claimed, names) = (assignment.claimedDevices, assignment.allocatedDevices)
        let devices = self.nodes[assignment.node]?.claimableDevices?.devices ?? []
        // An assignment has no device names if kube-scheduler allocates the devices. Berth then only assumes which
        // devices the pod gets, and the planner assumes others if one of those has gone.
        guard names.count == claimed.count else {
            return claimed.allSatisfy { $0.device < devices.count } ? claimed : []
        }
        return zip(claimed, names).compactMap { claimed, name in
            let position = devices.firstIndex {
                $0.name == name.device && $0.driver == name.driver
                    && $0.pool ?? assignment.node.rawValue == name.pool
            }
            guard let position else { return nil }
            var claimed = claimed
            claimed.device = position
            return claimed
        }
    }
}
