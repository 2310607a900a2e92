import ClusterImport
import ControlLoop
import SchedulingModel

/// Never called: the tests stop compiling if a released name disappears.
@available(*, deprecated)
func useFormerNames(_ snapshot: inout ClusterSnapshot, _ observed: inout ObservedPod, _: ClusterFollower) {
    let key = PodKey(namespace: "ml", name: "p")
    var pod = PodState(key: key, standing: PodState.Standing.pending)
    pod.standing = PodState(key: key, belongsToNode: true).standing
    pod.leavesLate = pod.belongsToNode
    observed.movesWhole = true
    snapshot.seat(pod, at: 0)
}
