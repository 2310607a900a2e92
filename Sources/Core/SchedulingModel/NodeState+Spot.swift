extension NodeState {
    /// Whether the cloud may reclaim the machine. The import reads this from labels, and the control loop from its launches.
    package var isSpot: Bool {
        get { self.storage.fields.isSpot }
        set { if newValue != self.isSpot { self.ownStorage().fields.isSpot = newValue } }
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
