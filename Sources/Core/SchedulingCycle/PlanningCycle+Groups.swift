import PlacementSolver
import SchedulingModel

extension PlanningCycle {
    /// One entry per top-level group with pending pods, in key order.
    mutating func groupPlacements(_ ranks: inout MemberRanks) -> [GroupPlacement] {
        var placements: [GroupPlacement] = []
        // Created only when the first group has nodes, because it scans the whole cluster.
        var predictor: AllReducePredictor?
        for top in self.state.groups.topGroups {
            let pods = self.state.groups.pods(below: top)
            let hasDemand = pods.contains { pod in
                switch self.snapshot.pods[pod].schedulingPhase {
                case .pending, .invalid: true
                case .bound, .gatedElsewhere, .foreignScheduler: false
                }
            }
            if hasDemand { placements.append(self.placement(of: top, pods: pods, &predictor, &ranks)) }
        }
        return self.snapshot.hasFixedSlots ? placements.sorted { $0.group < $1.group } : placements
    }

    mutating func placement(
        of top: Int, pods: [Int], _ known: inout AllReducePredictor?, _ ranks: inout MemberRanks
    ) -> GroupPlacement {
        let group = self.state.groups.groups[top]
        let placed = pods.filter { self.state.node(of: $0) != nil }
        var result = GroupPlacement(
            group: group.key, memberCount: pods.count { self.snapshot.pods[$0].isMember }, minMember: group.minMember,
            placedCount: placed.count)
        result.minPods = self.state.groups.podMinimum(of: top)
        guard !placed.isEmpty else { return result }
        let predictor = known ?? AllReducePredictor(self.snapshot, self.configuration.allReduce)
        known = predictor
        let ring = self.ring(placed, &ranks)
        let common = self.commonAxis(placed)
        result.axis = common
        result.domains = self.domains(placed, on: common)
        let narrowest = self.snapshot.topology.levels.indices.last
        result.crossDomainHops = narrowest.map { self.state.crossDomainHops(ring: ring, on: .level($0)) } ?? 0
        let places = ring.compactMap { pod in
            self.state.node(of: pod).map { node in
                let devices = self.snapshot.nodes[node].claimableDevices?.devices ?? []
                let claimed = self.state.claimedDevices(of: pod).filter { devices.indices.contains($0.device) }
                return AllReducePredictor.Place(
                    pod: self.snapshot.pods[pod], node: node, claimed: claimed.map { devices[$0.device] })
            }
        }
        if !group.serves { result.allReduce = predictor.prediction(for: places) }
        result.notes = predictor.notes(on: places) + self.notesOnUnknownLevels(of: group)
        return result
    }

    /// A misspelled level would otherwise go unnoticed, because the gang starts without its preference.
    private func notesOnUnknownLevels(of group: PodGroup) -> [String] {
        group.topology.compactMap { constraint in
            guard !constraint.isRequired, case .label(let key) = constraint.axis,
                !self.snapshot.nodes.contains(where: { $0.isLabeled(for: constraint.axis) })
            else { return nil }
            return "the preference for \(key) has no effect: it is neither a level nor a label of any node"
        }
    }

    /// The placed members in the order of the gang's communication ring: by leaf group, then rank, because each leaf
    /// group may count its ranks from 0. If any member requests devices, members without devices are left out.
    private func ring(_ placed: [Int], _ ranks: inout MemberRanks) -> [Int] {
        let withDevices = placed.filter { self.snapshot.pods[$0].deviceCount > 0 }
        return (withDevices.isEmpty ? placed : withDevices)
            .map { pod in
                let state: PodState = self.snapshot.pods[pod]
                return (
                    order: (state.group?.name ?? "", ranks.rank(of: pod, in: self.snapshot) ?? .max, state.key),
                    pod: pod
                )
            }
            .sorted { $0.order < $1.order }.map(\.pod)
    }

    /// The narrowest axis on which the pods share one domain: node, NVLink domain, levels from narrow to wide.
    func commonAxis(_ placed: [Int]) -> TopologyAxis? {
        let nodes = placed.compactMap { self.state.node(of: $0) }.map { self.snapshot.nodes[$0] }
        var axes: [TopologyAxis] = [.host]
        if nodes.allSatisfy({ $0.nvlinkDomain != nil }) { axes.append(.nvlink) }
        axes += self.snapshot.topology.levels.indices.reversed().map { .level($0) }
        return axes.first { axis in Set(nodes.map { $0.domain(on: axis) }).count == 1 }
    }

    private func domains(_ placed: [Int], on axis: TopologyAxis?) -> [TopologyDomain] {
        let fallback: TopologyAxis = self.snapshot.topology.levels.isEmpty ? .host : .level(0)
        let nodes = Set(placed.compactMap { self.state.node(of: $0) })
        return Set(nodes.map { self.snapshot.nodes[$0].domain(on: axis ?? fallback) }).sorted()
    }
}
