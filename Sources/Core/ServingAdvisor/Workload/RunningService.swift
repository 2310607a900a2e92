/// The service as it runs today, according to its metrics.
package struct RunningService: Hashable, Sendable {
    package var averageReplicas: Double
    package var peakReplicas: Int
    /// The most requests that one replica had in progress; nil if unknown.
    package var busiestReplica: Double?
    /// Whether requests had to wait in the replicas' queues.
    package var hasQueues = false
    /// The model of the replicas' GPUs; nil if unknown.
    package var card: String?

    package init(averageReplicas: Double, peakReplicas: Int) {
        self.averageReplicas = averageReplicas
        self.peakReplicas = peakReplicas
    }

    /// How many requests a replica can process at once. Nil unless the metrics show more than the assumed number.
    ///
    /// A replica with a queue was at its limit. Otherwise its limit is higher than what it has processed, so that counts
    /// as the autoscaler's target utilization.
    package func concurrency(assuming assumed: Double) -> Double? {
        guard let busiest = self.busiestReplica, busiest >= 1, self.hasQueues || busiest > assumed else { return nil }
        let places = self.hasQueues ? busiest : busiest / ReplicaTimeline.targetUse
        return min(places.rounded(.up), Workload.Value.concurrency.range.upperBound)
    }
}
