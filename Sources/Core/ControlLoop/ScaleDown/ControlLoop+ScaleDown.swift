import CapacityPlanner
import SchedulingCycle
import SchedulingModel

/// Scales down empty bought nodes: Berth chooses a node, taints it, and deletes its machine if no pod is bound to the
/// node meanwhile.
extension ControlLoop {
    /// Continues each scale-down. The node is tainted first; its machine is deleted if no pod uses the node for a while
    /// after the taint was seen.
    mutating func settleScaleDowns(_ now: Instant) {
        for (name, step) in self.scaleDowns.steps.sorted(by: { $0.key < $1.key }) {
            guard let node = self.nodes[name], let machine = node.machine,
                let token = self.launches.token(of: machine),
                self.launches[token]?.claim.machines(.joined).contains(machine) == true
            else {
                self.scaleDowns.finish(name)
                continue
            }
            let isTainted = node.taints.contains { $0.key == Taint.scaleDown.key }
            switch step {
            case .cancelled:
                if !isTainted, !self.taintWrites.isWriting(on: name) { self.scaleDowns.finish(name) }
            case .emptying(let emptying):
                guard self.settleEmptying(name, emptying, isTainted: isTainted, now) else { continue }
                self.launches.delete(machine, of: token)
                self.scaleDowns.finish(name)
            case .draining:
                guard let tainted = self.scaleDowns.noteTaint(of: name, isTainted: isTainted, now),
                    now >= tainted + self.configuration.settleMillis
                else { continue }
                if self.isInUse(name) {
                    self.scaleDowns.cancel(name)
                    self.scaleDowns.noteUse(of: name)
                } else {
                    self.launches.delete(machine, of: token)
                    self.scaleDowns.finish(name)
                }
            }
        }
    }

    /// Chooses the nodes to scale down: nodes that have been empty, and not needed by any plan, for `idleMillis`.
    ///
    /// - Parameter wanted: Nodes that pending pods will run on.
    mutating func scaleDownIdleNodes(
        _ snapshot: ClusterSnapshot, wanted: Set<NodeName>, _ now: Instant
    ) throws(RefusedPlan) {
        let holders = Set(snapshot.pods.filter { !$0.isDaemonOrStaticPod }.compactMap(\.node))
        // The hosts of a TPU slice stay as long as one of them is needed.
        let slices = Set(
            snapshot.nodes.lazy.filter { $0.refusesDisruption || holders.contains($0.name) || wanted.contains($0.name) }
                .compactMap(\.slice))
        let wanted =
            slices.isEmpty
            ? wanted : wanted.union(snapshot.nodes.filter { $0.slice.map(slices.contains) ?? false }.map(\.name))
        var owned: [ConsolidationPlanner.OwnedNode] = []
        var idle: [NodeName: Instant] = [:]
        for launch in self.launches.all {
            // A node is not idle while other nodes of its launch are still expected, or while it waits for moved pods.
            let isArriving =
                launch.claim.phase == .launching || !launch.claim.machines(.expected).isEmpty
                || self.awaitsMove(launch, now)
            let price = self.price(of: launch.claim)
            for machine in launch.claim.machines(.joined) {
                guard let name = self.cluster.nodeByMachine[machine], let node = self.nodes[name] else { continue }
                if wanted.contains(name) || node.refusesDisruption {
                    switch self.scaleDowns[name] {
                    case .emptying: self.issue(.cancelEmptying(name))
                    case .draining: self.issue(.keep(name))
                    case .cancelled, nil: break
                    }
                }
                guard !isArriving, !holders.contains(name), !wanted.contains(name), self.scaleDowns[name] == nil,
                    self.interruptions.notices[name] == nil
                else { continue }
                let since = self.scaleDowns.idleSince[name] ?? now
                idle[name] = since
                owned.append(
                    ConsolidationPlanner.OwnedNode(
                        name: name, pool: launch.claim.pool, pricePerHourMicroUSD: price,
                        emptySinceSeconds: since <= now - self.configuration.idleMillis ? .min / 2 : .max / 2,
                        mustStay: node.refusesDisruption))
            }
        }
        self.issue(.noteIdle(idle))
        guard owned.contains(where: { ($0.emptySinceSeconds ?? .max) < 0 }) else { return }
        var planner = ConsolidationPlanner(configuration: self.configuration.planner)
        planner.emptyDelaySeconds = 0
        let given = try planner.plan(
            snapshot, owned: owned, pools: self.poolsWithoutLeaving, limits: self.scaleDownLimits,
            atSeconds: now.seconds)
        let ending = Set(given.compactMap { self.nodes[$0.node]?.slice })
        let hosts = owned.map(\.name).filter { self.nodes[$0]?.slice.map(ending.contains) ?? false }
        let leaving = Set(given.map(\.node) + hosts)
        let warm = owned.filter {
            !leaving.contains($0.name) && self.templates.pool(named: $0.pool)?.warmNodes ?? 0 > 0
        }
        for node in owned.filter({ leaving.contains($0.name) }).sorted(by: { $0.name < $1.name }) {
            let slice = self.nodes[node.name]?.slice
            let others = slice == nil ? [] : snapshot.nodes.filter { $0.slice == slice }.map(\.name)
            self.issue(.drain(node.name, unused: others + warm.filter { $0.pool == node.pool }.map(\.name)))
        }
    }
}
