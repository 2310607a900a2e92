import CapacityPlanner
import SchedulingModel

/// Matches the `PlannedWork` of launches with their machines, and with the pods that need nodes now.
///
/// The machines of a launch are alike, so the first that is usable gets the first work. A pod gets one place at most,
/// in the newest launch that has one for it. A machine whose work no longer waits is free.
struct LaunchMatching {
    struct Place {
        let pod: PodState
        let workload: StandIn.Workload
        let node: NodeName
        /// Whether the node cannot run the pod yet.
        let isComing: Bool
    }

    private struct Slot {
        /// The earlier stages get their work first.
        enum Stage: Comparable { case complete, incomplete, starting, missing }

        let node: NodeName
        let stage: Stage
        var isSpot: Bool = false
    }

    private typealias Counts = [PlannedWork.Kind: Int]

    private(set) var places: [Place] = []
    /// The launches that are late, or whose machines are all in use and keep no place.
    private(set) var endedTokens: [String] = []
    private let view: ClusterView
    private let futureNodes: [NodeName: NodeState]?
    private let demand: (StandIn.Workload) -> [PodState]
    /// The pods without a place. The next is last.
    private var unmatched: [StandIn.Workload: [PlannedWork.Kind: [PodState]]] = [:]
    private var matched: [NodeName: Counts] = [:]
    private let earlyNodes: [String: [NodeName]]
    private let lateTokens: Set<String>

    /// The most pods or entries that are compared for one place.
    private static let choiceLimit: Int = 32

    /// - Parameters:
    ///   - futureNodes: The nodes as they will be; nil for the present.
    ///   - demand: Returns the pods of a workload that need a node.
    init(_ view: ClusterView, futureNodes: [NodeName: NodeState]?, demand: @escaping (StandIn.Workload) -> [PodState]) {
        (self.view, self.futureNodes, self.demand) = (view, futureNodes, demand)
        self.earlyNodes = view.launches.earlyNodes(view.poolView)
        var (groups, positions): ([[Launch]], [NodeOffering.ID: Int]) = ([], [:])
        let launches: [Launch] = view.launches.table.holdingTokens.compactMap { view.launches[$0] }
        // A node group does not say for which request it has added a node.
        let shared: Set<String> = Set(
            launches.map(\.claim).filter { view.templates.pool(named: $0.pool)?.reusesLeavingNodes == true }.map(
                \.token))
        self.lateTokens = Self.lateTokens(among: launches, shared: shared, view)
        for launch in launches.sorted(by: {
            ($0.claim.sinceMillis, $0.claim.token) > ($1.claim.sinceMillis, $1.claim.token)
        }) {
            let isShared: Bool = shared.contains(launch.claim.token)
            if launch.claim.phase == .closing || !launch.isUnderWay && self.isLate(launch) {
                self.endedTokens.append(launch.claim.token)
            } else if isShared, let position = positions[launch.claim.offeringID] {
                groups[position].append(launch)
            } else {
                if isShared { positions[launch.claim.offeringID] = groups.count }
                groups.append([launch])
            }
        }
        for group in groups where !self.match(group) { self.endedTokens += group.map(\.claim.token) }
    }

    /// Whether pods of the workload need devices, and have no place.
    func lacksPlaces(for workload: StandIn.Workload) -> Bool {
        self.unmatched[workload]?.contains { $0.key.thousandths > 0 && !$0.value.isEmpty } ?? false
    }

    /// The launches past their deadline that wait for no other launch.
    ///
    /// Work may count on another launch that has the same gang, or shares its machines. So a launch waits for such a one
    /// if that began before its own deadline.
    private static func lateTokens(among launches: [Launch], shared: Set<String>, _ view: ClusterView) -> Set<String> {
        enum Tie: Hashable { case gang(PodGroupKey), machines(NodeOffering.ID) }
        func ties(of claim: LaunchClaim) -> [Tie] {
            claim.work.flatMap(\.podCounts.keys).compactMap(\.workload.gang).map(Tie.gang)
                + (shared.contains(claim.token) ? [.machines(claim.offeringID)] : [])
        }
        func isDue(_ launch: Launch) -> Bool { view.now >= view.launches.holdDeadline(launch) }
        guard launches.contains(where: isDue) else { return [] }
        let awaitedSince: [Tie: Instant] = Dictionary(
            launches.filter { !isDue($0) && $0.claim.phase != .closing }.flatMap { launch in
                ties(of: launch.claim).map { ($0, view.launches.since(launch)) }
            }, uniquingKeysWith: min)
        let late: [Launch] = launches.filter(isDue).filter { launch in
            ties(of: launch.claim).allSatisfy { awaitedSince[$0] ?? .max >= view.launches.joinDeadline(launch) }
        }
        return Set(late.map(\.claim.token))
    }

