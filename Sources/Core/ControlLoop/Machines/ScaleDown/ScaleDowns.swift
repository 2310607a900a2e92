import SchedulingModel

/// Bought nodes that are being scaled down: tainted first, and deleted if no pod uses them for a while after the taint
/// was seen.
struct ScaleDowns: Sendable {
    enum Step: Hashable {
        /// The node is tainted or about to be. The value is when the watch first showed the taint.
        case draining(taintedMillis: Instant?)
        /// A pod uses the node or is about to, or the scale-down was abandoned: the taint is removed.
        case cancelled
    }

    private(set) var steps: [NodeName: Step] = [:]
    /// Since when no pod has used or needed each bought node.
    private(set) var idleSince: [NodeName: Instant] = [:]

    subscript(_ name: NodeName) -> Step? { self.steps[name] }

    /// Nodes on which no pod may be placed.
    var closedNodes: [NodeName] { self.steps.filter { $0.value != .cancelled }.map(\.key) }

    mutating func drain(_ name: NodeName) { self.steps[name] = .draining(taintedMillis: nil) }

    mutating func cancel(_ name: NodeName) { self.steps[name] = .cancelled }

    /// Ends the node's scale-down: the node is used normally again, or its machine is being deleted.
    mutating func finish(_ name: NodeName) { self.steps[name] = nil }

    mutating func nodeRemoved(_ name: NodeName) {
        self.steps[name] = nil
        self.idleSince[name] = nil
    }

    /// - Returns: Since when the taint of a draining node has been seen; nil if the node is not tainted.
    mutating func noteTaint(of name: NodeName, isTainted: Bool, _ now: Instant) -> Instant? {
        guard case .draining(let since)? = self.steps[name] else { return nil }
        let tainted = isTainted ? since ?? now : nil
        self.steps[name] = .draining(taintedMillis: tainted)
        return tainted
    }

    /// - Parameter idle: All nodes that no pod uses or needs now.
    mutating func noteIdle(_ idle: [NodeName: Instant], _ view: ClusterView) {
        self.idleSince = idle.filter { name, _ in
            view.nodes[name] != nil
                && view.cluster.pods(on: name).allSatisfy { $0.state.isDaemonOrStaticPod || view.isLeaving($0) }
        }
    }

    mutating func noteUse(of name: NodeName) { self.idleSince[name] = nil }

    /// Cancels the scale-down of an empty node.
    mutating func keep(_ name: NodeName) -> [Command] {
        guard case .draining? = self.steps[name] else { return [] }
        self.cancel(name)
        // The node accepts pods again. If its taint was never written, no watch event will trigger a cycle.
        return [.requestCycle]
    }

    mutating func delete(_ node: NodeState, _ view: ClusterView) -> [Command] {
        self.finish(node.name)
        guard let machine = node.machine, let token = view.launches.token(of: machine) else { return [] }
        return [.delete(machine, token: token)]
    }

    /// Continues the scale-downs, and ends those of machines that Berth no longer has.
    mutating func step(_ writes: TaintWrites, _ view: ClusterView) -> [Command] {
        var commands: [Command] = []
        for (name, step) in self.steps.sorted(by: { $0.key < $1.key }) {
            let phase = view.nodes[name].flatMap(view.phase)
            guard let node = view.nodes[name], phase == .joined else {
                self.steps[name] = phase != .leaving && view.nodes[name]?.replacementTaint != nil ? .cancelled : nil
                continue
            }
            let isTainted = node.taints.contains { $0.key == Taint.scaleDown.key }
            if step == .cancelled, !isTainted, node.replacementTaint == nil, !writes.isWriting(on: name) {
                self.finish(name)
            }
            guard let tainted = self.noteTaint(of: name, isTainted: isTainted, view.now),
                view.now >= tainted + view.configuration.settleMillis
            else { continue }
            if view.proofForDeleting(node) == nil {
                self.cancel(name)
                self.noteUse(of: name)
            } else {
                commands += self.delete(node, view)
            }
        }
        return commands
    }

    /// When `step` has work to do.
    func nextStep(_ configuration: ControlLoopConfiguration, _ now: Instant) -> Instant? {
        self.steps.values.compactMap { step -> Instant? in
            if case .draining(let tainted?) = step { tainted + configuration.settleMillis } else { nil }
        }.earliest(after: now)
    }
}
