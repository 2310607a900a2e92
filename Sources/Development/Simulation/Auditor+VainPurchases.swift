import CapacityPlanner
import ControlLoop
import SchedulingModel

/// Checks that Berth stops buying an offering for pods once an existing node of that offering shows that the pods do
/// not fit. Real nodes may have less than the pool's template declares.
extension Auditor {
    mutating func checkPurchases(_ actions: [PoolAction], of replica: SimulatedReplica, _ world: ChaosWorld) {
        guard world.now > self.forgiveUntilMillis, replica.isBuying(actions),
            let published = replica.loop.published, let purchases = published.purchases?.purchases, !purchases.isEmpty
        else { return }
        self.checkOrdinaryPods(in: purchases, of: replica, world)
        // A replica that takes over a launch claim restarts the wait for its machines, so allow twice the join time.
        let settled = world.now - 2 * replica.loop.configuration.joinMillis
        for purchase in purchases {
            // The wait also restarts if the replica learns late that a launch is complete.
            let isAwaited = replica.view.claims.values.contains { claim in
                guard claim.offering == purchase.offering else { return false }
                if claim.phase == .launched { return claim.sinceMillis > settled }
                // The wait has not begun if the launch has machines, but the provider has not confirmed it.
                return claim.phase == .launching && world.cloud.instances.values.contains { $0.token == claim.token }
            }
            guard
                let finding = Self.vainPurchase(
                    purchase, by: published.snapshot, world.cloud, settledBefore: isAwaited ? .min : settled)
            else { continue }
            self.report("\(finding) at \(world.now)")
        }
    }

    /// - Parameters:
    ///   - snapshot: The snapshot on which the purchase was based.
    ///   - time: Nodes whose machines were created after this time may still lack labels.
    /// - Returns: The problem, if an existing node of the same kind already shows that none of the pods fits on such
    ///   nodes.
    static func vainPurchase(
        _ purchase: Purchase, by snapshot: ClusterSnapshot, _ cloud: SimulatedCloud, settledBefore time: Int64
    ) -> String? {
        let pool = cloud.pools.first { $0.name == purchase.pool }
        guard !purchase.pods.isEmpty,
            let real = pool?.offerings.first(where: { $0.key == purchase.offering })?.template
        else { return nil }
        // Nodes that an autoscaler added by itself may be of another group, with other settings.
        let seen = snapshot.nodes.filter { node in
            node.labels[NodePool.label] == purchase.pool
                && node.machine.flatMap { cloud.instances[$0]?.offering } == purchase.offering && node.taints.isEmpty
                && node.closingReport == nil && node.offeredDeviceCount > 0
        }
        // An incomplete node does not show which labels the next one gets.
        let isSettled = seen.contains { node in
            node.offeredDeviceCount >= real.offeredDeviceCount
                && node.machine.flatMap { cloud.instances[$0] }.map { $0.bornMillis <= time } ?? false
        }
        let pods = purchase.pods.compactMap { snapshot.podIndex(of: $0).map { snapshot.pods[$0] } }
        // While a DaemonSet is rolled out, the nodes can contradict each other. A terminating pod shows nothing,
        // because its DaemonSet may be gone.
        let isShown = seen.allSatisfy { node in
            let daemons = snapshot.pods.filter { $0.node == node.name && $0.isDaemonOrStaticPod && !$0.isTerminating }
            return !pods.contains { pod in
                let isSelected = pod.constraints.nodeSelector.allSatisfy { real.labels[$0.key] == $0.value }
                return real.takes(pod, beside: daemons) && (isSelected || !isSettled)
            }
        }
        guard isShown, let node = seen.first else { return nil }
        return
            "\(purchase.offering) is bought for \(purchase.pods), which do not fit on such nodes, as \(node.name) shows"
    }
}

extension NodePool {
    /// The pool as described in a configuration that does not match the nodes: with more CPU than system pods leave,
    /// and with a label that the nodes do not have.
    var promisingMore: NodePool {
        var pool = self
        for index in pool.offerings.indices {
            pool.offerings[index].template.allocatable[.cpu] += 8000
            pool.offerings[index].template.labels[SimulatedWorkload.promisedLabel] = "yes"
        }
        return pool
    }
}
