import CapacityPlanner
import SchedulingModel

/// The work on nodes.
extension ClusterView {
    func workPods(on name: NodeName) -> [ObservedPod] {
        self.pods(on: name).filter { !$0.state.isDaemonOrStaticPod && $0.state.standIn == nil }
    }

    /// The node, and all nodes that are linked to it by gangs. Sorted.
    func nodesRestarting(with name: NodeName) -> [NodeName] {
        var (nodes, open, gangs) = (Set([name]), [name], Set<PodGroupKey>())
        while let node = open.popLast() {
            for gang in self.workPods(on: node).compactMap({ self.gangs.gang(of: $0.state) })
            where gangs.insert(gang).inserted {
                open += self.holders(of: gang).compactMap(\.state.node).filter { nodes.insert($0).inserted }
            }
        }
        return nodes.sorted()
    }

    /// The pods on these nodes, and the other members of their gangs. Sorted.
    func podsRestarting(on nodes: [NodeName]) -> [ObservedPod] {
        let own = nodes.flatMap(self.workPods)
        let members = Set(own.compactMap { self.gangs.gang(of: $0.state) }).flatMap(self.holders)
        return Dictionary((own + members).map { ($0.state.key, $0) }) { $1 }.sorted { $0.key < $1.key }.map(\.value)
    }

    /// Whether another autoscaler would buy a node for the pod if it were pending. Both autoscalers ignore pods with a
    /// scheduling gate and pods that no kube-scheduler has tried, and neither can give a node Berth's pool label.
    func isOrdinary(_ pod: ObservedPod) -> Bool {
        self.configuration.leavesPodsToAutoscaler && pod.mechanism == .scheduler && pod.pinnedNode == nil
            && pod.state.constraints.nodeSelector[NodePool.label] == nil
    }

    /// Whether the pod needs no accelerator and only another autoscaler would buy for it. No bought node is kept for
    /// such a pod.
    func isLeftToAutoscaler(_ pod: ObservedPod) -> Bool {
        self.isOrdinary(pod) && pod.state.group == nil && !pod.state.justifiesAccelerators
            && !self.templates.pools.isEmpty && self.templates.pools.allSatisfy(\.isBesideAutoscaler)
    }
}
