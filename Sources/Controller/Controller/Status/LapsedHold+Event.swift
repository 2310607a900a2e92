import ControlLoop
import SchedulingModel

extension ClusterEvent {
    /// The event on a gang's leader that says why the capacity for the other members is no longer kept.
    init(_ hold: LapsedHold) {
        let note =
            "the controller of gang \(hold.gang) has not created \(hold.missingCount) of its pods within "
            + "\(hold.waitedSeconds / 60) minutes after this pod got its node; Berth no longer keeps capacity for them"
        self.init(
            apiVersion: "v1", kind: "Pod", namespace: hold.leader.key.namespace, name: hold.leader.key.name,
            uid: hold.leader.uid, reason: "MembersNotCreated", note: note, isWarning: true)
    }
}
