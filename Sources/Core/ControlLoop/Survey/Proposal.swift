import SchedulingModel

/// A change that a survey asks for. The loop carries it out only if its `Grounds` still hold.
enum Proposal: Sendable {
    // MARK: Purchases

    /// Buys nodes for the purchase's pods or, if it has none, for the pool's minimum and its warm nodes.
    ///
    /// - Parameter minCount: With fewer machines the launch is useless.
    case buy(Purchase, minCount: Int)
    /// Buys cheaper nodes, to which the pods of `node` and their gangs will move.
    case buyReplacement(of: NodeName, NodeOffering.ID, count: ClosedRange<Int>)
    /// Lets a launch go on that has not called the provider yet.
    ///
    /// - Parameter pods: The pods that wait for the launch; empty if it is needed without any.
    case confirmLaunch(token: String, pods: [PodKey])
    case dropLaunch(token: String)
    /// Ends the back-off of offerings with unusable nodes whose pool has changed.
    case retryUnusableOfferings

    // MARK: Scale-downs

    /// Records since when each bought node has been idle.
    case noteIdle([NodeName: Instant])
    /// Scales down an empty node.
    ///
    /// - Parameter unused: Other nodes that must still be empty: the hosts of its TPU slice, and its pool's warm nodes.
    case drain(NodeName, unused: [NodeName])
    /// Cancels the scale-down of an empty node.
    case keep(NodeName)
    /// Closes a node, so that its pods can be moved.
    case beginEmptying(NodeName)
    case cancelEmptying(NodeName)
    /// Evicts the pods of a node that is being emptied, and the other members of their gangs.
    case move(Move)
    /// Gives notice to nodes whose cheaper replacements have joined.
    case replace([NodeName], places: [Assignment])

    // MARK: Interruptions

    /// Postpones the notices whose time is far away and whose nodes are in use again.
    case postponeNotices
    /// Replaces the decisions on the gangs with members on interrupted nodes.
    case answer([PodGroupKey: InterruptionAnswer])
    /// Moves a gang as a whole, because its lost members cannot be replaced.
    case moveGang(PodGroupKey)
    /// Evicts a replica, whose successor takes these places as its service's anchor.
    case moveOffSpot([Assignment])

    // MARK: Capacity that is held without use

    /// Evicts all these pods or none.
    ///
    /// - Parameters:
    ///   - groups: The leaf groups of the gang that is restarted; empty if none is.
    ///   - waiting: Pending pods that would get the freed capacity; empty if the eviction helps without any.
    case evict(Eviction, groups: [PodGroupKey], waiting: [PodKey])
    /// Moves running work for a gang.
    case makeRoom(GangMove)
    /// Replaces the pods that need a cleanup.
    case cleanUp([Cleanups.Need])

    struct Move: Sendable {
        var node: NodeName
        /// Where the evicted pods fit.
        var assignments: [Assignment]
        /// How long the pods' Jobs wait before they create new pods.
        var jobWaitMillis: Int64
        /// Bought nodes that no pod uses.
        var idle: Set<NodeName>
        /// Evicted pods that fit nowhere else, and for which another autoscaler will buy a node.
        var leftToAutoscaler: [PodKey] = []

        var pods: [PodKey] { self.assignments.map(\.pod) + self.leftToAutoscaler }
    }
}

extension Proposal {
    var givesUpNode: Bool {
        switch self {
        case .drain, .beginEmptying, .move, .replace: true
        case .buy, .buyReplacement, .confirmLaunch, .dropLaunch, .retryUnusableOfferings, .noteIdle, .keep,
            .cancelEmptying, .postponeNotices, .answer, .moveGang, .moveOffSpot, .makeRoom, .evict, .cleanUp:
            false
        }
    }
}
