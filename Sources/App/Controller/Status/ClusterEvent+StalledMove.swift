import ControlLoop
import SchedulingModel

extension ClusterEvent {
    init(stalledMoveOf pod: PodTarget) {
        self.init(
            apiVersion: "v1", kind: "Pod", namespace: pod.key.namespace, name: pod.key.name, uid: pod.uid,
            reason: "MoveStopped",
            note: "Berth no longer moves this pod, because other replicas of its service have not become ready in time",
            isWarning: true)
    }
}
