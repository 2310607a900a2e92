/// The GPU model for which each node counts, if guarantees name models.
///
/// A name matches a product that has all of its words, so `A100-80GB` matches `NVIDIA-A100-SXM4-80GB`, and `L4` does not
/// match `NVIDIA-L40S`. The name with the most words wins, and then the first in the alphabet.
package struct GPUModels: Sendable {
    /// The models that guarantees name or nodes have, sorted. Only nil if all models count alike.
    package private(set) var all: [String?] = [nil]
    private var byNode: [NodeName: String] = [:]

    /// - Complexity: O(1) if all models count alike, and otherwise O(nodes).
    package init(_ policy: QueuePolicy, nodes: some Sequence<NodeState>) {
        guard !policy.guaranteesByModel.isEmpty else { return }
        var byProduct: [String: String] = [:]
        for node in nodes {
            guard let product = node.gpuProduct else { continue }
            let model: String = byProduct[product] ?? Self.model(ofProduct: product, policy)
            (byProduct[product], self.byNode[node.name]) = (model, model)
        }
        self.all = Set(byProduct.values).union(policy.guaranteesByModel.keys).sorted()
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
        let present: Set<String> = Set(self.words(of: product).map { $0.uppercased() })
        let matches: [(negatedCount: Int, name: String)] = policy.guaranteesByModel.keys.compactMap { name in
            let words: [String] = self.words(of: name).map { $0.uppercased() }
            return !words.isEmpty && present.isSuperset(of: words) ? (-words.count, name) : nil
        }
        return matches.min(by: <)?.name ?? self.name(ofProduct: product)
    }

    private static func words(of name: String) -> [Substring] {
        name.split { $0 == "-" || $0 == " " || $0 == "_" }.prefix { $0 != "MIG" && $0 != "SHARED" }
    }
}

extension NodeState {
    /// The product of the node's first accelerator, or `unknown`. Nil if it has none.
    package var gpuProduct: String? {
        if let pool = self.devicePools.first { return pool.product ?? "unknown" }
        return self.claimableDevices?.devices.first(where: \.isAccelerator).map { $0.product ?? "unknown" }
    }
}
