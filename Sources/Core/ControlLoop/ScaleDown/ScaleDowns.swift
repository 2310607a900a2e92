import SchedulingModel

/// Bought nodes that are being scaled down: tainted first, and deleted if no pod uses them for a while after the taint
/// was seen.
struct ScaleDowns: Sendable {
    enum Step: Hashable {
        /// The node is tainted or about to be. The value is when the watch first showed the taint.
        case draining(taintedMillis: Instant?)
        /// The node's pods are moved away first.
        case emptying(Emptying)
        /// A pod uses the node or is about to, or the scale-down was abandoned: the taint is removed.
        case cancelled
    }

    private(set) var steps: [NodeName: Step] = [:]
    /// Since when no pod has used or needed each bought node.
    private(set) var idleSince: [NodeName: Instant] = [:]

    subscript(_ name: NodeName) -> Step? { self.steps[name] }

    /// Nodes on which no pod may be placed.
    var closedNodes: [NodeName] { self.steps.filter { $0.value != .cancelled }.map(\.key) }

    /// Nodes that are being emptied, sorted by name.
    var emptying: [(key: NodeName, value: Emptying)] {
        self.steps.sorted { $0.key < $1.key }.compactMap { name, step in
            if case .emptying(let emptying) = step { (name, emptying) } else { nil }
        }
    }

    mutating func drain(_ name: NodeName) { self.steps[name] = .draining(taintedMillis: nil) }

    mutating func empty(_ name: NodeName, _ emptying: Emptying) { self.steps[name] = .emptying(emptying) }

    mutating func cancel(_ name: NodeName) { self.steps[name] = .cancelled }

    /// Ends the node's scale-down: the node is used normally again, or its machine is being deleted.
    mutating func finish(_ name: NodeName) { self.steps[name] = nil }

    mutating func nodeRemoved(_ name: NodeName) {
        self.steps[name] = nil
        self.idleSince[name] = nil
    }

    /// Notes a pod that may replace an evicted one.
    ///
    /// - Parameter known: What was known under the pod's name before.
    mutating func noteReturn(of pod: ObservedPod, known: ObservedPod?) {
        for case (let name, .emptying(var emptying)) in self.steps where !emptying.returns.isEmpty {
            let kind = AwaitedReturn.Kind(pod.state)
            guard known?.uid != pod.uid || known.map({ AwaitedReturn.Kind($0.state) }) != kind,
                let index = emptying.returns.firstIndex(where: { $0.kind == kind })
            else { continue }
            emptying.returns[index].arrived.insert(pod.state.key)
            self.steps[name] = .emptying(emptying)
        }
    }

    /// - Returns: Since when the taint of a draining node has been seen; nil if the node is not tainted.
    mutating func noteTaint(of name: NodeName, isTainted: Bool, _ now: Instant) -> Instant? {
        guard case .draining(let since)? = self.steps[name] else { return nil }
        let tainted = isTainted ? since ?? now : nil
        self.steps[name] = .draining(taintedMillis: tainted)
        return tainted
    }

    /// - Parameter idle: All nodes that no pod uses or needs now.
    mutating func noteIdle(_ idle: [NodeName: Instant]) { self.idleSince = idle }

    mutating func noteUse(of name: NodeName) { self.idleSince[name] = nil }
}
