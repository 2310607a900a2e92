import SchedulingModel

/// The snapshot's pod groups as trees, with their members.
struct GroupForest {
    private let groups: [PodGroupKey: PodGroup]
    private let children: [PodGroupKey: [PodGroupKey]]
    /// Pod indices per leaf group: bound and pending members, in pod order.
    private let membersOfLeaf: [PodGroupKey: [Int]]
    private var rootBySubgroup: [PodGroupKey: PodGroupKey] = [:]

    init(_ snapshot: ClusterSnapshot) {
        var groups: [PodGroupKey: PodGroup] = Dictionary(minimumCapacity: snapshot.groups.count)
        var children: [PodGroupKey: [PodGroupKey]] = [:]
        for group in snapshot.groups {
            groups[group.key] = group
            if let parent = group.parent { children[parent, default: []].append(group.key) }
        }
        var members: [PodGroupKey: [Int]] = Dictionary(minimumCapacity: snapshot.groups.count)
        for index in snapshot.pods.indices where snapshot.pods[index].isMember {
            if let leaf = snapshot.pods[index].group { members[leaf, default: []].append(index) }
        }
        self.groups = groups
        self.children = children
        self.membersOfLeaf = members
        for key in children.values.joined() {
            let root: PodGroupKey? = self.chain(from: key).last
            self.rootBySubgroup[key] = root
        }
    }

    subscript(key: PodGroupKey) -> PodGroup? { self.groups[key] }

    func children(of key: PodGroupKey) -> [PodGroupKey] { self.children[key] ?? [] }

    /// The group and its ancestors up to the top-level group. Ends early if a parent is unknown or is part of a cycle.
    func chain(from key: PodGroupKey) -> [PodGroupKey] {
        var chain = [key]
        while let parent = self.groups[chain[chain.count - 1]]?.parent, self.groups[parent] != nil,
            !chain.contains(parent)
        {
            chain.append(parent)
        }
        return chain
    }

    /// The top-level group of a group.
    func root(of key: PodGroupKey) -> PodGroupKey { self.rootBySubgroup[key] ?? key }

    /// Whether all ancestors are known and do not form a cycle.
    func isRooted(_ key: PodGroupKey) -> Bool { self.groups[self.root(of: key)].map { $0.parent == nil } ?? false }

    /// The group and all groups below it, parents first.
    func subtree(of key: PodGroupKey) -> [PodGroupKey] {
        var found = [key]
        var next = 0
        while next < found.count {
            found += self.children(of: found[next]).filter { !found.contains($0) }
            next += 1
        }
        return found
    }

    /// Pod indices of all bound and pending members in the group and its subgroups.
    func members(under key: PodGroupKey) -> [Int] {
        self.subtree(of: key).flatMap { self.membersOfLeaf[$0] ?? [] }
    }

    /// The number that is compared with the group's `minMember`: members with a node, or satisfied subgroups.
    ///
    /// - Precondition: `isRooted(key)`. In a cycle of parents this would not terminate.
    func satisfiedCount(of key: PodGroupKey, isPlaced: (Int) -> Bool) -> Int {
        let below = self.children(of: key)
        guard !below.isEmpty else { return (self.membersOfLeaf[key] ?? []).count(where: isPlaced) }
        return below.count { self.isSatisfied($0, isPlaced: isPlaced) }
    }

    func isSatisfied(_ key: PodGroupKey, isPlaced: (Int) -> Bool) -> Bool {
        guard let group = self.groups[key] else { return false }
        return self.satisfiedCount(of: key, isPlaced: isPlaced) >= group.minMember
            && self.members(under: key).count(where: isPlaced) >= group.minPods
    }
}

extension PodState {
    /// Whether this planner should place the pod, even if its request is invalid.
    var isDemand: Bool {
        switch self.schedulingPhase {
        case .pending, .invalid: true
        case .bound, .gatedElsewhere, .foreignScheduler: false
        }
    }

    /// Whether the pod counts as a member of its group.
    var isMember: Bool { self.isDemand || self.node != nil }
}
