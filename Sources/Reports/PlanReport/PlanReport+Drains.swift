import Primitives
package import SchedulingModel

/// When drained nodes will be empty, and which work will not have left by itself.
extension PlanReport {
    /// What becomes of one gang or pod on a drained node.
    private struct Fate {
        let name: String
        /// When it has probably left; nil if that is unknown.
        let seconds: Int64?
        let text: String
    }

    static let drainWarning: String = "DrainedNodes"

    /// From the start of a move until its pods have gone: the notice, and a usual grace period.
    private static let moveSeconds: Int64 = 120

    /// Names the drained nodes, and those that need an operator. Needs `moveObstacles` and `newNodes`.
    package var drainWarnings: [PlanWarning] {
        guard case let nodes = self.snapshot.nodes.filter({ $0.drainSeconds != nil }), !nodes.isEmpty else { return [] }
        let fates: [NodeName: [Fate]] = self.fates(on: nodes)
        let late: [NodeState] = nodes.filter { node in
            fates[node.name, default: []].contains { self.isLate($0, on: node) }
        }
        var message: String = "drained: \(Self.list(ofNodes: nodes.map(\.name))). berth drain --undo opens a node again"
        if let first = late.first {
            message +=
                ". Work may stay on \(Self.list(ofNodes: late.map(\.name))); see berth explain node/\(first.name)"
        }
        return [PlanWarning(code: Self.drainWarning, message: message, objects: nodes.map { "Node \($0.name)" })]
    }

    /// The output of `berth drain`.
    ///
    /// - Parameter names: Empty for all drained nodes.
    package func drainText(of names: [NodeName]) -> String {
        let nodes: [NodeState] =
            names.isEmpty ? self.snapshot.nodes.filter { $0.drainSeconds != nil } : names.compactMap(self.node)
        return SafeText.lines(nodes.isEmpty ? ["No node is drained"] : self.drainLines(of: nodes, indentation: 0))
    }

    func drainLines(of nodes: [NodeState], indentation: Int = 2) -> [String] {
        let fates: [NodeName: [Fate]] = self.fates(on: nodes)
        var (table, work): (AlignedColumns, AlignedColumns) = (AlignedColumns(), AlignedColumns())
        var (lines, late): (Set<[String]>, [String]) = ([], [])
        table.add("NODE", "LEAVES", "LIKELY EMPTY")
        work.add("WORK", "WHAT HAPPENS")
        for node in nodes {
            let own: [Fate] = fates[node.name, default: []]
            let last: Int64? = own.contains { $0.seconds == nil } ? nil : own.compactMap(\.seconds).max()
            table.add(
                node.name.rawValue,
                node.drainSeconds.flatMap { $0 == NodeDeparture.whenFree ? nil : WaitText.time($0) }
                    ?? "when it is free",
                own.isEmpty ? "now" : last.map(WaitText.time) ?? "unknown")
            for fate in own where lines.insert([fate.name, fate.text]).inserted {
                work.add(fate.name, fate.text)
                if self.isLate(fate, on: node), !late.contains(fate.name) { late.append(fate.name) }
            }
        }
        let verdict: String = "Not known to leave in time: \(AmountText.list(late)). Berth ends no work for a drain."
        return table.lines(indentation: indentation)
            + (lines.isEmpty ? [] : [""] + work.lines(indentation: indentation))
            + (late.isEmpty ? [] : ["", String(repeating: " ", count: indentation) + verdict])
    }

    private func isLate(_ fate: Fate, on node: NodeState) -> Bool {
        guard let seconds = fate.seconds else { return true }
        return node.drainSeconds.map { $0 > self.atSeconds && seconds > $0 } ?? false
    }

    /// - Complexity: One pass over the pods.
    private func fates(on nodes: [NodeState]) -> [NodeName: [Fate]] {
        let byName: [NodeName: NodeState] = Dictionary(nodes.map { ($0.name, $0) }) { $1 }
        var fates: [NodeName: [Fate]] = [:]
        for pod in self.snapshot.pods where !pod.isDaemonOrStaticPod && pod.standIn == nil {
            guard let node = pod.node.flatMap({ byName[$0] }) else { continue }
            let (seconds, text) = self.fate(of: pod, on: node.departure)
            let name: String = self.topLevelGroup(of: pod.key).map { "gang \($0)" } ?? "pod \(pod.key)"
            fates[node.name, default: []].append(Fate(name: name, seconds: seconds, text: text))
        }
        return fates
    }

    private func fate(of pod: PodState, on departure: NodeDeparture) -> (seconds: Int64?, text: String) {
        if pod.isTerminating { return (self.atSeconds + Self.moveSeconds, "is leaving") }
        let end: Int64? = pod.runTime.expectedEnd(atSeconds: self.atSeconds)
        let finish: String? = end.map { "finishes by \(WaitText.time($0))" }
        if let finish, departure.awaitsEnd(of: pod, atSeconds: self.atSeconds) { return (end, finish) }
        if let obstacle = self.moveObstacles[pod.key] {
            return (end, "\(finish ?? "has no stated end"), and is not moved: \(obstacle.text)")
        }
        if self.isPaused { return (end, "moves after berth resume") }
        let how: String = pod.stopCost.kind == .serves ? "in its service's turn" : "after a checkpoint notice"
        guard departure.isDraining(atSeconds: self.atSeconds) else {
            let start: Int64 = (departure.drainSeconds ?? 0) - NodeDeparture.leadSeconds
            return (start + Self.moveSeconds, "moves from \(WaitText.time(start)), \(how), if other nodes can take it")
        }
        guard self.podsWithoutDestination.contains(pod.key) else {
            return (self.atSeconds + Self.moveSeconds, "moves now, \(how)")
        }
        if let offering = self.newNodes[pod.key] {
            return (self.atSeconds + NodeDeparture.leadSeconds / 2, "moves once a new node is ready: \(offering)")
        }
        return (end, "moves once nodes that stay have the capacity for it" + (finish.map { ", or \($0)" } ?? ""))
    }
}

extension ReasonText {
    /// Continues "The node is".
    static func drain(atSeconds seconds: Int64) -> String {
        seconds == NodeDeparture.whenFree
            ? "drained"
            : "drained for \(WaitText.time(seconds)), and the pod would neither end nor be moved in time"
    }

    /// A suffix for the reason of a pod that lacks devices. It names a drained node that refuses the pod, which may look free.
    func drainedNode(_ pending: PendingPod) -> String {
        guard !self.drainedNodes.isEmpty, Self.shortages.contains(pending.reason),
            let pod = self.snapshot.podIndex(of: pending.pod).map({ self.snapshot.pods[$0] })
        else { return "" }
        for node in self.drainedNodes {
            guard let seconds = pod.constraints.untoleratedTaint(of: node)?.drainSeconds else { continue }
            var undrained: NodeState = node
            undrained.taints.removeAll { $0.drainSeconds != nil || $0.key == Taint.drainedKey }
            guard pod.couldUseDevices(of: undrained) else { continue }
            return "; node \(node.name) is " + Self.drain(atSeconds: seconds)
        }
        return ""
    }
}
