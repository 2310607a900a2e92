import ControlLoop
import SchedulingModel

/// How often a run has used repairs, spares and start timeouts. Tests read it to know that the worlds reach this code.
package struct HealthCounts: Hashable, Sendable {
    package var repairs = 0
    package var evictionsForRepairs = 0
    package var placementsOnSpares = 0
    package var evictionsForStartTimeouts = 0
    /// The most that one plan has named.
    package var idleHolders = 0
}

/// Checks that Berth keeps work off broken nodes, and reports the gangs that they stall.
extension Auditor {
    /// The longest time for which a stalled gang may go unreported. Analyses may be delayed or lost several times.
    private static let silenceMillis: Int64 = 20_000

    /// Reports a pod with devices that is released or bound to a node whose fault the replica has seen. That is only
    /// allowed if so many nodes report the same signal that their agent is probably broken.
    mutating func checkFaults(_ actions: [Action], of replica: SimulatedReplica, atMillis now: Int64) {
        for action in actions {
            switch action.kind {
            case .release(let target, let assignment), .bind(let target, let assignment):
                self.healthCounts.placementsOnSpares +=
                    replica.published?.plan.reservations.count {
                        $0.cause == .spare && $0.nodes.contains(assignment.node)
                    } ?? 0
                guard replica.pod(target.key)?.state.usesDevices == true,
                    let signal = replica.view.nodes[assignment.node]?.healthFacts.reports.first?.signal
                else { continue }
                let count = replica.view.nodes.values.count { $0.healthFacts.reports.first?.signal == signal }
                if count <= 3 {
                    self.report("\(target.key) goes to \(assignment.node), which reports \(signal), at \(now)")
                }
            case .evict, .nominate, .read: break
            }
        }
    }

    /// Reports a repair that begins although the node has no fault, or although its agent is probably broken.
    ///
    /// - Parameter refusals: All that the kubelets have made.
    mutating func checkRepairs(
        _ actions: [PoolAction], of replica: SimulatedReplica, after refusals: [KubeletRefusal], atMillis now: Int64
    ) {
        for action in actions {
            guard case .taint(let name, let taint, true) = action.kind, taint.value.hasPrefix("fault-") else {
                continue
            }
            self.healthCounts.repairs += 1
            // A device plugin that fails again and again is a fault, whatever the agent says.
            if Self.showBrokenPlugin(refusals.filter { $0.node == name && $0.cause == .allocation }, to: replica) {
                continue
            }
            guard let signal = replica.view.nodes[name]?.healthFacts.reports.first?.signal else {
                return self.report("a repair of \(name) begins without a fault at \(now)")
            }
            let count = replica.view.nodes.values.count {
                $0.machine == nil && $0.hasAccelerators && $0.healthFacts.reports.first?.signal == signal
            }
            if count > 3 { self.report("a repair of \(name) begins while \(count) nodes report \(signal), at \(now)") }
        }
    }

    /// Whether a node's refusals are too many for a short outage, and are not explained by one large size.
    private static func showBrokenPlugin(_ refusals: [KubeletRefusal], to replica: SimulatedReplica) -> Bool {
        let times: [Int64] = refusals.map(\.atSeconds).sorted()
        let sizes: Set<ResourceAmounts> = Set(refusals.map(\.devices))
        guard let first = times.first, let last = times.last else { return false }
        // A jump of its clock stands for time that has passed.
        let skipped: Int64 = replica.clockJumps.filter { (first...last).contains($0.atSeconds) }
            .reduce(0) { $0 + max(0, $1.seconds) }
        return times.count >= 3 && last - first + skipped >= 60
            && (sizes.count > 1 || sizes.first?.entries.map(\.amount) == [1])
    }

    /// Reports a gang that a dead node keeps below its minimum, if the leader's plan does not name it for too long.
    mutating func checkStalledGangs(_ world: ChaosWorld) {
        let since = exchange(&self.unreportedSince, with: [:])
        guard let replica = world.leaseHolder.map({ world.replicas[$0] }) else { return }
        let reported = world.options.brokenRule == .hidesStalledGangs ? [] : replica.published?.impairedGangs ?? []
        let dead = Set(replica.view.nodes.values.filter { $0.taints.contains(.notReady) }.map(\.name))
        guard !dead.isEmpty else { return }
        for group in replica.view.groups.values.sorted(by: { $0.key < $1.key }) {
            let members = replica.view.pods.values.map(\.state).filter { $0.group == group.key }
            let lost = Set(members.filter { $0.node.map(dead.contains) ?? false }.map(\.key))
            guard !lost.isEmpty,
                members.count(where: { !$0.isTerminating && !lost.contains($0.key) }) < group.minMember,
                !reported.contains(where: { $0.gang == group.key && $0.state == .stalled })
            else { continue }
            self.unreportedSince[group.key] = since[group.key] ?? world.now
            if let start = since[group.key], world.now - start > Self.silenceMillis {
                self.report("gang \(group.key) has been stalled since \(start), and no plan says so at \(world.now)")
            }
        }
    }
}
