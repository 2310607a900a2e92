import SchedulingModel

extension ClusterView {
    /// What the purchase's claim records. Equal machines share one entry.
    func plannedWork(of purchase: Purchase) -> [PlannedWork] {
        func counts(_ keys: [PodKey]) -> [PlannedWork.Kind: Int] {
            self.podCounts(of: keys.compactMap { self.pods[$0]?.state })
        }
        var (all, positions): ([PlannedWork], [[PlannedWork.Kind: Int]: Int]) = ([], [:])
        for pods in purchase.podsByNode.map(counts) {
            let position: Int = positions[pods] ?? all.count
            if position == all.count { all.append(PlannedWork(pods)) } else { all[position].machineCount += 1 }
            positions[pods] = position
        }
        for (node, members) in purchase.membersByFreeNode.sorted(by: { $0.key < $1.key }) where self.nodes[node] != nil
        {
            all.append(PlannedWork(counts(members), freeNode: node))
        }
        var room: Int = PlannedWork.storedLimit
        return all.filter { work in
            room -= work.podCounts.count
            return room >= 0 && !work.podCounts.isEmpty
        }
    }

    func podCounts(of pods: [PodState]) -> [PlannedWork.Kind: Int] {
        pods.reduce(into: [:]) { counts, pod in
            counts[PlannedWork.Kind(of: pod, in: self.workload(of: pod)), default: 0] += 1
        }
    }

    func workload(of pod: PodState) -> StandIn.Workload {
        pod.standIn?.workload ?? StandIn.Workload(of: pod, in: self.gangs.gang(of: pod))
    }
}
