import SchedulingModel

/// The taints that Berth puts on nodes.
extension ControlLoop {
    /// Reconciles Berth's node taints with its decisions. A scale-down taint without a known decision was set by an
    /// earlier process, so that scale-down is resumed.
    mutating func stepTaints(_ now: Instant) {
        guard self.configuration.taintsNodes else { return }
        var leaving: Set<NodeName> = []
        var joined: Set<NodeName> = []
        for launch in self.launches.busy {
            leaving.formUnion(launch.claim.machines(.leaving).compactMap { self.cluster.nodeByMachine[$0] })
            joined.formUnion(launch.claim.machines(.joined).compactMap { self.cluster.nodeByMachine[$0] })
        }
        for name in leaving.union(joined).union(self.scaleDowns.steps.keys).union(self.interrupted.taintedNodes)
            .sorted()
        {
            guard let node = self.nodes[name] else { continue }
            let isTainted = node.taints.contains { $0.key == Taint.scaleDown.key }
            switch self.scaleDowns[name] {
            case .draining: if !isTainted { self.askTaint(name, .scaleDown, isPresent: true, now) }
            case .emptying: if !isTainted { self.askTaint(name, .emptying, isPresent: true, now) }
            case .cancelled: if isTainted { self.askTaint(name, .scaleDown, isPresent: false, now) }
            case nil:
                if leaving.contains(name) {
                    if !isTainted { self.askTaint(name, .scaleDown, isPresent: true, now) }
                } else if isTainted, joined.contains(name) {
                    self.consolidation.resume(node)
                    self.outbox.requestCycle()
                }
            }
            if let notice = self.interrupted.notices[name] {
                let seconds = self.configuration.wallTime(at: notice.takenMillis).seconds
                let wanted: Taint =
                    notice.isForRepair
                    ? .repair(atSeconds: seconds)
                    : notice.isForReplacement ? .replacement(atSeconds: seconds) : .interruption(atSeconds: seconds)
                if !node.taints.contains(wanted) { self.askTaint(name, wanted, isPresent: true, now) }
            } else if let announcement = self.interrupted.announced.byNode[name] {
                let wanted = announcement.taint(self.configuration)
                if !node.taints.contains(wanted) { self.askTaint(name, wanted, isPresent: true, now) }
            } else if self.interrupted.lifted.contains(name) {
                if let taint = node.taints.first(where: { $0.key == Taint.interruptionKey }) {
                    self.askTaint(name, taint, isPresent: false, now)
                } else {
                    self.interruptions.untainted(name)
                }
            }
        }
    }

    private mutating func askTaint(_ node: NodeName, _ taint: Taint, isPresent: Bool, _ now: Instant) {
        self.taintWrites.write(taint, on: node, isPresent: isPresent, &self.outbox, now)
    }
}
