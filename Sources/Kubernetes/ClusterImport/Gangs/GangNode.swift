import KubernetesAPI
import SchedulingModel

/// One group of a gang. It contains either subgroups or pods.
struct GangNode {
    var name: String
    var minMember: Int
    /// The minimum number of pods in all subgroups together, in addition to their own minimums.
    var minPods = 0
    var desiredMembers: Int?
    var topology: [TopologyConstraint]
    var exclusiveAxis: TopologyAxis?
    var problem: GangProblem?
    var countsFinished = true
    /// If false, `minMember` is the number of members in the input.
    var isMinimumDeclared = true
    /// As in `PodGroup`.
    var hasSeparateJobs = false
    var serves = false
    var hasFixedSize = false
    var isEvictedWhole = false
    var isNVLinkInferred = false
    var efaZoneAxis: TopologyAxis?
    var spareNodes = 0
    var topologyWait = TopologyWait.none
    var children: [GangNode] = []
    /// Sorted by key.
    var members: [Member] = []

    struct Member {
        let pod: Pod
        var wish: TopologyWish
        var computeDomain: ComputeDomainClaim?
        var rank: Int
    }

    /// All pods of the group and its subgroups.
    var allMembers: [Member] { self.members + self.children.flatMap(\.allMembers) }

    /// The first problem of the group or its subgroups. A gang does not start as long as any part of it has one.
    var anyProblem: GangProblem? { self.problem ?? self.children.lazy.compactMap(\.anyProblem).first }

    /// Whether the group or a subgroup has a preferred level.
    var prefersDomain: Bool {
        self.topology.contains { !$0.isRequired } || self.children.contains(where: \.prefersDomain)
    }

    /// Whether a problem or a topology constraint excludes nodes for the members. Even a single pod then has to be
    /// treated as a gang.
    var isBoundToDomain: Bool {
        self.problem != nil || self.exclusiveAxis != nil || self.topology.contains(where: \.isRequired)
    }

    // MARK: Members that have succeeded

    /// Whether no pod is left that has to run.
    var isFinished: Bool { self.members.isEmpty && self.children.isEmpty }

    /// Removes members that have succeeded; the others start without them.
    mutating func leaveOutFinished() {
        if self.minPods > 0, self.countsFinished {
            self.minPods = max(0, self.minPods - self.allMembers.count { $0.pod.isTerminal })
        }
        for index in self.children.indices { self.children[index].leaveOutFinished() }
        let before = self.children.count + self.members.count
        self.children.removeAll(where: \.isFinished)
        self.members.removeAll { $0.pod.isTerminal }
        let finished = before - self.children.count - self.members.count
        guard finished > 0, self.countsFinished else { return }
        self.minMember = max(1, self.minMember - finished)
        self.desiredMembers = self.desiredMembers.map { max(1, $0 - finished) }
    }

    /// Removes the pods that `isKept` rejects, and lowers each minimum to what is left.
    ///
    /// - Returns: Whether the minimum of a remaining group was lowered.
    mutating func keepOnly(_ isKept: (Pod) -> Bool) -> Bool {
        var isLowered: Bool = false
        for index in self.children.indices {
            if self.children[index].keepOnly(isKept), !self.children[index].isFinished { isLowered = true }
        }
        self.children.removeAll(where: \.isFinished)
        self.members.removeAll { !isKept($0.pod) }
        let before: [Int] = [self.minMember, self.minPods]
        self.minMember = min(self.minMember, self.children.count + self.members.count)
        if self.minPods > 0 { self.minPods = min(self.minPods, self.allMembers.count) }
        return isLowered || [self.minMember, self.minPods] != before
    }

    // MARK: Shape

    /// Merges each group with its only subgroup if that subgroup is required. The outer group's name is kept.
    mutating func collapse() {
        for index in self.children.indices { self.children[index].collapse() }
        guard self.children.count == 1, self.minMember == 1 else { return }
        let child = self.children[0]
        let isLeaf = child.children.isEmpty
        self.minMember = isLeaf ? max(child.minMember, self.minPods) : child.minMember
        self.minPods = isLeaf ? 0 : max(child.minPods, self.minPods)
        self.isMinimumDeclared = child.isMinimumDeclared
        self.desiredMembers = child.desiredMembers
        self.topology.add(child.topology)
        self.exclusiveAxis = self.exclusiveAxis ?? child.exclusiveAxis
        self.problem = self.problem ?? child.problem
        self.isEvictedWhole = self.isEvictedWhole || child.isEvictedWhole
        self.isNVLinkInferred = self.isNVLinkInferred || child.isNVLinkInferred
        self.hasSeparateJobs = false
        self.members = child.members
        self.children = child.children
    }

