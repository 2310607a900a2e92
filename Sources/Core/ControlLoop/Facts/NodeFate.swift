import SchedulingModel

/// What is about to happen to a node. If several causes apply, the last of these cases counts.
enum NodeFate: Hashable, Sendable {
    case stays
    /// It stays after all, and its taint is being removed.
    case opening
    /// It is empty, and Berth is scaling it down.
    case closing
    /// Its pods move to other nodes that exist. Then Berth deletes it.
    case emptying
    /// Its pods move to nodes that were bought for them. Then Berth deletes it.
    case replacing
    /// The cloud reclaims it, Karpenter retires it, or it is due for repair.
    case taken(InterruptedNodes.Notice)

    var notice: InterruptedNodes.Notice? { if case .taken(let notice) = self { notice } else { nil } }

    var isTaken: Bool { self.notice != nil }

    /// Whether Berth moves the node's pods away.
    var movesPods: Bool { self == .emptying || self == .replacing }

    /// Whether the node gets no new pods.
    var isClosed: Bool { self != .stays && self != .opening }
}

extension ClusterView {
    func fate(of name: NodeName) -> NodeFate {
        if let notice = self.interrupted.notices[name] { return .taken(notice) }
        if let disruption = self.disruptions.freeing(name) { return disruption.fateOfNodes }
        return self.scaleDowns[name].map { $0 == .cancelled ? .opening : .closing } ?? .stays
    }

    func isTaken(_ name: NodeName) -> Bool { self.fate(of: name).isTaken }
}
