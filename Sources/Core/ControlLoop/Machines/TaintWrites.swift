import SchedulingModel

/// The writes of Berth's taints: one at a time for each node.
struct TaintWrites: Sendable {
    /// A write that has succeeded. It is repeated less and less often until the watch shows it.
    private struct Written {
        let taint: Taint
        let isPresent: Bool
        var count: Int = 1
        var repeatTime: Instant = .min
    }

    private var calls: [NodeName: RetryState] = [:]
    /// The last such write for each node and key.
    private var written: [NodeName: [String: Written]] = [:]
    /// The nodes that are to gain or lose `Taint.kept`, until the watch shows that.
    var isHiddenByNode: [NodeName: Bool] = [:]

    var deadlines: [Instant] {
        self.calls.values.compactMap(\.deadline) + self.written.values.flatMap(\.values).map(\.repeatTime)
    }

    func isWriting(on node: NodeName) -> Bool { self.calls[node]?.busy != nil }

    /// Whether `step` has no node to look at.
    func isIdle(_ launches: NodeLaunches, _ scaleDowns: ScaleDowns, _ interrupted: InterruptedNodes) -> Bool {
        self.isHiddenByNode.isEmpty && launches.table.busyTokens.isEmpty && scaleDowns.steps.isEmpty
            && interrupted.isEmpty && interrupted.lifted.isEmpty
    }

    /// Reconciles Berth's node taints with its decisions. A scale-down taint without a known decision was set by an
    /// earlier process, so that scale-down is resumed.
    mutating func step(_ view: ClusterView, _ outbox: inout Outbox) -> [Command] {
        var commands: [Command] = []
        var leaving: Set<NodeName> = []
        var joined: Set<NodeName> = []
        for launch in view.launches.busy {
            leaving.formUnion(launch.claim.machines(.leaving).compactMap { view.cluster.nodeByMachine[$0] })
            joined.formUnion(launch.claim.machines(.joined).compactMap { view.cluster.nodeByMachine[$0] })
        }
        for name in leaving.union(joined).union(view.scaleDowns.steps.keys).union(view.disruptions.numberByNode.keys)
            .union(view.interrupted.taintedNodes)
            .sorted()
        {
            guard let node = view.nodes[name] else { continue }
            let isTainted = node.taints.contains { $0.key == Taint.scaleDown.key }
            let fate: NodeFate = view.fate(of: name)
            switch view.scaleDowns[name] {
            case _ where fate.movesPods:
                if fate == .emptying, !isTainted {
                    self.write(.emptying, on: name, isPresent: true, &outbox, view.now)
                }
            case .draining: if !isTainted { self.write(.scaleDown, on: name, isPresent: true, &outbox, view.now) }
            case .cancelled: if isTainted { self.write(.scaleDown, on: name, isPresent: false, &outbox, view.now) }
            case nil:
                if leaving.contains(name) {
                    if !isTainted { self.write(.scaleDown, on: name, isPresent: true, &outbox, view.now) }
                } else if isTainted, joined.contains(name), view.disruptions.freeing(name) == nil {
                    // The fate of a node that the cloud takes does not show whether it has been resumed.
                    commands += [.resumeScaleDown(node), .requestCycle]
                }
            }
            if let notice = view.interrupted.notices[name] {
                let seconds = view.configuration.wallTime(at: notice.takenMillis).seconds
                let wanted: Taint = notice.isForRepair ? .repair(atSeconds: seconds) : .interruption(atSeconds: seconds)
                if !node.taints.contains(wanted) { self.write(wanted, on: name, isPresent: true, &outbox, view.now) }
            } else if fate == .replacing, let since = view.disruptions.freeing(name)?.since {
                let wanted = Taint.replacement(
                    atSeconds: view.configuration.wallTime(at: since + Taint.replacementMillis).seconds)
                if node.replacementTaint == nil { self.write(wanted, on: name, isPresent: true, &outbox, view.now) }
            } else if view.scaleDowns[name] == .cancelled, let taint = node.replacementTaint {
                self.write(taint, on: name, isPresent: false, &outbox, view.now)
            } else if let announcement = view.interrupted.announced.byNode[name] {
                let wanted = announcement.taint(view.configuration)
                if !node.taints.contains(wanted) { self.write(wanted, on: name, isPresent: true, &outbox, view.now) }
            } else if view.interrupted.lifted.contains(name) {
                if let taint = node.taints.first(where: { $0.key == Taint.interruptionKey }) {
                    self.write(taint, on: name, isPresent: false, &outbox, view.now)
                } else {
                    commands.append(.noteUntainted(name))
                }
            }
        }
        var drains: [(node: NodeName, taint: Taint, isPresent: Bool)] = []
        for node in view.cluster.leavingNodes.compactMap({ view.nodes[$0] }) {
            let wanted: Taint? = node.drainSeconds.map { .drained(bySeconds: $0, atSeconds: view.wallSeconds) }
            guard case let present = node.taints.first(where: { $0.key == Taint.drainedKey }), present != wanted,
                let taint = wanted ?? present
            else { continue }
            drains.append((node: node.name, taint: taint, isPresent: wanted != nil))
        }
        for drain in drains.sorted(by: { $0.node < $1.node }) {
            self.write(drain.taint, on: drain.node, isPresent: drain.isPresent, &outbox, view.now)
        }
        self.isHiddenByNode = self.isHiddenByNode.filter { view.nodes[$0.key]?.isHiddenFromKarpenter == !$0.value }
        for (name, isHidden) in self.isHiddenByNode.sorted(by: { $0.key < $1.key }) {
            self.write(.kept, on: name, isPresent: isHidden, &outbox, view.now)
        }
        return commands
    }

    /// Requests that the taint is added or removed. Does nothing while another write to the node is in progress or has
    /// just ended.
    private mutating func write(
        _ taint: Taint, on node: NodeName, isPresent: Bool, _ outbox: inout Outbox, _ now: Instant
    ) {
        guard self.calls[node]?.isFree(now) ?? true else { return }
        let last: Written? = self.lastWrite(of: taint, on: node, isPresent: isPresent)
        if let last, now < last.repeatTime { return }
        if last == nil { self.written[node]?[taint.key] = nil }
        self.calls[node, default: RetryState()].begin(outbox.ask(.taint(node, taint, isPresent: isPresent), now))
    }

    private func lastWrite(of taint: Taint, on node: NodeName, isPresent: Bool) -> Written? {
        self.written[node]?[taint.key].flatMap { $0.taint == taint && $0.isPresent == isPresent ? $0 : nil }
    }

    mutating func finish(
        _ taint: Taint, on node: NodeName, isPresent: Bool, _ result: PoolResult, _ outbox: inout Outbox, _ now: Instant
    ) {
        guard var call = self.calls[node] else { return }
        if case .succeeded = result {
            call = RetryState()
            var write: Written = Written(taint: taint, isPresent: isPresent)
            if let last = self.lastWrite(of: taint, on: node, isPresent: isPresent) {
                (write.count, write.repeatTime) = (last.count + 1, now + outbox.waitMillis(after: last.count))
            }
            self.written[node, default: [:]][taint.key] = write
        }
        // Wait even after a success, so that the watch can show the change before the write is repeated.
        call.fail(retryAtMillis: now + outbox.waitMillis(after: call.failures))
        self.calls[node] = call
    }

    mutating func nodeRemoved(_ node: NodeName) { (self.calls[node], self.written[node]) = (nil, nil) }
}
