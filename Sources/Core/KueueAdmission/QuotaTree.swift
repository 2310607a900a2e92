import SchedulingModel

/// The quota and usage of all ClusterQueues and cohorts. Queues are the leaves.
///
/// A node keeps the quota above its lending limit for itself, and passes the rest to its parent. The parent counts only
/// the usage that the kept quota does not cover.
struct QuotaTree {
    struct Node {
        let name: String
        let quotas: [FlavorResource: Quota]
        let weight: Double
        /// Nil for a cohort.
        let queue: ClusterQueue?
        var parent: Int?
        /// Sorted by name, queues first.
        var children: [Int] = []
        /// The nominal quota, and what the children lend.
        var total: QuotaUsage = [:]
        /// 0 for a queue, 1 for a cohort of queues.
        var height = 0
    }

    private(set) var nodes: [Node] = []
    private(set) var indexByQueue: [String: Int] = [:]
    /// Queues whose chain of cohorts has no root. They are in the tree without a parent.
    private(set) var queuesInCycles: Set<Int> = []
    private var usage: [QuotaUsage] = []

    /// A longer chain of cohorts counts as a cycle. This bounds the recursion.
    private static let depthLimit = 64

    init(_ system: QueueSystem) {
        for (name, queue) in system.clusterQueues.sorted(by: { $0.key < $1.key }) {
            self.indexByQueue[name] = self.nodes.count
            self.nodes.append(Node(name: name, quotas: queue.quotas, weight: queue.weight, queue: queue))
        }
        var indexByCohort: [String: Int] = [:]
        for index in self.nodes.indices {
            if !self.link(index, to: self.nodes[index].queue?.cohort, system, &indexByCohort) {
                self.queuesInCycles.insert(index)
            }
        }
        // A cohort without queues may still lend its quota.
        for name in system.cohorts.keys.sorted() { _ = self.link(nil, to: name, system, &indexByCohort) }
        self.usage = Array(repeating: [:], count: self.nodes.count)
        for root in self.nodes.indices where self.nodes[root].parent == nil { self.sum(root) }
    }

    /// Adds the cohort and its ancestors, and makes it the node's parent.
    ///
    /// - Returns: False, with nothing added, if the cohort has no root.
    private mutating func link(
        _ node: Int?, to cohort: String?, _ system: QueueSystem, _ indexByCohort: inout [String: Int]
    ) -> Bool {
        guard let cohort else { return true }
        let chain = Array(sequence(first: cohort) { system.cohorts[$0]?.parent }.prefix(Self.depthLimit))
        guard chain.count < Self.depthLimit else { return false }
        var child = node
        for name in chain {
            let known = indexByCohort[name]
            let index = known ?? self.nodes.count
            if known == nil {
                let cohort = system.cohorts[name] ?? Cohort()
                self.nodes.append(Node(name: name, quotas: cohort.quotas, weight: cohort.weight, queue: nil))
                indexByCohort[name] = index
            }
            if let child {
                self.nodes[child].parent = index
                self.nodes[index].children.append(child)
            }
            if known != nil { break }
            child = index
        }
        return true
    }

    private mutating func sum(_ node: Int) {
        self.nodes[node].total = self.nodes[node].quotas.mapValues(\.nominal)
        let children = self.nodes[node].children.sorted()
        self.nodes[node].children = children
        for child in children {
            self.sum(child)
            self.nodes[node].height = max(self.nodes[node].height, self.nodes[child].height + 1)
            for (key, total) in self.nodes[child].total {
                let lent = total - self.kept(child, key)
                self.nodes[node].total[key, default: 0] += lent
            }
        }
    }

    // MARK: Structure

    /// The node's parent first, the root last.
    func ancestors(of node: Int) -> [Int] { Array(sequence(first: node) { self.nodes[$0].parent }.dropFirst()) }

    func root(of node: Int) -> Int { self.ancestors(of: node).last ?? node }

    func queues(below node: Int) -> [Int] {
        self.nodes[node].queue != nil ? [node] : self.nodes[node].children.flatMap(self.queues)
    }

    // MARK: Amounts

    func total(_ node: Int, _ key: FlavorResource) -> Int128 { self.nodes[node].total[key] ?? 0 }

    func used(_ node: Int, _ key: FlavorResource) -> Int128 { self.usage[node][key] ?? 0 }

