import ClusterImport
import ControlLoop
import KubernetesAPI
import LoopImport
import SchedulingCycle
import SchedulingModel

extension ClusterSnapshot {
    /// The waiting pods for which the controller would reserve no nodes, because kube-scheduler places them.
    ///
    /// A pod that is not created yet may still get Berth's gate at its admission, so it is not among them.
    func foreignPods(among objects: [ManifestObject], _ settings: BerthConfiguration) -> [ObservedPod] {
        let reader = ObservedPodReader(configuration: settings)
        return objects.filter { $0.kind == "Pod" }.compactMap { object -> ObservedPod? in
            let key = PodKey(namespace: object.key.namespace, name: object.key.name)
            guard let state = self.podIndex(of: key).map({ self.pods[$0] }), state.node == nil,
                state.waitingSinceSeconds != nil
            else { return nil }
            let pod = reader.observed(object, state)
            return pod.mayReserve ? nil : pod
        }
    }
}
