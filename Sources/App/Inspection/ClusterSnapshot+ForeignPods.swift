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
    func foreignPods(among objects: [ManifestObject], _ settings: BerthConfiguration) -> Set<PodKey> {
        let reader = ObservedPodReader(configuration: settings)
        let pods = objects.lazy.filter { $0.kind == "Pod" }.compactMap { object -> PodKey? in
            let key = PodKey(namespace: object.key.namespace, name: object.key.name)
            guard let state = self.podIndex(of: key).map({ self.pods[$0] }), state.node == nil,
                state.waitingSinceSeconds != nil
            else { return nil }
            return reader.observed(object, state).mayReserve ? nil : key
        }
        return Set(pods)
    }
}