    /// Divides a group of pods by rank into subgroups of equal size, and these again for each further layer.
    ///
    /// A subgroup needs all its pods. The last one may be smaller.
    ///
    /// - Parameter start: The rank of the group's first pod.
    mutating func divide(_ layers: ArraySlice<GangChunks>, from start: Int = 0) {
        guard let chunks = layers.first else { return }
        let total = max(self.desiredMembers ?? self.members.count, self.minMember)
        let parts = Dictionary(grouping: self.members) { max(0, $0.rank - start) / chunks.size }
        self.children = parts.keys.sorted().map { part in
            let first = part.multipliedSaturated(by: chunks.size)
            let size = max(1, min(chunks.size, total - min(total, first)))
            var child = GangNode(
                name: "\(chunks.name)-\(part)", minMember: size, desiredMembers: size, topology: chunks.topology,
                countsFinished: self.countsFinished, members: parts[part] ?? [])
            child.divide(layers.dropFirst(), from: start.addingSaturated(first))
            return child
        }
        self.members = []
        self.minMember = chunks.minCount ?? (self.minMember + chunks.size - 1) / chunks.size
        self.desiredMembers = self.children.count
    }

    /// Renumbers the members if subgroups count their ranks separately, so that the gang has each rank once. The order
    /// within each subgroup stays.
    mutating func makeRanksUnique() {
        guard !self.children.isEmpty, case let members = self.allMembers,
            case let staying = members.filter({ !$0.pod.metadata.isTerminating }),
            Set(staying.map(\.rank)).count < staying.count
        else { return }
        let hints = members.map { RankHint.of($0.pod) }
        var ranks = RankHint.ranks(hints)[...]
        let areDistinct = !hints.contains(nil) && Set(hints).count == hints.count
        var offset = 0
        self.forEachLeaf { leaf in
            for index in leaf.members.indices {
                let next = leaf.members[index].rank.addingSaturated(offset)
                leaf.members[index].rank = areDistinct ? ranks.popFirst() ?? next : next
            }
            offset = leaf.members.map(\.rank).max()?.addingSaturated(1) ?? offset
        }
    }

    private mutating func forEachLeaf(_ body: (inout GangNode) -> Void) {
        if self.children.isEmpty { body(&self) }
        for index in self.children.indices { self.children[index].forEachLeaf(body) }
    }

    /// The smallest number of running pods with which every group reaches its minimum.
    var podMinimum: Int {
        guard !self.children.isEmpty else { return self.minMember }
        let least = self.children.map(\.podMinimum).sorted().prefix(self.minMember).reduce(0, +)
        return max(self.minPods, least)
    }

    // MARK: Topology requests

    /// Adds the topology constraints that the pods request. If all pods request the same constraints, they apply to the
    /// whole gang. Otherwise each innermost group gets the constraints of its own pods.
    mutating func addWishes(_ topology: Topology) {
        let wishes = self.allMembers.map(\.wish.levels)
        guard let first = wishes.first, wishes.allSatisfy({ $0 == first }) else {
            return self.addWishesOfLeaves(topology)
        }
        self.topology.add(first.constraints(topology))
    }

    /// For each required topology label, also requires the wider labels of the `Topology` object that lists it. This
    /// matters if the cluster has several `Topology` objects, because only one of them defines Berth's levels.
    mutating func requireWiderLevels(_ declared: DeclaredTopology, _ topology: Topology) {
        for index in self.children.indices { self.children[index].requireWiderLevels(declared, topology) }
        for constraint in self.topology where constraint.isRequired {
            guard case .label(let key) = constraint.axis else { continue }
            let wider = declared.labels(above: key).map(topology.axis(ofLabel:))
            self.topology.add(wider.map { TopologyConstraint(axis: $0, isRequired: true) })
        }
    }

    private mutating func addWishesOfLeaves(_ topology: Topology) {
        for index in self.children.indices { self.children[index].addWishesOfLeaves(topology) }
        for member in self.members { self.topology.add(member.wish.levels.constraints(topology)) }
    }
}
