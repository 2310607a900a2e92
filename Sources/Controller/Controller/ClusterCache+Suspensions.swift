import KubernetesAPI
import SchedulingModel

extension ClusterCache.Changes {
    /// Whether each changed job is suspended, by its namespace and name. A deleted job is not.
    var suspensions: [PodKey: Bool] {
        var states: [PodKey: Bool] = [:]
        for (objects, exists) in [(self.removed, false), (self.objects, true)] {
            // A suspended CronJob holds no work: it creates none.
            for object in objects where object.kind != "Pod" && object.kind != "CronJob" {
                let (spec, metadata) = (object.value["spec"], object.value["metadata"])
                guard let isSuspended = (spec?["suspend"] ?? spec?["runPolicy"]?["suspend"])?.boolean,
                    let namespace = metadata?["namespace"]?.string, let name = metadata?["name"]?.string
                else { continue }
                states[PodKey(namespace: namespace, name: name)] = exists && isSuspended
            }
        }
        return states
    }
}
