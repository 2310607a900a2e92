import KubernetesAPI
import KubernetesClient

/// Decides when changes are imported. In a busy cluster they wait, so that more of them share an import and a cycle.
struct ImportPace {
    enum Urgency: Comparable {
        case usual
        /// A pod without a node is new or nominated. The changes of a known backlog are mostly Berth's own reports.
        case podWaits

        init(_ change: ReflectorChange, of path: ResourcePath) {
            guard path == .pods, case .upserted(let pod) = change else {
                self = .usual
                return
            }
            let isBacklog =
                StatusWriter.isReportedAsPending(pod.value) && pod.value["status"]?["nominatedNodeName"] == nil
            self = pod.value["spec"]?["nodeName"] == nil && !isBacklog ? .podWaits : .usual
        }
    }

    private var following = WorkPace.following
    private var placing = WorkPace.placing

    mutating func took(_ time: Duration, until end: ContinuousClock.Instant) {
        self.following.took(time, until: end)
        self.placing.took(time, until: end)
    }

    subscript(urgency: Urgency) -> WorkPace { urgency == .podWaits ? self.placing : self.following }
}