    private func kept(_ node: Int, _ key: FlavorResource) -> Int128 {
        self.nodes[node].quotas[key]?.lendingLimit.map { max(0, self.total(node, key) - $0) } ?? 0
    }

    /// The unused quota that the node does not lend.
    func keptAndFree(_ node: Int, _ key: FlavorResource) -> Int128 {
        max(0, self.kept(node, key) - self.used(node, key))
    }

    /// The quota that the node can get without preemption. Negative if more is used than exists.
    func free(_ node: Int, _ key: FlavorResource) -> Int128 {
        let (total, used) = (self.total(node, key), self.used(node, key))
        guard let parent = self.nodes[node].parent else { return total - used }
        var fromParent = self.free(parent, key)
        if let limit = self.nodes[node].quotas[key]?.borrowingLimit {
            fromParent = min(fromParent, total - max(used, self.kept(node, key)) + limit)
        }
        return self.keptAndFree(node, key) + fromParent
    }

    /// The quota that the node can get if nothing is used.
    func maximum(_ node: Int, _ key: FlavorResource) -> Int128 {
        guard let parent = self.nodes[node].parent else { return self.total(node, key) }
        let most = self.kept(node, key) + self.maximum(parent, key)
        return self.nodes[node].quotas[key]?.borrowingLimit.map { min(most, self.total(node, key) + $0) } ?? most
    }

    func fits(_ usage: QuotaUsage, in queue: Int) -> Bool {
        usage.allSatisfy { $0.value <= max(0, self.free(queue, $0.key)) }
    }

    func borrows(_ node: Int, _ key: FlavorResource, adding amount: Int128 = 0) -> Bool {
        self.used(node, key) + amount > self.total(node, key)
    }

    /// The height of the lowest node whose own quota covers the amount; 0 if the queue need not borrow.
    ///
    /// - Returns: Also whether that node has a parent, from whose other children it may reclaim quota.
    func borrowingLevel(_ queue: Int, _ key: FlavorResource, _ amount: Int128) -> (level: Int, mayReclaim: Bool) {
        var remaining = amount
        for node in [queue] + self.ancestors(of: queue) {
            if !self.borrows(node, key, adding: remaining) {
                return (self.nodes[node].height, self.nodes[node].parent != nil)
            }
            remaining -= self.keptAndFree(node, key)
        }
        return (self.nodes[self.root(of: queue)].height, false)
    }

    mutating func add(_ usage: QuotaUsage, to queue: Int) {
        for (key, amount) in usage { self.change(queue, key, by: amount) }
    }

    mutating func remove(_ usage: QuotaUsage, from queue: Int) {
        for (key, amount) in usage { self.change(queue, key, by: -amount) }
    }

    private mutating func change(_ node: Int, _ key: FlavorResource, by amount: Int128) {
        let (before, kept) = (self.used(node, key), self.kept(node, key))
        self.usage[node][key] = before + amount
        guard let parent = self.nodes[node].parent else { return }
        self.change(parent, key, by: max(0, before + amount - kept) - max(0, before - kept))
    }

    // MARK: Fair sharing

    /// The largest ratio of borrowed to lendable quota among the resources, divided by the node's weight.
    struct Share: Comparable {
        var ratio = 0.0
        var weight = 1.0
        var isBorrowing = false

        /// A borrower of weight 0 comes after all others.
        private var rank: (Int, Double) {
            self.ratio == 0 ? (0, 0) : self.weight == 0 ? (1, self.ratio) : (0, self.ratio / self.weight)
        }

        static func == (lhs: Self, rhs: Self) -> Bool { lhs.rank == rhs.rank }

        static func < (lhs: Self, rhs: Self) -> Bool { lhs.rank < rhs.rank }
    }

    func share(of node: Int) -> Share {
        var share = Share(weight: self.nodes[node].weight)
        guard let parent = self.nodes[node].parent else { return share }
        var borrowed: [ResourceName: Int128] = [:]
        for (key, total) in self.nodes[node].total where self.borrows(node, key) {
            borrowed[key.resource, default: 0] += self.used(node, key) - total
        }
        share.isBorrowing = !borrowed.isEmpty
        for (resource, amount) in borrowed {
            let keys = self.nodes[self.root(of: node)].total.keys.filter { $0.resource == resource }
            let lendable = keys.reduce(0) { $0 + self.maximum(parent, $1) }
            if lendable > 0 { share.ratio = max(share.ratio, Double(amount) * 1000 / Double(lendable)) }
        }
        return share
    }
}
