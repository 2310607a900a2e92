import CapacityPlanner
import SchedulingModel

extension ClusterView {
    var spotRule: SpotRule { SpotRule(pools: self.templates.pools, interruptions: self.configuration.interruptions) }

    /// The running pods whose successors would stay off spot, if each workload's pods stopped now.
    func podsLeavingSpot(among pods: [PodState]) -> Set<PodKey> {
        guard case let rule = self.spotRule, rule.hasChoice else { return [] }
        let jobs = pods.filter { $0.node != nil && $0.usesDevices && $0.stopCost.kind != .serves }
        let workloads = Dictionary(grouping: jobs, by: self.gangs.gang).flatMap { $0 == nil ? $1.map { [$0] } : [$1] }
        return Set(workloads.filter { rule.successorsAvoidSpot($0) }.joined().map(\.key))
            .union(self.anchors)
    }
}
