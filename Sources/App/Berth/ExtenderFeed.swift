import ControlLoop
import Controller
import ExtenderDecisions
import KubernetesClient
import SchedulerExtender
import SchedulingModel
import Services

/// Passes the newest plan to the extender without blocking the controller. Makes kube-scheduler retry the pods that the
/// extender refused and that now have a planned node.
struct ExtenderFeed: Service {
    private typealias News = (plan: PublishedPlan, uids: [PodKey: String])

    private let extender: SchedulerExtender
    /// Nil if writing to the cluster is not allowed.
    private let client: KubernetesClient?
    private let journal: Journal
    private let news: AsyncStream<News>
    private let continuation: AsyncStream<News>.Continuation

    init(_ extender: SchedulerExtender, client: KubernetesClient?, _ journal: Journal) {
        self.extender = extender
        self.client = client
        self.journal = journal
        (self.news, self.continuation) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
    }

    func offer(_ plan: PublishedPlan, _ uids: [PodKey: String]) { self.continuation.yield((plan, uids)) }

    func run() async throws {
        await withDiscardingTaskGroup { group in
            for await (plan, uids) in self.news {
                let recalls = self.extender.publish(plan, uids: uids)
                if recalls.isEmpty { continue }
                group.addTask { for recall in recalls { await self.callBack(recall) } }
            }
        }
    }

    /// Makes kube-scheduler retry the pod by patching the pod's status: any update triggers a retry. This needs no
    /// lease, because each replica patches only the pods that its own extender refused.
    private func callBack(_ recall: PodRecall) async {
        let status = ResourcePath.pod(recall.pod.namespace, recall.pod.name).subresource("status")
        do throws(KubernetesError) {
            let patch = PlacedCondition.patch(uid: recall.uid, plannedOn: recall.node)
            try await self.client?.patch(status, .strategic, patch)
        } catch {
            if error.status?.code == 404 || error.status?.code == 409 { return }
            self.journal.log(
                .warning, "could not requeue the pod in kube-scheduler; it retries within 5 minutes",
                [("pod", "\(recall.pod)"), ("error", "\(error)")])
        }
    }
}