    private func isLate(_ launch: Launch) -> Bool { self.lateTokens.contains(launch.claim.token) }

    /// - Parameter launches: They share their machines.
    /// - Returns: Whether they keep a node, or may do so later.
    private mutating func match(_ launches: [Launch]) -> Bool {
        let work: [[PlannedWork]] = launches.map { self.work(of: $0.claim) }
        // A node without devices takes no single pod, and would hold up those after it.
        func rank(_ slot: Slot) -> (Slot.Stage, Int, NodeName) {
            (slot.stage, self.hasDevices(slot.node) ? 0 : 1, slot.node)
        }
        let slots: [Slot] = launches.flatMap(self.slots).sorted { rank($0) < rank($1) }
        let before: Int = self.places.count
        self.divide(work.joined().filter { $0.freeNode == nil }, among: slots)
        // An order may wait in a cloud's queue for days. No free node idles for so long.
        for entry in zip(launches, work).flatMap({ self.isLate($0) ? [] : $1 }) {
            guard let node = entry.freeNode, self.isUsable(node) else { continue }
            self.fill(Slot(node: node, stage: .complete), with: entry.podCounts, besides: self.matched[node] ?? [:])
        }
        return launches.contains(where: \.isUnderWay) || self.places.count > before
            || slots.contains { self.view.workPods(on: $0.node).isEmpty }
    }

    /// The claims of earlier releases name only a gang. Its members are then spread evenly.
    private func work(of claim: LaunchClaim) -> [PlannedWork] {
        guard claim.work.isEmpty, let gang = claim.group else { return claim.work }
        let members: [PodState] = self.demand(.gang(gang)).filter(\.usesDevices)
        let most: Int = 1000 * (self.view.offering(of: claim)?.deviceCount ?? 0)
        let counts: [(PlannedWork.Kind, Int)] = self.view.podCounts(of: members).map { kind, count in
            (kind, min((count - 1) / claim.count + 1, max(1, most / max(1, kind.thousandths))))
        }
        return [PlannedWork(Dictionary(uniqueKeysWithValues: counts), machineCount: claim.count)]
    }

    private mutating func divide(_ planned: [PlannedWork], among slots: [Slot]) {
        var work: [PlannedWork] = planned
        var entries: [PlannedWork.Kind: [Int]] = [:]
        for index in work.indices {
            for kind in work[index].podCounts.keys { entries[kind, default: []].append(index) }
        }
        var (empty, taken): ([Slot], [Slot]) = ([], [])
        // A node on which planned work has begun gets the rest of the most similar entry.
        for slot in slots {
            let running: [PodState] = self.view.workPods(on: slot.node).map(\.state).filter { !$0.isTerminating }
            let present: Counts = self.view.podCounts(of: running).merging(
                self.matched[slot.node] ?? [:], uniquingKeysWith: +)
            let similar: [(distance: Int, index: Int)] = present.keys.flatMap { kind in
                entries[kind, default: []].filter { work[$0].machineCount > 0 }.prefix(Self.choiceLimit)
            }.map { (work[$0].podCounts.merging(present) { abs($0 - $1) }.values.reduce(0, +), $0) }
            if let index = similar.min(by: <)?.index {
                work[index].machineCount -= 1
                self.fill(slot, with: work[index].podCounts, besides: present)
            } else if present.keys.contains(where: { $0.thousandths > 0 }) {
                taken.append(slot)
            } else {
                empty.append(slot)
            }
        }
        var open: ArraySlice<Slot> = (empty + taken)[...]
        for entry in work {
            for _ in 0..<entry.machineCount {
                guard let slot = open.first, self.fill(slot, with: entry.podCounts) else { break }
                open.removeFirst()
            }
        }
    }

