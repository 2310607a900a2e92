/// The GPU model for which each node counts, if guarantees name models.
///
/// A name matches a product that has all of its words, so `A100-80GB` matches `NVIDIA-A100-SXM4-80GB`, and `L4` does not
/// match `NVIDIA-L40S`. The name with the most words wins, and then the first in the alphabet. A name that thus loses all its
/// nodes adds its guarantees to a name that has won some, the first in the alphabet.
package struct GPUModels: Sendable {
    /// The models that guarantees name or nodes have, sorted. Only nil if all models count alike.
    package private(set) var all: [String?] = [nil]
    /// The policy with the guarantees that hold for each of `all`.
    package private(set) var policy: QueuePolicy
    private var byNode: [NodeName: String] = [:]

    /// - Complexity: O(1) if all models count alike, and otherwise O(nodes).
    package init(_ policy: QueuePolicy, nodes: some Sequence<NodeState>) {
        self.policy = policy
        guard !policy.guaranteesByModel.isEmpty else { return }
        var byProduct: [String: String] = [:]
        for node in nodes {
            guard let product = node.gpuProduct else { continue }
            let model: String = byProduct[product] ?? Self.model(ofProduct: product, policy)
            (byProduct[product], self.byNode[node.name]) = (model, model)
        }
        for name in policy.guaranteesByModel.keys where !byProduct.values.contains(name) {
            let winner: String? = byProduct.filter { Self.matches(name, product: $0.key) }.values.min()
            if let winner { self.policy.moveGuarantees(of: name, to: winner) }
        }
        self.all = Set(byProduct.values).union(self.policy.guaranteesByModel.keys).sorted()
    }

    /// Nil if the node has no GPUs, or if all models count alike.
    package subscript(node: NodeName?) -> String? { self.byNode.isEmpty ? nil : node.flatMap { self.byNode[$0] } }

    /// The model of a node that may not exist yet. Nil as for the subscript.
    package static func model(of node: NodeState, _ policy: QueuePolicy) -> String? {
        policy.guaranteesByModel.isEmpty ? nil : node.gpuProduct.map { self.model(ofProduct: $0, policy) }
    }

    /// The product without the way of sharing, which NVIDIA's label appends.
    package static func name(ofProduct product: String) -> String { self.words(of: product).joined(separator: "-") }

    private static func model(ofProduct product: String, _ policy: QueuePolicy) -> String {
        let matches: [(negatedCount: Int, name: String)] = policy.guaranteesByModel.keys.compactMap { name in
            self.matches(name, product: product) ? (-self.words(of: name).count, name) : nil
        }
        return matches.min(by: <)?.name ?? self.name(ofProduct: product)
    }

    fileprivate static func matches(_ name: String, product: String) -> Bool {
        let words: [String] = self.words(of: name).map { $0.uppercased() }
        return !words.isEmpty && Set(self.words(of: product).map { $0.uppercased() }).isSuperset(of: words)
    }

    private static func words(of name: String) -> [Substring] {
        name.split { $0 == "-" || $0 == " " || $0 == "_" }.prefix { $0 != "MIG" && $0 != "SHARED" }
    }
}

extension NodeState {
    /// Whether the GPUs of both nodes are known to differ. A pool's settings may name a model more briefly than its nodes do.
    package func hasOtherModel(than other: NodeState) -> Bool {
        guard let own = self.gpuProduct, let theirs = other.gpuProduct, own != theirs, own != "unknown",
            theirs != "unknown"
        else { return false }
        let typeLabel: String = "node.kubernetes.io/instance-type"
        if let type = self.labels[typeLabel], type == other.labels[typeLabel] { return false }
        return !GPUModels.matches(own, product: theirs) && !GPUModels.matches(theirs, product: own)
    }

    /// The product of the node's first accelerator, or `unknown`. Nil if it has none.
    package var gpuProduct: String? {
        if let pool = self.devicePools.first { return pool.product ?? "unknown" }
        return self.claimableDevices?.devices.first(where: \.isAccelerator).map { $0.product ?? "unknown" }
    }
}
