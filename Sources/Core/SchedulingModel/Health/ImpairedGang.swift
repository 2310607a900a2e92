/// A started gang that a broken node affects.
package struct ImpairedGang: Hashable, Sendable {
    package enum State: String, Hashable, Sendable {
        /// The gang has lost members, and is below its minimum.
        case stalled = "GangStalled"
        /// The gang has lost members, but still has its minimum.
        case reduced = "GangMemberLost"
        /// All members run, some of them on a node with a fault.
        case atRisk = "GangOnFaultyNode"
    }

    package struct Member: Hashable, Sendable {
        /// From least to most serious.
        package enum Fate: Hashable, Comparable, Sendable {
            case onFaultyNode
            /// The pod was removed from a broken node, or together with its node.
            case gone
            /// The node is down, and Kubernetes has not evicted the pod yet.
            case onDownNode
            /// The pod is being deleted, but its node is down and cannot confirm that.
            case stuckTerminating
        }

        package var pod: PodKey
        package var node: NodeName
        package var fate: Fate

        package init(pod: PodKey, node: NodeName, fate: Fate) {
            self.pod = pod
            self.node = node
            self.fate = fate
        }
    }

    /// The top-level group.
    package var gang: PodGroupKey
    package var state: State
    /// The member with the most serious fate, then the lowest key. Messages are about this member.
    package var worst: Member
    /// All affected members, sorted by key.
    package var members: [Member]
    /// The members that have a working node, sorted.
    package var running: [PodKey]
    /// The fewest pods with which the gang can run.
    package var minPods: Int
    /// The number of devices that the running members hold.
    package var heldDevices: Int

    /// Nil without any affected member.
    package init?(
        _ gang: PodGroupKey, _ state: State, members: [Member], running: [PodKey], minPods: Int, heldDevices: Int
    ) {
        self.members = members.sorted { $0.pod < $1.pod }
        guard let worst = self.members.max(by: { $0.fate < $1.fate }) else { return nil }
        self.gang = gang
        self.state = state
        self.worst = worst
        self.running = running.sorted()
        self.minPods = minPods
        self.heldDevices = heldDevices
    }
}
