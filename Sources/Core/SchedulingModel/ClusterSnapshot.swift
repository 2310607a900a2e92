/// The frozen view that one scheduling cycle decides from.
///
/// Nodes are sorted by name, pods and groups by key, so equal clusters give equal snapshots, in whatever order they
/// were read. A position in one of these arrays is valid only for its snapshot.
public struct ClusterSnapshot: Hashable, Sendable {
    public internal(set) var nodes: [NodeState]
    public internal(set) var pods: [PodState]
    public internal(set) var groups: [PodGroup]
    public internal(set) var topology: Topology
    public internal(set) var budgets: [DisruptionBudget]
    /// Nil if the pods and groups are sorted. See `withFixedSlots`.
    var slots: Slots?

    /// - Precondition: Names and keys are unique. `ClusterImport` reports duplicates before it creates a snapshot.
    public init(
        nodes: consuming [NodeState], pods: consuming [PodState], groups: [PodGroup] = [],
        topology: Topology = Topology(), budgets: [DisruptionBudget] = []
    ) {
        // Sorted in place, so that a large cluster's pods are not held in memory twice.
        nodes.sort { $0.name < $1.name }
        pods.sort { $0.key < $1.key }
        self.nodes = nodes
        self.pods = pods
        self.groups = groups.sorted { $0.key < $1.key }
        self.topology = topology
        self.budgets = Self.sorted(budgets)
        self.checkInvariants()
    }

    /// A sorted list keeps its storage, so that comparing it with its source is O(1).
    static func sorted(_ budgets: [DisruptionBudget]) -> [DisruptionBudget] {
        let sorted = budgets.sorted { $0.key < $1.key }
        return sorted == budgets ? budgets : sorted
    }

    public func nodeIndex(of name: NodeName) -> Int? {
        Self.position(in: self.nodes.count) { self.nodes[$0].name < name }
            .flatMap { self.nodes[$0].name == name ? $0 : nil }
    }

    public func podIndex(of key: PodKey) -> Int? {
        if let slots { return slots.byPod[key] }
        return Self.position(in: self.pods.count) { self.pods[$0].key < key }
            .flatMap { self.pods[$0].key == key ? $0 : nil }
    }

    /// `nodeIndex(of:)` for several names.
    public func nodeIndexes(of names: [NodeName]) -> [Int?] {
        Self.positions(of: names.count, in: self.nodes.count) { self.nodes[$1].name < names[$0] }
            .enumerated().map { self.nodes.indices.contains($1) && self.nodes[$1].name == names[$0] ? $1 : nil }
    }

    /// `podIndex(of:)` for several keys.
    public func podIndexes(of keys: [PodKey]) -> [Int?] {
        if let slots { return keys.map { slots.byPod[$0] } }
        return Self.positions(of: keys.count, in: self.pods.count) { self.pods[$1].key < keys[$0] }
            .enumerated().map { self.pods.indices.contains($1) && self.pods[$1].key == keys[$0] ? $1 : nil }
    }

    package func groupIndex(of key: PodGroupKey) -> Int? {
        if let slots { return slots.byGroup[key] }
        return Self.position(in: self.groups.count) { self.groups[$0].key < key }
            .flatMap { self.groups[$0].key == key ? $0 : nil }
    }

    public func group(_ key: PodGroupKey) -> PodGroup? { self.groupIndex(of: key).map { self.groups[$0] } }

    /// Replaces the pod at `index` with a hypothetical pod, so that the planner can be asked about it.
    ///
    /// The pods are then no longer sorted by key, so the hypothetical pod is found only by its index.
    public mutating func replacePod(at index: Int, with guest: PodState) { self.pods[index] = guest }

    /// The first position for which `isBefore` is false, or nil if there is none.
    package static func position(in count: Int, isBefore: (Int) -> Bool) -> Int? {
        var (low, high) = (0, count)
        while low < high {
            let middle = (low + high) / 2
            if isBefore(middle) { low = middle + 1 } else { high = middle }
        }
        return low < count ? low : nil
    }

