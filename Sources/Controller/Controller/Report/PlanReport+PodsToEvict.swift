import KubernetesAPI
import PlanReport
import SchedulingModel

extension PlanReport {
    /// The snapshot counts a pod as terminating from the decision to evict it. Only its API object shows whether it is.
    ///
    /// - Parameter object: Finds a pod's API object.
    mutating func notePodsToEvict(object: (ManifestObject.Key) -> ManifestObject?) {
        for pod in self.snapshot.pods where pod.isTerminating {
            guard let object = object(ManifestObject.Key(namespace: pod.key.namespace, name: pod.key.name)),
                object.value["metadata"]?["deletionTimestamp"] == nil
            else { continue }
            self.podsToEvict.insert(pod.key)
        }
    }
}
