/// Simulates Kubernetes' HorizontalPodAutoscaler with its default behavior.
///
/// desired = ceil(current · metric / target), with a tolerance of 10 %. When scaling up, pods that are not ready yet
/// count as idle. Within 15 seconds, the number of replicas at most doubles or grows by 4. A scale-down never goes
/// below the highest desired count of the last 300 seconds.
/// - SeeAlso: https://kubernetes.io/docs/tasks/run-application/horizontal-pod-autoscale/
struct HorizontalPodAutoscaler {
    let minReplicas: Int
    /// The target value of the metric for each pod.
    let target: Double
    private var wanted = WindowMaximum(length: 300 / Load.stepSeconds)

    init(minReplicas: Int, target: Double) {
        self.minReplicas = minReplicas
        self.target = target
    }

    /// Starts with replicas from before the recorded traffic, so that they are not removed at once.
    mutating func begin(with replicas: Int) { _ = self.wanted.add(replicas) }

    /// Advances by one period, and returns the new number of replicas.
    ///
    /// - Parameter metric: The sum over all ready pods.
    mutating func replicas(current: Int, ready: Int, metric: Double) -> Int {
        let proposal = max(self.minReplicas, self.proposal(current: current, ready: ready, metric: metric))
        let largest = self.wanted.add(proposal)
        if proposal > current { return min(proposal, max(current * 2, current + 4)) }
        return min(current, largest)
    }

    private func proposal(current: Int, ready: Int, metric: Double) -> Int {
        // With no replicas, the first request starts one, as KEDA and Knative do.
        if current == 0 { return metric > 0 ? 1 : 0 }
        // Without a ready pod there is no metric, so nothing changes.
        guard ready > 0 else { return current }
        let ratio = metric / Double(ready) / self.target
        guard ratio > 1, ready < current else {
            return abs(ratio - 1) <= 0.1 ? current : Int((ratio * Double(ready)).rounded(.up))
        }
        let careful = metric / Double(current) / self.target
        return careful <= 1.1 ? current : Int((careful * Double(current)).rounded(.up))
    }
}