    /// - Returns: Whether a pod has got a place.
    @discardableResult
    private mutating func fill(_ slot: Slot, with counts: Counts, besides present: Counts = [:]) -> Bool {
        let before: Int = self.places.count
        for (kind, count) in counts.sorted(by: { $0.key < $1.key }) {
            for _ in 0..<max(0, count - present[kind, default: 0]) {
                guard let pod = self.takePod(kind, for: slot) else { break }
                let isComing: Bool =
                    slot.stage > .incomplete
                    || slot.stage == .incomplete && self.view.nodes[slot.node]?.runs(pod) == false
                self.places.append(Place(pod: pod, workload: kind.workload, node: slot.node, isComing: isComing))
                self.matched[slot.node, default: [:]][kind, default: 0] += 1
            }
        }
        return self.places.count > before
    }

    /// A gang chooses among its nodes itself. The pods of one controller may differ, for example in their volumes.
    private mutating func takePod(_ kind: PlannedWork.Kind, for slot: Slot) -> PodState? {
        let node: NodeState? = (self.futureNodes ?? self.view.nodes)[slot.node]
        guard
            kind.workload.gang != nil
                || node?.isClosed == false && (self.hasDevices(slot.node) || kind.thousandths == 0)
        else {
            return nil
        }
        if self.unmatched[kind.workload] == nil {
            func rank(_ pod: PodState) -> (Int, Int, Int64, Int, PodKey) {
                (
                    pod.node == nil ? 0 : 1, pod.constraints.avoidsSpot ? 0 : 1, pod.creationSeconds, pod.rank ?? 0,
                    pod.key
                )
            }
            self.unmatched[kind.workload] = Dictionary(
                grouping: self.demand(kind.workload).sorted { rank($0) > rank($1) },
                by: { PlannedWork.Kind(of: $0, in: kind.workload) })
        }
        guard kind.workload.gang == nil else { return self.unmatched[kind.workload]?[kind]?.popLast() }
        let index: Int? = self.unmatched[kind.workload]?[kind].flatMap { pods in
            pods.indices.reversed().lazy.filter { !(slot.isSpot && pods[$0].constraints.avoidsSpot) }
                .prefix(Self.choiceLimit).first { node?.runs(pods[$0]) == true }
        }
        return index.flatMap { self.unmatched[kind.workload]?[kind]?.remove(at: $0) }
    }

    // MARK: Machines

    private func hasDevices(_ name: NodeName) -> Bool {
        let node: NodeState? = (self.futureNodes ?? self.view.nodes)[name]
        return node?.devicePools.isEmpty == false || node?.claimableDevices != nil
    }

    private func isUsable(_ node: NodeName) -> Bool {
        self.view.nodes[node]?.isClosed == false && !self.view.isTaken(node)
    }

    private func slots(of launch: Launch) -> [Slot] {
        let offering: NodeOffering? = self.view.offering(of: launch.claim)
        var found: [(stage: Slot.Stage, node: NodeName)] = []
        for machine in launch.claim.machines where machine.phase != .leaving {
            guard let node = self.view.cluster.node(of: machine.id), !self.view.isTaken(node.name)
            else { continue }
            if machine.phase == .expected {
                found.append((.starting, node.name))
            } else if self.isUsable(node.name) {
                let isIncomplete: Bool = offering.map { self.view.templates.isIncomplete(node, $0) } ?? false
                found.append((isIncomplete ? .incomplete : .complete, node.name))
            }
        }
        found += self.earlyNodes[launch.claim.token, default: []].map {
            (self.isUsable($0) ? .incomplete : .starting, $0)
        }
        // In the future cluster, early nodes have taken the place of missing ones.
        found += self.view.missingNodes(of: launch).filter { self.futureNodes == nil || self.futureNodes?[$0] != nil }
            .map { (.missing, $0) }
        return found.map {
            Slot(node: $0.node, stage: $0.stage, isSpot: launch.claim.offering.capacityType == .spot)
        }
    }

}
