import ControlLoop
import SchedulingModel

/// Simulates controllers that create a gang's other pods only after its leader has a node, as JobSet does.
extension ChaosWorld {
    mutating func chooseLeaderFirst(_ index: Int) {
        let workload = self.workloads[index]
        guard workload.minMember != nil, workload.mechanism != .scheduler, !workload.claimsDevices,
            self.kueue?.jobs[index] == nil, !self.generator.once(in: 4)
        else { return }
        (self.workloads[index].createsLeaderFirst, self.workloads[index].job) = (true, nil)
        self.count("gang whose leader is created first")
    }

    func mayCreateFollowers(of workload: SimulatedWorkload) -> Bool {
        !workload.createsLeaderFirst || self.store.pods[workload.podKey(0)]?.state.node != nil
    }

    /// Call it for each change of a pod that has a node.
    mutating func wakeController(ofLeader key: PodKey) {
        guard let index = self.workloads.firstIndex(where: { $0.createsLeaderFirst && $0.podKey(0) == key }) else {
            return
        }
        self.after(500...20_000, .reconcile(index))
    }

    /// Adds the members that the import would derive from the workloads that the replica knows.
    mutating func addingLateMembers(to events: [Event], for index: Int) -> [Event] {
        guard self.hasLateMembers else { return events }
        let view = self.replicas[index].view
        let known = self.workloads.filter { $0.createsLeaderFirst && $0.group.flatMap { view.groups[$0] } != nil }
        let missing = known.flatMap { (1..<$0.podCount).map($0.pod) }.filter { view.pods[$0.key] == nil }
            .map(ObservedPod.init(lateMember:))
        let keys = Set(missing.map(\.state.key))
        let shown = Set(self.replicas[index].lateMembers.keys)
        self.replicas[index].lateMembers = Dictionary(missing.map { ($0.state.key, $0.state) }) { $1 }
        let listed = events.map { event -> Event in
            guard case .observed(var cluster) = event else { return event }
            cluster.pods += missing
            return .observed(cluster)
        }
        return listed
            + shown.subtracting(keys).filter { view.pods[$0] == nil }.sorted().map { .podRemoved($0, uid: "") }
            + missing.filter { !shown.contains($0.state.key) }.map(Event.podChanged)
    }
}
