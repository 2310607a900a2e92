import SchedulingModel

/// A change that a survey asks for. The loop carries it out only if its `Grounds` still hold.
enum Proposal: Sendable {
    // MARK: Purchases

    /// Buys nodes for the purchase's pods or, if it has none, for the pool's minimum and its warm nodes.
    ///
    /// - Parameter minCount: With fewer machines the launch is useless.
    case buy(Purchase, minCount: Int)
    /// Buys new nodes, to which the pods of `node` and their gangs will move.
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
    /// Opens a node again whose pods were to be moved.
    case cancelMove(NodeName)
    case move(Move)

    // MARK: Interruptions

    /// Postpones the notices whose time is far away and whose nodes are in use again.
    case postponeNotices
    /// Replaces the decisions on the gangs with members on interrupted nodes.
    case answer([PodGroupKey: InterruptionAnswer])
    /// Moves a gang as a whole, because its lost members cannot be replaced.
    case moveGang(PodGroupKey)

    // MARK: Capacity that is held without use

    /// Evicts all these pods or none.
    ///
    /// - Parameters:
    ///   - groups: The leaf groups of the gang that is restarted; empty if none is.
    ///   - waiting: Pending pods that would get the freed capacity; empty if the eviction helps without any.
    case evict(Eviction, groups: [PodGroupKey], waiting: [PodKey])
    /// Replaces the pods that need a cleanup.
    case cleanUp([Cleanup.Need])

}

extension Proposal {
    var givesUpNode: Bool {
        switch self {
        case .drain: true
        case .move(let move): !move.nodes.isEmpty
        case .buy, .buyReplacement, .confirmLaunch, .dropLaunch, .retryUnusableOfferings, .noteIdle, .keep,
            .cancelMove, .postponeNotices, .answer, .moveGang, .evict, .cleanUp:
            false
        }
    }
}
