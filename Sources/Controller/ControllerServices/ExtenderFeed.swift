import ControlLoop
import Controller
import ExtenderDecisions
import KubernetesClient
import SchedulerExtender
import SchedulingModel
import Services

/// Passes the newest placements to the extender without blocking the controller, and its bookings back. Makes
/// kube-scheduler retry the pods that the extender refused and that now have a planned node.
struct ExtenderFeed: Service {
    private let extender: SchedulerExtender
    private let controller: Controller
    /// Nil if writing to the cluster is not allowed.
    private let client: KubernetesClient?
    private let journal: Journal

    init(_ extender: SchedulerExtender, from controller: Controller, client: KubernetesClient?, _ journal: Journal) {
        self.extender = extender
        self.controller = controller
        self.client = client
        self.journal = journal
    }

    func run() async throws {
        await withDiscardingTaskGroup { group in
            let changes = self.extender.keepBookings()
            group.addTask { for await _ in changes { await self.controller.take(self.extender.unconfirmedBookings) } }
            defer { group.cancelAll() }
            let thread = Background("extender")
            var pace = WorkPace.extender
            for await _ in self.controller.placementChanges {
                let start = ContinuousClock.now
                guard let (plan, uids) = await self.controller.placements() else { continue }
                let recalls = await thread.run { self.extender.publish(plan, uids: uids) }
                if !recalls.isEmpty { group.addTask { for recall in recalls { await self.callBack(recall) } } }
                pace.took(.now - start, until: .now)
                await pace.wait()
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
