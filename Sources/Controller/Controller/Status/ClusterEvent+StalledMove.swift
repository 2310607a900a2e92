import ControlLoop
import SchedulingModel

extension ClusterEvent {
    init(stalledMoveOf pod: PodTarget) {
        self.init(
            apiVersion: "v1", kind: "Pod", namespace: pod.key.namespace, name: pod.key.name, uid: pod.uid,
            reason: "MoveStopped",
            note:
                "Berth no longer moves this pod, because its service has not become ready within 30 minutes of a move",
            isWarning: true)
    }
}
