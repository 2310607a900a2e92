import ClusterImport
import ClusterReading
import ControlLoop
import KubernetesClient
import SchedulingModel

extension Controller {
    /// Looks for Karpenter and cluster-autoscaler until the task is cancelled. A failed search changes nothing.
    func followOtherAutoscaler() async {
        guard !self.options.isDryRun else { return }
        // Placeholders of earlier settings go at once. The search then only tells the pods why they get no node.
        if !self.configuration.capacity.leavesPodsToAutoscaler { self.use(autoscaler: nil) }
        repeat {
            do throws(KubernetesError) {
                self.use(autoscaler: try await OtherAutoscaler.find(with: self.client))
            } catch {
                self.journal.log(.info, "cannot look for another autoscaler", [("error", "\(error)")])
            }
        } while (try? await Task.sleep(for: self.options.discoveryInterval)) != nil
    }

    private func use(autoscaler: OtherAutoscaler?) {
        guard !self.isStopping, autoscaler != self.otherAutoscaler || !self.placeholders.isAutoscalerKnown else {
            return
        }
        if exchange(&self.otherAutoscaler, with: autoscaler) != autoscaler {
            self.journal.log(.info, "other autoscaler", [("name", autoscaler?.name ?? "none")])
            self.loop.use(self.configuration.capacity.leavesPodsToAutoscaler ? autoscaler : nil)
        }
        self.placeholders.isAutoscalerKnown = true
        self.updatePlaceholders()
        self.apply(.tick)
    }
}

extension ClusterEvent {
    init(handing pod: PodTarget, to autoscaler: String) {
        self.init(
            apiVersion: "v1", kind: "Pod", namespace: pod.key.namespace, name: pod.key.name, uid: pod.uid,
            reason: UnservedPod.Reason.leftToAutoscaler.rawValue,
            note: "the pod fits no node and Berth buys none for it, so Berth has removed its gate; "
                + "\(autoscaler) may now buy a node, and kube-scheduler places the pod",
            isWarning: false, action: "Scheduling")
    }
}
