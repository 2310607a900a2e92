import KubernetesAPI
import SchedulingModel

extension GangConventions {
    /// Parses the value of `berth.dev/pod-group`: `trainer` names a gang, and `trainer/prefill` a subgroup of that
    /// gang.
    static func ownClaim(_ name: String, _ pod: Pod) -> GangClaim {
        let parts = name.split(separator: "/").map(String.init)
        return GangClaim(
            identity: pod.identity(.berth, parts.first ?? name),
            path: Array(parts.dropFirst().prefix(Self.maximumDepth + 1)))
    }
}
