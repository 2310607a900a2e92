extension NodeState {
    /// Whether the cloud may reclaim the machine. The import reads this from labels, and the control loop from its launches.
    package var isSpot: Bool {
        get { self.storage.fields.isSpot }
        set { if newValue != self.isSpot { self.ownStorage().fields.isSpot = newValue } }
    }

    /// Whether Berth pays for the machine, and the month's limit is reached. Only the control loop sets this.
    package var isBeyondMonthlyLimit: Bool {
        get { self.storage.fields.isBeyondMonthlyLimit }
        set { self.ownStorage().fields.isBeyondMonthlyLimit = newValue }
    }

    /// Whether a pool has bought the machine at the full price.
    package var isBoughtOnDemand: Bool {
        !self.isSpot && self.labels[NodePool.label] != nil && self.labels["karpenter.sh/capacity-type"] != "reserved"
    }

    package var zone: String? { self.labels["topology.kubernetes.io/zone"] }

    /// The node's machine type and zone, as a spot offering. A cloud reclaims the machines of one such market together.
    package var spotMarket: OfferingKey? {
        guard let zone, let type = self.labels["node.kubernetes.io/instance-type"] else { return nil }
        return OfferingKey(instanceType: type, zone: zone, capacityType: .spot)
    }

    private static let spotLabels: [String: String] = [
        "karpenter.sh/capacity-type": "spot", "eks.amazonaws.com/capacityType": "SPOT",
        "cloud.google.com/gke-spot": "true", "cloud.google.com/gke-preemptible": "true",
        "kubernetes.azure.com/scalesetpriority": "spot",
    ]

    package static func isSpot(_ labels: [String: String]) -> Bool {
        self.spotLabels.contains { labels[$0.key] == $0.value }
    }
}
