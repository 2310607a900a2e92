import CEL
import KubernetesAPI
import SchedulingModel
import Synchronization

/// Volcano's HyperNodes, and the HyperNodes that each node belongs to.
///
/// Each node gets one synthetic label per tier, with a key that is not a valid Kubernetes label key. Code that groups
/// nodes by label then also groups them by HyperNode.
struct HyperNodeTree: Equatable {
    /// How a HyperNode selects its nodes.
    private enum Selector {
        case pattern(Pattern)
        case labels(LabelSelector)
    }

    /// The HyperNodes whose name patterns match a node, cached by node name: matching is slow, and names do not change.
    private final class PatternOwners: Sendable {
        private let byNode = Mutex<[String: [String]]>([:])

        func of(_ node: String, orFind find: () -> [String]) -> [String] {
            if let known = self.byNode.withLock({ $0[node] }) { return known }
            let found = find()
            self.byNode.withLock { $0[node] = found }
            return found
        }
    }

    private let hyperNodes: [HyperNode]
    /// Ascending, so that the narrowest tier comes first.
    let tiers: [Int]
    private let tierByName: [String: Int]
    private let parentByName: [String: String]
    private var ownersByNode: [String: [String]] = [:]
    private var selectors: [(owner: String, selector: Selector)] = []
    private let patternOwners = PatternOwners()

    static func == (lhs: Self, rhs: Self) -> Bool { lhs.hyperNodes == rhs.hyperNodes }

    init(_ hyperNodes: [HyperNode] = []) {
        self.hyperNodes = hyperNodes
        self.tiers = Set(hyperNodes.map(\.tier)).sorted()
        self.tierByName = Dictionary(hyperNodes.map { ($0.metadata.name, $0.tier) }) { first, _ in first }
        var parents: [String: String] = [:]
        for hyperNode in hyperNodes {
            let name = hyperNode.metadata.name
            for member in hyperNode.members {
                switch member {
                case .hyperNode(let child): parents[child] = parents[child] ?? name
                case .node(let node): self.ownersByNode[node, default: []].append(name)
                case .nodes(let pattern):
                    // As in Volcano, an invalid pattern selects nothing.
                    if let expression = try? Pattern(pattern) {
                        self.selectors.append((name, .pattern(expression)))
                    }
                case .labeledNodes(let labels):
                    if !labels.isEmpty { self.selectors.append((name, .labels(LabelSelector(labels)))) }
                }
            }
        }
        self.parentByName = parents
    }

    /// Whether any HyperNode lists its members. If none does, only the tiers are known.
    var hasMembers: Bool { self.hyperNodes.contains { !$0.members.isEmpty } }

    /// The tier's name, or its number if it has none. As in Volcano, the last HyperNode with a name decides.
    func name(of tier: Int) -> String {
        self.hyperNodes.last { $0.tier == tier && $0.tierName != nil }?.tierName ?? "tier-\(tier)"
    }

    func tier(named name: String) -> Int? { self.hyperNodes.last { $0.tierName == name }?.tier }

    /// The label key that stands for the HyperNodes of a tier.
    static func label(of tier: Int) -> String { "HyperNode tier \(tier)" }

    /// The node's synthetic labels. For each tier, the value is the widest HyperNode at or below that tier that
    /// contains the node. Tiers without such a HyperNode are left out.
    func labels(ofNode name: String, _ labels: [String: String]) -> [String: String] {
        guard !self.tiers.isEmpty else { return [:] }
        let around = self.hyperNodes(around: name, labels)
        guard !around.isEmpty else { return [:] }
        var found: [String: String] = [:]
        for tier in self.tiers {
            let widest = around.filter { $0.tier <= tier }.max { ($0.tier, $1.name) < ($1.tier, $0.name) }
            if let widest { found[Self.label(of: tier)] = widest.name }
        }
        return found
    }

    private func hyperNodes(around node: String, _ labels: [String: String]) -> [(name: String, tier: Int)] {
        var next = self.ownersByNode[node] ?? []
        next += self.patternOwners.of(node) {
            self.selectors.compactMap { owner, selector in
                guard case .pattern(let expression) = selector else { return nil }
                return expression.occurs(in: node) ? owner : nil
            }
        }
        next += self.selectors.compactMap { owner, selector in
            guard case .labels(let selector) = selector, selector.matches(labels) else { return nil }
            return owner
        }
        var seen: Set<String> = []
        while let name = next.popLast() {
            if seen.insert(name).inserted, let parent = self.parentByName[name] { next.append(parent) }
        }
        return seen.compactMap { name in self.tierByName[name].map { (name, $0) } }
    }
}
