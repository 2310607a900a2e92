import ClusterImport
import ControlLoop
import SchedulingModel

/// Nodes that registered after their ProvisioningRequest had failed. They cost money until they are removed.
extension Controller {
    /// Logs and counts the nodes that registered after their request failed, as found since the last call.
    func report(_ nodes: [LeftOverNode]) {
        // Create each counter at 0, because Prometheus misses the first increase of a series that did not exist.
        for pool in self.configuration.pools where self.buysNodes {
            guard case .provisioningRequests? = pool.provider, let type = pool.capacityTypes.first else { continue }
            self.countLeftOver(0, in: pool.name, type)
        }
        for found in nodes {
            self.countLeftOver(1, in: found.pool, found.offering.capacityType)
            self.journal.log(
                .warning,
                "node registered after its request failed; cluster-autoscaler removes it if it stays unneeded",
                [
                    ("node", found.node.rawValue), ("launch", found.launch), ("pool", found.pool),
                    ("offering", "\(found.offering)"),
                ])
        }
    }

    private func countLeftOver(_ count: Double, in pool: String, _ type: CapacityType) {
        self.metrics.add(.machineEvents, [pool, type.rawValue, "left_over"], by: count)
    }
}
