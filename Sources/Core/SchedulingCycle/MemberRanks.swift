import PlacementSolver
import SchedulingModel

/// The rank of each gang member: its position in the gang's communication ring.
///
/// A member that already has a rank keeps it. A new member without a rank is numbered in the order of
/// `GroupTree.pods(below:)`, after the members with ranks. A bound member without a rank is numbered in key order
/// within its leaf group, because the plan does not list a rank for it.
///
/// - Complexity: O(*m* log *m*) per gang with *m* members, at the first query for that gang.
struct MemberRanks {
    private let groups: GroupTree
    /// The positions by top-level group and pod, for groups that were queried.
    private var positions: [Int: [Int: Int]] = [:]

    init(_ groups: GroupTree) { self.groups = groups }

    /// Nil for a single pod.
    mutating func rank(of pod: Int, in snapshot: ClusterSnapshot) -> Int? {
        let top = self.groups.topGroupByPod[pod]
        guard top >= 0 else { return nil }
        if let rank = snapshot.pods[pod].rank { return rank }
        if let known = self.positions[top] { return known[pod] }
        let positions = self.positions(in: top, snapshot)
        self.positions[top] = positions
        return positions[pod]
    }

    private func positions(in top: Int, _ snapshot: ClusterSnapshot) -> [Int: Int] {
        let members = self.groups.pods(below: top).filter { snapshot.pods[$0].isMember }
        var positions: [Int: Int] = [:]
        var starts: [Int: Int] = [:]
        for (position, pod) in members.enumerated() {
            positions[pod] = position
            let leaf = self.groups.leafByPod[pod]
            starts[leaf] = starts[leaf] ?? position
        }
        var before: [Int: Int] = [:]
        for pod in snapshot.inKeyOrder(members) {
            let leaf = self.groups.leafByPod[pod]
            if snapshot.pods[pod].node != nil { positions[pod] = (starts[leaf] ?? 0) + before[leaf, default: 0] }
            before[leaf, default: 0] += 1
        }
        return positions
    }
}

extension PodState {
    /// Whether the pod counts as a member of its group. Pods behind another component's gate, or with another
    /// scheduler, do not.
    var isMember: Bool {
        switch self.schedulingPhase {
        case .bound, .pending, .invalid: true
        case .gatedElsewhere, .foreignScheduler: false
        }
    }
}
