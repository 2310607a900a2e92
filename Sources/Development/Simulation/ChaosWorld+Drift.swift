import SchedulingModel

/// Simulates changes of a pool, after which its nodes get the label `berth.dev/drifted`.
extension ChaosWorld {
    /// Lets one bought node drift, or all.
    mutating func driftNode() {
        guard !self.isHealing else { return }
        self.after(20_000...20_000 + 6 * self.options.longestPauseMillis, .part(.drift), for: .drift)
        let names: [NodeName] = self.store.nodes.values.filter { $0.machine != nil }.map(\.name).sorted()
        guard !names.isEmpty else { return }
        let choice: Int = self.random(in: 0...names.count, for: .drift)
        for name in choice < names.count ? [names[choice]] : names { self.drift(name) }
    }

    mutating func drift(_ name: NodeName) {
        guard var node = self.store.nodes[name], !node.isDrifted else { return }
        self.count("node that has drifted")
        self.note("\(name) has drifted")
        self.driftEndMillis[name] = .max
        node.labels[NodeState.driftLabel] = "true"
        self.store.put(node)
    }

    /// The change of the pool is undone.
    mutating func endDrift() {
        for name in self.driftEndMillis.keys.sorted() {
            guard var node = self.store.nodes[name], node.isDrifted else { continue }
            self.driftEndMillis[name] = self.now
            node.labels[NodeState.driftLabel] = nil
            self.store.put(node)
        }
    }

    /// Whether the node has drifted, or had so recently that a move off it may still be under way.
    func explainsMoveByDrift(of node: NodeName) -> Bool {
        self.driftEndMillis[node].map { $0 > self.now - 600_000 } ?? false
    }
}
