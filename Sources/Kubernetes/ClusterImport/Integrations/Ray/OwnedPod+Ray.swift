import KubernetesAPI
import SchedulingModel

extension OwnedPod {
    /// KubeRay replaces a worker. With the head, the cluster's jobs are lost.
    var ofRayCluster: StopCost.Cause {
        if self.pod.metadata.labels[RayKeys.serve] != nil { return .replica }
        let parent = self.object(.rayCluster)?["metadata"]?["ownerReferences"]?.elements.first {
            $0["controller"]?.boolean == true
        }
        if parent?["kind"]?.string == "RayService" { return .replica }
        guard self.role(by: RayKeys.nodeType) ?? "head" == "head" else { return .noCheckpoints }
        // A cluster that is only planned has the name of its job.
        let job = self.object(.rayJob, named: parent?["name"]?.string)
        guard job != nil || parent?["kind"]?.string == "RayJob" else { return .session }
        let hasRetry = job?["status"]?["failed"]?.integer ?? 0 < job?["spec"]?["backoffLimit"]?.integer ?? 0
        return hasRetry ? .noCheckpoints : .ownerFails(kind: "RayJob", remedy: "a higher backoffLimit")
    }
}
