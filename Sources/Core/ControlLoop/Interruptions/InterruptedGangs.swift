import SchedulingModel

/// What happens to a gang that loses members because their node is interrupted.
public enum InterruptionAnswer: String, Hashable, Sendable {
    /// The gang continues with at least its minimum. The lost members are pending, like any other members above the
    /// minimum.
    case shrink
    /// The remaining members stay on their nodes and wait until the lost members are replaced.
    case replace
    /// The whole gang is evicted before the node is reclaimed, and starts again where all of its members fit.
    case move
}

/// The gangs with members on interrupted nodes, and what happens to each.
struct InterruptedGangs {
    /// What happens to each affected gang, by its top-level group.
    private(set) var answers: [PodGroupKey: InterruptionAnswer] = [:]

    /// - Parameter restartsWithGang: Whether the pod declares that its gang cannot continue with a re-created member.
    init(_ snapshot: ClusterSnapshot, taken: Set<NodeName>, restartsWithGang: (PodKey) -> Bool) {
        let hierarchy = GroupHierarchy(snapshot.groups)
        let placed = snapshot.pods.filter { $0.node != nil && !$0.isDaemonOrStaticPod }
        let lost = placed.filter { $0.node.map(taken.contains) ?? false }
        let touched = Set(lost.compactMap(hierarchy.gang(of:)))
        guard !touched.isEmpty else { return }
        let left = placed.filter { !($0.node.map(taken.contains) ?? false) }
        // A gang without remaining members holds no capacity, so it is not among those below their minimum.
        let living = Set(left.compactMap(hierarchy.gang(of:)))
        let incomplete = Set(GangStatus(snapshot.groups, members: left).incompleteTopGroups)
        let moving = Set(placed.filter { restartsWithGang($0.key) }.compactMap(hierarchy.gang(of:)))
        for gang in touched {
            if living.contains(gang), !incomplete.contains(gang) {
                self.answers[gang] = .shrink
            } else {
                self.answers[gang] = moving.contains(gang) ? .move : .replace
            }
        }
    }
}

extension ObservedPod {
    /// Whether Berth evicts the whole gang if it loses a member.
    var leavesWithPeers: Bool {
        self.restartsWithGang || [.spendsLastRestarts, .failsOwner].contains(self.state.stopCost.peerLoss)
    }
}
