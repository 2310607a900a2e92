import PlacementSolver
import SchedulingModel

/// Checks whether a fix that was found on one state of the cluster also helps on this state.
extension FixSearch {
    /// - Parameter fix: A fix that does not change the pod itself.
    mutating func makesRoom(_ fix: Fix, for pod: Int) -> Bool {
        self.makesRoom(fix) { search in
            guard let candidate = search.state.bestNode(for: pod) else { return false }
            search.state.assume(pod, candidate)
            return true
        }
    }

    /// - Parameter fix: A fix that does not change the gang itself.
    mutating func makesRoom(_ fix: Fix, forGroup top: Int) -> Bool {
        if case .addNodes(let count, let name) = fix, let pattern = self.snapshot.nodeIndex(of: name),
            let member = self.pending(top).first
        {
            return self.tryNewNodes(count, like: pattern, for: member) == fix
        }
        return self.makesRoom(fix) { $0.places(top) != nil }
    }

    /// Whether the workload still fits after the pods of a `movePods` fix have moved. On their new nodes, these pods
    /// may conflict with the workload's anti-affinity or change its topology spread.
    ///
    /// - Parameter fits: Called while the pods are on their new nodes.
    mutating func holdsAfterMoving(_ fix: Fix, _ fits: (inout FixSearch) -> Bool) -> Bool {
        guard case .movePods(let keys, let targets) = fix else { return true }
        let start = self.state.checkpoint
        defer { self.state.rollback(to: start) }
        let pods = self.snapshot.podIndexes(of: keys).compactMap(\.self)
        for pod in pods where self.state.node(of: pod) != nil { self.state.release(pod) }
        for (pod, target) in zip(pods, targets) {
            guard let node = self.snapshot.nodeIndex(of: target), let candidate = self.state.fit(pod, on: node) else {
                return false
            }
            self.state.assume(pod, candidate)
        }
        return fits(&self)
    }

    /// - Parameter placeWork: Places the workload that the fix is for. Returns whether it fits.
    private mutating func makesRoom(_ fix: Fix, _ placeWork: (inout FixSearch) -> Bool) -> Bool {
        let leaving: [PodKey]
        var targets: [NodeName] = []
        switch fix {
        case .waitForTermination(let pods, _), .preempt(let pods, _), .freePods(let pods, _): leaving = pods
        case .movePods(let pods, let nodes): (leaving, targets) = (pods, nodes)
        // A new node takes no capacity from other pods.
        case .addNodes: return true
        case .waitForRollout, .changeRollout: return false
        case .addTolerations, .widenTopology, .lowerMinMember, .lowerRequest, .lowerDeviceCount, .lowerDeviceMemory,
            .shareDevices, .relaxConstraint, .honorNodeTaints, .correctObject, .createAgain, .raiseBackoffLimit:
            return false
        }
        let start = self.state.checkpoint
        defer { self.state.rollback(to: start) }
        let pods = self.snapshot.podIndexes(of: leaving).compactMap(\.self)
        for pod in pods where self.state.node(of: pod) != nil { self.state.release(pod) }
        guard placeWork(&self) else { return false }
        return zip(pods, targets).allSatisfy { pod, target in
            guard let node = self.snapshot.nodeIndex(of: target), let candidate = self.state.fit(pod, on: node) else {
                return false
            }
            self.state.assume(pod, candidate)
            return true
        }
    }
}