    /// For each search the first position for which `isBefore` is false, or `count` if there is none.
    ///
    /// The binary searches advance together, one step at a time. In a large cluster most reads miss the CPU cache, and
    /// this order lets the CPU continue one search while another waits for memory.
    private static func positions(
        of searchCount: Int, in count: Int, isBefore: (_ search: Int, _ position: Int) -> Bool
    ) -> [Int] {
        var positions = [Int](repeating: 0, count: searchCount)
        var left = count
        while left > 0 {
            let half = (left + 1) / 2
            for search in 0..<searchCount where isBefore(search, positions[search] + half - 1) {
                positions[search] += half
            }
            left -= half
        }
        return positions
    }

    /// The devices that each bound pod holds, by pod index. If the API does not report a pod's devices, they are
    /// inferred from the node's allocation rule. Such pods are processed in order of creation time, then key.
    ///
    /// - Parameter nodes: The nodes whose pods are considered; nil for all.
    /// - Complexity: O(*p* log *p* + *p* · *d*), *p* bound pods with devices, *d* devices on a node.
    public func heldDevices(on nodes: Set<NodeName>? = nil) -> [Int: [DeviceAssignment]] {
        let isLookedAt = { (name: NodeName) in nodes?.contains(name) ?? true }
        var ledgers: [NodeName: [DeviceLedger]] = [:]
        for node in self.nodes.indices where !self.nodes[node].devicePools.isEmpty && isLookedAt(self.nodes[node].name)
        {
            ledgers[self.nodes[node].name] = self.nodes[node].devicePools.map(DeviceLedger.init(pool:))
        }
        let holders = self.pods.indices
            .filter { !self.pods[$0].deviceRequests.isEmpty && self.pods[$0].node.map(isLookedAt) ?? false }
            .sorted(by: self.isOlder)
        var held: [Int: [DeviceAssignment]] = [:]
        // Known devices are booked first, so that no pod is assumed to hold a device that another pod is known to hold.
        for index in holders where !self.pods[index].knownDevices.isEmpty {
            guard let node = self.pods[index].node else { continue }
            held[index] = self.pods[index].knownDevices
            ledgers[node]?.take(self.pods[index].knownDevices)
        }
        for index in holders where self.pods[index].knownDevices.isEmpty {
            guard let node = self.pods[index].node, var onNode = ledgers[node] else { continue }
            var assigned: [DeviceAssignment] = []
            for request in self.pods[index].deviceRequests {
                guard let pool = onNode.firstIndex(where: { $0.pool.resource == request.resource }) else { continue }
                let devices = onNode[pool].assignments(request, at: onNode[pool].assumeHeld(request))
                    .map { assignment in
                        var assumed = assignment
                        assumed.isAssumed = true
                        return assumed
                    }
                devices.forEach { onNode[pool].take($0) }
                assigned += devices
            }
            ledgers[node] = onNode
            held[index] = assigned
        }
        return held
    }

    public func checkInvariants() {
        for (lower, higher) in zip(self.nodes, self.nodes.dropFirst()) {
            precondition(lower.name < higher.name, "node \(lower.name) is in the snapshot twice")
        }
        for (lower, higher) in zip(self.pods, self.pods.dropFirst()) {
            precondition(lower.key < higher.key, "pod \(lower.key) is in the snapshot twice")
        }
        for (lower, higher) in zip(self.groups, self.groups.dropFirst()) {
            precondition(lower.key < higher.key, "pod group \(lower.key) is in the snapshot twice")
        }
    }
}

extension [DeviceLedger] {
    /// Books each assignment on the ledger of its resource. Assignments of resources without a ledger are ignored.
    public mutating func take(_ assignments: [DeviceAssignment]) {
        for assignment in assignments {
            guard let pool = self.firstIndex(where: { $0.pool.resource == assignment.resource }) else { continue }
            self[pool].take(assignment)
        }
    }

    /// Undoes `take`.
    public mutating func giveBack(_ assignments: [DeviceAssignment]) {
        for assignment in assignments {
            guard let pool = self.firstIndex(where: { $0.pool.resource == assignment.resource }) else { continue }
            self[pool].giveBack(assignment)
        }
    }
}
