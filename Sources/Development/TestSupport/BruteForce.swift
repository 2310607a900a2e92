import PlacementVerifier
public import SchedulingModel

/// Finds answers by exhaustive search, for clusters with a handful of nodes and pods.
///
/// It uses the verifier's replay to check whether each step is valid. It has no heuristics and shares no code with the
/// solver.
public struct BruteForce {
    private let snapshot: ClusterSnapshot
    let replay: PlanReplay

    /// - Parameter assignments: Earlier decisions, which are applied whether or not they are valid.
    public init(_ snapshot: ClusterSnapshot, after assignments: [Assignment] = []) {
        var replay = PlanReplay(snapshot: snapshot)
        for assignment in assignments { _ = replay.assume(assignment) }
        self.snapshot = snapshot
        self.replay = replay
    }

    /// All valid assignments of this pod in the current state, in node order. The pod must not be in a group.
    public func assignments(of pod: PodKey) -> [Assignment] {
        guard let index = self.snapshot.podIndex(of: pod) else { return [] }
        return self.snapshot.nodes.indices.flatMap { node in
            let claimed = ClaimChoices.all(for: index, on: node, in: self.snapshot)
            return DeviceChoices.all(for: index, on: node, in: self.snapshot).flatMap { devices in
                claimed.compactMap { claimed in
                    var candidate = Assignment(pod: pod, node: self.snapshot.nodes[node].name, devices: devices)
                    candidate.claimedDevices = claimed
                    var trial = self.replay
                    return trial.assume(candidate).isEmpty ? candidate : nil
                }
            }
        }
    }

    /// The nodes on which the pod currently fits, in node order.
    public func feasibleNodes(for pod: PodKey) -> [NodeName] {
        var nodes: [NodeName] = []
        for assignment in self.assignments(of: pod) where nodes.last != assignment.node {
            nodes.append(assignment.node)
        }
        return nodes
    }
}

/// Lists all sets of devices that a pod could get on a node. Only count and kind are checked, not whether devices are
/// free.
enum DeviceChoices {
    static func all(for pod: Int, on node: Int, in snapshot: ClusterSnapshot) -> [[DeviceAssignment]] {
        var choices: [[DeviceAssignment]] = [[]]
        for request in snapshot.pods[pod].deviceRequests {
            guard let pool = snapshot.nodes[node].pool(for: request.resource), request.isServed(by: pool) else {
                return []
            }
            let sets = Self.subsets(of: pool.deviceCount, size: request.count).map { indices in
                indices.map { PlanReplay.statement(of: request, on: pool, index: $0) }
            }
            choices = choices.flatMap { begun in sets.map { begun + $0 } }
        }
        return choices.map { devices in
            devices.sorted { ($0.resource, $0.index) < ($1.resource, $1.index) }
        }
    }

    private static func subsets(of count: Int, size: Int) -> [[Int]] {
        guard size > 0 else { return [[]] }
        guard count >= size else { return [] }
        return self.subsets(of: count - 1, size: size)
            + self.subsets(of: count - 1, size: size - 1).map { $0 + [count - 1] }
    }
}
